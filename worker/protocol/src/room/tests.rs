mod plans;
mod vote_safety;

use std::collections::BTreeSet;

use super::*;
use crate::ids::{Label, Name};

fn name(text: &str) -> Name {
    text.try_into().expect("a name")
}

fn shown(step: u32, question: Option<&str>) -> Said {
    let question = question.map(|id| Question { id: name(id), n_answers: 3 });
    let (lesson, variant) = (name("the-fence"), name("per-key"));
    Said::Show(Shown { lesson, variant, step, until: None, view: None, question })
}

fn vote(question: &str, answer: u8) -> Said {
    Said::Vote { question: name(question), answer }
}

/// A room with a presenting host and two attendees.
fn room() -> Room {
    let mut room = Room::default();
    assert_eq!(room.sit(None, true), Ok((1, 1)));
    assert_eq!(room.sit(None, false), Ok((2, 1)));
    assert_eq!(room.sit(None, false), Ok((3, 1)));
    room
}

fn state_of(room: &Room) -> RoomState {
    room.state([(1, true), (2, false), (3, false)].into_iter())
}

#[test]
fn results_are_hidden_until_the_poll_closes() {
    let mut room = room();
    room.hear(1, true, shown(4, Some("stale"))).unwrap();
    assert_eq!(room.hear(2, false, vote("stale", 0)), Ok(Concerns::Leaders));
    room.hear(2, false, vote("stale", 2)).unwrap();
    room.hear(3, false, vote("stale", 1)).unwrap();
    let poll = state_of(&room).poll.unwrap();
    assert_eq!((poll.n_voted, poll.split), (2, None));
    assert_eq!((state_of(&room).n_present, state_of(&room).n_voters), (3, 2));

    room.hear(1, true, Said::Close).unwrap();
    assert_eq!(state_of(&room).poll.unwrap().split, Some(vec![0, 1, 1]));
    assert_eq!(room.hear(3, false, vote("stale", 0)), Err(Refusal::Closed));

    room.hear(1, true, Said::VoteAgain).unwrap();
    assert_eq!(room.vote_of(2), None);
    room.hear(2, false, vote("stale", 1)).unwrap();
    // The step runs, which closes the vote.
    room.hear(1, true, shown(4, None)).unwrap();
    let poll = state_of(&room).poll.unwrap();
    assert_eq!((poll.split, poll.before), (Some(vec![0, 1, 0]), Some(vec![0, 1, 1])));
    room.hear(1, true, shown(5, None)).unwrap();
    assert_eq!(state_of(&room).poll, None);
}

#[test]
fn rejected_messages_change_nothing() {
    let mut room = room();
    room.hear(1, true, shown(4, Some("stale"))).unwrap();
    let before = room.clone();
    for (attendee, message, rejection) in [
        (2, shown(1, None), Refusal::NotDriving(Some(1))),
        (2, Said::Close, Refusal::NotLeading),
        (2, Said::Drive(2), Refusal::NotLeading),
        (2, Said::Press(Press::Next), Refusal::NotLeading),
        (2, vote("other", 0), Refusal::NotAsked),
        (2, vote("stale", 3), Refusal::NoSuchAnswer(3)),
        (1, vote("stale", 0), Refusal::DriverVotes),
        (1, Said::Drive(9), Refusal::NoSuchSeat(9)),
    ] {
        let is_host = attendee == 1;
        assert_eq!(room.hear(attendee, is_host, message), Err(rejection));
        assert_eq!(room, before);
    }
}

#[test]
fn stale_connections_are_fenced() {
    let mut room = room();
    assert!(room.admits(2, 1));
    assert_eq!(room.sit(Some(2), false), Ok((2, 2)));
    assert!(!room.admits(2, 1));
    assert!(room.admits(2, 2));
    assert_eq!(state_of(&room).n_fenced, 1);
    assert_eq!(room.sit(Some(77), false), Ok((4, 1)), "an unknown ID joins as a newcomer");
}

#[test]
fn the_presenter_role_can_be_transferred() {
    let mut room = room();
    assert_eq!(room.hear(2, false, Said::RaiseHand(true)), Ok(Concerns::Leaders));
    room.hear(3, false, Said::RaiseHand(true)).unwrap();
    room.hear(1, true, Said::Drive(3)).unwrap();
    assert_eq!(state_of(&room).hands, [2]);
    assert_eq!(room.hear(3, false, shown(1, None)), Ok(Concerns::All));
    assert_eq!(room.hear(1, true, shown(2, None)), Err(Refusal::NotDriving(Some(3))));
    assert_eq!(
        room.hear(1, true, Said::Press(Press::Next)),
        Ok(Concerns::Driver(Told::Press(Press::Next)))
    );
    room.hear(1, true, Said::Drive(1)).unwrap();
    assert_eq!(state_of(&room).driver, Some(1));
}

#[test]
fn client_commands_are_forwarded_to_the_presenter() {
    let mut room = room();
    let client: Label = "A".try_into().unwrap();
    let act = || Said::Act("pause A".to_owned());
    assert_eq!(room.hear(2, false, act()), Err(Refusal::NoPart));
    room.hear(1, true, Said::GivePart { client: client.clone(), seat: Some(2) }).unwrap();
    let forwarded = Told::Act { client: client.clone(), line: "pause A".to_owned() };
    assert_eq!(room.hear(2, false, act()), Ok(Concerns::Driver(forwarded)));
    assert_eq!(room.hear(3, false, act()), Err(Refusal::NoPart));
    room.hear(1, true, Said::GivePart { client, seat: None }).unwrap();
    assert_eq!(room.hear(2, false, act()), Err(Refusal::NoPart));
}

#[test]
fn a_full_room_has_unique_nicknames_and_rejects_newcomers() {
    let mut room = Room::default();
    let mut names = BTreeSet::new();
    for _ in 0..SEATS_MAX {
        names.insert(name_of(room.sit(None, false).unwrap().0));
    }
    assert_eq!(names.len(), SEATS_MAX);
    assert_eq!(room.sit(None, false), Err(Refusal::Full));
    assert!(room.sit(Some(5), false).is_ok(), "an existing attendee can reconnect");
}

#[test]
fn advice_follows_the_share_of_correct_votes() {
    assert_eq!(advice(0, 0), None);
    assert_eq!(advice(3, 10), Some(Advice::ExplainAgain));
    assert_eq!(advice(5, 10), Some(Advice::TalkAndVoteAgain));
    assert_eq!(advice(8, 10), Some(Advice::GoOn));
}
