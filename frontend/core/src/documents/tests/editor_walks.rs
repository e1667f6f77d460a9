//! Random sessions in the sandbox's editor, with searches that end at any later moment. The oracle is
//! what the user has typed into each tab.

use lessons::scenarios::MODELS;
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::test_runner::RngSeed;
use script::search::{Search, Status};

use super::*;
use crate::workbench::findings::{Answer, Findings, Subject, adopted, split_found};

#[derive(Clone, Debug)]
enum Action {
    /// Types at the end of the model, which may give it an error for a while.
    TypeCode(&'static str),
    Backspace(usize),
    /// Types at the end of the user's own run, or of the search's if there is none.
    TypeNote(String),
    /// Replaces the model by its broken or its fixed version.
    PasteFunction(bool),
    PasteOtherModel,
    /// One of the searches that have ever started gets its result.
    SearchEnds(Index),
    Reload,
}

fn action() -> impl Strategy<Value = Action> {
    prop_oneof![
        3 => prop::sample::select(&["// why\n", "\n", "rule(", "é"][..]).prop_map(Action::TypeCode),
        2 => (1..8_usize).prop_map(Action::Backspace),
        3 => "[a-c]{1,8}".prop_map(Action::TypeNote),
        2 => any::<bool>().prop_map(Action::PasteFunction),
        1 => Just(Action::PasteOtherModel),
        5 => any::<Index>().prop_map(Action::SearchEnds),
        1 => Just(Action::Reload),
    ]
}

struct Editor {
    storage: Memory,
    document: Document,
    findings: Findings,
    started: Vec<Subject>,
    /// What the user has in the two tabs.
    file: String,
    run: String,
    /// Every note that the user has typed, and each version that got a new verdict.
    notes: Vec<String>,
    judged: Vec<String>,
}

impl Editor {
    fn subject(&self) -> Option<Subject> {
        Subject::of(self.document.text(), "")
    }

    fn set_file(&mut self, file: String) {
        self.document.input(&Library::new(&self.storage, 0), file.clone()).unwrap();
        self.file = file;
    }

    fn perform(&mut self, action: Action) {
        match action {
            Action::TypeCode(keys) => {
                keys.chars().for_each(|key| self.set_file(format!("{}{key}", self.file)))
            }
            Action::Backspace(n) => (0..n).for_each(|_| {
                self.set_file(
                    self.file[..self.file.floor_char_boundary(self.file.len() - 1)].to_owned(),
                );
            }),
            Action::TypeNote(note) => {
                let found =
                    self.subject().and_then(|it| Some(it.with_run(self.findings.steps(&it)?)));
                if let Some(found) = found.filter(|_| self.run.is_empty()) {
                    self.run = adopted(Files::of(&found).part(Part::Run)).to_owned();
                }
                let line = format!("  note \"{note}\"\n");
                for key in line.chars() {
                    self.run.push(key);
                    self.document.input_run(&Library::new(&self.storage, 0), &self.run).unwrap();
                }
                self.notes.push(line);
            }
            Action::PasteFunction(_) if !self.file.contains("checkout") => {}
            Action::PasteFunction(is_fixed) => {
                self.set_file(if is_fixed { MODELS[1].fixed } else { MODELS[1].broken }.to_owned());
            }
            Action::PasteOtherModel => {
                let other = if self.file.contains("checkout") { &MODELS[3] } else { &MODELS[1] };
                self.set_file(other.broken.to_owned());
                self.run.clear();
            }
            Action::SearchEnds(index) => self.end_search(index.get(&self.started).clone()),
            Action::Reload => {
                self.document =
                    serde_json::from_str(&serde_json::to_string(&self.document).unwrap()).unwrap();
                self.findings = Findings::default();
            }
        }
        self.started.extend(self.subject());
    }

    fn end_search(&mut self, subject: Subject) {
        let (script, library) = (subject.script(), Library::new(&self.storage, 0));
        let progress = Search::new(&script, "").unwrap().advance(usize::MAX).unwrap();
        let is_current = self.subject().as_ref() == Some(&subject);
        let is_news = self.findings.receive(subject, Answer::Progress(Box::new(progress)));
        if is_news && is_current && self.document.is_saved(&library) {
            self.document.keep(&library).unwrap();
            self.judged.push(self.document.text().to_owned());
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 100,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn no_edit_or_late_search_loses_text_or_shows_another_texts_verdict(
        actions in prop::collection::vec(action(), 1..30),
    ) {
        let (storage, file) = (Memory::default(), MODELS[1].broken.to_owned());
        let document = open(&Library::new(&storage, 0), &file);
        let started = Vec::from_iter(Subject::of(&file, ""));
        let (findings, run, notes, judged) = Default::default();
        let mut editor = Editor { storage, document, findings, started, file, run, notes, judged };
        for action in actions {
            editor.perform(action);
            let files = Files::of(editor.document.text());
            prop_assert_eq!(files.file.trim_end(), editor.file.trim_end());
            prop_assert_eq!(files.run, Some(editor.run.as_str()));
            prop_assert_eq!(split_found(editor.document.text()).1, None, "a link would drop the run");

            let library = Library::new(&editor.storage, 0);
            let versions = library.list(Kind::Scenario).into_iter().flat_map(|it| library.versions(&it.id));
            let texts = Vec::from_iter(versions.map(|version| version.text));
            prop_assert!(editor.notes.iter().all(|note| texts.iter().any(|it| it.contains(note))));
            prop_assert!(editor.judged.iter().all(|text| texts.contains(text)));

            if let Some(answer) = editor.subject().and_then(|it| editor.findings.answer(&it).cloned()) {
                prop_assert_eq!(answer.status() == Some(Status::Holds), editor.file.contains("gte: 1"));
            }
        }
    }
}
