//! `/room/{code}/lead`: the room in the hand of whoever leads, beside the page that is on the wall.

use leptos::prelude::*;
use lessons::lesson::Lesson;
use protocol::room::{Advice, Apart, OwnPlace, Press, Said, Shown, advice, name_of};

use super::schedule::Schedule;
use super::{no_seat, take_key};
use crate::arrival::await_into;
use crate::browser::tab_title::set_title;
use crate::components::header::Header;
use crate::pages::lesson;
use crate::room::menu::people;
use crate::room::seat::RoomConnection;
use crate::room::vote::n_right;

/// Two large buttons, and what the wall does not show.
#[component]
pub(crate) fn LeadPage(code: String) -> impl IntoView {
    set_title("Presenter remote");
    let seat = RoomConnection::join(&code, take_key(&code));
    let shown = Memo::new(move |_| seat.state.with(|state| state.as_ref()?.shown.clone()));
    let slug = Memo::new(move |_| shown.with(|one| Some(one.as_ref()?.lesson.to_string())));
    let lesson = RwSignal::new(None::<Result<Lesson, String>>);
    Effect::new(move |_| {
        if let Some(slug) = slug.get() {
            await_into(lesson, lesson::load(slug));
        }
    });
    let press = move |press: Press| move |_| seat.send(&Said::Press(press));
    let place = move || {
        let (Some(shown), Some(Ok(lesson))) = (shown.get(), lesson.get()) else {
            return view! { <p class="soft">"The presenter has not chosen a lesson yet."</p> }
                .into_any();
        };
        let steps = steps_of(&lesson, &shown);
        let title = |step: usize| match step.checked_sub(1) {
            None => Some("Introduction".to_owned()),
            Some(index) => steps.get(index).map(|(title, _)| title.clone()),
        };
        let step = shown.step as usize;
        // After its last step a lesson goes on with its other half, or ends.
        let other_half = lesson.then.as_ref().filter(|then| then.variant != shown.variant.as_str());
        let other_half = other_half
            .and_then(|then| lesson.variants.iter().find(|one| one.id == then.variant))
            .map(|one| one.title.clone());
        let end = || other_half.clone().unwrap_or_else(|| "Key takeaways".to_owned());
        let here = title(step).unwrap_or_else(end);
        let next = match title(step).and(title(step + 1)) {
            Some(next) => next,
            None if title(step).is_some() => end(),
            None if other_half.is_some() => "Part 2".to_owned(),
            None => "the next lesson".to_owned(),
        };
        let asks = steps.get(step).is_some_and(|(_, asks)| *asks);
        view! {
            <p class="eyebrow">{lesson.entry.heading()}</p>
            <h1 class="serif">{here}</h1>
            <p class="soft">"Next: " {next} {asks.then_some(", with a question")}</p>
        }
        .into_any()
    };
    let vote = move || {
        let poll = seat.poll()?;
        let Some(split) = &poll.split else {
            return Some(view! {
                <p role="status">{format!("Votes so far: {}. Press Next to close voting.", poll.n_voted)}</p>
            }
            .into_any());
        };
        let question = lesson.with(|lesson| {
            let lesson = lesson.as_ref()?.as_ref().ok()?;
            let mut asked = lesson.steps.iter().flat_map(|step| &step.predictions);
            asked.find(|one| one.id == poll.question.id.as_str()).cloned()
        })?;
        let (n_right, n_voted) = (n_right(&question, split), split.iter().sum::<u32>());
        let advice = match advice(n_right, n_voted)? {
            Advice::ExplainAgain => "Explain the step again, then repeat the vote.",
            Advice::TalkAndVoteAgain => {
                "Have attendees discuss in pairs for two minutes, then vote again."
            }
            Advice::GoOn => "Run the step.",
        };
        Some(view! {
            <p>{format!("{n_right} of {n_voted} chose the lesson's answer. ")} <b>{advice}</b></p>
            <button class="button" type="button" on:click=move |_| seat.send(&Said::VoteAgain)>"Vote again"</button>
        }
        .into_any())
    };
    let apart = move || {
        let apart = seat.state.with(|state| state.as_ref().map(|state| state.apart.clone()))?;
        let steps = match (shown.get(), lesson.get()) {
            (Some(shown), Some(Ok(lesson))) => steps_of(&lesson, &shown),
            _ => Vec::new(),
        };
        let where_to = |place: &OwnPlace| {
            if shown.with(|shown| shown.as_ref().is_none_or(|shown| shown.lesson != place.lesson)) {
                return "another lesson".to_owned();
            }
            let step = (place.step as usize).checked_sub(1).and_then(|index| steps.get(index));
            step.map_or_else(|| "starting".to_owned(), |(title, _)| title.clone())
        };
        let rows = apart.iter().map(|Apart { seat, place, for_ms }| {
            let minutes = for_ms / 60_000;
            view! { <li><b>{name_of(*seat)}</b> {format!(" · {} · {minutes} min", where_to(place))}</li> }
        });
        let rows = rows.collect_view();
        (!apart.is_empty()).then(|| {
            view! {
                <section aria-label="Attendees in their own labs" data-testid="apart">
                    <h2 class="eyebrow">"Attendees in their own labs, and time on the current step"</h2>
                    <ul class="apart">{rows}</ul>
                </section>
            }
        })
    };
    let hands = move || {
        let hands = seat.state.with(|state| state.as_ref().map(|one| one.hands.clone()));
        let hands = hands.unwrap_or_default().into_iter().map(|hand| view! {
            <button class="button" type="button" on:click=move |_| seat.send(&Said::Drive(hand))>
                {format!("Hand raised: make {} the presenter", name_of(hand))}
            </button>
        });
        hands.collect_view()
    };
    let page = move || {
        view! {
            <Header />
            <main id="main" class="lead-page" tabindex="-1">
                {place}
                <Schedule seat shown />
                {vote}
                <p class="soft">
                    {move || format!("{} here", people(seat.n_present()))}
                    {move || {
                        let n = seat.state.with(|state| state.as_ref().map_or(0, |one| one.n_fenced));
                        (n > 0).then(|| format!(" · messages ignored from stale connections: {n}"))
                    }}
                </p>
                {apart}
                <div class="actions">
                    {hands}
                    <button class="button" type="button" on:click=move |_| seat.send(&Said::CallAll)>
                        "Bring everyone back"
                    </button>
                </div>
                {move || seat.refusal.get().map(|why| view! { <p role="alert">{why}</p> })}
                <div class="lead-buttons">
                    <button class="button" type="button" on:click=press(Press::Back)>"Back"</button>
                    <button class="button primary" type="button" on:click=press(Press::Next)>"Next"</button>
                </div>
            </main>
        }
    };
    move || match seat.closed.get() {
        Some(over) => no_seat(seat, over),
        None => page().into_any(),
    }
}

/// The titles of a variant's steps, and whether each begins with a question.
fn steps_of(lesson: &Lesson, shown: &Shown) -> Vec<(String, bool)> {
    let Ok(script) = lessons::script::parse(&lesson.script) else { return Vec::new() };
    let variant = shown.variant.as_str();
    let steps = script.steps_of(variant);
    steps.map(|step| (step.title.clone(), step.prediction(variant).is_some())).collect()
}
