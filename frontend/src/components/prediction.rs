//! A multiple-choice question that asks the learner to predict a step's outcome.

use frontend_core::session::record::NO_GUESS;
use leptos::prelude::*;
use lessons::lesson::{Prediction, PullRequest};

use super::icon::Icon;

/// Whether a finished step can be used to grade its question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Grading {
    /// The run confirmed the lesson's answer.
    Graded,
    /// The run diverged from the script, so no option is marked right or wrong.
    Ungraded,
}

/// The wrong options of a question that asks for a repair. Any other question has none.
#[derive(Clone)]
pub(crate) struct Repairs {
    /// Those that have a run.
    pub(crate) runnable: Vec<usize>,
    /// Those that the learner has tried, while the question is open.
    pub(crate) failed: Memo<Vec<usize>>,
    /// The one that the page explains, and runs if it can.
    pub(crate) shown: Memo<Option<usize>>,
    pub(crate) on_show: Callback<Option<usize>>,
}

/// Shows a question before its step runs, and the explanation of each option afterward.
#[component]
pub(crate) fn PredictionCard(
    prediction: Prediction,
    /// What the step does, as the label of the button that submits the answer.
    action: Option<String>,
    repairs: Repairs,
    /// A code review's code, to whose lines the options refer.
    pull_request: Option<PullRequest>,
    /// The selected option, before it is submitted.
    picked: RwSignal<Option<usize>>,
    /// The submitted option, or [`NO_GUESS`] if the learner skipped the question.
    #[prop(into)]
    chosen: Signal<Option<usize>>,
    /// `None` until the step has run.
    #[prop(into)]
    grading: Signal<Option<Grading>>,
    /// Called with the submitted option.
    #[prop(into)]
    on_answer: Callback<usize>,
) -> impl IntoView {
    let right_option = prediction.options.iter().position(|option| option.right);
    // A link can pass over a question. It stays open, and must not give away its answer.
    let right = Memo::new(move |_| {
        right_option.filter(|_| chosen.get().is_some() && grading.get() == Some(Grading::Graded))
    });
    let is_ungraded = move || grading.get() == Some(Grading::Ungraded);
    let n_options = prediction.options.len();
    let is_repair = prediction.is_repair();
    let has_failed = move || !repairs.failed.read().is_empty();
    let (prompt, default_label) = match is_repair {
        true if repairs.runnable.is_empty() => ("Your choice", "Check"),
        true => ("Your choice", "Try it"),
        false if pull_request.is_some() => ("Your review", "Submit review"),
        false => ("What will happen, and why?", "See what happens"),
    };
    let submit_label = action.unwrap_or(default_label.to_owned());
    let heading = move || match (chosen.get(), right.get()) {
        (None, _) if has_failed() => "That fails. Choose again",
        (None, _) => prompt,
        _ if is_ungraded() => "Not graded: the run diverged from the script",
        (Some(answer), None) if answer >= n_options => "Running…",
        (Some(answer), Some(_)) if answer >= n_options => "Answer",
        (Some(_), None) => "Your answer",
        (Some(answer), Some(right)) if answer == right => "Correct",
        (Some(_), Some(_)) if is_repair => "That is the fix",
        (Some(_), Some(_)) => "Not quite",
    };
    let verdict_kind = move || {
        if has_failed() {
            return Some("wrong");
        }
        let (answer, right) = chosen.get().filter(|answer| *answer < n_options).zip(right.get())?;
        Some(if answer == right || is_repair { "right" } else { "wrong" })
    };
    let all_label = if repairs.runnable.is_empty() { "All answers" } else { "Try the others" };
    let row = |index: usize| {
        let line = pull_request.as_ref().and_then(|code| code.answer_lines.get(index).copied());
        option_row(index, line, &prediction, picked, chosen, right, &repairs)
    };
    let order = pull_request.as_ref().map_or(prediction.shown_order(), PullRequest::shown_order);
    let rows = order.into_iter().map(row).collect_view();
    // Once graded, the card shows only the explanations that apply, until it is expanded.
    let shows_all = RwSignal::new(false);
    let submit = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        if let (Some(option), None) = (picked.get_untracked(), chosen.get_untracked()) {
            on_answer.run(option);
        }
    };
    view! {
        <form
            class="card prediction"
            data-testid="prediction"
            data-state=move || match (chosen.get(), grading.get()) {
                (None, _) => "open",
                (Some(_), None) => "running",
                _ => "answered",
            }
            on:submit=submit
        >
            <fieldset class:collapsed=move || right.get().is_some() && !shows_all.get() && repairs.shown.get().is_none()>
                <legend>
                    <span class="eyebrow" data-verdict=verdict_kind aria-live="polite">{heading}</span>
                    <span class="question" inner_html=prediction.question_html.clone()></span>
                </legend>
                {rows}
            </fieldset>
            {move || right.get().map(|_| view! {
                <button
                    class="link-button other-options"
                    type="button"
                    aria-expanded=move || shows_all.get().to_string()
                    on:click=move |_| shows_all.update(|shows_all| *shows_all = !*shows_all)
                >
                    {all_label}
                </button>
            })}
            {move || {
                chosen
                    .get()
                    .is_none()
                    .then(|| {
                        view! {
                            <div class="prediction-actions">
                                <button
                                    class="button"
                                    type="submit"
                                    data-testid="predict"
                                    disabled=move || picked.get().is_none()
                                >
                                    {submit_label.clone()}
                                </button>
                                <button
                                    class="button"
                                    type="button"
                                    data-testid="show-me"
                                    on:click=move |_| on_answer.run(NO_GUESS)
                                >
                                    "Skip and show me"
                                </button>
                            </div>
                        }
                    })
            }}
        </form>
    }
}

