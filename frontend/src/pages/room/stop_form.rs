//! The form for one stop. Each change is saved in its [`StopDraft`].

use frontend_core::documents::Kind;
use frontend_core::plan_file::is_same_answer;
use frontend_core::stops;
use leptos::html::Input;
use leptos::prelude::*;
use lessons::scenarios::all_scenarios;
use room::plan::{ANSWER_CHARS_MAX, CHOICES_MAX, Choices, Content, MINUTES_MAX, Stop};

use super::course::Course;
use super::stop_draft::StopDraft;
use crate::browser::documents::tracked_library;
use crate::browser::focus::focus;
use crate::room::widgets::{alert, button};

/// What the time of a stop in a plan depends on.
#[derive(Clone, Copy)]
pub(super) struct Planning {
    pub(super) course: Course,
    /// A vote on devices takes longer than a show of hands.
    pub(super) has_devices: bool,
}

impl Planning {
    pub(super) fn estimated_minutes(self, stop: &Stop) -> u32 {
        let estimate = stops::estimate(&self.course.guide.read_value(), &stop.content);
        estimate.seconds(self.has_devices).div_ceil(60)
    }
}

#[component]
pub(super) fn StopForm(
    draft: StopDraft,
    /// Set for a stop in a plan, which also has timing and notes.
    #[prop(optional)]
    planning: Option<Planning>,
    submit_label: &'static str,
    /// Receives a valid stop.
    on_submit: Callback<Stop>,
    on_cancel: Callback<()>,
) -> impl IntoView {
    let initial = draft.stop();
    let stop = RwSignal::new(initial.clone());
    let timed = move |mut stop: Stop| {
        if let Some(planning) = planning {
            stop.minutes = planning.estimated_minutes(&stop);
        }
        labeled(stop)
    };
    let fields = match initial.content {
        Content::Lesson(_) => {
            let course = planning.map(|it| it.course.entries.get_value()).unwrap_or_default();
            let lessons = course.iter().filter_map(|entry| stops::lesson(&course, &entry.slug));
            let kind = stops::kind(&initial.content);
            let lessons = lessons.filter(|stop| stops::kind(&stop.content) == kind);
            let label = if kind == "challenge" { "Challenge" } else { "Lesson" };
            picker(label, stop, Signal::stored(lessons.map(timed).collect()))
        }
        Content::Article(_) => {
            let articles = stops::ARTICLES.iter().filter_map(|(slug, _)| stops::article(slug));
            picker("Article", stop, Signal::stored(articles.map(timed).collect()))
        }
        Content::Scenario(_) => scenario_fields(stop),
        Content::Question(_) => question_fields(stop),
        Content::Slide(_) => [title_field("Title", stop), text_area("Text", stop, body)].into_any(),
    };
    // Opening the form pads a question's answers, which is not an edit.
    let is_edited = RwSignal::new(false);
    Effect::new(move |_| is_edited.get().then(|| draft.save(&stop.read())));
    Effect::new(|_| focus("stop-form"));
    let problem = RwSignal::new(None);
    Effect::watch(move || stop.track(), move |(), _, _| problem.set(None), false);
    let minutes_field = NodeRef::<Input>::new();
    let finished = move || {
        let mut stop = finish(stop.get_untracked())?;
        if let Some(field) = minutes_field.get_untracked() {
            stop.minutes = stops::parse_minutes(&field.value())?;
        }
        Ok(stop)
    };
    let submit = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        problem.set(finished().map(|stop| on_submit.run(stop)).err());
    };
    view! {
        <form id="stop-form" tabindex="-1" novalidate on:submit=submit on:input=move |_| is_edited.set(true)>
            {fields}
            {planning.map(|planning| planning_fields(stop, planning, minutes_field))}
            <div class="room-actions room-submit">
                {alert(problem)}
                <Show when=move || draft.document.has_failed.get()>
                    <p class="room-error" role="alert">"This browser's storage is full or disabled, so a reload would lose this form."</p>
                </Show>
                <button class="button primary" type="submit">{submit_label}</button>
                {button("Cancel", move || on_cancel.run(()))}
            </div>
        </form>
    }
}

