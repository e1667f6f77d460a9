//! The model checker: finds the shortest counterexample and replays it on Durable Objects.
//!
//! The plan is in the address, so that it can be linked; the search runs in a Web Worker.

mod query;
mod lease_form;
mod fields;
mod counterexample;
pub(super) mod from_scenario;
mod transfer_form;
mod saved;
mod search_worker;
mod nonblocking_form;

use leptos::prelude::*;
use search::explorer::Progress;
use search::lease::model::Contest;
use search::nonblocking::Silence;
use search::report::{Asked, ExplainedReport, Found, STATES_MAX};
use search::{Plan, Report, Transfer};
use serde::{Deserialize, Serialize};

use crate::browser::clock::uptime_ms;
use crate::browser::history;
use crate::browser::tab_title::set_title;
use crate::components::icon::Icon;
use crate::pages::lesson::LessonPlayer;
use crate::pages::model_checker::search_worker::Searching;
use crate::wording::thousands;

/// Where the search is.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
enum State {
    #[default]
    Idle,
    Searching(Progress),
    Clean(Progress),
    GaveUp(Progress),
    Broken {
        found: Found,
        relevant_rules: Option<Vec<String>>,
    },
    Failed(String),
}

/// What is searched.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Subject {
    Transfer,
    Lease,
    Silence,
}

impl Subject {
    fn from_address() -> Self {
        if query::read(Some("lease")).is_some() {
            Self::Lease
        } else if query::read(Some("silence")).is_some() {
            Self::Silence
        } else {
            Self::Transfer
        }
    }
}

/// One page's search; cheap to copy.
#[derive(Clone, Copy)]
struct Search {
    subject: RwSignal<Subject>,
    transfer: RwSignal<Transfer>,
    contest: RwSignal<Contest>,
    silence: RwSignal<Silence>,
    /// The words of the one promise that is to be broken; without them, whichever breaks first.
    promise: RwSignal<Option<&'static str>>,
    state: RwSignal<State>,
    is_replaying: RwSignal<bool>,
    began_ms: RwSignal<f64>,
    took_ms: RwSignal<f64>,
    running: StoredValue<Option<Searching>, LocalStorage>,
}

impl Search {
    fn plan(self) -> Plan {
        match self.subject.get() {
            Subject::Transfer => Plan::Transfer(self.transfer.get()),
            Subject::Lease => Plan::Lease(self.contest.get()),
            Subject::Silence => Plan::Silence(self.silence.get()),
        }
    }

    fn asked(self) -> Asked {
        untrack(|| Asked { plan: self.plan(), promise: self.promise.get().map(str::to_owned) })
    }

    fn begin(self) {
        self.running.set_value(None);
        self.state.set(State::Searching(Progress::default()));
        self.began_ms.set(uptime_ms());
        self.took_ms.set(0.0);
        let started = Searching::start(&self.asked(), move |report| self.take(report));
        match started {
            Ok(running) => self.running.set_value(Some(running)),
            Err(problem) => self.state.set(State::Failed(problem)),
        }
    }

    fn cancel(self) {
        self.running.set_value(None);
        self.state.set(State::Idle);
    }

    /// Ends the search, and keeps what it has shown.
    fn stop(self) {
        let state = self.state.get_untracked();
        self.cancel();
        if let State::Searching(progress) = state
            && progress.n_states > 0
        {
            self.state.set(State::GaveUp(progress));
            self.save();
        }
    }

    fn take(self, report: Result<ExplainedReport, String>) {
        self.took_ms.set(uptime_ms() - self.began_ms.get_untracked());
        let state = match report {
            Ok(ExplainedReport { report, relevant_rules, .. }) => match report {
                Report::Ready => return,
                Report::Searching(progress) => State::Searching(progress),
                Report::Clean(progress) => State::Clean(progress),
                Report::GaveUp(progress) => State::GaveUp(progress),
                Report::Broken(found) => State::Broken { found, relevant_rules },
            },
            Err(problem) => State::Failed(problem),
        };
        let is_over = !matches!(state, State::Searching(_));
        self.state.set(state);
        if is_over {
            self.save();
            // Not here: this is called by what would be dropped.
            let end = move || self.running.try_update_value(|running| running.take());
            gloo_timers::callback::Timeout::new(0, move || drop(end())).forget();
        }
    }
}

