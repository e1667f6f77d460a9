//! The room's work on the projector: a timer and the winners, and then whose attack is replayed.

use frontend_core::wording::count;
use leptos::prelude::*;
use lessons::plan::Estimate;

use super::standings::{Standings, Winner};
use crate::pages::challenge::game::Game;
use crate::pages::challenge::place::{Place, Screen};
use crate::room::connection::RoomConnection;
use crate::room::forecast::MINUTE_MS;
use crate::room::widgets::{minutes_and_seconds, ticking_clock};

/// How many winners are named.
const PODIUM: usize = 3;

pub(super) fn scoreboard(
    connection: RoomConnection,
    game: Game,
    standings: Memo<Standings>,
) -> AnyView {
    let content = move || match game.place.get() {
        Place { screen: Screen::Attack, attack, .. } if attack.is_empty() => {
            Some(untrack(|| during_play(connection, standings)))
        }
        Place { screen: Screen::Attack, attack, .. } => {
            let name = standings.read().replayed(&attack)?.name.clone();
            Some(
                view! { <h2 class="attacker serif">{format!("How {name} did it")}</h2> }.into_any(),
            )
        }
        _ => None,
    };
    content.into_any()
}

fn during_play(connection: RoomConnection, standings: Memo<Standings>) -> AnyView {
    let now_ms = ticking_clock(connection);
    let row = |Winner { name, moves }: &Winner| view! { <li><b>{name.clone()}</b> " · " {count(moves.len(), "move")}</li> };
    view! {
        <section class="scoreboard" aria-label="Scoreboard">
            <p>"Your turn: play on your device."</p>
            <p role="timer">{move || time_left(connection, now_ms.get())}</p>
            <p class="punchline serif" role="status">{move || standings.read().tally()}</p>
            <ol>{move || standings.read().winners.iter().take(PODIUM).map(row).collect_view()}</ol>
        </section>
    }
    .into_any()
}

/// `None` if the challenge is not a timed stop of a plan.
pub(super) fn time_left(connection: RoomConnection, now_ms: u64) -> Option<String> {
    let is_planned = connection.workshop.read().stop.as_ref()?.minutes > 0;
    let started_at_ms = connection.presentation.read().stop_started_at_ms.filter(|_| is_planned)?;
    let allowed_ms = u64::from(Estimate::CHALLENGE.activity_minutes) * MINUTE_MS;
    Some(minutes_and_seconds(allowed_ms.saturating_sub(now_ms.saturating_sub(started_at_ms))))
}
