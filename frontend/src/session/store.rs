//! Keeps a lesson's record in this browser, where all tabs share it. Each tab has its own page.
//!
//! Invariant: a tab adopts the other tabs' changes before it handles an input, so that its own
//! write never erases them.

use frontend_core::session::machine::{Input, Intent, Machine, Runtime};
use frontend_core::session::outline::{Page, Part};
use frontend_core::session::plan::Plan;
use frontend_core::session::record::{NO_GUESS, Position, Record};
use frontend_core::session::saved;
use frontend_core::session::saved::upgrade::StoredPlace;
use leptos::prelude::*;

use super::Session;
use crate::browser::storage::{self, Progress};

pub(super) struct Store {
    slug: String,
    /// A hash of the lesson's script. A saved lab can only be resumed with the script that it ran.
    digest: u32,
    /// What was stored when this tab last read or wrote it.
    seen: Option<StoredPlace>,
}

impl Store {
    /// The stored record, if this tab has not seen it.
    pub(super) fn take_change(&mut self, plan: &Plan) -> Option<Record> {
        let place = storage::place(&self.slug).filter(|place| self.seen.as_ref() != Some(place))?;
        let current = place.upgrade(plan, self.digest, &storage::answers(&self.slug));
        self.seen = Some(place);
        Some(saved::to_record(&current, plan))
    }

    pub(super) fn save(&mut self, machine: &Machine) {
        storage::set_place(
            &self.slug,
            &saved::to_place(&machine.record, &machine.plan, self.digest),
        );
        // The write fails if the storage is full or disabled.
        self.seen = storage::place(&self.slug);
        let Position { variant, step } = machine.record.position.clone();
        storage::set_tab_position(&self.slug, &(self.digest, variant, step));
        self.save_progress(machine);
    }

    /// The record to open: this tab's page after a reload, or else the browser's last one.
    fn initial_record(&mut self, plan: &Plan) -> Option<Record> {
        let Some(mut record) = self.take_change(plan) else {
            let progress = storage::all_progress().remove(&self.slug).filter(|it| !it.is_done())?;
            return Some(saved::from_progress(progress.step, plan, &storage::answers(&self.slug)));
        };
        if let Some((digest, variant, step)) = storage::tab_position(&self.slug)
            && digest == self.digest
            // Another tab may have started over.
            && step.min(plan.n_steps(&variant)) <= record.runs.get(&variant).map_or(0, |run| run.n_reached + 1)
        {
            record.position = Position { variant, step };
        }
        Some(record)
    }

    /// A two-part lesson is done only at the takeaways after Part 2.
    fn save_progress(&self, machine: &Machine) {
        let (plan, variant, n_steps) = (&machine.plan, machine.variant(), machine.n_steps());
        let page = plan.page(variant, machine.step());
        let is_counted = plan.outline.is_none() || plan.part(variant).is_some();
        if is_counted && page != Page::Introduction {
            let (number, n_total) = plan.numbering(variant, machine.step().min(n_steps));
            let of = n_total + 1;
            let reached = Progress { step: if page == Page::Takeaways { of } else { number }, of };
            let part_two = plan.outline.as_ref().map(|outline| outline.variant(Part::Two));
            if !storage::save_progress(&self.slug, reached, part_two).is_done() {
                storage::set_current_lesson(&self.slug);
            }
        }
        if let (Some(outline), Some(Part::Two)) = (&plan.outline, plan.part(variant)) {
            storage::mark_finished(&self.slug, outline.variant(Part::One));
        }
        if page == Page::Takeaways {
            storage::mark_finished(&self.slug, variant);
        }
    }

    /// Skipping a question keeps an earlier answer.
    pub(super) fn save_answer(&self, question: String, option: usize) {
        let mut saved = storage::answers(&self.slug);
        if option != NO_GUESS || !saved.contains_key(&question) {
            saved.insert(question, option);
            storage::set_answers(&self.slug, &saved);
        }
    }
}

impl Session {
    /// Opens the record that is saved under `slug`, and keeps it saved. `script` is the lesson's
    /// script as published.
    pub(crate) fn open_saved(self, slug: &str, script: &str) {
        let digest = saved::digest(script, &self.machine.read_untracked().plan);
        let mut store = Store { slug: slug.to_owned(), digest, seen: None };
        let record = store.initial_record(&self.machine.read_untracked().plan);
        self.shell.write_value().store = Some(store);
        self.open(record.unwrap_or_default(), Runtime::Live, Intent::Look);
        let listener = window_event_listener(leptos::ev::storage, move |_| {
            let plan = self.machine.read_untracked().plan.clone();
            let changed =
                self.shell.write_value().store.as_mut().and_then(|it| it.take_change(&plan));
            if let Some(record) = changed {
                self.dispatch(Input::RecordChanged(record));
            }
        });
        on_cleanup(move || listener.remove());
    }
}
