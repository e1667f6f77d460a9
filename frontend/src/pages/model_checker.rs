//! The model checker: finds the shortest counterexample and replays it on Durable Objects.
//!
//! The settings are stored in the URL, so a search can be linked. It runs in a Web Worker.

mod query;
mod lease_form;
mod fields;
mod counterexample;
mod transfer_form;
mod drawing;
mod saved;
mod search_worker;
mod nonblocking_form;

use frontend_core::wording::thousands;
use leptos::prelude::*;
use model_checker::explorer::Progress;
use model_checker::lease::model::LeaseModel;
use model_checker::nonblocking::NonblockingModel;
use model_checker::report::{Counterexample, SearchRequest};
use model_checker::{ModelChoice, Report, TransferModel};
use serde::{Deserialize, Serialize};

use crate::browser::clock::uptime_ms;
use crate::browser::tab_title::set_title;
use crate::browser::{history, prerendered};
use crate::components::icon::Icon;
use crate::pages::lesson::LessonPlayer;
use crate::pages::model_checker::search_worker::SearchWorker;

/// The search's status. Serialized in the history entry.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
enum State {
    #[default]
    Idle,
    Searching(Progress),
    Clean(Progress),
    GaveUp(Progress),
    Broken {
        #[serde(rename = "found")]
        counterexample: Counterexample,
    },
    Failed(String),
}

/// The selected model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ModelKind {
    Transfer,
    Lease,
    Nonblocking,
}

impl ModelKind {
    fn from_url() -> Self {
        if query::read(Some("lease")).is_some() {
            Self::Lease
        } else if query::read(Some("silence")).is_some() {
            Self::Nonblocking
        } else {
            Self::Transfer
        }
    }
}

/// The page's reactive state. Cheap to copy.
#[derive(Clone, Copy)]
struct Search {
    model_kind: RwSignal<ModelKind>,
    transfer: RwSignal<TransferModel>,
    lease: RwSignal<LeaseModel>,
    nonblocking: RwSignal<NonblockingModel>,
    /// The label of the only invariant to check. `None` checks all of them.
    invariant: RwSignal<Option<&'static str>>,
    state: RwSignal<State>,
    is_replaying: RwSignal<bool>,
    started_at_ms: RwSignal<f64>,
    elapsed_ms: RwSignal<f64>,
    worker: StoredValue<Option<SearchWorker>, LocalStorage>,
}

impl Search {
    fn plan(self) -> ModelChoice {
        match self.model_kind.get() {
            ModelKind::Transfer => ModelChoice::Transfer(self.transfer.get()),
            ModelKind::Lease => ModelChoice::Lease(self.lease.get()),
            ModelKind::Nonblocking => ModelChoice::Nonblocking(self.nonblocking.get()),
        }
    }

    fn request(self) -> SearchRequest {
        untrack(|| SearchRequest {
            plan: self.plan(),
            invariant: self.invariant.get().map(str::to_owned),
        })
    }

    fn start(self) {
        self.worker.set_value(None);
        self.state.set(State::Searching(Progress::default()));
        self.started_at_ms.set(uptime_ms());
        self.elapsed_ms.set(0.0);
        let started =
            SearchWorker::start(&self.request(), move |report| self.handle_report(report));
        match started {
            Ok(worker) => self.worker.set_value(Some(worker)),
            Err(error) => self.state.set(State::Failed(error)),
        }
    }

    fn cancel(self) {
        self.worker.set_value(None);
        self.state.set(State::Idle);
    }

    /// Stops the search and keeps its progress as an incomplete result.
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

    fn handle_report(self, report: Result<Report, String>) {
        self.elapsed_ms.set(uptime_ms() - self.started_at_ms.get_untracked());
        let state = match report {
            Ok(Report::Ready) => return,
            Ok(Report::Searching(progress)) => State::Searching(progress),
            Ok(Report::Clean(progress)) => State::Clean(progress),
            Ok(Report::GaveUp(progress)) => State::GaveUp(progress),
            Ok(Report::Broken(counterexample)) => State::Broken { counterexample },
            Err(error) => State::Failed(error),
        };
        let is_over = !matches!(state, State::Searching(_));
        self.state.set(state);
        if is_over {
            self.save();
            // Drop the worker later, because it owns the callback that is running now.
            let end = move || self.worker.try_update_value(|worker| worker.take());
            gloo_timers::callback::Timeout::new(0, move || drop(end())).forget();
        }
    }
}

