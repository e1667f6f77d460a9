//! An input that runs a single script command, and the examples that fill it.

use leptos::ev::SubmitEvent;
use leptos::html::Input;
use leptos::prelude::*;
use script::parse_command;

use super::{SandboxState, reference};
use crate::components::inline_code::with_code;

#[component]
pub(super) fn CommandLine(sandbox: SandboxState, is_open: Memo<bool>) -> impl IntoView {
    let text = sandbox.command;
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
    let field = NodeRef::<Input>::new();
    let fill = Callback::new(move |command: String| {
        sandbox.fill_command(command);
        problem.set(None);
        field.get_untracked().map(|field| field.focus());
    });
    let declarations = Memo::new(move |_| sandbox.script.read().declarations.clone());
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
                    placeholder="Type one, or select an example"
                    node_ref=field
                    aria-invalid=move || problem.read().is_some().to_string()
                    prop:value=move || text.get()
                    on:input=move |event| text.set(event_target_value(&event))
                />
            </label>
            <button class="button small" type="submit" data-single-press="">"Run"</button>
            {move || problem.get().map(|problem| view! { <p class="small problem" role="alert">{with_code(&problem)}</p> })}
        </form>
        {move || is_open.get().then(|| reference::commands(&declarations.read(), fill))}
    }
}
