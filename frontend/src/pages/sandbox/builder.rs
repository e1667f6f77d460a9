//! The sandbox's Scenario tab: opens scenarios, offers faults, adds nodes and runs commands.

use leptos::ev::SubmitEvent;
use leptos::prelude::*;
use lessons::focus::Focus;
use lessons::runner::recording::name_for_client;
use lessons::scenarios::{READY_SCENARIOS, all_scenarios};
use lessons::script::{Declarations, parse, parse_command};
use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::rules::{RuleValue, RulesUpdate};
use web_sys::File;

use super::saved::saved_scenarios;
use super::{SandboxState, reference, title_of};
use crate::browser::scroll;
use crate::components::fault_list::fault_list;
use crate::faults;
use crate::pages::model_checker;
use crate::session::Session;
use crate::session::machine::Intent;
use crate::session::record::Record;
use crate::sharing::file;
use crate::sharing::initial_scenario::InitialScenario;

/// The kinds of object that can be added, each with its label and default names.
const KINDS: [(ObjectKind, &str, &[&str]); 8] = [
    (ObjectKind::Lease, "Lease", &["job-lock", "mail-lock", "sync-lock"]),
    (ObjectKind::Resource, "Fenced resource", &["ledger", "files", "stock"]),
    (ObjectKind::Account, "Account", &["alice", "bob", "carol", "dave"]),
    (ObjectKind::Transaction, "Transfer", &["tx-1", "tx-2", "tx-3"]),
    (ObjectKind::Shard, "Shard", &["fruit"]),
    (ObjectKind::Server, "Lock server", &["north", "south", "west"]),
    (ObjectKind::Acceptor, "Acceptor", &["acceptor-1", "acceptor-2", "acceptor-3"]),
    (ObjectKind::Apiserver, "Kubernetes API server", &["elections"]),
];

/// What each of the [`READY_SCENARIOS`] is for.
const READY_TOPICS: [&str; 2] = ["Pauses, stale tokens", "Coordinator crashes"];

/// The Scenario tab.
#[component]
pub(super) fn Builder(
    sandbox: SandboxState,
    /// Whether the "Inject faults" panel is open. It then has the list of faults.
    tray: RwSignal<bool>,
    on_file: Callback<File>,
) -> impl IntoView {
    let session = sandbox.session;
    let add_client = move |_| {
        if let Some(name) = name_for_client(&session.declarations().clients) {
            session.declare(NodeId::Client(name), RulesUpdate::default());
        }
    };
    let kinds = KINDS.map(|(kind, label, names)| {
        let add = move |_| {
            // The name of an object that is still being added would be chosen again.
            if !untrack(|| session.is_acting()) {
                add_object(session, kind, names);
            }
        };
        view! { <button class="chip" type="button" data-add=kind.as_str() aria-disabled=move || session.is_acting().to_string() on:click=add>{label}</button> }
    });
    // On a phone the diagram is above the tabs.
    let show_diagram = Callback::new(|()| scroll::page_to("stage"));
    view! {
        <div class="ready-scenarios" role="group" aria-label="Ready scenarios">
            {READY_SCENARIOS.iter().zip(READY_TOPICS).filter_map(|(text, topic)| example_button(sandbox, text, Some(topic))).collect_view()}
        </div>
        {move || fork_prompt(sandbox)}
        {move || (!tray.get()).then(|| untrack(|| fault_list(session, show_diagram)))}
        <p>
            "For single requests and faults, select a client or Durable Object in the diagram. \
             Your actions are recorded as a script. To use your own code, "
            <a href="/labs">"connect your client"</a> "."
        </p>
        <VariantSwitch sandbox=sandbox />
        <h2>"Add"</h2>
        <div class="chips">
            <button class="chip" type="button" data-add="client" on:click=add_client>"Client"</button>
            {kinds.into_iter().collect_view()}
        </div>
        <CommandLine sandbox=sandbox />
        <h2>"More examples"</h2>
        <ul class="scenes" data-testid="scenes">
            {all_scenarios()
                .skip(READY_SCENARIOS.len())
                .map(|text| view! { <li>{example_button(sandbox, text, None)}</li> })
                .collect_view()}
        </ul>
        {move || saved_scenarios(sandbox)}
        <p>
            <label class="small">
                "Import a script, an exported image or a recording. Drop the file here, or choose \
                 it: "
                <input type="file" data-testid="open-file" on:change=move |event| file::take_selected(&event).into_iter().for_each(|file| on_file.run(file)) />
            </label>
        </p>
        {model_checker_link(sandbox)}
    }
}

/// Adds an object. An account is also opened and funded.
fn add_object(session: Session, kind: ObjectKind, names: &[&str]) -> Option<()> {
    let node = NodeId::Object(kind, name_for(kind, names, &session.declarations())?);
    if kind != ObjectKind::Account {
        session.declare(node, default_rules(kind));
        return Some(());
    }
    let open = untrack(|| session.plan(&Focus::default(), |lab| faults::open_account(lab, node)))?;
    session.run_experiment(move || open.clone());
    Some(())
}

/// The initial rules for an added object. A resource starts with the course's first fence: it
/// rejects writes below its high-water mark, and a read does not claim.
fn default_rules(kind: ObjectKind) -> RulesUpdate {
    let guard = ("guard".to_owned(), RuleValue::Choice("at_least".to_owned()));
    let reads = ("fence_reads".to_owned(), RuleValue::Switch(false));
    let set = [guard, reads].into_iter().filter(|_| kind == ObjectKind::Resource);
    RulesUpdate { preset: None, set: set.collect() }
}

