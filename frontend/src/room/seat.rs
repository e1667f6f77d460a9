//! A seat in a room, as this page has it.
//!
//! Invariant: all that a page knows of its room is what the room has said last, so that a page that
//! slept, or comes late, is where all others are after one message.

use futures_util::FutureExt as _;
use futures_util::future::LocalBoxFuture;
use leptos::prelude::*;
use protocol::ids::Label;
use protocol::room::{Poll, Press, RoomState, Said, Seat, Seated, Sit, Told};

use crate::browser::storage;
use crate::client::api;
use crate::client::reconnect::{End, Line, Link, Standing};

/// Why a page has no seat any more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Over {
    /// There is no such room, or no more.
    Ended,
    /// The seat has been taken up in another page.
    Replaced,
    /// There was none left.
    Full,
}

/// A handle to the seat; cheap to copy.
#[derive(Clone, Copy)]
pub(crate) struct RoomSeat {
    /// How the room is; nothing until it has said so.
    pub(crate) state: RwSignal<Option<RoomState>>,
    /// Which seat it is. Set anew with each connection.
    pub(crate) seated: RwSignal<Option<Seated>>,
    /// How the connection is.
    pub(crate) link: RwSignal<Link>,
    /// Why there is no way in.
    pub(crate) over: RwSignal<Option<Over>>,
    /// What was said last and had no effect.
    pub(crate) refusal: RwSignal<Option<String>>,
    /// What was pressed on another page of whoever leads, and how many times something was.
    pub(crate) press: RwSignal<Option<(u32, Press)>>,
    /// What somebody with a part does, and how many times something was.
    pub(crate) act: RwSignal<Option<(u32, Label, String)>>,
    /// The room's code.
    pub(crate) code: StoredValue<String>,
    /// The leader's key, where this page has it.
    pub(crate) key: StoredValue<Option<String>>,
    line: StoredValue<Option<Line<RoomEnd>>, LocalStorage>,
}

impl RoomSeat {
    /// Sits down, and comes back by itself.
    pub(crate) fn enter(code: &str, key: Option<String>) -> Self {
        let seat = Self {
            state: RwSignal::new(None),
            seated: RwSignal::new(None),
            link: RwSignal::new(Link::Connecting),
            over: RwSignal::new(None),
            refusal: RwSignal::new(None),
            press: RwSignal::new(None),
            act: RwSignal::new(None),
            code: StoredValue::new(code.to_owned()),
            key: StoredValue::new(key),
            line: StoredValue::new_local(None),
        };
        seat.line.set_value(Some(Line::open(RoomEnd { seat })));
        seat
    }

    /// Says something to the room.
    pub(crate) fn say(self, said: &Said) {
        self.refusal.set(None);
        let Ok(text) = serde_json::to_string(said) else { return };
        let is_said = self.line.with_value(|line| line.as_ref().is_some_and(|one| one.say(&text)));
        if !is_said {
            self.refusal.set(Some("Could not reach the room. Try again.".to_owned()));
        }
    }

    /// Takes the seat up again that another page has.
    pub(crate) fn come_back(self) {
        self.over.set(None);
        self.line.set_value(Some(Line::open(RoomEnd { seat: self })));
    }

    /// Its number, once it has one.
    pub(crate) fn number(self) -> Option<Seat> {
        self.seated.with(|seated| seated.as_ref().map(|seated| seated.seat))
    }

    /// How many people are there.
    pub(crate) fn n_present(self) -> u32 {
        self.state.with(|state| state.as_ref().map_or(0, |state| state.n_present))
    }

    /// The vote on the question that is shown.
    pub(crate) fn poll(self) -> Option<Poll> {
        self.state.with(|state| state.as_ref()?.poll.clone())
    }

    /// Whether this seat drives.
    pub(crate) fn drives(self) -> bool {
        let seat = self.number();
        seat.is_some() && self.state.with(|state| state.as_ref()?.driver) == seat
    }

    /// The client of the lesson as which this seat acts.
    pub(crate) fn part(self) -> Option<Label> {
        let me = self.number()?;
        let parts = self.state.with(|state| state.as_ref().map(|state| state.parts.clone()))?;
        parts.into_iter().find(|(_, seat)| *seat == me).map(|(client, _)| client)
    }

    /// Whether this seat may do what only few may.
    pub(crate) fn leads(self) -> bool {
        self.drives() || self.seated.with(|seated| seated.as_ref().is_some_and(|one| one.leads))
    }
}

struct RoomEnd {
    seat: RoomSeat,
}

impl End for RoomEnd {
    fn path(&self) -> String {
        self.seat.code.with_value(|code| format!("/api/rooms/{code}/socket"))
    }

    fn greeting(&self) -> Option<String> {
        let kept = self.seat.code.with_value(|code| storage::seat(code));
        let (secret, is_mine) = kept.map_or((None, false), |(secret, mine)| (Some(secret), mine));
        serde_json::to_string(&Sit { secret, is_mine, key: self.seat.key.get_value() }).ok()
    }

    fn take(&self, text: &str) -> bool {
        let RoomSeat { state, seated, refusal, press, act, code, .. } = self.seat;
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
            // A newer release says more than this page knows.
            Err(_) => {}
        }
        true
    }

    fn heed(&self, link: Link) {
        self.seat.link.try_set(link);
        if link == Link::Gone {
            self.seat.over.try_set(Some(Over::Ended));
        }
    }

    fn is_over(&self, code: u16) -> bool {
        let over = match code {
            4404 => Over::Ended,
            4409 => Over::Replaced,
            4429 => Over::Full,
            _ => return false,
        };
        self.seat.over.try_set(Some(over));
        true
    }

    fn standing(&self) -> LocalBoxFuture<'static, Standing> {
        let code = self.seat.code.get_value();
        async move { api::room(&code).await.map_or_else(Standing::after, |_| Standing::There) }
            .boxed_local()
    }
}
