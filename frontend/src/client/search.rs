//! Runs searches in a Web Worker, one at a time.

use frontend_core::workbench::findings::{Answer, Subject};
use leptos::prelude::*;
use script::search::Request;

use super::searcher::Searcher;

/// A Web Worker's memory never shrinks, so one that has searched more states than this is replaced.
const REUSED_STATES_MAX: usize = 100_000;

#[derive(Default)]
struct Worker {
    searcher: Option<Searcher>,
    working_on: Option<Subject>,
    /// Whether it must not get another search.
    is_spent: bool,
}

/// Searches whatever `next` names, and cancels that search when it changes. `on_answer` gets the
/// progress and the result.
pub(crate) fn follow(
    next: Memo<Option<Subject>>,
    request: impl Fn(&Subject) -> Request + 'static,
    on_answer: impl Fn(Subject, Answer) + Copy + 'static,
) {
    let worker = StoredValue::new_local(Worker::default());
    let on_message = move |message: Result<String, String>| {
        let answer = message.map_or_else(Answer::Failed, |json| Answer::from_json(&json));
        let subject = {
            let mut worker = worker.write_value();
            worker.is_spent |= answer.progress().is_none_or(|it| it.n_states > REUSED_STATES_MAX);
            if answer.is_final() { worker.working_on.take() } else { worker.working_on.clone() }
        };
        subject.into_iter().for_each(|subject| on_answer(subject, answer.clone()));
    };
    Effect::new(move |_| {
        let next = next.get();
        let mut worker = worker.write_value();
        // Only terminating a Web Worker interrupts it. An idle one saves the next search its start.
        if worker.working_on.is_some() || worker.is_spent {
            *worker = Worker::default();
        }
        let Some(subject) = next else { return };
        match worker.searcher.take().map_or_else(|| Searcher::start(on_message), Ok) {
            Ok(searcher) => {
                searcher.send(
                    serde_json::to_string(&untrack(|| request(&subject))).unwrap_or_default(),
                );
                (worker.searcher, worker.working_on) = (Some(searcher), Some(subject));
            }
            Err(problem) => on_answer(subject, Answer::Failed(problem)),
        }
    });
}