/// `/break`
#[component]
pub(crate) fn ModelCheckerPage() -> impl IntoView {
    let search = Search {
        subject: RwSignal::new(Subject::from_address()),
        transfer: RwSignal::new(transfer_form::from_address()),
        contest: RwSignal::new(lease_form::from_address()),
        silence: RwSignal::new(nonblocking_form::from_address()),
        promise: RwSignal::new(None),
        state: RwSignal::default(),
        is_replaying: RwSignal::new(false),
        began_ms: RwSignal::new(0.0),
        took_ms: RwSignal::new(0.0),
        running: StoredValue::new_local(None),
    };
    search.promise.set(query::promise(&untrack(|| search.plan()).promises()));
    search.restore();
    history::reload_on_traversal();
    // What was found with other rules says nothing about these.
    Effect::new(move |before: Option<(Plan, Option<&str>)>| {
        let now = (search.plan(), search.promise.get());
        if before.is_some_and(|before| before != now) {
            history::replace_address(&url(&now.0, now.1));
            search.cancel();
        }
        now
    });
    let replay = move || match search.state.get() {
        State::Broken { found, relevant_rules } => counterexample::lesson(
            &search.plan(),
            search.promise.get(),
            &found,
            relevant_rules.as_deref(),
        ),
        _ => None,
    };
    move || match search.is_replaying.get().then(|| untrack(replay)).flatten() {
        Some(lesson) => view! { <LessonPlayer lesson=lesson slug=String::new() /> }.into_any(),
        None => view! { <Form search=search /> }.into_any(),
    }
}

/// The URL of a search.
fn url(plan: &Plan, promise: Option<&str>) -> String {
    let Ok(query) = web_sys::UrlSearchParams::new() else { return "/break".to_owned() };
    match plan {
        Plan::Transfer(transfer) => transfer_form::to_address(transfer, &query),
        Plan::Lease(contest) => lease_form::to_address(contest, &query),
        Plan::Silence(silence) => nonblocking_form::to_address(silence, &query),
    }
    query::url(&query, promise)
}

#[component]
fn Form(search: Search) -> impl IntoView {
    set_title("Model checker");
    let is_searching = Memo::new(move |_| matches!(search.state.get(), State::Searching(_)));
    let on_submit = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        if is_searching.get_untracked() {
            search.stop();
        } else {
            search.begin();
        }
    };
    let place = NodeRef::<leptos::html::Section>::new();
    // On a phone it is far below the button.
    Effect::new(move |before: Option<bool>| {
        let searches = is_searching.get();
        if before == Some(false)
            && searches
            && let Some(place) = place.get_untracked()
        {
            let options = web_sys::ScrollIntoViewOptions::new();
            options.set_block(web_sys::ScrollLogicalPosition::Nearest);
            place.scroll_into_view_with_scroll_into_view_options(&options);
        }
        searches
    });
    view! {
        <main id="main" class="break-page" tabindex="-1">
            <header class="break-lead">
                <h1 class="serif">"Model checker"</h1>
                <p class="serif">
                    "Disable safety rules and choose which faults can occur. The model checker \
                     tries every schedule (order of messages and faults), shortest first, until \
                     one violates an invariant. You can then replay that counterexample on real \
                     Durable Objects."
                </p>
                <div class="segments" role="group" aria-label="Protocol to check">
                    {subject(search, Subject::Transfer, "Two-phase commit")}
                    {subject(search, Subject::Lease, "Leases and fencing")}
                    {subject(search, Subject::Silence, "3PC and Paxos Commit")}
                </div>
            </header>
            <form class="break-form" on:submit=on_submit>
                {move || promise_field(search)}
                {move || match search.subject.get() {
                    Subject::Transfer => view! { <transfer_form::PlanFields plan=search.transfer /> }.into_any(),
                    Subject::Lease => {
                        view! { <lease_form::ContestFields contest=search.contest /> }.into_any()
                    }
                    Subject::Silence => {
                        view! { <nonblocking_form::SilenceFields silence=search.silence /> }.into_any()
                    }
                }}
                <button
                    class="button primary large"
                    type="submit"
                    data-testid="search"
                    data-searching=move || is_searching.get().then_some("")
                >
                    {move || if is_searching.get() { "Stop search" } else { "Search" }}
                </button>
            </form>
            <section class="break-result" aria-label="Result" aria-live="polite" node_ref=place>
                {move || result(search)}
            </section>
        </main>
    }
}

fn subject(search: Search, subject: Subject, label: &'static str) -> impl IntoView {
    view! {
        <button
            type="button"
            aria-pressed=move || (search.subject.get() == subject).to_string()
            on:click=move |_| {
                search.subject.set(subject);
                // Each promises something else.
                let promises = untrack(|| search.plan()).promises();
                search.promise.update(|chosen| *chosen = chosen.filter(|one| promises.contains(one)));
            }
        >
            {label}
        </button>
    }
}

