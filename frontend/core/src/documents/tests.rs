use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use super::*;

mod editor_walks;
mod walks;

/// A browser's storage, with a quota in bytes.
#[derive(Default)]
struct Memory {
    values: RefCell<BTreeMap<String, String>>,
    quota: Cell<Option<usize>>,
}

impl Memory {
    fn n_bytes(&self) -> usize {
        self.values.borrow().iter().map(|(key, value)| key.len() + value.len()).sum()
    }

    fn fill(&self) {
        self.quota.set(Some(self.n_bytes()));
    }
}

impl Storage for Memory {
    fn keys(&self) -> Vec<String> {
        self.values.borrow().keys().cloned().collect()
    }

    fn get(&self, key: &str) -> Option<String> {
        self.values.borrow().get(key).cloned()
    }

    fn set(&self, key: &str, value: &str) -> Result<(), NotSaved> {
        let freed = self.get(key).map_or(0, |old| key.len() + old.len());
        if self
            .quota
            .get()
            .is_some_and(|quota| self.n_bytes() + key.len() + value.len() - freed > quota)
        {
            return Err(NotSaved);
        }
        self.values.borrow_mut().insert(key.to_owned(), value.to_owned());
        Ok(())
    }

    fn remove(&self, key: &str) {
        self.values.borrow_mut().remove(key);
    }
}

const INVOICES: &str = "title \"Invoices\"\nclients A B\nlease invoices\nresource ledger\n";
const PAYROLL: &str = "title \"Payroll\"\nclients Cron\naccount alice bob\ntransaction rent\n";

fn open(library: &Library<'_>, text: &str) -> Document {
    Document::with_text(library, Kind::Scenario, text.to_owned())
}

fn saved(library: &Library<'_>, text: &str) -> Document {
    let mut document = open(library, text);
    document.keep(library).unwrap();
    document
}

fn type_in(document: &mut Document, library: &Library<'_>, typed: &str) {
    for key in typed.chars() {
        let mut text = document.text().to_owned();
        if key == '\u{8}' {
            _ = text.pop()
        } else {
            text.push(key)
        }
        document.input(library, text).unwrap();
    }
}

/// The versions of each scenario that is not deleted, newest first.
fn texts(library: &Library<'_>) -> Vec<Vec<String>> {
    let listed = library.list(Kind::Scenario).into_iter().filter(|it| !it.is_deleted);
    listed.map(|it| library.versions(&it.id).into_iter().map(|it| it.text).collect()).collect()
}

#[test]
fn opening_saves_nothing_and_typing_saves_one_version_beside_the_original() {
    let storage = Memory::default();
    let library = Library::new(&storage, 7);
    let mut document = open(&library, INVOICES);
    assert!(storage.keys().is_empty() && !document.is_saved(&library));
    type_in(&mut document, &library, "# Why did it rnu\u{8}\u{8}un twice, and who noticed first?");
    assert_eq!(texts(&library), [[document.text(), INVOICES]]);
    assert!(document.is_saved(&library));
}

#[test]
fn a_script_that_is_pasted_over_a_scenario_becomes_another_one() {
    let storage = Memory::default();
    let library = Library::new(&storage, 7);
    let mut document = saved(&library, INVOICES);
    document.input(&library, PAYROLL.to_owned()).unwrap();
    assert_eq!(texts(&library), [[PAYROLL], [INVOICES]]);
    assert_eq!(document.fork, Some(Fork::Replacement));
    for text in ["", INVOICES] {
        document.input(&library, text.to_owned()).unwrap();
    }
    assert_eq!(texts(&library), [[PAYROLL], [INVOICES]], "cutting and pasting makes no copy");
}

#[test]
fn holding_backspace_keeps_the_text_from_before() {
    let storage = Memory::default();
    let library = Library::new(&storage, 7);
    let mut document = open(&library, "");
    type_in(&mut document, &library, &[INVOICES, PAYROLL, &"\u{8}".repeat(100)].concat());
    assert_eq!(texts(&library), [[document.text(), &[INVOICES, PAYROLL].concat()]]);
}