/// `/break`
#[component]
pub(crate) fn ModelCheckerPage() -> impl IntoView {
    let search = Search {
        model_kind: RwSignal::new(ModelKind::from_url()),
        transfer: RwSignal::new(transfer_form::from_url()),
        lease: RwSignal::new(lease_form::from_url()),
        nonblocking: RwSignal::new(nonblocking_form::from_url()),
        invariant: RwSignal::new(None),
        state: RwSignal::default(),
        is_replaying: RwSignal::new(false),
        started_at_ms: RwSignal::new(0.0),
        elapsed_ms: RwSignal::new(0.0),
        worker: StoredValue::new_local(None),
    };
    search.invariant.set(query::invariant(&untrack(|| search.plan()).invariants()));
    search.restore();
    // The default settings have a short counterexample, which shows a new visitor what the page does.
    let has_settings = window().location().search().is_ok_and(|query| !query.is_empty());
    if !has_settings && search.state.get_untracked() == State::Idle {
        search.start();
    }
    history::reload_on_traversal();
    // A result is only valid for the settings that produced it.
    Effect::new(move |before: Option<(ModelChoice, Option<&str>)>| {
        let now = (search.plan(), search.invariant.get());
        if before.is_some_and(|before| before != now) {
            history::replace_url(&url(&now.0, now.1));
            search.cancel();
        }
        now
    });
    let replay = move || match search.state.get() {
        State::Broken { counterexample } => {
            counterexample::lesson(&search.plan(), search.invariant.get(), &counterexample)
        }
        _ => None,
    };
    move || match search.is_replaying.get().then(|| untrack(replay)).flatten() {
        Some(lesson) => view! { <LessonPlayer lesson=lesson slug=String::new() /> }.into_any(),
        None => view! { <Form search=search /> }.into_any(),
    }
}

/// The URL of a search.
fn url(plan: &ModelChoice, invariant: Option<&str>) -> String {
    let Ok(query) = web_sys::UrlSearchParams::new() else { return "/break".to_owned() };
    match plan {
        ModelChoice::Transfer(model) => transfer_form::write_query(model, &query),
        ModelChoice::Lease(model) => lease_form::write_query(model, &query),
        ModelChoice::Nonblocking(model) => nonblocking_form::write_query(model, &query),
    }
    query::url(&query, invariant)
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
            search.start();
        }
    };
    let result_section = NodeRef::<leptos::html::Section>::new();
    // Scroll to the result when a search starts. The form is much longer than the window.
    Effect::new(move |before: Option<bool>| {
        let is_running = is_searching.get();
        if before == Some(false)
            && is_running
            && let Some(result_section) = result_section.get_untracked()
        {
            crate::browser::scroll::reveal_now(&result_section);
        }
        is_running
    });
    view! {
        <main id="main" class="break-page" tabindex="-1">
            <header class="break-lead" inner_html=prerendered::part("lead")></header>
            <form class="break-form" on:submit=on_submit>
                <div class="segments" role="group" aria-label="Protocol to check">
                    {model_button(search, ModelKind::Transfer, "Two-phase commit")}
                    {model_button(search, ModelKind::Lease, "Leases and fencing")}
                    {model_button(search, ModelKind::Nonblocking, "3PC and Paxos Commit")}
                </div>
                {move || match search.model_kind.get() {
                    ModelKind::Transfer => view! { <transfer_form::TransferFields model=search.transfer /> }.into_any(),
                    ModelKind::Lease => {
                        view! { <lease_form::LeaseFields model=search.lease /> }.into_any()
                    }
                    ModelKind::Nonblocking => {
                        view! { <nonblocking_form::NonblockingFields model=search.nonblocking /> }.into_any()
                    }
                }}
                {move || invariant_field(search)}
                <button
                    class="button primary large"
                    type="submit"
                    data-testid="search"
                    data-searching=move || is_searching.get().then_some("")
                >
                    {move || if is_searching.get() { "Stop checking" } else { "Check all schedules" }}
                </button>
            </form>
            <section class="break-result" aria-label="Result" aria-live="polite" node_ref=result_section>
                {move || result(search)}
            </section>
        </main>
    }
}

fn model_button(search: Search, model_kind: ModelKind, label: &'static str) -> impl IntoView {
    view! {
        <button
            type="button"
            aria-pressed=move || (search.model_kind.get() == model_kind).to_string()
            on:click=move |_| {
                search.model_kind.set(model_kind);
                // Clear the selected invariant if this model does not have it.
                let invariants = untrack(|| search.plan()).invariants();
                search.invariant.update(|selected| *selected = selected.filter(|label| invariants.contains(label)));
            }
        >
            {label}
        </button>
    }
}

