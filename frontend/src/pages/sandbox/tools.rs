//! The tabs below the sandbox's editor. Each is one way to add to the script.

use frontend_core::playback::Snapshot;
use leptos::prelude::*;

use super::SandboxState;
use super::builder::Builder;
use super::command_line::CommandLine;
use crate::browser::focus::{focus_first_button, when_painted};
use crate::browser::scroll;
use crate::components::fault_list::fault_list;
use crate::components::node_controls::all_controls;
use crate::components::stage::view::{Subject, show};
use crate::components::tabs::{Tab, Tabs};

const TOOLS: &str = "sandbox-tools";

const FAULTS: &str = "faults";
const CONTROLS: &str = "controls";
const NODES: &str = "nodes";
const COMMANDS: &str = "commands";
const TABS: &[Tab] = &[
    (FAULTS, "Faults"),
    (CONTROLS, "All controls"),
    (NODES, "Add a node"),
    (COMMANDS, "Commands"),
];

#[derive(Clone, Copy)]
pub(super) struct Tools {
    sandbox: SandboxState,
    open: RwSignal<&'static str>,
    /// The tab to continue with: a scenario has no faults until it has a Durable Object.
    suggested: Memo<&'static str>,
}

impl Tools {
    pub(super) fn new(sandbox: SandboxState) -> Self {
        let is_empty = move || sandbox.script.read().declarations.objects.is_empty();
        let suggested = Memo::new(move |_| if is_empty() { NODES } else { FAULTS });
        let open = RwSignal::new(suggested.get_untracked());
        // An edit keeps the tab, so that several nodes can be added in a row.
        Effect::new(move |_| {
            sandbox.opened.track();
            open.set(suggested.get_untracked());
        });
        Self { sandbox, open, suggested }
    }

    /// The label of a button that calls [`Self::show_suggested`].
    pub(super) fn suggestion(self) -> &'static str {
        if self.suggested.get() == NODES { "Add a node" } else { "Choose a fault" }
    }

    pub(super) fn show_suggested(self) {
        let tab = self.suggested.get_untracked();
        self.open.set(tab);
        when_painted(move || {
            let panel = format!("panel-{tab}");
            focus_first_button(&panel);
            scroll::reveal(&panel);
        });
    }

    /// `newest` is the lab's latest state.
    pub(super) fn view(self, newest: Memo<Snapshot>) -> AnyView {
        let Self { sandbox, open, .. } = self;
        let session = sandbox.session;
        let panel = move |tab: &'static str, content: AnyView| {
            view! {
                <div role="tabpanel" id=format!("panel-{tab}") aria-labelledby=format!("tab-{tab}") tabindex="-1" hidden=move || open.get() != tab>
                    {content}
                </div>
            }
        };
        let is_open = move |tab: &'static str| Memo::new(move |_| open.get() == tab);
        let (shows_controls, shows_commands) = (is_open(CONTROLS), is_open(COMMANDS));
        let controls = move || shows_controls.get().then(|| all_controls(session, newest));
        view! {
            <div class="sandbox-tools" id=TOOLS>
                <Tabs label="Add to the script" tabs=TABS selected=open on:click=|_| scroll::reveal(TOOLS) />
                {panel(FAULTS, fault_list(session, Callback::new(|()| show(Subject::Run))))}
                {panel(CONTROLS, controls.into_any())}
                {panel(NODES, view! { <Builder session /> }.into_any())}
                {panel(COMMANDS, commands(sandbox, shows_commands))}
            </div>
            {job_hint(sandbox)}
        }
        .into_any()
    }
}

fn commands(sandbox: SandboxState, is_open: Memo<bool>) -> AnyView {
    view! {
        <CommandLine sandbox is_open />
        <p class="soft">"To run your own code instead, " <a href="/labs">"connect your client"</a> "."</p>
    }
    .into_any()
}

/// Leads from a script of steps to the search.
fn job_hint(sandbox: SandboxState) -> impl IntoView {
    view! {
        <p class="soft" hidden=move || script::needs_compiler(&sandbox.document.text.read())>
            "A script is one order of events. To search every order, "
            <a href="/docs/jobs" target="_blank">"write your clients' code as a job"</a> "."
        </p>
    }
}