/// The first unused name in `names`, or else a numbered name such as `lease-1`.
fn name_for(kind: ObjectKind, names: &[&str], cast: &Declarations) -> Option<Name> {
    let is_free = |name: &String| {
        cast.objects.iter().all(|object| object.name() != name)
            && cast.clients.iter().all(|client| client.as_str() != name)
    };
    let numbered = (1_u32..).map(|n| format!("{}-{n}", kind.as_str()));
    let name = names.iter().map(|name| (*name).to_owned()).chain(numbered).find(is_free)?;
    Name::try_from(name.as_str()).ok()
}

/// Opens an example at its end. With a `topic`, the button is a card.
fn example_button(
    sandbox: SandboxState,
    text: &str,
    topic: Option<&'static str>,
) -> Option<AnyView> {
    let script = parse(text).ok()?;
    let (label, title) = (title_of(&script), script.title.clone());
    let class = if topic.is_some() { "card-button" } else { "link-button" };
    let topic = topic.map(|topic| view! { <span>{topic}</span> });
    let is_open = move || (sandbox.script.read().title == title).then_some("true");
    let open = move |_| {
        let (variant, step) = (String::new(), script.steps.len());
        sandbox.open(InitialScenario { script: script.clone(), variant, step });
    };
    Some(view! { <button class=class type="button" aria-current=is_open on:click=open>{label}{topic}</button> }.into_any())
}

/// Before the end of the script, shows the current step and offers to continue from it in a copy.
fn fork_prompt(sandbox: SandboxState) -> Option<AnyView> {
    let session = sandbox.session;
    let (step, n_steps) = (session.step.get(), session.n_steps());
    if step >= n_steps || session.stepping.get() {
        return None;
    }
    let fork = move |_| {
        let (mut script, variant) =
            (sandbox.script.get_untracked(), session.variant.get_untracked());
        let kept: Vec<String> =
            script.steps_of(&variant).take(step).map(|step| step.id.clone()).collect();
        script.steps.retain(|step| kept.contains(&step.id));
        sandbox.open(InitialScenario { script, variant, step });
    };
    Some(
        view! {
            <p class="card" data-testid="place">
                {format!("You are at step {step} of {n_steps}. ")}
                <button class="link-button" type="button" on:click=fork>"Continue from here in a copy"</button>
            </p>
        }
        .into_any(),
    )
}

/// Buttons that select a variant, if the script has more than one.
#[component]
fn VariantSwitch(sandbox: SandboxState) -> impl IntoView {
    let session = sandbox.session;
    move || {
        let variants = sandbox.script.read().variants.clone();
        (variants.len() > 1).then(|| {
            let buttons = variants.into_iter().map(|choice| {
                let id = choice.id.clone();
                let play = move |_| {
                    // Run the new variant up to the current step.
                    let up_to = session.step.get_untracked().min(session.script().steps_of(&choice.id).count());
                    session.open(Record::after(&choice.id, up_to), session.runtime(), Intent::Look);
                };
                let is_on = move || (*session.variant.read() == id).to_string();
                view! { <button class="chip" type="button" aria-pressed=is_on on:click=play>{choice.title}</button> }
            });
            view! {
                <h2>"Rules"</h2>
                <div class="chips">{buttons.collect_view()}</div>
            }
        })
    }
}

/// An input that runs a single script command.
#[component]
fn CommandLine(sandbox: SandboxState) -> impl IntoView {
    let text = RwSignal::new(String::new());
    let problem = RwSignal::new(None::<String>);
    let shows_help = RwSignal::new(false);
    let on_submit = move |event: SubmitEvent| {
        event.prevent_default();
        let input = text.get_untracked();
        match parse_command(&sandbox.session.declarations(), &input) {
            Ok(command) => {
                sandbox.session.perform(command);
                shows_help.set(false);
                text.set(String::new());
                problem.set(None);
            }
            Err(_) if reference::is_help(&input) => {
                shows_help.set(true);
                text.set(String::new());
                problem.set(None);
            }
            Err(error) => problem.set(Some(error.problem)),
        }
    };
    view! {
        <form class="scene-line" on:submit=on_submit>
            <label>
                <span class="small">"Command (type help for a list)"</span>
                <input
                    type="text"
                    class="mono"
                    data-testid="line"
                    autocapitalize="off"
                    autocomplete="off"
                    spellcheck="false"
                    placeholder="A acquire orders ttl=1min"
                    aria-invalid=move || problem.read().is_some().to_string()
                    prop:value=move || text.get()
                    on:input=move |event| text.set(event_target_value(&event))
                />
            </label>
            <button class="button small" type="submit">"Run"</button>
            {move || problem.get().map(|problem| view! { <p class="small problem" role="alert">{problem}</p> })}
        </form>
        <div class="reference" aria-live="polite" data-testid="help">
            <Show when=move || shows_help.get()>
                <p class="small soft">"Example commands. The Script tab has the full reference."</p>
                {reference::entries(reference::is_command)}
            </Show>
        </div>
    }
}

fn model_checker_link(sandbox: SandboxState) -> impl IntoView {
    let session = sandbox.session;
    let open_model_checker = move |_| {
        let url = model_checker::from_scenario::search_url(
            &sandbox.script.read_untracked(),
            &session.variant.get_untracked(),
        );
        crate::browser::history::go_to(&url);
    };
    view! {
        <p>
            "Are this scenario's rules safe? "
            <button class="link-button" type="button" data-testid="search-scene" on:click=open_model_checker>
                "Open them in the model checker"
            </button>
            "."
        </p>
    }
}
