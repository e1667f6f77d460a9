//! A plan against the clock: what to say now, how late it is, and what can be left out.

use gloo_timers::callback::Interval;
use leptos::prelude::*;
use lessons::catalogue::Entry;
use lessons::plan::{Plan, Stop};
use protocol::room::Shown;

use crate::arrival::arrival;
use crate::browser::clock::Clock;
use crate::browser::storage;
use crate::client::api;
use crate::room::seat::RoomConnection;

const TICK_MS: u32 = 5_000;

/// Beside what the wall shows.
#[component]
pub(super) fn Schedule(seat: RoomConnection, shown: Memo<Option<Shown>>) -> impl IntoView {
    let course = arrival(api::json_file::<Vec<Entry>>("/lessons/index.json"));
    let plans = arrival(api::json_file::<Vec<Plan>>("/plans.json"));
    let begun = RwSignal::new(seat.code.with_value(|code| storage::plan(code)));
    let now_ms = RwSignal::new(Clock::local().now_ms());
    let tick = Interval::new(TICK_MS, move || {
        now_ms.try_set(Clock::local().now_ms());
    });
    // It ends with the page.
    let _tick = StoredValue::new_local(tick);
    let stop = RwSignal::new(0_usize);
    // A lesson of the plan that is shown is where the plan is.
    Effect::new(move |_| {
        let slug = shown.with(|shown| shown.as_ref().map(|shown| shown.lesson.to_string()));
        let (Some((plan, _)), Some(Ok(plans)), Some(slug)) = (begun.get(), plans.get(), slug)
        else {
            return;
        };
        let stops = plans.get(plan).map(|plan| plan.stops.as_slice()).unwrap_or_default();
        if let Some(found) = stops.iter().position(|stop| stop.lesson.as_ref() == Some(&slug))
            && found > stop.get_untracked()
        {
            stop.set(found);
        }
    });
    let begin = move |plan: Option<usize>| {
        let plan = plan.map(|plan| (plan, Clock::local().now_ms()));
        seat.code.with_value(|code| storage::set_plan(code, plan));
        now_ms.set(Clock::local().now_ms());
        stop.set(0);
        begun.set(plan);
    };
    let title = move |stop: &Stop| {
        let of_lesson = || {
            let course = course.get()?.ok()?;
            let entry =
                course.into_iter().find(|entry| Some(&entry.slug) == stop.lesson.as_ref())?;
            Some(entry.title)
        };
        stop.title.clone().or_else(of_lesson).unwrap_or_default()
    };
    move || {
        let Some(Ok(plans)) = plans.get() else { return ().into_any() };
        let Some((plan, since_ms)) =
            begun.get().and_then(|(plan, at)| Some((plans.get(plan)?, at)))
        else {
            let offers = plans.iter().enumerate().map(|(index, plan)| {
                let label = format!("{} minutes: {}", plan.minutes, plan.title);
                view! {
                    <button class="button" type="button" on:click=move |_| begin(Some(index))>{label}</button>
                }
            });
            return view! {
                <h2 class="eyebrow">"Start a workshop plan"</h2>
                <div class="actions">{offers.collect_view()}</div>
            }
            .into_any();
        };
        let minute = (now_ms.get().saturating_sub(since_ms) / 60_000) as u32;
        let nth = stop.get().min(plan.stops.len().saturating_sub(1));
        let progress = plan.progress(nth, minute);
        let Some(here) = plan.stops.get(nth) else { return ().into_any() };
        let next = plan.stops.get(nth + 1).map(title);
        let late = (progress.n_late > 0).then(|| {
            let to_skip = progress.to_skip.and_then(|index| plan.stops.get(index)).map(title);
            let advice = to_skip.map(|title| format!(": skip \u{201c}{title}\u{201d}"));
            format!("{} min behind{}", progress.n_late, advice.unwrap_or_default())
        });
        view! {
            <section class="schedule" aria-label="Workshop plan" data-testid="schedule">
                <p class="eyebrow">
                    {format!("Minute {minute} of {} \u{b7} {} until minute {}", plan.minutes, title(here), progress.until_minute)}
                </p>
                {late.map(|late| view! { <p role="status"><b>{late}</b></p> })}
                <p class="serif">{here.notes.clone()}</p>
                <div class="actions">
                    {next.map(|next| view! {
                        <button class="button" type="button" on:click=move |_| stop.update(|stop| *stop += 1)>
                            {format!("Continue to: {next}")}
                        </button>
                    })}
                    <button class="button" type="button" on:click=move |_| begin(None)>"End plan"</button>
                </div>
            </section>
        }
        .into_any()
    }
}
