//! Random sessions in three tabs of one browser. The oracle is a list of every text that must be
//! recoverable, and it knows nothing about drafts or forks.

use std::collections::BTreeSet;

use proptest::prelude::*;
use proptest::sample::Index;
use proptest::test_runner::RngSeed;

use super::*;

#[derive(Clone, Debug)]
enum Action {
    Type(String),
    Backspace(usize),
    PasteAtEnd(String),
    PasteOver(String),
    /// Run and Save both keep the text.
    Run,
    /// A button changes the text, as a recorded fault or Undo does.
    Record(String),
    Open(Index),
    Restore(Index, Index),
    Delete(Index),
    Reload,
    SwitchTab(usize),
    /// The device's clock can move either way.
    SetClock(u64),
    FillStorage,
    FreeStorage,
}

fn action() -> impl Strategy<Value = Action> {
    let script = || "([a-cé ]{8,20}\n){0,6}";
    prop_oneof![
        4 => "[a-cé\n]{1,12}".prop_map(Action::Type),
        2 => (1..60_usize).prop_map(Action::Backspace),
        2 => script().prop_map(Action::PasteAtEnd),
        2 => script().prop_map(Action::PasteOver),
        4 => Just(Action::Run),
        1 => script().prop_map(Action::Record),
        3 => any::<Index>().prop_map(Action::Open),
        1 => any::<(Index, Index)>().prop_map(|(document, version)| Action::Restore(document, version)),
        1 => any::<Index>().prop_map(Action::Delete),
        2 => Just(Action::Reload),
        4 => (0..3_usize).prop_map(Action::SwitchTab),
        1 => (0..5_u64).prop_map(Action::SetClock),
        1 => Just(Action::FillStorage),
        2 => Just(Action::FreeStorage),
    ]
}

struct Browser {
    kind: Kind,
    storage: Memory,
    now_ms: u64,
    tabs: Vec<Document>,
    tab: usize,
    /// The texts that were run, saved, recorded or restored.
    promised: BTreeSet<String>,
}

impl Browser {
    fn new(kind: Kind) -> Self {
        let storage = Memory::default();
        let library = Library::new(&storage, 0);
        let document = match kind {
            Kind::Plan => Document::with_id(
                &library,
                DocumentId { kind, name: "talk".into() },
                INVOICES.into(),
            ),
            _ => open(&library, INVOICES),
        };
        Self {
            kind,
            storage,
            now_ms: 0,
            tabs: vec![document; 3],
            tab: 0,
            promised: BTreeSet::new(),
        }
    }

    fn perform(&mut self, action: Action) {
        let library = Library::new(&self.storage, self.now_ms);
        let (document, list) = (&mut self.tabs[self.tab], library.list(self.kind));
        let mut text = document.text().to_owned();
        let mut input = |text: &str| {
            let result = document.input(&library, text.to_owned());
            assert_eq!(document.text(), text, "the screen keeps what was typed");
            assert!(result.is_err() || text.trim().is_empty() || document.is_saved(&library));
            assert!(result.is_ok() || self.storage.quota.get().is_some());
        };
        let mut is_kept = false;
        match action {
            Action::Type(keys) => keys.chars().for_each(|key| {
                text.push(key);
                input(&text);
            }),
            Action::Backspace(n) => (0..n).for_each(|_| {
                text.pop();
                input(&text);
            }),
            Action::PasteAtEnd(pasted) => input(&(text + &pasted)),
            Action::PasteOver(pasted) => input(&pasted),
            Action::Run => is_kept = document.keep(&library).is_ok(),
            Action::Record(text) => is_kept = document.write(&library, text, Edit::Whole).is_ok(),
            Action::Open(index) if !list.is_empty() => {
                *document = Document::with_id(&library, index.get(&list).id.clone(), String::new());
            }
            Action::Restore(index, version) if !list.is_empty() => {
                let id = &index.get(&list).id;
                let text = version.get(&library.versions(id)).text.clone();
                *document = Document::with_id(&library, id.clone(), String::new());
                is_kept = document.write(&library, text, Edit::Whole).is_ok();
            }
            Action::Delete(index) if !list.is_empty() => _ = library.delete(&index.get(&list).id),
            Action::Open(_) | Action::Restore(..) | Action::Delete(_) => {}
            Action::Reload => {
                *document =
                    serde_json::from_str(&serde_json::to_string(document).unwrap()).unwrap();
                assert_eq!(document.text(), text);
            }
            Action::SwitchTab(tab) => self.tab = tab,
            Action::SetClock(now_ms) => self.now_ms = now_ms,
            Action::FillStorage => self.storage.fill(),
            Action::FreeStorage => self.storage.quota.set(None),
        }
        if is_kept && !document.text().trim().is_empty() {
            self.promised.insert(document.text().to_owned());
        }
    }

    fn recoverable(&self) -> BTreeSet<String> {
        let library = Library::new(&self.storage, 0);
        let versions = library.list(self.kind).into_iter().flat_map(|it| library.versions(&it.id));
        versions.map(|version| version.text).collect()
    }
}

/// The length of the part of `before` that is at neither end of `after`.
fn n_bytes_lost(before: &str, after: &str) -> usize {
    let at_start = before.bytes().zip(after.bytes()).take_while(|(a, b)| a == b).count();
    let at_end = before.bytes().rev().zip(after.bytes().rev()).take_while(|(a, b)| a == b).count();
    before.len() - (at_start + at_end).min(before.len()).min(after.len())
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 200,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    /// An action adds at most two versions, so none of these reaches the limit.
    #[test]
    fn every_text_that_was_run_or_saved_can_be_recovered(
        kind in prop::sample::select(&[Kind::Scenario, Kind::Plan][..]),
        actions in prop::collection::vec(action(), 1..VERSIONS_MAX / 2),
    ) {
        let mut browser = Browser::new(kind);
        for action in actions {
            let library = Library::new(&browser.storage, 0);
            let document = &browser.tabs[browser.tab];
            let before = document.is_saved(&library).then(|| document.text().to_owned());
            let is_typing = matches!(action, Action::Type(_) | Action::PasteAtEnd(_));
            let lost_max = if matches!(action, Action::Backspace(_)) { TYPING_BYTES_MAX } else { 'é'.len_utf8() };
            browser.perform(action);
            let recoverable = browser.recoverable();
            prop_assert_eq!(browser.promised.difference(&recoverable).next(), None);
            // No single slip loses more than a few words of what the page has called saved.
            if let Some(before) = before.filter(|_| !is_typing) {
                let is_near = |text: &String| n_bytes_lost(&before, text) <= lost_max;
                prop_assert!(recoverable.iter().any(is_near), "{before:?}");
            }
        }
    }
}
