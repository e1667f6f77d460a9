//! What fits in a lesson's drawing on a phone.

use lessons::script::parse_timed;

use super::*;
use crate::test_logs::play;

const FRAME: (f64, f64) = FRAMES[2];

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
fn the_fullest_cards_leave_room_for_eight_rows() {
    let grid = grid_of("the-coordinator-dies decided", "second", FRAME);
    assert_eq!(grid.n_slots, 8);
}

#[test]
fn two_buttons_share_a_row_if_the_other_cards_can_spare_the_room() {
    let script = "clients A B\nlease lock\nresource ledger\nA acquire lock ttl=1h\nA read ledger x\nB acquire lock ttl=1h";
    let log = play(parse_timed(script).unwrap(), "");
    let snapshot = &log.snapshot_at(log.len());
    for (buttons, height) in [("A A B", 48.0), ("A A B B", 76.0)] {
        let buttons = buttons.split(' ').map(str::to_owned).collect();
        let grid = Grid::new(&log, snapshot, View { buttons, ..view(FRAME) });
        check_text(&grid, snapshot, "buttons");
        assert_eq!(grid.metrics.buttons, height);
    }
}
