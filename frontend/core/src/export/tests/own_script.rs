//! A user's own script: its named values, its notes and its step titles, wherever they are shown.

use script::parse;

use super::{assert_has_every_row, statements};
use crate::analysis::explain::{caption, stake, why};
use crate::diagram::layout::grid::{Grid, View};
use crate::diagram::layout::measure;
use crate::diagram::layout::shape::Shape;
use crate::export::{mermaid, transcript};
use crate::playback::{Playback, Snapshot};
use crate::testing::test_logs::play;

const HEADER: &str = "time held\nclients worker-1 worker-2\nserver billing\nresource invoices\n\
                      shard stripe\nvalues status=unpaid,paid\nrules invoices guard=none\n\
                      rules stripe check_map_epoch=off\n";

fn run(steps: &str) -> (Playback, Snapshot) {
    let script = parse(&format!("{HEADER}{steps}")).unwrap_or_else(|error| panic!("{error}"));
    let log = play(script.clone(), "");
    let mut snapshot = log.snapshot_at(log.len());
    snapshot.show_own_script(&script, "");
    (log, snapshot)
}

fn texts(grid: &Grid) -> Vec<(f64, f64, &str)> {
    let groups = grid.entries.iter().filter_map(|it| it.group.as_ref()).chain(&grid.printed_cards);
    let texts = groups.flat_map(|group| &group.shapes).filter_map(|shape| match shape {
        Shape::Text { x, size, text, .. } => Some((*x, *size, text.as_str())),
        Shape::Path { .. } => None,
    });
    texts.collect()
}

/// The image, the exports, the verdict, the caption and the answer to Why?.
fn everything(log: &Playback, snapshot: &Snapshot) -> [String; 6] {
    let (image, featured) = (Grid::whole(log, snapshot, 1200.0), stake::featured(&[]));
    let stake = stake::stake(&stake::standings(log, snapshot, &featured), snapshot, &featured);
    let last_step = log.latest_step_start(log.len())..log.len();
    [
        Vec::from_iter(texts(&image).into_iter().map(|(.., text)| text)).join("\n"),
        mermaid::diagram(log, snapshot),
        transcript::text("", log),
        stake.unwrap_or_default().1,
        caption::of_events(log, log.names(), last_step).unwrap_or_default(),
        why::answer(log, snapshot).text(),
    ]
}

#[test]
fn a_named_value_is_never_shown_as_its_number() {
    let (log, snapshot) = run("step one One\nworker-1 read invoices status\npause worker-1\n\
         worker-2 apply stripe status=paid\nworker-2 read invoices total\n\
         worker-2 write invoices status=paid\nworker-2 read invoices status");
    let [image, mermaid, transcript, _, caption, why] = everything(&log, &snapshot);
    for text in [&image, &mermaid, &transcript, &caption, &why] {
        assert!(text.contains("status = paid"), "{text}");
        for number in ["status = 0", "status = 1", "value 1"] {
            assert!(!text.contains(number), "{text}");
        }
    }
    for row in ["read: status = unpaid", "read: total is not set"] {
        assert!(image.contains(row) && mermaid.contains(row), "{row}: {mermaid}");
    }
    assert!(image.contains("remembers status = unpaid"), "{image}");
    assert!(transcript.contains("worker-1 reads status = unpaid"), "{transcript}");
}

#[test]
fn writing_a_state_twice_is_neither_a_lost_update_nor_a_duplicate() {
    let (log, snapshot) = run("step one One\nworker-1 read invoices status\n\
         worker-2 read invoices status\nworker-2 write invoices status=paid\n\
         worker-1 write invoices status=paid\ndrop reply to worker-1\n\
         worker-1 apply stripe status=paid\nworker-1 apply stripe status=paid");
    assert_eq!(log.violations(), []);
    assert!(!log.has_possible_retry());
    assert!(!everything(&log, &snapshot)[3].contains("possible"));
}

#[test]
fn an_old_state_that_replaces_a_newer_one_is_a_lost_update_without_money() {
    let (log, snapshot) = run("values balance=due,settled,void\nstep one One\n\
         worker-1 write invoices balance=due\nworker-1 read invoices balance\n\
         worker-2 write invoices balance=settled\nworker-1 write invoices balance=void");
    let all = everything(&log, &snapshot);
    assert!(all[0].contains("overwrote settled") && all[3].contains("lost update"), "{all:#?}");
    assert!(!all.concat().contains('$'), "{all:#?}");
}

#[test]
fn a_broken_rule_shows_states_by_name_and_only_amounts_as_dollars() {
    let (log, snapshot) =
        run("rule R stripe.charged = $49 * invoices.n if invoices.status = unpaid at end\n\
         step one One\nworker-1 write invoices n=1\nworker-1 apply stripe charged+=98");
    let caption = &everything(&log, &snapshot)[4];
    let values = "`stripe.charged` is $98, `invoices.n` is 1 and `invoices.status` is unpaid.";
    assert!(caption.ends_with(values), "{caption}");
}

