//! The presenter's side of a challenge: what Next and Back do, and what the room is told.

use frontend_core::wording::count;
use leptos::prelude::*;
use room::{Bookmark, ClientMessage, PresenterPosition, Press, Target};

use super::scoreboard::time_left;
use super::standings::Standings;
use crate::pages::challenge::game::Game;
use crate::pages::challenge::place::{Place, Screen};
use crate::pages::room::frame::on_press;
use crate::room::advance::Advance;
use crate::room::connection::RoomConnection;
use crate::room::context::InRoom;
use crate::room::projection::{FINISH_EFFECT, FINISH_LABEL, cue};
use crate::room::storage::Scope;
use crate::room::vote;
use crate::room::widgets::ticking_clock;

/// Resumes the attempt and keeps the room informed. Returns the text that replaces the score.
pub(super) fn start(
    room: InRoom,
    game: Game,
    slot: String,
    standings: Memo<Standings>,
) -> Signal<Option<String>> {
    let connection = room.connection;
    let saved = || Scope::Tab.get(&slot);
    let projected = Some(room.projection.get().attempt).filter(|attempt| !attempt.is_empty());
    game.open_link(&projected.or_else(saved).unwrap_or_default());
    Effect::new(move |_| {
        let fragment = game.place.read().to_fragment();
        Scope::Tab.set(&slot, &fragment);
        room.projection.update(|projection| projection.attempt = fragment);
    });
    let shown = Memo::new(move |_| position(room, game));
    Effect::new(move |_| {
        // Resend after every reconnect.
        connection.session.track();
        let bookmark = Bookmark { position: shown.get()?, lab: None, is_running: false };
        connection.request_if_connected(&ClientMessage::Report { visit: room.visit, bookmark });
        Some(())
    });
    let is_confirmed = move || game.screen.read().fix().and_then(|fix| game.holds(fix));
    Effect::new(move |_| {
        let workshop = connection.workshop.read();
        if let Some(round) = workshop.round.filter(|_| workshop.visit == room.visit)
            && !workshop.is_revealed
            && is_confirmed() == Some(true)
        {
            connection.request_if_connected(&ClientMessage::Reveal(round));
        }
    });
    status(connection, game, standings)
}

/// Shows the attempt of an attendee who presents. Returns the text that replaces the score.
pub(super) fn mirror(
    connection: RoomConnection,
    game: Game,
    standings: Memo<Standings>,
) -> Signal<Option<String>> {
    let attempt = Memo::new(move |_| connection.presentation.read().projection.attempt.clone());
    Effect::watch(move || attempt.get(), move |attempt, _, _| game.open_link(attempt), true);
    status(connection, game, standings)
}

fn status(
    connection: RoomConnection,
    game: Game,
    standings: Memo<Standings>,
) -> Signal<Option<String>> {
    let now_ms = ticking_clock(connection);
    let time_left = move || {
        let left = time_left(connection, now_ms.get())?;
        game.place.read().attack.is_empty().then(|| format!(" · {left} left"))
    };
    Signal::derive(move || match connection.has_devices {
        true => votes_for_fix(connection, game)
            .or_else(|| Some(standings.read().summary() + &time_left().unwrap_or_default())),
        false => Some(String::new()),
    })
}

/// To the room, a challenge is a lesson whose only step asks for the fix.
fn position(room: InRoom, game: Game) -> Option<PresenterPosition> {
    let question =
        room::Question { id: "fix".try_into().ok()?, n_answers: game.fixes().len() as u8 };
    let is_fixing = game.screen.get() != Screen::Attack;
    Some(PresenterPosition {
        lesson: room.script_name.get_value()?,
        variant: "fix".try_into().ok()?,
        step: is_fixing.into(),
        until: None,
        view: None,
        question: is_fixing.then_some(question),
    })
}

fn votes_for_fix(connection: RoomConnection, game: Game) -> Option<String> {
    let (screen, poll) = (game.screen.get(), connection.poll()?);
    let index = game.challenge.read_value().fix_index(screen.fix()?)?;
    let total = count(poll.n_voted as usize, "vote");
    Some(format!("Fix {} got {} of {total}", index + 1, poll.split?.get(index)?))
}

fn most_popular_wrong(connection: RoomConnection, game: Game) -> usize {
    let split = connection.poll().and_then(|poll| poll.split);
    let split = split.unwrap_or_else(|| vec![0; game.fixes().len()]);
    vote::most_popular_wrong(&split, right_fix(game)).unwrap_or(0)
}

fn right_fix(game: Game) -> usize {
    let challenge = game.challenge.read_value();
    challenge.fix_index(&challenge.right_fix).unwrap_or(0)
}

fn check_fix(game: Game, index: usize) {
    game.show(Screen::Verdict(game.fixes().swap_remove(index).id));
}

/// What Next does.
#[derive(Clone, PartialEq, Eq)]
enum Action {
    /// The model checker is still searching.
    Wait,
    /// Jump to the end of an animation that the next screen would replace.
    Finish,
    Play(String),
    /// Return to the last state that has a win.
    Rewind(usize),
    OpenVote,
    /// Show the verdict on the fix with this index.
    Check(usize),
    Room(Advance),
}