/// Drops blank answers and validates the rest.
fn finish(mut stop: Stop) -> Result<Stop, String> {
    (stop.title, stop.notes) = (stop.title.trim().to_owned(), stop.notes.trim().to_owned());
    if let Content::Question(Choices { answers, correct }) = &mut stop.content {
        let is_filled = |answer: &&String| !answer.trim().is_empty();
        for (index, answer) in answers.iter().enumerate().filter(|(_, answer)| is_filled(answer)) {
            if let Some(first) = answers[..index].iter().position(|a| is_same_answer(a, answer)) {
                let (first, second) = (first + 1, index + 1);
                return Err(format!("Answers {first} and {second} are the same. Change one."));
            }
        }
        if let Some(index) = correct.map(usize::from) {
            let blank = "The correct answer is blank. Fill it in, or mark another one.";
            answers.get(index).filter(is_filled).ok_or(blank)?;
            *correct = Some(answers[..index].iter().filter(is_filled).count() as u8);
        }
        *answers = answers.iter().filter(is_filled).map(|text| text.trim().to_owned()).collect();
    }
    stop.validate()?;
    if let Content::Scenario(text) = &stop.content {
        if text.trim().is_empty() {
            return Err("The script is empty. Choose a scenario, or paste a script.".to_owned());
        }
        script::parse(text).map_err(|error| format!("The script is invalid: {error}."))?;
    }
    Ok(stop)
}

fn title_field(label: &'static str, stop: RwSignal<Stop>) -> AnyView {
    view! {
        <label class="room-field">
            {label}
            <input prop:value=move || stop.get().title on:input=move |event| stop.write().title = event_target_value(&event) />
        </label>
    }
    .into_any()
}

fn body(stop: &mut Stop) -> Option<&mut String> {
    match &mut stop.content {
        Content::Scenario(text) | Content::Slide(text) => Some(text),
        _ => None,
    }
}

fn text_area(
    label: &'static str,
    stop: RwSignal<Stop>,
    field: fn(&mut Stop) -> Option<&mut String>,
) -> AnyView {
    let value = move || field(&mut stop.get()).cloned().unwrap_or_default();
    let edit = move |event: web_sys::Event| {
        if let Some(text) = field(&mut stop.write()) {
            *text = event_target_value(&event);
        }
    };
    view! { <label class="room-field">{label} <textarea rows="3" prop:value=value on:input=edit></textarea></label> }.into_any()
}

/// A picker's option that is labeled with its stop's title.
fn labeled(stop: Stop) -> (String, Stop) {
    (stop.title.clone(), stop)
}

/// Copies the title and content of the chosen option into `stop`.
fn picker(
    label: &'static str,
    stop: RwSignal<Stop>,
    options: Signal<Vec<(String, Stop)>>,
) -> AnyView {
    let choose = move |event: web_sys::Event| {
        let index = event_target_value(&event).parse().ok();
        let chosen = index.and_then(|index| options.get_untracked().into_iter().nth(index));
        let Some((_, Stop { title, content, minutes, .. })) = chosen else { return };
        stop.update(|stop| {
            (stop.title, stop.content) = (title, content);
            if minutes > 0 {
                stop.minutes = minutes;
            }
        });
    };
    let option = move |(index, (text, Stop { content, .. })): (usize, (String, Stop))| {
        view! { <option value=index prop:selected=move || stop.read().content == content>{text}</option> }
    };
    view! {
        <label class="room-field">
            {label}
            <select on:change=choose>
                <option value="">"Choose…"</option>
                {move || options.get().into_iter().enumerate().map(option).collect_view()}
            </select>
        </label>
    }
    .into_any()
}

