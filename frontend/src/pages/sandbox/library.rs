//! The ways to open another scenario: a new one, an example, a saved one or a file.

use frontend_core::documents::Files;
use leptos::prelude::*;
use lessons::scenarios::{MODELS, STARTER, described_scenarios};
use protocol::ids::ObjectKind;
use web_sys::File;

use super::SandboxState;
use super::saved::saved_scenarios;
use crate::components::file_button::file_button;
use crate::components::keys::Dialog;
use crate::sharing::initial_scenario::InitialScenario;

/// An example's text, and what it shows.
type Example = (String, &'static str);

pub(super) fn buttons(sandbox: SandboxState, on_file: Callback<File>) -> AnyView {
    let open = RwSignal::new(false);
    let open_text = move |text: String| {
        open.set(false);
        sandbox.with_sql(text, move |text| {
            sandbox.open(InitialScenario::from_text(text).at_last_step())
        });
    };
    let card = move |(text, description): Example| {
        let title = Files::of(&text).title();
        view! { <button class="card-button" type="button" on:click=move |_| open_text(text.clone())><b>{title}</b> " " <span>{description}</span></button> }
    };
    let import = move |file| {
        open.set(false);
        on_file.run(file);
    };
    let content = move || {
        let groups = groups().map(|(heading, examples)| {
            view! { <h3>{heading}</h3> <div class="card-buttons">{examples.into_iter().map(card).collect_view()}</div> }
        });
        view! {
            <div data-testid="scenes">{groups}</div>
            <div>{saved_scenarios(sandbox, Callback::new(move |()| open.set(false)))}</div>
        }
    };
    view! {
        <button class="button small" type="button" aria-label="New model" on:click=move |_| open_text(STARTER.to_owned())>"New"</button>
        <button class="button small" type="button" aria-label="Examples and saved" aria-haspopup="dialog" on:click=move |_| open.set(true)><span>"Examples" <span>" and saved"</span></span></button>
        // The list reads every saved script, so it waits until it is seen.
        <Dialog title="Examples and saved" open wide=true>
            <p class="library-import">
                {file_button("Import a file", None, import)}
                <span class="small soft">"A model, a script, an exported image or a recording. You can also drop it on the page."</span>
            </p>
            <div class="library">{move || open.get().then(|| untrack(content))}</div>
        </Dialog>
    }
    .into_any()
}

fn groups() -> [(&'static str, Vec<Example>); 3] {
    let description =
        |file: &'static str| file.lines().nth(1).unwrap_or_default().trim_start_matches("// ");
    let models = MODELS.iter().map(|it| (it.broken.to_owned(), description(it.broken))).collect();
    let (mut leases, mut transfers) = (Vec::new(), Vec::new());
    for (script, description) in described_scenarios().filter(|(it, _)| it.models.is_empty()) {
        let has_accounts = script.declarations.of_kind(ObjectKind::Account).next().is_some();
        if has_accounts { &mut transfers } else { &mut leases }
            .push((script.to_string(), description));
    }
    [
        ("Models of bugs, each with a fix", models),
        ("Scripts: leases and fencing", leases),
        ("Scripts: two-phase commit", transfers),
    ]
}
