//! Opens a [`RoomConnection`]'s socket, and applies the room's messages to its state.

use futures_util::FutureExt as _;
use futures_util::future::LocalBoxFuture;
use leptos::prelude::*;
use room::plan::Plan;
use room::{ClientMessage, JoinRequest, Press, ServerMessage, Snapshot};

use super::connection::{CloseReason, RoomConnection};
use super::keep_alive::keep_alive;
use super::storage::{self, HostedRoom, Identity, Scope};
use crate::browser::clock::Clock;
use crate::browser::storage::set_last_room;
use crate::client::polling::Channel;
use crate::client::reconnect::{ConnectionState, Endpoint, EndpointStatus, ReconnectingSocket};
use crate::client::transport::Closed;
use crate::client::{api, room_polling};

impl RoomConnection {
    /// Joins the room, and reconnects automatically.
    pub(crate) fn join(code: &str, identity: Identity, key: Option<String>) -> Self {
        let connection = Self::new(code, identity, key);
        connection.open_socket();
        connection.fetch_on_change();
        connection.fetch_wins();
        connection.resend_win();
        connection.track_round_changes();
        connection.acknowledge_changes();
        keep_alive(connection);
        connection
    }

    /// Reconnects, replacing the other tab's connection.
    pub(crate) fn reconnect(self) {
        // Wait for a new snapshot, because the other tab may have moved the room.
        self.state.set(None);
        self.closed.set(None);
        self.open_socket();
    }

    pub(super) fn apply_snapshot(self, snapshot: Snapshot) {
        // A rejection, such as a late vote, is about the stop that the room has left.
        if snapshot.workshop.visit != self.workshop.read_untracked().visit {
            self.error.set(None);
        }
        self.workshop.set(snapshot.workshop);
        self.presentation.set(snapshot.presentation);
        self.state.set(Some(snapshot.state));
    }

    pub(super) fn apply_press(self, press: Press) {
        let n = self.press.get_untracked().map_or(0, |(n, _)| n);
        self.press.set(Some((n + 1, press)));
    }

    fn apply_plan(self, version: u32, plan: Plan) {
        // Only hosts receive the plan, so the room has accepted the key.
        if let Some(key) = self.key.get_value() {
            let (code, title) = (self.code.get_value(), plan.title.clone());
            storage::remember(HostedRoom { code: code.clone(), key: key.clone(), title });
            storage::set_tab_key(&code, &key);
        }
        if self.plan_version.get_untracked() != Some(version) {
            self.plan_version.set(Some(version));
            self.plan.set(plan);
        }
    }

    fn open_socket(self) {
        let socket = ReconnectingSocket::open(RoomEndpoint { connection: self });
        self.sender.set_value(Some(Box::new(move |text: &str| socket.send(text))));
    }
}

struct RoomEndpoint {
    connection: RoomConnection,
}

impl RoomEndpoint {
    fn secret_slot(&self) -> String {
        self.connection.identity.slot(&self.connection.code.get_value())
    }

    fn on_server_message(&self, message: ServerMessage) {
        let RoomConnection { session: joined, error: refusal, client_command: act, .. } =
            self.connection;
        if matches!(message, ServerMessage::Press(_) | ServerMessage::RunCommand { .. }) {
            self.connection.transmit(&ClientMessage::Received);
        }
        match message {
            ServerMessage::Joined(session) => {
                Scope::Browser.set(&self.secret_slot(), &session.secret);
                set_last_room(&self.connection.code.get_value());
                // A talk runs in this tab and sends no time, so it uses the device's clock.
                let now_ms = Some(session.now_ms).filter(|now_ms| *now_ms > 0);
                self.connection.clock.set_value(now_ms.map(Clock::starting_at));
                joined.set(Some(session));
                self.connection.sync_ballots();
            }
            ServerMessage::Room(snapshot) => self.connection.apply_snapshot(*snapshot),
            ServerMessage::Press(press) => self.connection.apply_press(press),
            ServerMessage::RunCommand { client, line } => {
                let n = act.with_untracked(|act| act.as_ref().map_or(0, |(n, ..)| *n));
                act.set(Some((n + 1, client, line)));
            }
            ServerMessage::Rejected(problem) => refusal.set(Some(problem)),
            ServerMessage::Counted(ballot) => self.connection.settle(ballot, true),
            ServerMessage::NotCounted(ballot) => self.connection.settle(ballot, false),
            // This page asks for its notes instead.
            ServerMessage::MyVotes(_) => {}
            ServerMessage::Results(rounds) => self.connection.results.set(Some(rounds)),
            ServerMessage::Plan { version, plan } => self.connection.apply_plan(version, plan),
            ServerMessage::Notes(notes) => self.connection.restore_ballots(notes),
            ServerMessage::Wins(wins) => self.connection.add_wins(wins),
            ServerMessage::Synced(n_moves) => self.connection.settle_win(n_moves),
        }
    }
}

impl Endpoint for RoomEndpoint {
    fn path(&self) -> String {
        self.connection.code.with_value(|code| format!("/api/rooms/{code}/socket"))
    }

    fn poll(&self, channel: Channel) -> LocalBoxFuture<'static, Closed> {
        room_polling::run(self.connection.code.get_value(), channel).boxed_local()
    }

    fn greeting(&self) -> Option<String> {
        let current = self.connection.session.get_untracked().map(|session| session.secret);
        let secret = current.or_else(|| Scope::Browser.get(&self.secret_slot()));
        serde_json::to_string(&JoinRequest {
            secret,
            is_mine: true,
            key: self.connection.key.get_value(),
        })
        .ok()
    }

    fn on_message(&self, text: &str) -> bool {
        // Forward compatibility: message types from newer releases are ignored.
        if let Ok(message) = protocol::json::from_str(text) {
            self.on_server_message(message);
        }
        true
    }

    fn on_state_change(&self, link: ConnectionState) {
        self.connection.link.try_set(link);
        if link == ConnectionState::Gone {
            self.connection.closed.try_set(Some(CloseReason::Ended));
        }
    }

    fn is_final_close(&self, code: u16) -> bool {
        let reason = match code {
            4403 => CloseReason::Closed,
            4404 => CloseReason::Ended,
            4409 => CloseReason::Replaced,
            4429 => CloseReason::Full,
            _ => return false,
        };
        self.connection.closed.try_set(Some(reason));
        true
    }

    fn probe(&self) -> LocalBoxFuture<'static, EndpointStatus> {
        let code = self.connection.code.get_value();
        async move {
            api::room(&code)
                .await
                .map_or_else(EndpointStatus::from_error, |_| EndpointStatus::Available)
        }
        .boxed_local()
    }
}
