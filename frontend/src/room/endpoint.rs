//! Opens a [`RoomConnection`]'s socket, and applies the room's messages to its state.

use futures_util::FutureExt as _;
use futures_util::future::LocalBoxFuture;
use leptos::prelude::*;
use protocol::room::{Reply, Sit, Told, Workshop};
use serde::Deserialize;

use super::seat::{CloseReason, RoomConnection};
use super::storage::{self, HostedRoom, Identity, Scope};
use crate::browser::storage::set_last_room;
use crate::client::polling::Channel;
use crate::client::reconnect::{ConnectionState, Endpoint, EndpointStatus, ReconnectingSocket};
use crate::client::transport::Closed;
use crate::client::{api, room_polling};

/// The part of a snapshot that [`Told::Room`] leaves out.
#[derive(Deserialize)]
pub(crate) struct WorkshopField {
    pub(crate) workshop: Workshop,
}

#[derive(Deserialize)]
struct SnapshotMessage {
    room: WorkshopField,
}

impl RoomConnection {
    /// Joins the room, and reconnects automatically.
    pub(crate) fn join(code: &str, identity: Identity, key: Option<String>) -> Self {
        let seat = Self::new(code, identity, key);
        seat.open_socket();
        seat.fetch_on_change();
        seat
    }

    /// Reconnects, replacing the other tab's connection.
    pub(crate) fn reconnect(self) {
        // Wait for a new snapshot, because the other tab may have moved the room.
        self.state.set(None);
        self.closed.set(None);
        self.open_socket();
    }

    fn open_socket(self) {
        let socket = ReconnectingSocket::open(RoomEndpoint { seat: self });
        self.sender.set_value(Some(Box::new(move |text: &str| socket.send(text))));
    }
}

struct RoomEndpoint {
    seat: RoomConnection,
}

impl RoomEndpoint {
    fn secret_slot(&self) -> String {
        self.seat.identity.slot(&self.seat.code.get_value())
    }

    fn on_told(&self, told: Told, text: &str) {
        let RoomConnection { state, workshop, seated, refusal, press, act, .. } = self.seat;
        match told {
            Told::Seated(session) => {
                Scope::Browser.set(&self.secret_slot(), &session.secret);
                set_last_room(&self.seat.code.get_value());
                seated.set(Some(session));
                self.seat.sync_ballots();
            }
            Told::Room(now) => {
                if let Ok(SnapshotMessage { room }) = protocol::json::from_str(text) {
                    // A rejection, such as a late vote, is about the stop that the room has left.
                    if room.workshop.visit != workshop.read_untracked().visit {
                        refusal.set(None);
                    }
                    workshop.set(room.workshop);
                }
                state.set(Some(*now));
            }
            Told::Press(pressed) => {
                let n = press.get_untracked().map_or(0, |(n, _)| n);
                press.set(Some((n + 1, pressed)));
            }
            Told::Act { client, line } => {
                let n = act.with_untracked(|act| act.as_ref().map_or(0, |(n, ..)| *n));
                act.set(Some((n + 1, client, line)));
            }
            Told::Refused(problem) => refusal.set(Some(problem)),
        }
    }

    fn on_reply(&self, reply: Reply) {
        let seat = self.seat;
        match reply {
            Reply::Counted(ballot) => seat.settle(ballot, true),
            Reply::NotCounted(ballot) => seat.settle(ballot, false),
            Reply::MyVotes(rounds) => seat.restore_ballots(rounds),
            Reply::Results(rounds) => seat.results.set(Some(rounds)),
            Reply::Plan { version, plan } => {
                // Only hosts receive the plan, so the room has accepted the key.
                if let Some(key) = seat.key.get_value() {
                    let (code, title) = (seat.code.get_value(), plan.title.clone());
                    storage::remember(HostedRoom { code: code.clone(), key: key.clone(), title });
                    storage::set_tab_key(&code, &key);
                }
                if seat.plan_version.get_value() != version {
                    seat.plan_version.set_value(version);
                    seat.plan.set(plan);
                }
            }
        }
    }
}

impl Endpoint for RoomEndpoint {
    fn path(&self) -> String {
        self.seat.code.with_value(|code| format!("/api/rooms/{code}/socket"))
    }

    fn poll(&self, channel: Channel) -> LocalBoxFuture<'static, Closed> {
        room_polling::run(self.seat.code.get_value(), channel).boxed_local()
    }

    fn greeting(&self) -> Option<String> {
        let current = self.seat.seated.get_untracked().map(|session| session.secret);
        let secret = current.or_else(|| Scope::Browser.get(&self.secret_slot()));
        serde_json::to_string(&Sit { secret, is_mine: true, key: self.seat.key.get_value() }).ok()
    }

    fn on_message(&self, text: &str) -> bool {
        // Forward compatibility: message types from newer releases are ignored.
        if let Ok(told) = protocol::json::from_str(text) {
            self.on_told(told, text);
        } else if let Ok(reply) = protocol::json::from_str(text) {
            self.on_reply(reply);
        }
        true
    }

    fn on_state_change(&self, link: ConnectionState) {
        self.seat.link.try_set(link);
        if link == ConnectionState::Gone {
            self.seat.closed.try_set(Some(CloseReason::Ended));
        }
    }

    fn is_final_close(&self, code: u16) -> bool {
        let over = match code {
            4404 => CloseReason::Ended,
            4409 => CloseReason::Replaced,
            4429 => CloseReason::Full,
            _ => return false,
        };
        self.seat.closed.try_set(Some(over));
        true
    }

    fn probe(&self) -> LocalBoxFuture<'static, EndpointStatus> {
        let code = self.seat.code.get_value();
        async move {
            api::room(&code)
                .await
                .map_or_else(EndpointStatus::from_error, |_| EndpointStatus::Available)
        }
        .boxed_local()
    }
}
