//! The learner's attempt at a repair. Everything follows from the code in the editor.
//!
//! Invariant: the question is answered by a verdict, and never by a press. Only Show me skips it.

use frontend_core::documents::Drafts;
use frontend_core::workbench::findings::{Answer, Failure, Findings, Subject};
use frontend_core::workbench::repair::{Repair, Verdict};
use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use script::Mistake;

use super::{Host, Judged};
use crate::browser::storage;
use crate::client::search;
use crate::components::code_mirror::Listener;

/// Long enough that a half-typed word gets no error.
const REST_MS: u32 = 400;

/// Cheap to copy.
#[derive(Clone, Copy)]
pub(super) struct Attempt {
    pub(super) repair: StoredValue<Repair>,
    host: StoredValue<Host>,
    pub(super) code: RwSignal<String>,
    /// The code as of the last rest in the typing.
    pub(super) settled: RwSignal<String>,
    /// Counts the times that the page has replaced the code.
    pub(super) n_replaced: RwSignal<usize>,
    /// The option that is on screen in place of the code, because it changes a server.
    pub(super) server_fix: RwSignal<Option<usize>>,
    pub(super) drafts: RwSignal<Drafts>,
    /// False if the browser's storage is full or disabled.
    pub(super) is_saved: RwSignal<bool>,
    /// `None` for the starter, and while the learner types.
    checked: Memo<Option<Result<Subject, Vec<Mistake>>>>,
    findings: RwSignal<Findings>,
    /// Dropping it cancels it.
    rest_timer: StoredValue<Option<Timeout>, LocalStorage>,
}

impl Listener for Attempt {
    fn input(self, text: String) {
        let (old, is_own) = (self.code.get_untracked(), self.repair.read_value().is_own(&text));
        self.save(|drafts| drafts.edit(&old, &text, is_own));
        self.code.set(text.clone());
        self.rest_timer.set_value(Some(Timeout::new(REST_MS, move || self.settled.set(text))));
    }

    fn complete(self, text: &str, before: &str) -> String {
        serde_json::to_string(&self.repair.read_value().complete(text, before)).unwrap_or_default()
    }
}

impl Attempt {
    /// Keeps `judged` up to date until the page turns.
    pub(super) fn start(repair: Repair, host: Host, judged: Judged) -> Self {
        let drafts = storage::drafts(&host.slug).remove(&repair.question.id).unwrap_or_default();
        let code = first_code(&repair, &drafts, host.is_finished.get_untracked());
        let (code, settled) = (RwSignal::new(code.clone()), RwSignal::new(code));
        let repair = StoredValue::new(repair);
        let checked = Memo::new(move |_| {
            let (repair, text) = (repair.read_value(), settled.read());
            crate::compiler::track(&repair.file(&text));
            (*text == *code.read() && *text != repair.editor.starter).then(|| repair.subject(&text))
        });
        let attempt = Self {
            repair,
            host: StoredValue::new(host),
            code,
            settled,
            n_replaced: RwSignal::new(0),
            server_fix: RwSignal::new(None),
            drafts: RwSignal::new(drafts),
            is_saved: RwSignal::new(true),
            checked,
            findings: RwSignal::default(),
            rest_timer: StoredValue::new_local(None),
        };
        attempt.keep_searching(judged);
        attempt.keep_judging(judged);
        on_cleanup(move || {
            _ = (judged.verdict.try_set(None), judged.starter.try_set(None));
            _ = judged.run.try_set(None);
        });
        attempt
    }

    /// The starter comes first, so that a fix is shown under the faults that broke it.
    fn keep_searching(self, judged: Judged) {
        let starter =
            RwSignal::new(self.repair.with_value(|it| it.subject(&it.editor.starter).ok()));
        let next = Memo::new(move |_| {
            let own = || self.checked.get()?.ok().filter(|it| self.findings.read().awaits(it));
            starter.get().or_else(own)
        });
        let failure = StoredValue::new(None);
        let request = move |subject: &Subject| {
            self.repair.read_value().request(subject, failure.read_value().as_ref())
        };
        let receive = move |subject: Subject, answer: Answer| {
            if !answer.is_final() || starter.read_untracked().is_none() {
                self.findings.write().receive(subject, answer);
                return;
            }
            let repair = self.repair.read_value();
            let verdict = repair.verdict(&repair.editor.starter, &subject, &answer);
            judged.run.set(verdict.run.clone());
            judged.starter.set(Some(verdict));
            failure
                .set_value(answer.progress().map(|it| Failure { subject, progress: it.clone() }));
            starter.set(None);
        };
        search::follow(next, request, receive);
    }