fn scenario_fields(stop: RwSignal<Stop>) -> AnyView {
    wasm_bindgen_futures::spawn_local(crate::compiler::load());
    let available = || {
        // An edited scenario keeps the title of the example that it started from.
        let saved = tracked_library().list(Kind::Scenario).into_iter().filter(|it| !it.is_deleted);
        let saved = saved.filter_map(|saved| stops::scenario(&saved.latest.text));
        let saved = saved.map(|stop| (format!("Yours: {}", stop.title), stop));
        saved
            .chain(all_scenarios().filter_map(|it| stops::scenario(&it.to_string())).map(labeled))
            .collect()
    };
    let options = Memo::new(move |_| available()).into();
    view! {
        {picker("Start from", stop, options)}
        <p class="soft">"Scenarios that you edit in the " <a href="/lab#scripts" target="_blank">"Sandbox"</a> " appear first in this list. Unless the script declares " <code>"time held"</code> ", its leases expire while you talk."</p>
        {title_field("Title", stop)}
        <div class="room-script" spellcheck="false">{text_area("Script", stop, body)}</div>
    }
    .into_any()
}

fn question_fields(stop: RwSignal<Stop>) -> AnyView {
    let Content::Question(mut choices) = stop.get_untracked().content else { return ().into_any() };
    choices.answers.resize(CHOICES_MAX, String::new());
    let choices = RwSignal::new(choices);
    Effect::new(move |_| stop.write().content = Content::Question(choices.get()));
    let mark = move |correct: Option<u8>, label: String| {
        view! {
            <input type="radio" name="correct" aria-label=label prop:checked=move || choices.read().correct == correct on:change=move |_| choices.write().correct = correct />
        }
    };
    let answer = move |index: usize| {
        let n_chars = move || choices.read().answers[index].trim().chars().count();
        let counter_id = format!("answer-length-{index}");
        view! {
            <div class="room-answer">
                {mark(Some(index as u8), format!("Answer {} is correct", index + 1))}
                <input
                    type="text"
                    aria-label=format!("Answer {}", index + 1)
                    aria-describedby=counter_id.clone()
                    aria-invalid=move || (n_chars() > ANSWER_CHARS_MAX).to_string()
                    prop:value=move || choices.read().answers[index].clone()
                    on:input=move |event| choices.write().answers[index] = event_target_value(&event)
                />
                <small id=counter_id class="room-counter">
                    {move || format!("{}/{ANSWER_CHARS_MAX}", n_chars())}
                    <span class="sr-only">" characters"</span>
                </small>
            </div>
        }
    };
    view! {
        {title_field("Question", stop)}
        <fieldset>
            <legend>"Answers: fill in at least two, and mark the correct one"</legend>
            {(0..CHOICES_MAX).map(answer).collect_view()}
            <label class="room-answer">{mark(None, "No correct answer".to_owned())} "No correct answer"</label>
        </fieldset>
    }
    .into_any()
}

fn planning_fields(
    stop: RwSignal<Stop>,
    planning: Planning,
    minutes_field: NodeRef<Input>,
) -> AnyView {
    let estimate = move || planning.estimated_minutes(&stop.read());
    // An invalid value stays in the field, where saving the stop reports it.
    let minutes = Memo::new(move |_| stop.read().minutes);
    let set_minutes = move |event: web_sys::Event| {
        if let Ok(minutes) = stops::parse_minutes(&event_target_value(&event)) {
            stop.write().minutes = minutes;
        }
    };
    view! {
        <label class="room-field">
            "Minutes"
            <input
                type="number"
                min="0"
                max=MINUTES_MAX
                node_ref=minutes_field
                prop:value=minutes
                on:change=set_minutes
            />
        </label>
        <p class="soft">"Estimated from its steps, votes and discussion: " {estimate} " min"</p>
        {text_area("Notes, shown on your remote and in your Room menu", stop, |stop| Some(&mut stop.notes))}
        <label class="room-answer">
            <input type="checkbox" prop:checked=move || stop.read().is_optional on:change=move |event| stop.write().is_optional = event_target_checked(&event) />
            "Suggest skipping this stop if I fall behind"
        </label>
    }
    .into_any()
}
