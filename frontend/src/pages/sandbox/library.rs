//! Opens the sandbox's saved scenarios, examples and files.

use leptos::prelude::*;
use lessons::scenarios::described_scenarios;
use web_sys::File;

use super::saved::saved_scenarios;
use super::{SandboxState, title_of};
use crate::browser::focus::focus_in_place;
use crate::components::file_button::file_button;
use crate::components::icon::Icon;
use crate::sharing::initial_scenario::InitialScenario;

const TOGGLE: &str = "library";

/// Describes the open example, until the user changes it.
pub(super) fn lead(sandbox: SandboxState) -> AnyView {
    const OWN: &str =
        "Each fault that you choose is added to this script. Edit, replay or share it.";
    let examples: Vec<_> = described_scenarios().collect();
    let text = move || {
        let script = sandbox.script.read();
        examples.iter().find(|(example, _)| *example == *script).map_or(OWN, |(_, text)| text)
    };
    view! { <p class="sandbox-lead">{text}</p> }.into_any()
}

#[component]
pub(super) fn Library(sandbox: SandboxState, on_file: Callback<File>) -> impl IntoView {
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
    let examples = described_scenarios().map(|(script, description)| {
        let title = title_of(&script);
        let open = move |_| on_open.run(InitialScenario::at_end(script.clone()));
        view! { <button class="card-button" type="button" on:click=open><b>{title}</b> " " <span>{description}</span></button> }
    });
    view! {
        <button class="button library-toggle" id=TOGGLE type="button" aria-expanded=move || is_open.get().to_string() on:click=move |_| is_open.update(|it| *it = !*it)>
            "Examples, saved scenarios and import"
            <Icon name="next" />
        </button>
        <div class="library" hidden=move || !is_open.get()>
            <p class="library-import">
                {file_button("Import a file", None, import)}
                <span class="small soft">"A script, an exported image or a recording. You can also drop it on this page."</span>
            </p>
            <h2>"Examples"</h2>
            <div class="card-buttons" data-testid="scenes">{examples.collect_view()}</div>
            // The list parses every saved script, so it waits until it is seen.
            {move || is_open.get().then(|| saved_scenarios(sandbox, on_open))}
        </div>
    }
}
