//! A repair's question, its suggested edits and its editor.

use std::sync::Arc;

use frontend_core::stage::{Line, Listing};
use frontend_core::workbench::repair::Repair;
use leptos::prelude::*;
use lessons::lesson::{Attempts, Lesson};
use wasm_bindgen_futures::spawn_local;

use super::Judged;
use super::attempt::Attempt;
use crate::browser::screen::narrow_screen;
use crate::browser::scroll;
use crate::components::code_mirror::{Marks, Widget};
use crate::components::inline_code::with_code;
use crate::components::stage::code;
use crate::session::Session;
use crate::sharing::link;

const TITLE: &str = "Your function";

pub(super) fn view(session: Session, question: &str) -> Option<AnyView> {
    let (lesson, judged) = (use_context::<Arc<Lesson>>()?, use_context::<Judged>()?);
    let repair = Repair::new(&lesson, question)?;
    let (prompt, task) = (repair.question.question_html.clone(), repair.task());
    let attempt = Attempt::start(session, lesson, repair, judged);
    let view = view! {
        <section class="repair" aria-label="Your fix" data-testid="repair">
            <h2 inner_html=prompt></h2>
            {suggestions(attempt)}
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

fn suggestions(attempt: Attempt) -> AnyView {
    let (repair, root) = (attempt.repair.get_value(), NodeRef::<leptos::html::Div>::new());
    let is_narrow = narrow_screen();
    let button = move |option: usize| {
        let label = repair.editor.suggestions[option].label.clone();
        let press = move |_| {
            attempt.suggest(option);
            // On a phone, the verdict is below the code.
            if let Some(root) = root.get_untracked().filter(|_| is_narrow.get_untracked()) {
                scroll::after_paint(move || scroll::align_top(&root));
            }
        };
        let is_shown = move || (attempt.option() == Some(option)).to_string();
        view! { <button class="control" type="button" aria-pressed=is_shown on:click=press>{label}</button> }
    };
    let order = attempt.repair.read_value().question.shown_order();
    view! {
        <div class="choices" role="group" aria-label="Suggested edits" node_ref=root>
            {order.into_iter().map(button).collect_view()}
        </div>
    }
    .into_any()
}

/// What an option changes in a server, in place of the editor.
fn server_code(attempt: Attempt, option: usize) -> AnyView {
    let lesson = attempt.lesson.read_value();
    let id = Attempts::variant(&attempt.repair.read_value().question.id, option);
    let steps = lesson.attempts.iter().flat_map(|it| &it.steps).filter(|it| it.variant == id);
    let listings = steps.flat_map(|step| lesson.listings_of(step)).map(Listing::from);
    view! {
        {code::all(listings.filter(Listing::has_changes).map(|it| it.failed_if(true)))}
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
    let url = RwSignal::new(None);
    Effect::new(move |_| {
        let code = attempt.code.get();
        let file = attempt.repair.read_value().file(&code);
        spawn_local(async move {
            let fragment = link::fragment(&file, "", 0).await.filter(|it| it.excess.is_none());
            if attempt.code.try_get_untracked() == Some(code) {
                url.set(fragment.map(|it| format!("/lab#{}", it.text)));
            }
        });
    });
    view! {
        <div class="repair-help">
            <details><summary>"Calls you can use"</summary><ul>{calls.collect_view()}</ul></details>
            <details><summary>"Hint"</summary><p>{with_code(&editor.hint)}</p></details>
            <details><summary>"Objects and rules"</summary>{code::still(listing)}</details>
            <a href=url target="_blank" hidden=move || url.read().is_none()>"Open in the sandbox"</a>
        </div>
    }
    .into_any()
}
