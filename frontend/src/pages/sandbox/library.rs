//! The sandbox's Open tab: saved scenarios, examples and files.

use leptos::prelude::*;
use lessons::scenarios::timed_scenarios;
use web_sys::File;

use super::saved::saved_scenarios;
use super::{SandboxState, title_of};
use crate::sharing::file;
use crate::sharing::initial_scenario::InitialScenario;

#[component]
pub(super) fn Library(sandbox: SandboxState, on_file: Callback<File>) -> impl IntoView {
    let examples = timed_scenarios().map(|script| {
        let title = title_of(&script);
        let open = move |_| sandbox.open(InitialScenario::at_end(script.clone()));
        view! { <li><button class="link-button" type="button" on:click=open>{title}</button></li> }
    });
    view! {
        // The list parses every saved script, so it waits until it is seen.
        {move || (sandbox.tab.get() == "open").then(|| saved_scenarios(sandbox))}
        <h2>"Examples"</h2>
        <ul class="scenes" data-testid="scenes">{examples.collect_view()}</ul>
        <p>
            <label class="small">
                "Import a script, an exported image or a recording. Drop the file here, or choose \
                 it: "
                <input type="file" data-testid="open-file" on:change=move |event| file::take_selected(&event).into_iter().for_each(|file| on_file.run(file)) />
            </label>
        </p>
    }
}