#[test]
fn a_lock_is_held_by_its_client_unless_the_script_names_its_value() {
    let (log, _) = run("step one One\nworker-2 lock billing ttl=5s\nworker-2 unlock billing\n\
                        worker-1 lock billing ttl=5s value=job-1");
    let text = transcript::text("", &log);
    for part in ["lock to client worker-2 for", "held by client worker-2.", "lock to job-1 for"] {
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
fn notes_and_titles_are_rows_only_in_a_users_own_script() {
    let (log, snapshot) = run("step one \"The job <b>starts</b>\"\nnote \"step: a; b\"\n\
         note \" \"\nworker-1 lock billing ttl=5s\nstep untitled \"\"\nstep hand-1 Manual\n\
         pause worker-1\nstep experiment-crash-1 Experiment\nnote \"a\u{1}b\"");
    assert_has_every_row(&log, &snapshot, "own script");
    let rows = |snapshot| {
        Vec::from_iter(Grid::whole(&log, snapshot, 880.0).entries.into_iter().map(|it| it.text))
    };
    let plain = log.snapshot_at(log.len());
    let own = rows(&snapshot);
    assert_eq!([&own[0], &own[1], &own[4]], ["The job <b>starts</b>", "step: a; b", "a b"]);
    assert_eq!(rows(&plain), own[2..4]);
    let statements = statements(&mermaid::diagram(&log, &snapshot));
    assert!(statements[0].ends_with(": The job #60;b>starts#60;/b>"), "{statements:?}");
}

#[test]
fn long_text_fits_a_phone_and_wraps_in_the_exports() {
    let words = "The provider's key expired during the outage. ".repeat(6) + "END";
    let (log, snapshot) = run(&format!(
        "step one \"{words}\"\nnote \"{}\"\nnote \"{}\"\nworker-1 lock billing ttl=5s",
        "W".repeat(500),
        "請求".repeat(50),
    ));
    let phone = Grid::new(&log, &snapshot, View { width: 320.0, height: 300.0, ..View::default() });
    let image = Grid::whole(&log, &snapshot, 880.0);
    for grid in [&phone, &image] {
        assert_eq!(grid.visible().len(), 4);
        for (x, size, text) in texts(grid) {
            let half = measure::sans(text, size) / 2.0;
            assert!(x - half >= 0.0 && x + half <= grid.view.width, "{text}");
        }
    }
    assert_eq!((phone.entries[0].end_slot, &phone.entries[0].text), (2, &words));
    assert!(texts(&phone)[1].2.ends_with('…'));
    assert!(texts(&image).iter().any(|(.., text)| text.ends_with("END")));
    let source = mermaid::diagram(&log, &snapshot);
    assert!(source.contains("<br/>") && source.contains("END"), "{source}");
}

#[test]
fn the_first_screen_has_the_columns_of_the_last() {
    let text = "variant old Old\nvariant new New\nclients A\nserver billing\nlease jobs\n\
                shard stripe\nresource invoices\nrules invoices guard=none\nstep one One\n\
                [old] A lock billing ttl=5s\n[new] A acquire jobs ttl=5s\nA apply stripe n+=1";
    let script = parse(text).unwrap();
    let log = play(script.clone(), "old");
    for cursor in [0, log.len()] {
        let mut snapshot = log.snapshot_at(cursor);
        snapshot.show_own_script(&script, "old");
        let columns = Grid::whole(&log, &snapshot, 880.0).columns;
        let titles = Vec::from_iter(columns.iter().map(|column| column.title.as_str()));
        assert_eq!(titles, ["Client A", "billing", "stripe", "invoices"], "{cursor}");
    }
}

#[test]
fn the_cards_of_a_job_use_its_own_terms() {
    let (log, snapshot) = run("job bill\nread invoices status\nstop if status=paid\n\
         apply stripe total+=49\nstep one One\nworker-1 continue\nworker-2 next");
    let grid = Grid::whole(&log, &snapshot, 1200.0);
    let all = Vec::from_iter(texts(&grid).into_iter().map(|(.., text)| text));
    for shown in ["job ended", "next: add", "status = unpaid"] {
        assert!(all.contains(&shown), "{shown}: {all:?}");
    }
    assert!(!all.contains(&"no fence"), "{all:?}");
}

#[test]
fn a_refund_is_not_shown_as_a_charge() {
    let (log, snapshot) = run("provider psp\nstep one One\nworker-1 call psp refund amount=80");
    let [image, ..] = everything(&log, &snapshot);
    assert!(image.contains("total: $80") && !image.contains("charged"), "{image}");
}