/// Selects a single invariant to check, or all of them.
fn invariant_field(search: Search) -> AnyView {
    const ANY: &str = "all invariants";
    // The invariants depend only on the kind of model, not on its settings.
    search.model_kind.track();
    let invariants = untrack(|| search.plan()).invariants();
    let option = |label: &'static str| {
        let is_selected = move || search.invariant.get().unwrap_or(ANY) == label;
        view! { <option value=label selected=is_selected>{label}</option> }
    };
    let options = core::iter::once(ANY).chain(invariants.iter().copied()).map(option);
    let options = options.collect_view();
    view! {
        <label class="break-number break-promise">
            <span>"Invariant to check"</span>
            <select
                class="wide"
                name="breaks"
                on:change=move |event| {
                    let selected = event_target_value(&event);
                    search.invariant.set(invariants.iter().copied().find(|label| *label == selected));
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
    let target = search
        .invariant
        .get_untracked()
        .map_or("an invariant".to_owned(), |label| format!("“{label}”"));
    let body = match state {
        State::Idle => view! {
            <h2 class="serif">"Ready to check"</h2>
            <p class="soft">
                "Select Check all schedules. If these rules can fail, the shortest counterexample \
                 appears here, usually within seconds. A search that finishes without one proves \
                 them safe within your bounds."
            </p>
        }
        .into_any(),
        State::Searching(progress) => progress_view(search, progress),
        State::Clean(progress) => view! {
            <h2 class="serif">"No violation found"</h2>
            <p>
                "The search explored all " <b>{thousands(progress.n_states)}</b>
                " states reachable within these bounds, in schedules of up to "
                {progress.depth} " steps. No state violates " {target.clone()} "."
            </p>
            {search.invariant.get_untracked().is_none().then(|| view! {
                <p class="soft">
                    "Invariants checked: " {untrack(|| search.plan()).invariants().join("; ")} "."
                </p>
            })}
            {redundant_rules_off(search).map(|rules| {
                view! {
                    <p>
                        <b>{rules}</b>
                        ": a second line of defense against invalid requests, faulty participants, \
                         lost storage or operator intervention. This search found no schedule that needs it."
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
                {progress.is_out_of_memory().then_some(", which used up its memory budget")}
                ". No schedule of fewer than " {progress.depth} " steps violates " {target.clone()}
                ". Longer schedules were not all checked. Allow fewer faults so that the search \
                 can finish."
            </p>
        }
        .into_any(),
        State::Broken { counterexample } => counterexample::card(search, counterexample),
        State::Failed(error) => view! {
            <div class="notice inline" data-kind="red" role="alert">
                <p><b>"The search failed."</b> " " {error}</p>
            </div>
        }
        .into_any(),
    };
    let stats = matches!(kind, "clean" | "gave-up" | "broken").then(|| stats_view(search));
    view! { <div data-testid="result" data-state=kind>{body} {stats}</div> }.into_any()
}

/// Lists the disabled rules, if all of them are redundant safeguards.
fn redundant_rules_off(search: Search) -> Option<String> {
    match untrack(|| search.plan()) {
        ModelChoice::Transfer(transfer) => transfer_form::redundant_rules_off(&transfer),
        ModelChoice::Lease(_) | ModelChoice::Nonblocking(_) => None,
    }
}

fn progress_view(search: Search, progress: Progress) -> AnyView {
    view! {
        <h2 class="serif">
            <Icon name="search" />
            "Searching…"
        </h2>
        <p class="break-count mono">
            <b>{thousands(progress.n_states)}</b> " states · " {progress.depth} " steps deep · "
            {thousands(progress.n_waiting)} " queued"
        </p>
        <i class="break-bar" aria-hidden="true"><i style:width=format!("{}%", progress.memory_percent)></i></i>
        <p class="soft small">{format!("{:.1} s", search.elapsed_ms.get() / 1_000.0)}</p>
    }
    .into_any()
}

/// Shows the number of states checked, the elapsed time and the rate.
fn stats_view(search: Search) -> AnyView {
    let n_states = match search.state.get() {
        State::Clean(progress) | State::GaveUp(progress) => progress.n_states,
        State::Broken { counterexample, .. } => counterexample.progress.n_states,
        _ => 0,
    };
    let seconds = search.elapsed_ms.get() / 1_000.0;
    let rate = if seconds > 0.0 { n_states as f64 / seconds } else { 0.0 };
    let text = format!(
        "Checked {} states in {seconds:.1} s in your browser ({} per second).",
        thousands(n_states),
        thousands(rate as usize)
    );
    view! { <p class="soft small">{text}</p> }.into_any()
}