/// A review's code. It marks the lines that the options are about, and that of the `picked` option.
pub(crate) fn reviewed_code(code: &PullRequest, picked: Signal<Option<usize>>) -> AnyView {
    let lines = code.lines_html.iter().enumerate().map(|(line, html)| {
        let answers = Vec::from_iter(code.answers_on(line));
        let has_answers = !answers.is_empty();
        let is_picked = move || picked.get().is_some_and(|it| answers.contains(&it));
        view! {
            <div class="diff-line mono" class:commented=has_answers class:picked=is_picked>
                <span class="code" inner_html=html.trim_end().to_owned()></span>
            </div>
        }
    });
    view! { <div class="diff" role="group" aria-label="Pull request">{lines.collect_view()}</div> }
        .into_any()
}

/// `line` is the index of the line of code that a review's option is about.
fn option_row(
    index: usize,
    line: Option<usize>,
    prediction: &Prediction,
    picked: RwSignal<Option<usize>>,
    chosen: Signal<Option<usize>>,
    right: Memo<Option<usize>>,
    repairs: &Repairs,
) -> AnyView {
    let option = &prediction.options[index];
    let explanation = option.explanation_html.clone();
    let (is_repair, has_run) = (prediction.is_repair(), repairs.runnable.contains(&index));
    let Repairs { failed, shown, on_show, .. } = *repairs;
    let has_failed = move || failed.read().contains(&index);
    let is_shown = move || shown.get() == Some(index);
    let is_explained =
        Memo::new(move |_| right.get().is_some() || failed.read().last() == Some(&index));
    let state = move || match (right.get(), chosen.get()) {
        (Some(right), _) if right == index => "right",
        _ if has_failed() => "wrong",
        // The learner has already seen a wrong repair fail.
        (Some(_), Some(answer)) if answer == index && !is_repair => "wrong",
        (Some(_), _) => "other",
        (None, Some(answer)) if answer == index && !is_repair => "mine",
        _ => "open",
    };
    let id = option_id(&prediction.id, index);
    view! {
        <div class="option" class:shown=is_shown data-state=state>
            <input
                type="radio"
                name=prediction.id.clone()
                id=id.clone()
                prop:checked=move || chosen.get().or(picked.get()) == Some(index)
                disabled=move || chosen.get().is_some() || has_failed()
                on:change=move |_| picked.set(Some(index))
            />
            <div>
                {line.map(|line| view! { <span class="option-line">{format!("Line {}", line + 1)}</span> })}
                <label for=id inner_html=option.text_html.clone()></label>
                {move || is_explained.get().then(|| view! {
                    <div class="explanation">
                        {verdict(state())}
                        <div inner_html=explanation.clone()></div>
                        {(has_run && right.get().is_some()).then(|| view! {
                            <button class="button small" type="button" aria-pressed=move || is_shown().to_string() on:click=move |_| on_show.run((!is_shown()).then_some(index))>
                                "Try it"
                            </button>
                        })}
                    </div>
                })}
            </div>
        </div>
    }
    .into_any()
}

/// The DOM ID of an option's radio button.
pub(crate) fn option_id(question: &str, index: usize) -> String {
    format!("{question}-{index}")
}

fn verdict(state: &'static str) -> AnyView {
    match state {
        "right" => view! {
            <b>
                <Icon name="check" />
                <span class="sr-only">"Right answer: "</span>
            </b>
        }
        .into_any(),
        // No cross, which would seem to mark the explanation as false.
        "wrong" => view! { <span class="sr-only">"Your answer: "</span> }.into_any(),
        _ => ().into_any(),
    }
}