/// What is to be broken: anything, or one promise.
fn promise_field(search: Search) -> AnyView {
    const ANY: &str = "all invariants";
    // The promises are those of the subject, whatever the rules.
    search.subject.track();
    let promises = untrack(|| search.plan()).promises();
    let option = |words: &'static str| {
        let is_chosen = move || search.promise.get().unwrap_or(ANY) == words;
        view! { <option value=words selected=is_chosen>{words}</option> }
    };
    let options = core::iter::once(ANY).chain(promises.iter().copied()).map(option);
    let options = options.collect_view();
    view! {
        <label class="break-number break-promise">
            <span>"Invariant to check"</span>
            <select
                class="wide"
                name="breaks"
                on:change=move |event| {
                    let chosen = event_target_value(&event);
                    search.promise.set(promises.iter().copied().find(|words| *words == chosen));
                }
            >
                {options}
            </select>
        </label>
    }
    .into_any()
}

fn result(search: Search) -> AnyView {
    let state = search.state.get();
    let kind = match &state {
        State::Idle => "idle",
        State::Searching(_) => "searching",
        State::Clean(_) => "clean",
        State::GaveUp(_) => "gave-up",
        State::Broken { .. } => "broken",
        State::Failed(_) => "failed",
    };
    let broken =
        search.promise.get_untracked().map_or("an invariant".to_owned(), |one| format!("“{one}”"));
    let body = match state {
        State::Idle => view! {
            <p class="soft">
                "Disable a rule, then select Search. That usually yields a counterexample in \
                 seconds. A few rules are a second line of defense, so the invariants hold \
                 without them. With the default settings, the search explores every state within \
                 the bounds and finds no violation."
            </p>
        }
        .into_any(),
        State::Searching(progress) => searching(search, progress),
        State::Clean(progress) => view! {
            <h2 class="serif">"No violation found"</h2>
            <p>
                "The search explored all " <b>{thousands(progress.n_states)}</b>
                " states reachable within these bounds, in schedules of up to "
                {progress.depth} " steps. No state violates " {broken.clone()} "."
            </p>
            {belts_off(search).map(|rules| {
                view! {
                    <p>
                        <code>{rules}</code>
                        ": a second line of defense against faulty participants, lost storage or \
                         operator intervention. This search found no schedule that needs it."
                    </p>
                }
            })}
            <p class="soft">
                "This proof applies only within these bounds. To check more, allow more faults \
                 and search again."
            </p>
        }
        .into_any(),
        State::GaveUp(progress) => view! {
            <h2 class="serif">"Search incomplete"</h2>
            <p>
                "The search stopped at " {thousands(progress.n_states)} " states"
                {(progress.n_states >= STATES_MAX)
                    .then_some(", the limit for a search in the browser")}
                ". No schedule of fewer than " {progress.depth} " steps violates " {broken.clone()}
                ". Longer schedules were not all checked. Allow fewer faults so that the search \
                 can finish."
            </p>
        }
        .into_any(),
        State::Broken { found, relevant_rules } => {
            counterexample::card(search, found, relevant_rules.as_deref())
        }
        State::Failed(problem) => view! {
            <div class="notice inline" data-kind="red" role="alert">
                <p><b>"The search failed."</b> " " {problem}</p>
            </div>
        }
        .into_any(),
    };
    let facts = matches!(kind, "clean" | "gave-up" | "broken").then(|| speed(search));
    view! { <div data-testid="result" data-state=kind>{body} {facts}</div> }.into_any()
}

/// The rules that are off, if none but such are that only help beside others.
fn belts_off(search: Search) -> Option<String> {
    match untrack(|| search.plan()) {
        Plan::Transfer(transfer) => transfer_form::belts_off(&transfer),
        Plan::Lease(_) | Plan::Silence(_) => None,
    }
}

fn searching(search: Search, progress: Progress) -> AnyView {
    let share = progress.n_states as f64 / STATES_MAX as f64 * 100.0;
    view! {
        <h2 class="serif">
            <Icon name="search" />
            "Searching…"
        </h2>
        <p class="break-count mono">
            <b>{thousands(progress.n_states)}</b> " states · " {progress.depth} " steps deep · "
            {thousands(progress.n_waiting)} " queued"
        </p>
        <i class="break-bar" aria-hidden="true"><i style:width=format!("{share:.1}%")></i></i>
        <p class="soft small">{format!("{:.1} s", search.took_ms.get() / 1_000.0)}</p>
    }
    .into_any()
}

/// How fast it was, on this machine.
fn speed(search: Search) -> AnyView {
    let n_states = match search.state.get() {
        State::Clean(progress) | State::GaveUp(progress) => progress.n_states,
        State::Broken { found, .. } => found.progress.n_states,
        _ => 0,
    };
    let seconds = search.took_ms.get() / 1_000.0;
    let rate = if seconds > 0.0 { n_states as f64 / seconds } else { 0.0 };
    let text = format!(
        "Checked {} states in {seconds:.1} s in your browser ({} per second).",
        thousands(n_states),
        thousands(rate as usize)
    );
    view! { <p class="soft small">{text}</p> }.into_any()
}
