//! A repair's question, its suggested edits and its editor.

use frontend_core::stage::{Line, Listing};
use frontend_core::workbench::repair::{Repair, Standing};
use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use super::attempt::Attempt;
use super::{Host, Judged};
use crate::browser::screen::narrow_screen;
use crate::components::code_mirror::{Marks, Widget};
use crate::components::inline_code::with_code;
use crate::components::stage::code;
use crate::components::stage::view::{Subject, show};
use crate::sharing::link;

const TITLE: &str = "Your function";

pub(crate) fn card(repair: Repair, host: Host) -> Option<AnyView> {
    let judged = use_context::<Judged>()?;
    let (prompt, task) = (repair.question.question_html.clone(), repair.task());
    let attempt = Attempt::start(repair, host, judged);
    let view = view! {
        <section class="repair" aria-label="Your fix" data-testid="repair">
            {(!prompt.is_empty()).then(|| view! { <h2 inner_html=prompt></h2> })}
            {suggestions(attempt, judged)}
            {move || attempt.server_fix.get().map(|option| server_code(attempt, option))}
            {editor(attempt, judged)}
            <p class="repair-task">{task}</p>
            <Show when=move || !attempt.is_saved.get()>
                <p role="alert">"This browser's storage is full or disabled, so your code is not saved. Copy it before you leave."</p>
            </Show>
            {help(attempt)}
        </section>
    };
    Some(view.into_any())
}

fn suggestions(attempt: Attempt, judged: Judged) -> AnyView {
    let (repair, is_narrow) = (attempt.repair.get_value(), narrow_screen());
    // On a phone, the verdict is below the code. The page must not move while the learner types.
    let is_awaited = StoredValue::new(false);
    Effect::new(move |_| {
        let standing = judged.verdict.read().as_ref().map(|it| it.standing);
        if judged.has_figure.get() && standing.is_some() && is_awaited.get_value() {
            is_awaited.set_value(standing == Some(Standing::Pending));
            show(Subject::Verdict);
        }
    });
    let button = move |option: usize| {
        let label = repair.editor.suggestions[option].label.clone();
        let press = move |_| {
            is_awaited.set_value(is_narrow.get_untracked());
            attempt.suggest(option);
        };
        let is_shown = move || (attempt.option() == Some(option)).to_string();
        view! { <button class="control" type="button" aria-pressed=is_shown on:click=press>{label}</button> }
    };
    let order = attempt.repair.read_value().question.shown_order();
    view! {
        <div class="choices" role="group" aria-label="Suggested edits">
            {order.into_iter().map(button).collect_view()}
        </div>
    }
    .into_any()
}

/// What an option changes in a server, in place of the editor.
fn server_code(attempt: Attempt, option: usize) -> AnyView {
    let listings = attempt.repair.read_value().server_code(option);
    view! {
        {code::all(listings)}
        <button class="link-button" type="button" on:click=move |_| attempt.server_fix.set(None)>"Back to your function"</button>
    }
    .into_any()
}

fn editor(attempt: Attempt, judged: Judged) -> AnyView {
    let (widget, first_line) = (Widget::new(), attempt.repair.read_value().first_line());
    Effect::new(move |_| {
        let selected = judged.selected_line.get().and_then(|it| (it + 1).checked_sub(first_line));
        widget.with(|widget| {
            widget.number_from(first_line);
            widget.show(attempt.n_replaced.get(), TITLE, &attempt.code.read(), true);
            attempt.mistakes().inspect(|mistakes| widget.underline(mistakes));
            let changed = attempt.repair.read_value().changed_lines(&attempt.code.read());
            widget.mark(&Marks { selected, changed, ..Marks::default() });
        });
    });
    let action = |label: &'static str, press: Callback<()>| {
        view! { <button class="link-button" type="button" on:click=move |_| press.run(())>{label}</button> }
    };
    let offer = move |label, code: String| {
        action(label, Callback::new(move |()| attempt.replace(code.clone())))
    };
    let own = Memo::new(move |_| {
        attempt.drafts.read().other_than(&attempt.code.read()).map(str::to_owned)
    });
    let starter = Memo::new(move |_| {
        Some(attempt.repair.read_value().editor.starter.clone())
            .filter(|it| *it != *attempt.code.read())
    });
    let search_again = Callback::new(move |()| attempt.search_again());
    view! {
        <div class="code-card" role="region" aria-label="Code" hidden=move || attempt.server_fix.read().is_some()>
            <div class="code-card-head">
                <b>{TITLE}</b>
                {move || starter.read().is_none().then(|| view! { <span class="soft">"Type your fix here"</span> })}
                {move || attempt.has_search_failed().then(|| action("Search again", search_again))}
                {move || own.get().map(|code| offer("Restore my code", code))}
                {move || starter.get().map(|code| offer("Reset", code))}
            </div>
            <div class="editor">{widget.view(attempt)}</div>
        </div>
    }
    .into_any()
}

/// The calls, the hint, the rest of the file, and a link that opens all of it in the sandbox.
fn help(attempt: Attempt) -> AnyView {
    let editor = attempt.repair.read_value().editor.clone();
    let fixed = format!("{}// {TITLE}\n{}", editor.before, editor.after);
    let listing =
        Listing::new("The rest of the file", fixed.lines().map(Line::of_pseudocode).collect());
    let calls = editor.calls.iter().map(|call| view! { <li>{with_code(call)}</li> });
    let shows_calls =
        !narrow_screen().get_untracked() && !attempt.repair.read_value().hides_tokens();
    let url = RwSignal::new(None);
    Effect::new(move |_| {
        let code = attempt.settled.get();
        let file = attempt.repair.read_value().file(&code);
        spawn_local(async move {
            let fragment = link::fragment(&file, "", 0).await.filter(|it| it.excess.is_none());
            if attempt.settled.try_get_untracked() == Some(code) {
                url.set(fragment.map(|it| format!("/lab#{}", it.text)));
            }
        });
    });
    view! {
        <div class="repair-help">
            {(!editor.hint.is_empty()).then(|| view! {
                <details open=shows_calls><summary>"Calls you can use"</summary><ul>{calls.collect_view()}</ul></details>
                <details><summary>"Hint"</summary><p>{with_code(&editor.hint)}</p></details>
            })}
            <details><summary>"Objects and rules"</summary>{code::still(listing)}</details>
            <a href=url target="_blank" hidden=move || url.read().is_none()>"Open in the sandbox"</a>
        </div>
    }
    .into_any()
}
