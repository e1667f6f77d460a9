//! Opens records from links.

use super::Page;
use crate::running::{Design, Press, Record, Run};

fn open(text: &str) -> Result<String, String> {
    let run = Run::simulate(&text.parse()?)?;
    Ok(run.system().scene().verdict.map(|verdict| verdict.headline).unwrap_or_default())
}

#[test]
fn a_record_of_format_1_keeps_its_outcome() {
    for entry in include_str!("format-1.txt").split("\n\n") {
        let (record, headline) = entry.trim().split_once('\n').unwrap();
        assert_eq!(open(record).as_deref(), Ok(headline), "{record}");
    }
}

#[test]
fn a_bad_record_is_rejected_with_its_cause() {
    for (text, cause) in [
        ("2.lock.100", "format “2”"),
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
    page.press(Press::Run);
    while page.beat() {}
    page.wait(20_000);
    assert_eq!(open(&page.run.system().record.to_string()).unwrap(), "This run is full.");
    page.press(Press::Run);
    assert_eq!(page.run.system().record, Record::new(Design::LOCK));
}
