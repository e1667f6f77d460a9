//! What fits in the short drawing below a lesson's text on a phone.

use lessons::script::parse_timed;

use super::*;
use crate::test_logs::play;

const FRAME: (f64, f64) = (390.0, 260.0);

#[test]
fn held_messages_stay_in_view_in_any_order_of_delivery() {
    for order in ["aabb", "abab", "abba", "baab", "baba", "bbaa"] {
        let mut script = "clients App\naccount alice bob\ntransaction tx-1\n\
            App open alice balance=100\nApp open bob balance=100\ndelivery manual\n\
            alarm tx-1 suppress\nalarm alice suppress\nalarm bob suppress\n\
            start App run tx-1 alice-30 bob+30 within=10min\n"
            .to_owned();
        for (request, response) in [("prepare", "vote"), ("commit", "ack")] {
            for (position, initial) in order.char_indices() {
                let account = if initial == 'a' { "alice" } else { "bob" };
                match order[..position].contains(initial) {
                    false => writeln!(script, "deliver tx-1 {request} to={account}").unwrap(),
                    true => writeln!(script, "deliver {account} {response}").unwrap(),
                }
            }
        }
        let log = play(parse_timed(&script).unwrap(), "");
        for cursor in 0..=log.len() {
            let grid = Grid::new(&log, &log.snapshot_at(cursor), view(FRAME));
            check_buttons(&grid, order);
            let is_hidden = grid.above().iter().any(|entry| entry.held.is_some());
            assert!(!is_hidden, "{order}: {:#?}", texts(&grid.entries));
        }
    }
}

#[test]
fn the_fullest_cards_leave_room_for_seven_rows() {
    let grid = grid_of("the-coordinator-dies decided", "second", FRAME);
    assert_eq!(grid.n_slots, 7);
}
