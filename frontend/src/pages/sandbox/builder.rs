//! Adds nodes to the sandbox's script, and runs single commands.

use frontend_core::faults;
use frontend_core::playback::Snapshot;
use leptos::ev::SubmitEvent;
use leptos::prelude::*;
use lessons::focus::Focus;
use lessons::runner::recording::name_for_client;
use lessons::script::{Declarations, parse_command};
use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::rules::{RuleValue, RulesUpdate};

use super::{SandboxState, reference};
use crate::components::fault_tray::all_controls;
use crate::pages::model_checker;
use crate::session::Session;

/// The kinds of object that can be added, each with its label, description and default names.
const KINDS: [(ObjectKind, &str, &str, &[&str]); 8] = [
    (
        ObjectKind::Lease,
        "Lock service",
        "Grants a lease with a TTL",
        &["job-lock", "mail-lock", "sync-lock"],
    ),
    (
        ObjectKind::Resource,
        "Fenced resource",
        "Rejects stale tokens",
        &["ledger", "files", "stock"],
    ),
    (ObjectKind::Account, "Account", "Votes in a transfer", &["alice", "bob", "carol", "dave"]),
    (ObjectKind::Transaction, "Coordinator", "Runs two-phase commit", &["tx-1", "tx-2", "tx-3"]),
    (ObjectKind::Shard, "Shard", "Is the only writer of its keys", &["fruit"]),
    (ObjectKind::Server, "Lock server", "Is one vote in Redlock", &["north", "south", "west"]),
    (
        ObjectKind::Acceptor,
        "Acceptor",
        "Stores Paxos Commit votes",
        &["acceptor-1", "acceptor-2", "acceptor-3"],
    ),
    (ObjectKind::Apiserver, "Kubernetes API server", "Stores Lease objects", &["elections"]),
];

/// `newest` is the lab's latest state.
#[component]
pub(super) fn Builder(sandbox: SandboxState, newest: Memo<Snapshot>) -> impl IntoView {
    let session = sandbox.session;
    let add_client = move |_| {
        if let Some(name) = name_for_client(&session.declarations().clients) {
            session.declare(NodeId::Client(name), RulesUpdate::default());
        }
    };
    let kinds = KINDS.map(|(kind, label, description, names)| {
        let add = move |_| {
            // The name of an object that is still being added would be chosen again.
            if !untrack(|| session.is_acting()) {
                add_object(session, kind, names);
            }
        };
        view! {
            <button class="card-button" type="button" data-add=kind.as_str() aria-disabled=move || session.is_acting().to_string() on:click=add>
                <b>{label}</b> " " <span>{description}</span>
            </button>
        }
    });
    view! {
        {all_controls(session, newest)}
        <h2>"Add a node"</h2>
        <p class="soft">"It gets a column in the diagram. Select its card there to act on it."</p>
        <div class="card-buttons node-kinds">
            <button class="card-button" type="button" data-add="client" on:click=add_client>
                <b>"Client"</b> " " <span>"Sends requests"</span>
            </button>
            {kinds.into_iter().collect_view()}
        </div>
        <h2>"Run one command"</h2>
        <p class="soft">"To run your own code instead, " <a href="/labs">"connect your client"</a> "."</p>
        <CommandLine sandbox=sandbox />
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
    session.run_experiment(move || Ok(open.clone()));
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
                    placeholder="A read ledger balance"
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
                <p class="small soft">"Example commands. The script reference has them all."</p>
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
        <h2>"Check these rules"</h2>
        <p class="soft">"A script is one order of events. The model checker tries every order, within its bounds."</p>
        <p class="actions">
            <button class="button" type="button" data-testid="search-scene" on:click=open_model_checker>
                "Open in the model checker"
            </button>
        </p>
    }
}
