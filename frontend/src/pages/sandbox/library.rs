//! The open scenario's title, and the ways to open another: a new one, an example, a saved one or a file.

use leptos::prelude::*;
use lessons::scenarios::{described_scenarios, new_scenario};
use protocol::ids::ObjectKind;
use script::Script;
use web_sys::File;

use super::saved::saved_scenarios;
use super::{SandboxState, title_of};
use crate::browser::focus::focus_in_place;
use crate::components::file_button::file_button;
use crate::components::icon::Icon;
use crate::sharing::initial_scenario::InitialScenario;

const TOGGLE: &str = "library";

/// Describes the open example, until the user changes it.
fn lead(sandbox: SandboxState) -> AnyView {
    const OWN: &str = "Everything that you do is added to this script. Edit, replay or share it.";
    let examples: Vec<_> = described_scenarios().collect();
    let text = move || {
        let script = sandbox.script.read();
        examples.iter().find(|(example, _)| *example == *script).map_or(OWN, |(_, text)| text)
    };
    view! { <p class="sandbox-lead">{text}</p> }.into_any()
}

#[component]
pub(super) fn Library(
    sandbox: SandboxState,
    title: Signal<String>,
    on_file: Callback<File>,
) -> impl IntoView {
    let is_open = RwSignal::new(false);
    let close = move || {
        is_open.set(false);
        focus_in_place(TOGGLE);
    };
    let on_open = Callback::new(move |scenario| {
        close();
        sandbox.open(scenario);
    });
    let import = move |file| {
        close();
        on_file.run(file);
    };
    let new = new_scenario();
    let (transfers, leases): (Vec<_>, Vec<_>) = described_scenarios()
        .filter(|(script, _)| *script != new)
        .partition(|(script, _)| script.declarations.of_kind(ObjectKind::Account).next().is_some());
    let (jobs, leases): (Vec<_>, Vec<_>) =
        leases.into_iter().partition(|(it, _)| !it.models.is_empty());
    let open_new = move |_| {
        is_open.set(false);
        sandbox.open(InitialScenario::at_end(new.clone()));
    };
    let card = move |(script, description): (Script, &'static str)| {
        let title = title_of(&script);
        let open = move |_| on_open.run(InitialScenario::at_end(script.clone()));
        view! { <button class="card-button" type="button" on:click=open><b>{title}</b> " " <span>{description}</span></button> }
    };
    let groups = [("Your own job", jobs), ("Leases and fencing", leases), ("Two-phase commit", transfers)].map(|(heading, examples)| {
        view! { <h2>{heading}</h2> <div class="card-buttons">{examples.into_iter().map(card).collect_view()}</div> }
    });
    view! {
        <div class="scenario-header">
            <h1 class="serif" id="scenario-title" data-testid="scene-title">{title}</h1>
            <button class="button small" type="button" aria-label="New scenario" on:click=open_new>"New"</button>
            <button class="button small library-toggle" id=TOGGLE type="button" aria-expanded=move || is_open.get().to_string() on:click=move |_| is_open.update(|it| *it = !*it)>
                "Examples and saved"
                <Icon name="next" />
            </button>
            {lead(sandbox)}
        </div>
        <div class="library" hidden=move || !is_open.get()>
            <p class="library-import">
                {file_button("Import a file", None, import)}
                <span class="small soft">"A script, an exported image or a recording. You can also drop it on this page."</span>
            </p>
            <div data-testid="scenes">{groups.into_iter().collect_view()}</div>
            // The list reads every saved script, so it waits until it is seen.
            {move || is_open.get().then(|| untrack(|| saved_scenarios(sandbox, Callback::new(move |()| close()))))}
        </div>
    }
}
