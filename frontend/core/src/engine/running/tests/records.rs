//! Opens records from links.

use super::Page;
use crate::engine::running::{Design, Press, Record, Run};
use crate::links::{READY_LOCK, run_in};

fn open(text: &str) -> Result<String, String> {
    let run = Run::simulate(&text.parse()?)?;
    Ok(run.system().view().verdict.map(|verdict| verdict.headline).unwrap_or_default())
}

#[test]
fn a_pinned_record_keeps_its_outcome() {
    let fixtures = [include_str!("format-1.txt"), include_str!("format-2.txt")];
    for entry in fixtures.into_iter().flat_map(|text| text.split("\n\n")) {
        let (record, headline) = entry.trim().split_once('\n').unwrap();
        assert_eq!(open(record).as_deref(), Ok(headline), "{record}");
        let saved = record.parse::<Record>().unwrap().to_string();
        assert_eq!(open(&saved).as_deref(), Ok(headline), "{saved}");
    }
}

#[test]
fn a_bad_record_is_rejected_with_its_cause() {
    for (text, cause) in [
        ("3.lock.100", "format “3”"),
        ("2.lock.100.-5.0.30.40.end", "amounts “-5.0”"),
        ("2.lock.100.-5.20.0.40.end", "TTL “0”"),
        ("2.lock.100.-5.20.30.151.end", "pause “151”"),
        ("2.lock.100.-5.20.30.30.A.halt-A.wait.end", "Move 3 of this run"),
        ("1.mutex.100", "design “mutex”"),
        ("1.lock", "balance “”"),
        ("1.transfer.201", "balance “201”"),
        ("1.lock.100.A.hal", "move “hal”"),
        ("1.lock.100.halt-A.A", "Move 2 of this run"),
        ("1.lock.100.tx", "Move 1 of this run"),
        ("1.transfer.100.expire", "Move 1 of this run"),
        (&format!("1.lock.100{}", ".A".repeat(301)), "more than 300 moves"),
    ] {
        assert!(open(text).unwrap_err().contains(cause), "{text}");
    }
}

#[test]
fn a_full_run_still_opens_and_leads_to_a_new_one() {
    let mut page = Page::open(Design::LOCK);
    while !page.run.system().is_over() {
        page.press(Press::Run);
        page.beat();
    }
    assert_eq!(page.run.system().record.moves.len(), 300);
    page.wait(20_000);
    assert_eq!(open(&page.run.system().record.to_string()).unwrap(), "This run is full.");
    page.press(Press::Run);
    assert_eq!(page.run.system().record, Record::new(Design::LOCK));
}

#[test]
fn a_record_opens_with_any_text_after_it_and_says_when_it_was_cut_short() {
    for ending in ["Thanks", ".A.end", "&x=1"] {
        assert_eq!(
            format!("{READY_LOCK}{ending}").parse(),
            Ok(READY_LOCK.parse::<Record>().unwrap())
        );
    }
    for length in 0..READY_LOCK.len() {
        let cut = run_in(&format!("#run={}", &READY_LOCK[..length])).unwrap();
        assert!(open(&cut).unwrap_err().contains("incomplete"), "{cut}");
    }
}

#[test]
fn the_default_run_loses_an_update() {
    assert_eq!(open(READY_LOCK).unwrap(), "B's $20 is lost: $95 instead of $115.");
}
