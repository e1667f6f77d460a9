use std::collections::BTreeSet;

use super::{handle, show, vote};
use crate::{
    ATTENDEES_MAX, AttendeeId, ClientMessage, HOST_PLACES, Rejection, Room, ServerMessage, name_of,
};

const PRESENTER: AttendeeId = 1;

fn full_room() -> (Room, BTreeSet<AttendeeId>) {
    let (mut room, hosts) = (Room::default(), BTreeSet::from([PRESENTER]));
    room.join(None, true).unwrap();
    for _ in 0..ATTENDEES_MAX {
        assert_eq!(room.admit(None, false, &hosts, |_| false).unwrap().freed, None);
    }
    (room, hosts)
}

#[test]
fn hosts_have_their_own_places_and_reuse_them() {
    let (mut room, mut hosts) = full_room();
    assert_eq!(room.admit(None, false, &hosts, |_| true), Err(Rejection::Full));
    while hosts.len() < HOST_PLACES {
        hosts.insert(room.admit(None, true, &hosts, |_| true).unwrap().attendee);
    }
    assert_eq!(room.admit(None, true, &hosts, |_| true), Err(Rejection::Full));

    let only_hosts_have_left = |id| !hosts.contains(&id);
    assert_eq!(room.admit(None, false, &hosts, only_hosts_have_left), Err(Rejection::Full));
    let freed = room.admit(None, true, &hosts, only_hosts_have_left).unwrap().freed;
    assert_eq!(freed, hosts.iter().copied().find(|id| *id != PRESENTER));
}

#[test]
fn a_freed_place_keeps_its_votes_and_an_open_round_keeps_its_voters() {
    let (mut room, hosts) = full_room();
    let (past_voter, voter, silent) = (2, 3, 4);
    for (step, attendee) in [(1, past_voter), (2, voter)] {
        handle(&mut room, PRESENTER, ClientMessage::CloseRound(step - 1)).unwrap();
        show(&mut room, PRESENTER, step, Some("stale"));
        vote(&mut room, attendee, 1);
    }
    handle(&mut room, silent, ClientMessage::RaiseHand(true)).unwrap();

    let mut admit = || room.admit(None, false, &hosts, |id| id > silent).map(|new| new.freed);
    assert_eq!(
        [admit(), admit(), admit()],
        [Ok(Some(silent)), Ok(Some(past_voter)), Err(Rejection::Full)]
    );
    assert!(!room.admits(past_voter, 1));
    assert!(room.snapshot(&[]).state.hands.is_empty());
    let reply = room.handle_message(PRESENTER, true, ClientMessage::GetResults, 0).unwrap().reply;
    let Some(ServerMessage::Results(rounds)) = reply else { panic!("{reply:?}") };
    assert_eq!(rounds.iter().map(|round| round.poll.n_voted).collect::<Vec<_>>(), [1, 1]);
}

#[test]
fn freeing_the_newest_place_reuses_neither_its_id_nor_a_nickname() {
    let (mut room, hosts) = full_room();
    let mut newest = PRESENTER + ATTENDEES_MAX as AttendeeId;
    let mut names: BTreeSet<_> = (PRESENTER..=newest).map(name_of).collect();
    for _ in 0..3 {
        let admission = room.admit(None, false, &hosts, |id| id != newest).unwrap();
        assert_eq!(admission.freed, Some(newest));
        newest = admission.attendee;
        names.insert(name_of(newest));
    }
    assert_eq!(names.len(), 1 + ATTENDEES_MAX + 3);
}
