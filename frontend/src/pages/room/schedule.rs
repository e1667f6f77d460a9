//! The presenter's view of the plan: timing, and a list of stops to jump to.

use gloo_timers::callback::Interval;
use leptos::prelude::*;
use lessons::plan::{self, Progress};
use protocol::room::Target;
use protocol::room::plan::{Plan, Stop};

use crate::browser::clock::Clock;
use crate::room::connection::RoomConnection;
use crate::room::widgets::count;

const TICK_MS: u32 = 5_000;

fn minutes(plan: &Plan) -> u32 {
    plan.stops.iter().map(|stop| stop.minutes).sum()
}

pub(super) fn summary(plan: &Plan) -> String {
    format!("{}, {}", count(plan.stops.len(), "stop"), count(minutes(plan) as usize, "minute"))
}

fn progress(plan: &Plan, index: usize, minute: u32) -> Progress {
    let stops = plan.stops.iter().map(|stop| plan::Stop {
        lesson: None,
        title: None,
        minutes: stop.minutes,
        notes: String::new(),
        can_be_skipped: stop.is_optional,
    });
    plan::Plan { minutes: minutes(plan), title: String::new(), stops: stops.collect() }
        .progress(index, minute)
}

/// The room keeps its position after the workshop ends, so that Back can return to it.
fn current_stop(connection: RoomConnection) -> Option<usize> {
    connection.workshop.with(|workshop| workshop.position.filter(|_| !workshop.has_ended))
}

#[component]
pub(super) fn Schedule(connection: RoomConnection) -> impl IntoView {
    let tick = Trigger::new();
    // Disposing of this view cancels the timer.
    StoredValue::new_local(Interval::new(TICK_MS, move || tick.notify()));
    move || {
        tick.track();
        let (plan, index) = (connection.plan.get(), current_stop(connection)?);
        // The plan arrives after the position.
        plan.stops.get(index)?;
        let now_ms = Clock::local().now_ms();
        let minute = (now_ms.saturating_sub(connection.backstage().started_at_ms.unwrap_or(now_ms))
            / 60_000) as u32;
        let Progress { until_minute, n_late, to_skip } = progress(&plan, index, minute);
        let advice = to_skip.map(|index| format!(": skip “{}”", plan.stops[index].title));
        Some(view! {
            <section aria-label="Workshop plan" data-testid="schedule">
                <p class="small soft">
                    {format!("Minute {minute} of {} · stop {} should end at minute {until_minute}", minutes(&plan), index + 1)}
                </p>
                {(n_late > 0).then(|| view! { <p role="status"><b>{n_late} " min behind" {advice}</b></p> })}
            </section>
        })
    }
}

pub(super) fn stop_list(connection: RoomConnection) -> AnyView {
    let item = move |(index, stop): (usize, Stop)| {
        let go = move |_| {
            connection.go(Target::Stop(index));
            connection.panel.set(None);
        };
        let current = move || (current_stop(connection) == Some(index)).then_some("step");
        view! { <li><button class="link-button" type="button" aria-current=current on:click=go>{stop.title}</button></li> }
    };
    let items =
        move || connection.plan.get().stops.into_iter().enumerate().map(item).collect_view();
    view! { <ol class="stop-list" aria-label="Go to a stop">{items}</ol> }.into_any()
}
