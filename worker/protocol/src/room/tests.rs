mod places;
mod plans;
mod presentation;
mod vote_safety;

use std::collections::BTreeSet;

use super::*;
use crate::ids::{Label, Name};

fn name(text: &str) -> Name {
    text.try_into().expect("a name")
}

fn shown(step: u32, question: Option<&str>) -> ClientMessage {
    let question = question.map(|id| Question { id: name(id), n_answers: 3 });
    let (lesson, variant) = (name("the-fence"), name("per-key"));
    ClientMessage::Show(PresenterPosition {
        lesson,
        variant,
        step,
        until: None,
        view: None,
        question,
    })
}

fn vote(question: &str, answer: u8) -> ClientMessage {
    ClientMessage::Vote { question: name(question), answer }
}

/// A room with a presenting host and two attendees.
fn room() -> Room {
    let mut room = Room::default();
    assert_eq!(room.join(None, true), Ok((1, 1)));
    assert_eq!(room.join(None, false), Ok((2, 1)));
    assert_eq!(room.join(None, false), Ok((3, 1)));
    room
}

fn state_of(room: &Room) -> RoomState {
    room.state([(1, true), (2, false), (3, false)].into_iter())
}

#[test]
fn results_are_hidden_until_the_poll_closes() {
    let mut room = room();
    room.handle_message(1, true, shown(4, Some("stale"))).unwrap();
    assert_eq!(room.handle_message(2, false, vote("stale", 0)), Ok(Recipients::Leaders));
    room.handle_message(2, false, vote("stale", 2)).unwrap();
    room.handle_message(3, false, vote("stale", 1)).unwrap();
    let poll = state_of(&room).poll.unwrap();
    assert_eq!((poll.n_voted, poll.split), (2, None));
    assert_eq!((state_of(&room).n_present, state_of(&room).n_voters), (3, 2));

    room.handle_message(1, true, ClientMessage::Close).unwrap();
    assert_eq!(state_of(&room).poll.unwrap().split, Some(vec![0, 1, 1]));
    assert_eq!(room.handle_message(3, false, vote("stale", 0)), Err(Refusal::Closed));

    room.handle_message(1, true, ClientMessage::VoteAgain).unwrap();
    assert_eq!(room.vote_of(2), None);
    room.handle_message(2, false, vote("stale", 1)).unwrap();
    // The step runs, which closes the vote.
    room.handle_message(1, true, shown(4, None)).unwrap();
    let poll = state_of(&room).poll.unwrap();
    assert_eq!((poll.split, poll.before), (Some(vec![0, 1, 0]), Some(vec![0, 1, 1])));
    room.handle_message(1, true, shown(5, None)).unwrap();
    assert_eq!(state_of(&room).poll, None);
}

#[test]
fn rejected_messages_change_nothing() {
    let mut room = room();
    room.handle_message(1, true, shown(4, Some("stale"))).unwrap();
    let before = room.clone();
    for (attendee, message, rejection) in [
        (2, shown(1, None), Refusal::NotDriving(Some(1))),
        (2, ClientMessage::Close, Refusal::NotLeading),
        (2, ClientMessage::Drive(2), Refusal::NotLeading),
        (2, ClientMessage::Press(Press::Next), Refusal::NotLeading),
        (2, vote("other", 0), Refusal::NotAsked),
        (2, vote("stale", 3), Refusal::NoSuchAnswer(3)),
        (1, vote("stale", 0), Refusal::DriverVotes),
        (1, ClientMessage::Drive(9), Refusal::NoSuchSeat(9)),
    ] {
        let is_host = attendee == 1;
        assert_eq!(room.handle_message(attendee, is_host, message), Err(rejection));
        assert_eq!(room, before);
    }
}

#[test]
fn stale_connections_are_fenced() {
    let mut room = room();
    assert!(room.admits(2, 1));
    assert_eq!(room.join(Some(2), false), Ok((2, 2)));
    assert!(!room.admits(2, 1));
    assert!(room.admits(2, 2));
    assert_eq!(state_of(&room).n_fenced, 1);
    assert_eq!(room.join(Some(77), false), Ok((4, 1)), "an unknown ID joins as a newcomer");
}

#[test]
fn the_presenter_role_can_be_transferred() {
    let mut room = room();
    assert_eq!(
        room.handle_message(2, false, ClientMessage::RaiseHand(true)),
        Ok(Recipients::Leaders)
    );
    room.handle_message(3, false, ClientMessage::RaiseHand(true)).unwrap();
    room.handle_message(1, true, ClientMessage::Drive(3)).unwrap();
    assert_eq!(state_of(&room).hands, [2]);
    assert_eq!(room.handle_message(3, false, shown(1, None)), Ok(Recipients::All));
    assert_eq!(room.handle_message(1, true, shown(2, None)), Err(Refusal::NotDriving(Some(3))));
    assert_eq!(
        room.handle_message(1, true, ClientMessage::Press(Press::Next)),
        Ok(Recipients::Driver(ServerMessage::Press(Press::Next)))
    );
    room.handle_message(1, true, ClientMessage::Drive(1)).unwrap();
    assert_eq!(state_of(&room).driver, Some(1));
}

#[test]
fn client_commands_are_forwarded_to_the_presenter() {
    let mut room = room();
    let client: Label = "A".try_into().unwrap();
    let act = || ClientMessage::Act("pause A".to_owned());
    assert_eq!(room.handle_message(2, false, act()), Err(Refusal::NoPart));
    room.handle_message(1, true, ClientMessage::GivePart { client: client.clone(), seat: Some(2) })
        .unwrap();
    let forwarded = ServerMessage::Act { client: client.clone(), line: "pause A".to_owned() };
    assert_eq!(room.handle_message(2, false, act()), Ok(Recipients::Driver(forwarded)));
    assert_eq!(room.handle_message(3, false, act()), Err(Refusal::NoPart));
    room.handle_message(1, true, ClientMessage::GivePart { client, seat: None }).unwrap();
    assert_eq!(room.handle_message(2, false, act()), Err(Refusal::NoPart));
}

#[test]
fn a_full_room_has_unique_nicknames_and_rejects_newcomers() {
    let mut room = Room::default();
    let mut names = BTreeSet::new();
    for _ in 0..ATTENDEES_MAX {
        names.insert(name_of(room.join(None, false).unwrap().0));
    }
    assert_eq!(names.len(), ATTENDEES_MAX);
    assert_eq!(room.join(None, false), Err(Refusal::Full));
    assert!(room.join(Some(5), false).is_ok(), "an existing attendee can reconnect");
}

#[test]
fn advice_follows_the_share_of_correct_votes() {
    assert_eq!(advice(0, 0), None);
    assert_eq!(advice(3, 10), Some(Advice::ExplainAgain));
    assert_eq!(advice(5, 10), Some(Advice::TalkAndVoteAgain));
    assert_eq!(advice(8, 10), Some(Advice::GoOn));
}

#[test]
fn every_raised_hand_and_client_role_counts() {
    let mut room = room();
    for _ in 0..30 {
        let (attendee, _) = room.join(None, false).unwrap();
        let client = format!("C{attendee}").try_into().unwrap();
        let role = ClientMessage::GivePart { client, seat: Some(attendee) };
        room.handle_message(1, true, role).unwrap();
        room.handle_message(attendee, false, ClientMessage::RaiseHand(true)).unwrap();
    }
    assert_eq!((state_of(&room).hands.len(), state_of(&room).parts.len()), (30, 30));
}