    fn keep_judging(self, Judged { verdict: shown, starter, run, .. }: Judged) {
        let Host { is_finished, on_answer, .. } = self.host.get_value();
        Effect::new(move |_| {
            let verdict = self.verdict();
            let answer = verdict.as_ref().and_then(|it| untrack(|| self.answer(it)));
            let latest = verdict.clone().or_else(|| starter.get_untracked());
            latest.into_iter().flat_map(|it| it.run).for_each(|it| run.set(Some(it)));
            shown.set(verdict);
            answer.into_iter().for_each(|option| untrack(|| on_answer.run(option)));
        });
        // Show me, a clicker or another tab has finished the question.
        let show_fix = move |is_finished: &bool, was: Option<&bool>, _| {
            let is_won = shown.read_untracked().as_ref().is_some_and(Verdict::is_won);
            let right = self.repair.read_value().question.right();
            if let Some(right) = right.filter(|_| *is_finished && was == Some(&false) && !is_won) {
                self.suggest(right);
            }
        };
        Effect::watch(move || is_finished.get(), show_fix, false);
    }

    fn verdict(self) -> Option<Verdict> {
        let repair = self.repair.read_value();
        if let Some(option) = self.server_fix.get() {
            return Some(repair.verdict_on_server(option));
        }
        Some(match &*self.checked.read() {
            None if *self.code.read() == repair.editor.starter => return None,
            None => Verdict::pending(),
            Some(Err(mistakes)) => repair.verdict_on_mistakes(mistakes),
            Some(Ok(subject)) => match self.findings.read().answer(subject) {
                Some(answer) => repair.verdict(&self.settled.read(), subject, answer),
                None => Verdict::pending(),
            },
        })
    }

    /// The option that a verdict counts as. The learner's own failures don't count against them.
    fn answer(self, verdict: &Verdict) -> Option<usize> {
        let right = self.repair.read_value().question.right()?;
        let failed = self.option().filter(|it| verdict.has_failed() && *it != right);
        failed.or(verdict.is_won().then_some(right))
    }

    /// The option that is on screen.
    pub(super) fn option(self) -> Option<usize> {
        self.server_fix.get().or(self.repair.read_value().option_with(&self.code.read()))
    }

    pub(super) fn mistakes(self) -> Option<Vec<Mistake>> {
        let is_settled = *self.settled.read() == *self.code.read();
        is_settled.then(|| self.checked.get().and_then(Result::err).unwrap_or_default())
    }

    /// Whether the search has stopped without a result, as when its download fails.
    pub(super) fn has_search_failed(self) -> bool {
        let subject = self.checked.get().and_then(Result::ok);
        subject
            .is_some_and(|it| matches!(self.findings.read().answer(&it), Some(Answer::Failed(_))))
    }

    pub(super) fn search_again(self) {
        self.findings.write().forget_answer();
    }

    pub(super) fn suggest(self, option: usize) {
        let code = self.repair.with_value(|it| it.suggested(option).map(str::to_owned));
        match (code, self.host.with_value(|it| it.on_server_fix)) {
            (Some(code), _) => self.replace(code),
            (None, Some(show)) => show.run(option),
            (None, None) => self.server_fix.set(Some(option)),
        }
    }

    /// The learner's own version stays among the drafts.
    pub(super) fn replace(self, code: String) {
        self.rest_timer.set_value(None);
        self.save(|drafts| drafts.shown = Some(code.clone()));
        self.server_fix.set(None);
        self.code.set(code.clone());
        self.settled.set(code);
        *self.n_replaced.write() += 1;
    }

    /// Starts from the stored drafts, which have those of other tabs.
    fn save(self, change: impl FnOnce(&mut Drafts)) {
        let (host, repair) = (self.host.read_value(), self.repair.read_value());
        let slug = &host.slug;
        let mut all = storage::drafts(slug);
        let drafts = all.entry(repair.question.id.clone()).or_default();
        if !self.is_saved.get_untracked() {
            drafts.merge(self.drafts.get_untracked());
        }
        change(drafts);
        self.drafts.set(drafts.clone());
        self.is_saved.set(storage::set_drafts(slug, &all).is_some());
    }
}

/// An open question never starts with a suggestion, whose verdict would answer it.
fn first_code(repair: &Repair, drafts: &Drafts, is_finished: bool) -> String {
    let code = match drafts.shown.as_deref() {
        None if is_finished => repair.right_code(),
        shown => shown.filter(|code| is_finished || repair.is_own(code)),
    };
    code.unwrap_or(&repair.editor.starter).to_owned()
}
