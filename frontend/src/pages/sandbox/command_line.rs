//! An input that runs a single script command.

use leptos::ev::SubmitEvent;
use leptos::prelude::*;
use lessons::script::parse_command;

use super::SandboxState;

#[component]
pub(super) fn CommandLine(sandbox: SandboxState) -> impl IntoView {
    let text = RwSignal::new(String::new());
    let problem = RwSignal::new(None::<String>);
    let on_submit = move |event: SubmitEvent| {
        event.prevent_default();
        let input = text.get_untracked();
        match parse_command(&sandbox.session.declarations(), &input) {
            Ok(command) => {
                sandbox.session.perform(command);
                text.set(String::new());
                problem.set(None);
            }
            Err(error) => problem.set(Some(error.problem)),
        }
    };
    view! {
        <form class="scene-line" on:submit=on_submit>
            <label>
                <span class="small">"Command to run and add to the script"</span>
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
    }
}
