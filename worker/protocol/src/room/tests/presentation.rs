//! The projection, wins and notes, and undoing a reveal.

use super::plans::{go, host, started};
use super::*;
use crate::room::presentation::*;

fn send(
    room: &mut Room,
    attendee: AttendeeId,
    request: PresentationRequest,
) -> Result<Option<Recipients>, String> {
    let outcome = room.presentation_request(attendee, attendee == 1, request);
    outcome.map(|(_, notify)| notify).map_err(|error| error.to_string())
}

fn win(moves: &str) -> PresentationRequest {
    PresentationRequest::SubmitWin { challenge: name("the-fence"), moves: moves.to_owned() }
}

fn notes(room: &mut Room, attendee: AttendeeId) -> Vec<Round> {
    match room.presentation_request(attendee, false, PresentationRequest::GetNotes) {
        Ok((Some(PresentationReply::Notes(notes)), None)) => notes.rounds,
        other => panic!("{other:?}"),
    }
}

#[test]
fn only_the_presenter_projects_and_attendees_never_get_the_cue() {
    let mut room = started();
    let project = |visit, block, effect: &str| {
        let cue = Some(Cue { effect: effect.to_owned(), ..Cue::default() });
        let projection = Projection { block, cue, ..Projection::default() };
        PresentationRequest::Project { visit, projection }
    };
    assert_eq!(send(&mut room, 2, project(1, 5, "")), Ok(None));
    assert_eq!(send(&mut room, 1, project(0, 5, "")), Ok(None), "an earlier stop");
    assert_eq!(send(&mut room, 1, project(1, 0, "private")), Ok(Some(Recipients::Leaders)));
    assert_eq!(room.presentation(false), Presentation::default());
    assert_eq!(send(&mut room, 1, project(1, 5, "private")), Ok(Some(Recipients::All)));
    let oversized = project(1, 6, &"x".repeat(PROJECTION_BYTES_MAX + 1));
    assert!(send(&mut room, 1, oversized).unwrap_err().contains("the limit is"));
    assert_eq!(room.presentation(false).projection.block, 5);
    go(&mut room, Target::Next);
    assert_eq!(room.presentation(true), Presentation::default());
}

#[test]
fn the_room_keeps_the_shortest_win_of_each_attendee_until_it_is_reset() {
    let mut room = started();
    assert!(send(&mut room, 2, win("a")).unwrap_err().contains("no longer at that challenge"));
    go(&mut room, Target::Next);
    for (attendee, moves) in [(2, "a.b.c"), (3, "a.b"), (2, "long.name"), (2, "a.b"), (3, "a.b.c")]
    {
        send(&mut room, attendee, win(moves)).unwrap();
    }
    let kept = room.wins_after(0).iter().map(|win| (win.seq, win.attendee, win.moves.as_str()));
    assert_eq!(kept.collect::<Vec<_>>(), [(2, 3, "a.b"), (3, 2, "long.name")]);
    assert!(send(&mut room, 2, PresentationRequest::GetWins(0)).is_err());
    go(&mut room, Target::Reset);
    assert_eq!((room.wins_after(0).len(), room.presentation(true).last_deleted_win), (0, 3));
}

#[test]
fn wins_are_limited_in_size_and_number() {
    let mut room = started();
    go(&mut room, Target::Next);
    let oversized = win(&"a".repeat(MOVES_BYTES_MAX + 1));
    assert!(send(&mut room, 2, oversized).unwrap_err().contains("the limit is"));
    for attendee in (3..).take(WINS_MAX) {
        send(&mut room, attendee, win("a.b")).unwrap();
    }
    assert!(send(&mut room, 2, win("a.b")).unwrap_err().contains("its limit"));
    assert_eq!(send(&mut room, 3, win("a")), Ok(Some(Recipients::Leaders)));
}

#[test]
fn notes_have_a_question_without_a_vote_only_while_it_is_revealed() {
    let mut room = started();
    room.handle_message(2, false, vote("custom", 2)).unwrap();
    let before = (notes(&mut room, 2), notes(&mut room, 3));
    assert_eq!((before.0.len(), before.1.len()), (1, 0));
    host(&mut room, Request::Reveal(1));
    assert!(matches!(&notes(&mut room, 3)[..], [round] if round.votes.is_empty()));

    assert!(room.round_request(2, false, RoundRequest::UndoReveal(1)).is_err());
    room.round_request(1, true, RoundRequest::UndoReveal(1)).unwrap();
    assert_eq!((notes(&mut room, 2), notes(&mut room, 3)), before);
}
