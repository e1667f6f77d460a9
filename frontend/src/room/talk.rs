//! A talk: a plan that is presented without audience devices.
//!
//! The room's state machine runs in this tab instead of in a Durable Object. The presenter's pages
//! send it the same messages, so a talk has no player of its own, and needs no server.

use std::cell::RefCell;
use std::rc::Rc;

use leptos::prelude::*;
use protocol::room::plan::Plan;
use protocol::room::{
    AttendeeId, Incoming, Joined, Recipients, Request, Response, Room, RoomRecord, Round, Snapshot,
    name_of,
};
use serde::{Deserialize, Serialize};
use wasm_bindgen_futures::spawn_local;

use super::connection::RoomConnection;
use super::endpoint::WorkshopField;
use super::storage::{Identity, Scope};
use crate::browser::clock::Clock;
use crate::client::reconnect::ConnectionState;

/// The room's only member.
const PRESENTER: AttendeeId = 1;

/// What the tab stores, so that a reload continues the talk.
#[derive(Serialize, Deserialize)]
struct Saved {
    record: RoomRecord,
    plan: Plan,
    rounds: Vec<Round>,
}

impl Saved {
    fn of(room: &Room) -> Self {
        let (record, plan) = (room.record().clone(), room.plan().clone());
        Self { record, plan, rounds: room.archive().to_vec() }
    }

    fn into_room(self) -> Room {
        Room::restore(self.record, [(PRESENTER, 1)].into(), Default::default())
            .with_history(self.plan, self.rounds)
    }
}

/// Where a tab stores the talk that stands in for the room `code`.
pub(crate) fn slot(code: &str) -> String {
    format!("talk.{code}")
}

fn new_room(plan: Plan) -> Room {
    let mut room = Room::default();
    _ = room.join(None, true);
    // The talk starts without a plan if this one is invalid.
    _ = room.request(PRESENTER, true, Request::SetPlan { version: 0, plan }, 0);
    room
}

/// Continues this tab's talk, or else starts one with `plan`.
pub(crate) fn open(code: &str, plan: Plan) -> RoomConnection {
    let saved: Option<Saved> = Scope::Tab.load(&slot(code));
    let room = saved.map_or_else(|| new_room(plan), Saved::into_room);
    let connection = RoomConnection::new(code, Identity::Presenter, None);
    let connection = RoomConnection { has_devices: false, ..connection };
    let (secret, name) = (String::new(), name_of(PRESENTER));
    connection.session.set(Some(Joined {
        seat: PRESENTER,
        secret,
        name,
        leads: true,
        answer: None,
    }));
    connection.link.set(ConnectionState::Open);
    connection.plan.set(room.plan().clone());
    connection.plan_version.set_value(room.backstage(&[]).plan_version);
    publish(connection, &room);
    let room = Rc::new(RefCell::new(room));
    connection.sender.set_value(Some(Box::new(move |text| {
        let Ok(message) = Incoming::parse(text) else { return false };
        let room = Rc::clone(&room);
        // As over a socket, the response arrives after the sender has finished.
        spawn_local(async move { deliver(connection, &mut room.borrow_mut(), message) });
        true
    })));
    connection.track_round_changes();
    connection
}

fn deliver(connection: RoomConnection, room: &mut Room, message: Incoming) {
    match room.receive(PRESENTER, true, message, Clock::local().now_ms()) {
        Ok((response, recipients)) => {
            room.take_changes();
            Scope::Tab.save(&slot(&connection.code.read_value()), &Saved::of(room));
            if let Some(Response::Request(reply)) = response {
                connection.apply_reply(reply);
            }
            if recipients == Some(Recipients::All) {
                publish(connection, room);
            }
        }
        Err(rejection) => connection.error.set(Some(rejection.to_string())),
    }
}

fn publish(connection: RoomConnection, room: &Room) {
    let present = [(PRESENTER, true)];
    let Snapshot { state, mut workshop } = room.snapshot(&present);
    workshop.backstage = Some(room.backstage(&present));
    connection
        .apply_snapshot(state, WorkshopField { workshop, presentation: room.presentation(true) });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_saved_talk_continues_at_its_question() {
        let saved: Saved = serde_json::from_str(include_str!("talk/stored.json")).unwrap();
        let room = saved.into_room();
        let Snapshot { state, workshop } = room.snapshot(&[(PRESENTER, true)]);
        assert_eq!((workshop.position, workshop.n_stops), (Some(2), 3));
        assert_eq!((state.driver, state.shown.map(|shown| shown.step)), (Some(PRESENTER), Some(2)));
        assert!(state.poll.is_some_and(|poll| poll.is_open) && room.archive()[0].is_revealed);
    }
}