#[test]
fn two_tabs_that_edit_one_scenario_keep_both_texts() {
    let storage = Memory::default();
    let library = Library::new(&storage, 7);
    let (mut first, mut second) = (saved(&library, INVOICES), open(&library, INVOICES));
    type_in(&mut first, &library, "# first");
    type_in(&mut second, &library, "# second");
    assert_eq!(texts(&library), [[second.text(), INVOICES], [first.text(), INVOICES]]);
    assert_eq!((first.fork, second.fork), (None, Some(Fork::Conflict)));
}

#[test]
fn only_versions_beyond_the_limits_are_removed() {
    for (n_bytes, n_kept) in
        [(10, VERSIONS_MAX), (HISTORY_BYTES_MAX / 4, 4), (HISTORY_BYTES_MAX, 2)]
    {
        let storage = Memory::default();
        let library = Library::new(&storage, 7);
        let mut document = open(&library, "");
        let text = |n: usize| format!("{n:03}") + &"x".repeat(n_bytes - 3);
        for n in 0..n_kept + 3 {
            document.write(&library, text(n), Edit::Whole).unwrap();
        }
        assert!(
            texts(&library) == [(3..n_kept + 3).rev().map(text).collect::<Vec<_>>()],
            "{n_bytes}"
        );
    }
}

#[test]
fn a_full_storage_is_reported_and_damages_nothing() {
    let storage = Memory::default();
    let library = Library::new(&storage, 7);
    let mut document = saved(&library, INVOICES);
    storage.fill();
    assert_eq!(document.input(&library, format!("{INVOICES}#")), Err(NotSaved));
    assert!(document.has_unsaved_edit() && !document.is_saved(&library));
    assert_eq!(texts(&library), [[INVOICES]]);
    storage.quota.set(None);
    document.keep(&library).unwrap();
    assert_eq!(texts(&library), [[&format!("{INVOICES}#"), INVOICES]]);
}

/// Never edit a fixture. Add one for a new format.
fn stored(json: &str) -> Memory {
    Memory { values: RefCell::new(serde_json::from_str(json).unwrap()), ..Memory::default() }
}

#[test]
fn the_scenarios_and_the_plan_of_release_0_2_open_in_a_full_storage() {
    let storage = stored(include_str!("stored/0.2.json"));
    storage.fill();
    let library = Library::new(&storage, 7);
    assert_eq!(texts(&library), [["clients B\n"], ["clients A\n"]]);
    let plan = &library.list(Kind::Plan)[0];
    assert_eq!((&*plan.id.name, &*plan.latest.text), ("talk", r#"{"title":"Locks","stops":[]}"#));
    library.erase(&library.list(Kind::Scenario)[0].id);
    storage.quota.set(None);
    type_in(&mut open(&library, "clients A\n"), &library, "#");
    assert_eq!(texts(&library), [["clients A\n#", "clients A\n"]]);
}

#[test]
fn this_release_writes_the_stored_format() {
    let storage = Memory::default();
    let library = Library::new(&storage, 1_799_000_000_000);
    let mut document = open(&library, "clients A\n");
    type_in(&mut document, &library, "# é");
    library.delete(document.id().unwrap()).unwrap();
    storage.set("open", &serde_json::to_string(&document).unwrap()).unwrap();
    assert_eq!(storage.values, stored(include_str!("stored/0.3.json")).values);
}

#[test]
fn short_text_that_is_overwritten_stays_in_a_version() {
    for (typed, replacement) in
        [("wait 77s # x", "y"), ("MK7", "MK8"), ("NTP", ""), ("Да", ""), ("No", "Y")]
    {
        let storage = Memory::default();
        let library = Library::new(&storage, 1);
        let mut document = saved(&library, INVOICES);
        type_in(&mut document, &library, typed);
        document.input(&library, format!("{INVOICES}{replacement}")).unwrap();
        let versions = library.versions(document.id().unwrap());
        assert_eq!(versions[1].text, format!("{INVOICES}{typed}"));
    }
}

#[test]
fn an_input_method_starts_no_version_on_each_keystroke() {
    for (before, after) in [("k", "か"), ("하", "한"), ("ni hao", "你好"), ("é", "")] {
        assert_eq!(Edit::between(before, after), Edit::Deletion, "{before}");
    }
}
