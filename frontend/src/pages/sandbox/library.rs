//! Opens the sandbox's saved scenarios, examples and files.

use leptos::prelude::*;
use lessons::scenarios::timed_scenarios;
use web_sys::File;

use super::saved::saved_scenarios;
use super::{SandboxState, title_of};
use crate::browser::focus::focus_in_place;
use crate::sharing::file;
use crate::sharing::initial_scenario::InitialScenario;

const TOGGLE: &str = "library";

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
    let import = move |event| {
        if let Some(file) = file::take_selected(&event) {
            close();
            on_file.run(file);
        }
    };
    let examples = timed_scenarios().map(|script| {
        let title = title_of(&script);
        let open = move |_| on_open.run(InitialScenario::at_end(script.clone()));
        view! { <li><button class="link-button" type="button" on:click=open>{title}</button></li> }
    });
    view! {
        <button class="button small library-toggle" id=TOGGLE type="button" aria-expanded=move || is_open.get().to_string() on:click=move |_| is_open.update(|it| *it = !*it)>
            "Examples, saved scenarios and import"
        </button>
        <div hidden=move || !is_open.get()>
            <h2>"Examples"</h2>
            <ul class="scenes" data-testid="scenes">{examples.collect_view()}</ul>
            // The list parses every saved script, so it waits until it is seen.
            {move || is_open.get().then(|| saved_scenarios(sandbox, on_open))}
            <p>
                <label class="small">
                    "Import a script, an exported image or a recording. Drop the file here, or choose it: "
                    <input type="file" data-testid="open-file" on:change=import />
                </label>
            </p>
        </div>
    }
}
