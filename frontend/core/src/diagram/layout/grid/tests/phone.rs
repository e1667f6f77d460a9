//! What fits in a lesson's drawing on a phone.

use script::parse;

use super::*;
use crate::testing::test_logs::play;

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
        let log = play(parse(&script).unwrap(), "");
        for cursor in 0..=log.len() {
            let grid = Grid::new(&log, &log.snapshot_at(cursor), view(FRAME));
            check_buttons(&grid, order);
            let is_hidden = grid.above().iter().any(|entry| entry.held.is_some());
            assert!(!is_hidden, "{order}: {:#?}", texts(&grid.entries));
        }
    }
}

/// A paused client's read is in an earlier step than the write that it spoils.
#[test]
fn a_lost_update_shows_both_reads_and_both_writes_unfolded() {
    let grid = grid_of("the-paused-holder unguarded", "wakes", FRAME);
    let story =
        ["A to Ledger: read", "B to Ledger: read", "B to Ledger: write", "A to Ledger: write"];
    assert_in_order(&texts(grid.visible()), &story);
}

#[test]
fn a_frame_grows_only_for_the_rows_that_caused_its_step() {
    assert_eq!(grid_of("the-paused-holder unguarded", "works", FRAME).view.height, FRAME.1);
    let grid = grid_of("the-paused-holder unguarded", "wakes", FRAME);
    assert!(grid.view.height > FRAME.1);
    assert!(grid.visible()[0].text.starts_with("A to Ledger: read"));
    assert!(!grid.above().is_empty(), "the first deposit is no part of this story");
}
