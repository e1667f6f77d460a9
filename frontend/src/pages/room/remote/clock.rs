//! The time spent, the expected finish time, and the stop to skip in order to finish on time.

use leptos::prelude::*;

use crate::browser::clock::time_of_day;
use crate::pages::room::current_stop::CurrentStop;
use crate::pages::room::schedule::{current_stop, set_skipped};
use crate::room::connection::RoomConnection;
use crate::room::forecast::{Forecast, Progress};
use crate::room::widgets::{button, minutes_and_seconds, quoted, ticking_clock};

/// `None` without a plan, and after the workshop has ended.
pub(super) fn forecast(connection: RoomConnection, stop: CurrentStop) -> Memo<Option<Forecast>> {
    let now_ms = ticking_clock(connection);
    Memo::new(move |_| {
        let (plan, presentation) = (connection.plan.read(), connection.presentation.read());
        let now_ms = now_ms.get();
        let progress = Progress {
            stops: &plan.stops,
            skipped: &presentation.skipped,
            position: current_stop(connection).unwrap_or(0),
            share_left: stop.share_left(),
            started_at_ms: connection.backstage().started_at_ms.unwrap_or(now_ms),
            stop_started_at_ms: presentation.stop_started_at_ms.unwrap_or(now_ms),
        };
        progress.forecast(now_ms).filter(|_| !connection.workshop.read().has_ended)
    })
}

pub(super) fn elapsed(connection: RoomConnection) -> AnyView {
    let now_ms = ticking_clock(connection);
    let timer = move || {
        let spent_ms = now_ms.get().saturating_sub(connection.backstage().started_at_ms?);
        Some(
            view! { <b role="timer" aria-label="Time since the start">{minutes_and_seconds(spent_ms)}</b> },
        )
    };
    timer.into_any()
}

pub(super) fn finish_time(connection: RoomConnection, forecast: Memo<Option<Forecast>>) -> AnyView {
    let text = move || {
        let forecast = forecast.get()?;
        let verdict = match forecast.minutes_late {
            _ if connection.backstage().started_at_ms.is_none() => "if you start now".to_owned(),
            0 => "on time".to_owned(),
            late @ 1.. => format!("{late} min late"),
            early => format!("{} min early", -early),
        };
        Some(view! {
            <p class:late=forecast.is_late() data-testid="schedule">
                <b>"Finish at " {time_of_day(forecast.finish_ms)}</b> ", " {verdict}
            </p>
        })
    };
    text.into_any()
}

pub(super) fn skip_button(connection: RoomConnection, forecast: Memo<Option<Forecast>>) -> AnyView {
    let to_skip = Memo::new(move |_| forecast.get()?.to_skip);
    let offer = move || {
        let index = to_skip.get()?;
        let stop = connection.plan.read().stops.get(index)?.clone();
        let label = format!("Skip {} to save {} min", quoted(&stop.title), stop.minutes);
        Some(button(&label, move || set_skipped(connection, index, true)))
    };
    offer.into_any()
}