impl Action {
    fn new(connection: RoomConnection, game: Game, standings: &Standings) -> Self {
        let played = game.place.get().attack;
        let winners_move = standings.replayed(&played).and_then(|it| it.moves.get(played.len()));
        match game.screen.get() {
            // A failed model checker must not strand a presenter who only has a clicker.
            _ if game.has_checker_failed() => Self::Room(Advance::NextStop),
            Screen::Attack if game.view.read().is_won && game.is_playing() => Self::Finish,
            Screen::Attack if game.view.read().is_won => Self::OpenVote,
            Screen::Attack if let Some(id) = winners_move => Self::Play(id.clone()),
            Screen::Attack => game.advice().map_or(Self::Wait, |advice| {
                let next = advice.win.and_then(|win| win.into_iter().next());
                next.map_or(Self::Rewind(advice.last_winnable.unwrap_or(0)), Self::Play)
            }),
            Screen::Fixes => match Advance::at_vote(connection) {
                Some(advance @ (Advance::CloseVoting | Advance::Ignore { .. })) => {
                    Self::Room(advance)
                }
                // The room is about to open voting, which a double press must not skip.
                None if connection.poll().is_none() && connection.is_connected() => Self::OpenVote,
                _ => Self::Check(most_popular_wrong(connection, game)),
            },
            Screen::Verdict(fix) | Screen::Retry(fix) => match game.holds(&fix) {
                None => Self::Wait,
                Some(_) if game.is_playing() => Self::Finish,
                Some(false) => Self::Check(right_fix(game)),
                Some(true) => Self::Room(Advance::NextStop),
            },
        }
    }

    fn label(&self) -> &'static str {
        match self {
            Self::Wait | Self::Rewind(_) => "Next",
            Self::Finish => FINISH_LABEL,
            Self::Play(_) => "Next move",
            Self::OpenVote => "Vote on the fix",
            Self::Check(_) => "Check a fix",
            Self::Room(Advance::NextStop) => "Next stop",
            Self::Room(advance) => advance.label(),
        }
    }

    fn effect(&self, connection: RoomConnection, game: Game, standings: &Standings) -> String {
        match self {
            Self::Wait => "takes effect when the model checker has finished".to_owned(),
            Self::Finish => FINISH_EFFECT.to_owned(),
            Self::Play(_) => match game.place.read().attack.len() {
                0 if let Some(best) = standings.winners.first() => {
                    format!("starts to replay {}'s attack", best.name)
                }
                0 => "starts to give away the solution".to_owned(),
                n_moves => format!("plays move {}", n_moves + 1),
            },
            Self::Rewind(_) => "takes back the moves that led to a dead end".to_owned(),
            Self::OpenVote => "ends the game on phones, and opens a vote on the fix".to_owned(),
            Self::Check(index) if *index == right_fix(game) => {
                format!("checks the right fix, {}", index + 1)
            }
            Self::Check(index) => format!("attacks a wrong fix, {}", index + 1),
            Self::Room(advance) => advance.effect(connection),
        }
    }
}

pub(super) fn controls(
    room: InRoom,
    game: Game,
    presents: RwSignal<bool>,
    standings: Memo<Standings>,
) -> AnyView {
    let connection = room.connection;
    let action = Memo::new(move |_| Action::new(connection, game, &standings.read()));
    let next = move || {
        let action = action.get();
        cue(
            action.label(),
            &action.effect(connection, game, &standings.read()),
            back_reopens(connection, game),
        )
    };
    room.project(None, Signal::derive(next));
    // A press during a search takes effect when the search ends.
    let is_next_pending = RwSignal::new(false);
    Effect::new(move |_| {
        if !is_next_pending.get() {
            return;
        }
        match action.get() {
            Action::Wait => return,
            Action::Finish => game.skip(),
            Action::Play(id) => game.play(&id),
            Action::Rewind(n_moves) => game.rewind(n_moves),
            Action::OpenVote => game.show(Screen::Fixes),
            Action::Check(index) => check_fix(game, index),
            Action::Room(advance) => advance.run(connection),
        }
        is_next_pending.set(false);
    });
    let press = move |press: Press| {
        is_next_pending.set(press == Press::Next);
        if press == Press::Back {
            untrack(|| back(connection, game));
        }
    };
    on_press(room, presents, Callback::new(press));
    view! {
        <button class="button" type="button" data-testid="back" on:click=move |_| press(Press::Back)>"Back"</button>
        <button class="button primary" type="button" data-testid="next" data-walking=move || (action.get() == Action::Finish).then_some("") on:click=move |_| press(Press::Next)>
            {move || action.read().label()}
        </button>
    }
    .into_any()
}

fn back_reopens(connection: RoomConnection, game: Game) -> bool {
    match game.screen.read().fix() {
        Some(fix) => fix != game.challenge.read_value().right_fix,
        None => connection.can_revote(),
    }
}

fn back(connection: RoomConnection, game: Game) {
    let Place { screen, attack, .. } = game.place.get();
    match screen {
        Screen::Attack if attack.is_empty() => connection.go(Target::Back),
        Screen::Attack => game.undo(),
        _ if back_reopens(connection, game) => {
            // A verdict gives part of the answer away, so later votes get a round of their own.
            match screen.fix().is_some() && connection.can_revote() {
                true => connection.request_for_round(ClientMessage::RepeatRound),
                false => connection.reopen(),
            }
            game.show(Screen::Fixes);
        }
        Screen::Fixes => game.show(Screen::Attack),
        _ => check_fix(game, most_popular_wrong(connection, game)),
    }
}
