//! A challenge in a room. Attendees play on their own devices while the projector counts the wins.
//! The presenter then replays an attack, the room votes on the fix, and the model checker attacks
//! the most popular wrong fix before it confirms the right one.

mod attendee;
mod presenter;
mod scoreboard;
pub(super) mod script;
pub(super) mod solution;
pub(super) mod standings;

use leptos::prelude::*;
use lessons::plan::Estimate;
use model_checker::challenge::SLUGS;

use super::closed;
use super::frame::unavailable;
use crate::components::polling_notice::PollingNotice;
use crate::loading::{load_into, start_loading};
use crate::pages::challenge::fixes::diff_html;
use crate::pages::challenge::game::Game;
use crate::pages::challenge::load;
use crate::pages::challenge::place::{Place, Screen};
use crate::pages::challenge::player::{Slots, player};
use crate::room::connection::RoomConnection;
use crate::room::context::{InRoom, Role};
use crate::room::menu::RoomMenu;
use crate::room::notices::RoomNotices;
use crate::room::present_mode::{PresentButton, present_mode};
use crate::room::question::Question;
use crate::room::storage::Scope;
use crate::room::vote::{Solution, custom_vote};
use crate::room::widgets::button;

/// The presenter's attempt, as the projector shows it.
pub(super) fn projected_place(connection: RoomConnection) -> Place {
    Place::parse(&connection.presentation.read().projection.attempt).unwrap_or_default()
}

/// What takes time in the attack, the vote and the verdicts, and the index of the current one.
pub(super) fn progress(connection: RoomConnection) -> (Vec<Estimate>, usize) {
    let index = match projected_place(connection).screen {
        Screen::Attack => 0,
        Screen::Fixes => 1,
        Screen::Verdict(_) | Screen::Retry(_) => 2,
    };
    (Estimate::CHALLENGE_PARTS.to_vec(), index)
}

pub(super) fn screen(room: InRoom, slug: String) -> AnyView {
    let slot = tab_slot(room.connection, "second-goal", &slug);
    let saved = Scope::Tab.get(&slot).filter(|_| !room.is_projector);
    let second_goal =
        RwSignal::new(SLUGS.into_iter().find(|other| Some(*other) == saved.as_deref()));
    Effect::new(move |_| second_goal.get().map(|other| Scope::Tab.set(&slot, other)));
    let shown = Memo::new(move |_| {
        second_goal.get().filter(|_| projected_place(room.connection).screen == Screen::Attack)
    });
    (move || match shown.get() {
        Some(other) => untrack(|| loaded_page(room, other.to_owned(), false, second_goal)),
        None => untrack(|| loaded_page(room, slug.clone(), true, second_goal)),
    })
    .into_any()
}

/// Where this tab keeps something about a challenge, across reloads and visits to other stops.
fn tab_slot(connection: RoomConnection, kind: &str, slug: &str) -> String {
    connection.slot_in_run(format!("{kind}.{}.{slug}", connection.code.get_value()))
}

/// Unless the challenge `is_stop`, it is the `second_goal` of an attendee who has finished early, which
/// ends when the room turns to the fixes.
fn loaded_page(
    room: InRoom,
    slug: String,
    is_stop: bool,
    second_goal: RwSignal<Option<&'static str>>,
) -> AnyView {
    // A later challenge's code would give away this one's fix, and every talk shows the first one's attack.
    let previous = SLUGS.iter().take_while(|other| **other != slug).skip(1).last().copied();
    let on_second_goal = previous
        .filter(|_| is_stop && room.layout() == Role::Attendee)
        .map(|other| Callback::new(move |()| second_goal.set(Some(other))));
    let slug = StoredValue::new(slug);
    let loaded = start_loading(load(slug.get_value()));
    let retry = move || load_into(loaded, load(slug.get_value()));
    (move || {
        let Some(loaded) = loaded.get() else {
            return closed::message("Loading the challenge…", ().into_any());
        };
        untrack(|| match loaded.and_then(|challenge| Game::new(challenge, Some(room.layout()))) {
            Ok(game) => page(room, game, is_stop, on_second_goal),
            Err(problem) => unavailable(room, problem, button("Try again", retry)),
        })
    })
    .into_any()
}

fn page(room: InRoom, game: Game, is_stop: bool, on_second_goal: Option<Callback<()>>) -> AnyView {
    let (connection, is_presenter) = (room.connection, room.role == Role::Presenter);
    let slot = tab_slot(connection, "challenge", &game.slug());
    room.announce_screen();
    let standings = standings::Standings::track(connection, game.slug());
    let status = match is_presenter {
        true => presenter::start(room, game, slot, standings),
        false if room.is_projector => presenter::mirror(connection, game, standings),
        false if is_stop => attendee::start(room, game, slot),
        false => attendee::start_second_goal(game, slot),
    };
    let presents = present_mode();
    let slots = Slots {
        toolbar: view! {
            <RoomMenu connection />
            {(room.is_projector || presents.get_untracked()).then(|| view! { <PresentButton is_on=presents /> })}
        }
        .into_any(),
        notices: view! { <RoomNotices connection /><PollingNotice /> }.into_any(),
        controls: room.is_projector.then(|| is_presenter.then(|| presenter::controls(room, game, presents, standings)).into_any()),
        ballot: Some(Callback::new(move |()| ballot(room, game))),
        status,
        scoreboard: (room.is_projector && connection.has_devices).then(|| scoreboard::scoreboard(connection, game, standings)),
        on_second_goal,
        is_presenting: Signal::derive(move || room.is_projector && presents.get()),
    };
    player(game, slots)
}

/// The vote on the fixes. It never marks the answer, because the verdicts that follow it do.
fn ballot(room: InRoom, game: Game) -> AnyView {
    let mut question = game.challenge.with_value(Question::from_fixes);
    for (answer, fix) in question.answers.iter_mut().zip(game.fixes()) {
        answer.html += &format!(r#"<ol class="code-card-lines mono">{}</ol>"#, diff_html(&fix));
    }
    custom_vote(room.connection, question, Memo::new(|_| Solution::Hidden))
}
