//! This page's WebSocket connection to a room.
//!
//! Invariant: the page keeps only the latest state that the room sent, so one message brings a
//! suspended or late page up to date.

use futures_util::FutureExt as _;
use futures_util::future::LocalBoxFuture;
use leptos::prelude::*;
use protocol::ids::Label;
use protocol::room::{Poll, Press, RoomState, Said, Seat, Seated, Sit, Told};

use crate::browser::storage;
use crate::client::api;
use crate::client::reconnect::{ConnectionState, Endpoint, EndpointStatus, ReconnectingSocket};

/// Why the connection was closed for good.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CloseReason {
    /// The room does not exist, or has expired.
    Ended,
    /// The same attendee connected from another tab.
    Replaced,
    /// The room is at capacity.
    Full,
}

/// A handle to the connection; cheap to copy.
#[derive(Clone, Copy)]
pub(crate) struct RoomConnection {
    /// The room's state; `None` until it first arrives.
    pub(crate) state: RwSignal<Option<RoomState>>,
    /// This attendee's identity. Set again on every reconnect.
    pub(crate) seated: RwSignal<Option<Seated>>,
    /// The connection status.
    pub(crate) link: RwSignal<ConnectionState>,
    /// Set when reconnecting would not help.
    pub(crate) closed: RwSignal<Option<CloseReason>>,
    /// Why the last message was rejected or could not be sent.
    pub(crate) refusal: RwSignal<Option<String>>,
    /// The latest button press on the presenter's remote, with a sequence number.
    pub(crate) press: RwSignal<Option<(u32, Press)>>,
    /// The latest command from an attendee who controls a client, with a sequence number.
    pub(crate) act: RwSignal<Option<(u32, Label, String)>>,
    /// The room's code.
    pub(crate) code: StoredValue<String>,
    /// The host's key, if this page has it.
    pub(crate) key: StoredValue<Option<String>>,
    socket: StoredValue<Option<ReconnectingSocket<RoomEndpoint>>, LocalStorage>,
}

impl RoomConnection {
    /// Joins the room, and reconnects automatically.
    pub(crate) fn join(code: &str, key: Option<String>) -> Self {
        let seat = Self {
            state: RwSignal::new(None),
            seated: RwSignal::new(None),
            link: RwSignal::new(ConnectionState::Connecting),
            closed: RwSignal::new(None),
            refusal: RwSignal::new(None),
            press: RwSignal::new(None),
            act: RwSignal::new(None),
            code: StoredValue::new(code.to_owned()),
            key: StoredValue::new(key),
            socket: StoredValue::new_local(None),
        };
        seat.socket.set_value(Some(ReconnectingSocket::open(RoomEndpoint { seat })));
        seat
    }

    /// Sends a message to the room.
    pub(crate) fn send(self, said: &Said) {
        self.refusal.set(None);
        let Ok(text) = serde_json::to_string(said) else { return };
        let is_sent =
            self.socket.with_value(|socket| socket.as_ref().is_some_and(|one| one.send(&text)));
        if !is_sent {
            self.refusal.set(Some("Could not reach the room. Try again.".to_owned()));
        }
    }

    /// Reconnects, replacing the other tab's connection.
    pub(crate) fn reconnect(self) {
        self.closed.set(None);
        self.socket.set_value(Some(ReconnectingSocket::open(RoomEndpoint { seat: self })));
    }

    /// This attendee's number, once assigned.
    pub(crate) fn number(self) -> Option<Seat> {
        self.seated.with(|seated| seated.as_ref().map(|seated| seated.seat))
    }

    /// The number of people connected.
    pub(crate) fn n_present(self) -> u32 {
        self.state.with(|state| state.as_ref().map_or(0, |state| state.n_present))
    }

    /// The vote on the question that is shown.
    pub(crate) fn poll(self) -> Option<Poll> {
        self.state.with(|state| state.as_ref()?.poll.clone())
    }

    /// Whether this attendee has the presenter role.
    pub(crate) fn is_presenter(self) -> bool {
        let seat = self.number();
        seat.is_some() && self.state.with(|state| state.as_ref()?.driver) == seat
    }

    /// The lesson client that this attendee controls.
    pub(crate) fn assigned_client(self) -> Option<Label> {
        let me = self.number()?;
        let parts = self.state.with(|state| state.as_ref().map(|state| state.parts.clone()))?;
        parts.into_iter().find(|(_, seat)| *seat == me).map(|(client, _)| client)
    }

    /// Whether this attendee is the presenter or holds the host's key.
    pub(crate) fn can_moderate(self) -> bool {
        self.is_presenter()
            || self.seated.with(|seated| seated.as_ref().is_some_and(|one| one.leads))
    }
}

struct RoomEndpoint {
    seat: RoomConnection,
}

impl Endpoint for RoomEndpoint {
    fn path(&self) -> String {
        self.seat.code.with_value(|code| format!("/api/rooms/{code}/socket"))
    }

    fn greeting(&self) -> Option<String> {
        let kept = self.seat.code.with_value(|code| storage::seat(code));
        let (secret, is_mine) = kept.map_or((None, false), |(secret, mine)| (Some(secret), mine));
        serde_json::to_string(&Sit { secret, is_mine, key: self.seat.key.get_value() }).ok()
    }

    fn on_message(&self, text: &str) -> bool {
        let RoomConnection { state, seated, refusal, press, act, code, .. } = self.seat;
        match serde_json::from_str(text) {
            Ok(Told::Seated(here)) => {
                code.with_value(|code| storage::set_seat(code, &here.secret));
                seated.try_set(Some(here));
            }
            Ok(Told::Room(now)) => {
                state.try_set(Some(*now));
            }
            Ok(Told::Press(pressed)) => {
                let n = press.get_untracked().map_or(0, |(n, _)| n);
                press.try_set(Some((n + 1, pressed)));
            }
            Ok(Told::Act { client, line }) => {
                let n = act.with_untracked(|act| act.as_ref().map_or(0, |(n, ..)| *n));
                act.try_set(Some((n + 1, client, line)));
            }
            Ok(Told::Refused(why)) => {
                refusal.try_set(Some(why));
            }
            // Forward compatibility: ignore message types from newer releases.
            Err(_) => {}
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
