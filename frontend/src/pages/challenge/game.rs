//! A challenge's reactive state, and the actions that change it.
//!
//! Invariant: `place` is always playable. Every change is checked against the model first.

use leptos::prelude::*;
use lessons::challenge::{Challenge, Fix};
use model_checker::challenge::{Advice, Attempt, Error, FixVerdict, Request, Response, View};

use super::checker::Checker;
use super::lab::Lab;
use super::place::{Place, Screen};
use super::record::Record;
use crate::room::context::Role;

/// How much help the learner has asked for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Hint {
    Hidden,
    /// The question, and the dead end if this attempt is in one.
    First,
    /// The question, which stays open after further moves.
    Question,
    /// The next move, or the dead end.
    NextMove,
}

/// What a control on the stage does.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum Press {
    /// Plays the move with this ID.
    Move(String),
    /// Keeps only this many moves.
    Rewind(usize),
    Show(Screen),
    /// Lets the learner attack the fix with this ID.
    Retry(String),
    Replay,
}

/// An attack on code that has the right fix.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Replayed {
    pub(super) moves: Vec<String>,
    /// Set if the fix stops the last of the moves: that move's number in the original attack, which
    /// lacks the moves that run the fix's own lines.
    pub(super) stopped_move: Option<usize>,
}

impl Replayed {
    fn new(slug: &str, fix: &str, win: &[String]) -> Option<Self> {
        let attempt = Attempt::adapted(slug, fix, win).ok()?;
        let (mut moves, stopped_at) = (attempt.view().moves, attempt.stopped_at());
        moves.truncate(stopped_at.map_or(usize::MAX, |index| index + 1));
        let is_stopped = |n_moves: &usize| {
            Attempt::adapted(slug, fix, &win[..*n_moves]).is_ok_and(|it| it.stopped_at().is_some())
        };
        Some(Self { moves, stopped_move: (1..=win.len()).find(is_stopped) })
    }
}

/// A handle to a challenge's state; cheap to copy.
#[derive(Clone, Copy)]
pub(crate) struct Game {
    pub(crate) challenge: StoredValue<Challenge>,
    /// The page's role, if it is in a workshop room.
    pub(super) role: Option<Role>,
    pub(crate) place: RwSignal<Place>,
    pub(crate) screen: Memo<Screen>,
    /// The model's state on this screen: the learner's attempt, or a counterexample.
    pub(crate) view: Memo<View>,
    pub(super) hint: RwSignal<Hint>,
    /// Why the last link or move was rejected.
    pub(super) problem: RwSignal<Option<String>>,
    pub(super) checker: Checker,
    pub(super) lab: Lab,
    /// The model checker's request for this screen.
    request: Memo<Option<Request>>,
    /// Whether a press led here, as opposed to a link.
    is_pressed: StoredValue<bool>,
    pub(super) record: Record,
    /// The win to replay on a fix: the open attack, or else the player's best. May be empty.
    pub(super) win: Memo<Vec<String>>,
    /// On the verdict of a fix that holds, that win replayed on the fixed code.
    pub(super) replayed: Memo<Option<Replayed>>,
}

impl Game {
    pub(crate) fn new(challenge: Challenge, role: Option<Role>) -> Result<Self, String> {
        let slug = StoredValue::new(challenge.summary.slug.clone());
        let slug = move || slug.get_value();
        let start = Attempt::new(&slug(), None, &[]).map_err(|error| error.to_string())?.view();
        let record = Record::load((role != Some(Role::Presenter)).then(slug).as_deref());
        let place = RwSignal::new(Place::default());
        let request = Memo::new(move |_| request_for(&slug(), &place.read()));
        let win = Memo::new(move |_| match place.get() {
            Place { screen: Screen::Attack, .. } => Vec::new(),
            Place { attack, .. } => first_win(&slug(), [attack, record.best.get()]),
        });
        let checker = Checker::new(&challenge, request);
        let response = move || checker.response(&request.get()?);
        let replayed = Memo::new(move |_| {
            let Response::Verdict(FixVerdict::Holds { .. }) = response()? else { return None };
            Replayed::new(&slug(), place.read().screen.fix()?, &win.get())
        });
        let shown = Memo::new(move |_| shown_attempt(place.get(), replayed.get(), response()));
        let view = Memo::new(move |_| {
            let (fix, moves) = shown.get();
            let attempt = Attempt::new(&slug(), fix.as_deref(), &moves);
            // A learner can play on from where the fix stops the attack. A room watches the rest.
            let plays_on = role.is_some() && replayed.read().is_some();
            let describe = if plays_on { Attempt::completed_view } else { Attempt::view };
            attempt.as_ref().map_or_else(|_| start.clone(), describe)
        });
        let game = Self {
            challenge: StoredValue::new(challenge),
            role,
            place,
            screen: Memo::new(move |_| place.read().screen.clone()),
            view,
            hint: RwSignal::new(Hint::Hidden),
            problem: RwSignal::new(None),
            checker,
            lab: Lab::new(),
            request,
            is_pressed: StoredValue::new(false),
            record,
            win,
            replayed,
        };
        game.draw(shown);
        game.record_fix();
        Ok(game)
    }

    /// Keeps the diagram on the shown attempt. New moves are animated, and a win is confirmed live.
    fn draw(self, shown: Memo<(Option<String>, Vec<String>)>) {
        Effect::new(move |previous: Option<(Option<String>, Vec<String>)>| {
            let (fix, moves) = shown.get();
            let n_seen = previous.and_then(|(earlier_fix, earlier)| match earlier_fix == fix {
                true => moves.starts_with(&earlier).then_some(earlier.len()),
                false => fix.is_some().then_some(0),
            });
            untrack(|| {
                let view = self.view.get();
                if let Err(problem) = self.lab.simulate(&view.replay.script, n_seen) {
                    self.problem.set(Some(format!("The diagram is incomplete: {problem}")));
                }
                // One lab per attendee and win would use up a workshop's daily quota.
                let may_run = self.is_pressed.get_value() && self.role != Some(Role::Attendee);
                if view.is_won && fix.is_none() && n_seen.is_some() && may_run {
                    self.lab.run_live();
                }
            });
            (fix, moves)
        });
    }

    fn record_fix(self) {
        Effect::new(move |_| {
            if let Screen::Verdict(fix) = self.screen.get()
                && self.holds(&fix) == Some(true)
                && self.is_pressed.get_value()
            {
                untrack(|| self.record.add_fix(&self.place.read().attack));
            }
        });
    }

    pub(crate) fn slug(self) -> String {
        self.challenge.with_value(|challenge| challenge.summary.slug.clone())
    }

    pub(crate) fn fixes(self) -> Vec<Fix> {
        self.challenge.with_value(|challenge| challenge.fixes.clone())
    }

    /// Whether "Fix it" is open to the learner.
    pub(super) fn can_fix(self) -> bool {
        self.record.has_broken() || self.view.read().is_won || self.screen.get() != Screen::Attack
    }

    /// The model checker's advice for the current attack, once it has arrived.
    pub(crate) fn advice(self) -> Option<Advice> {
        match self.checker.response(&self.request.get()?)? {
            Response::Advice(advice) => Some(advice),
            _ => None,
        }
    }

    /// If the attack can no longer win, the number of moves after which it last could. A dead end stays
    /// one, so the advice for an earlier move answers while the model checker is still searching.
    pub(super) fn last_winnable(self) -> Option<usize> {
        let place = self.place.read();
        self.checker.responses.read().iter().find_map(|exchange| match exchange {
            (
                Request::Advice { moves, .. },
                Response::Advice(Advice { win: None, last_winnable, .. }),
            ) => last_winnable.filter(|_| place.attack.starts_with(moves)),
            _ => None,
        })
    }

    /// The length of the shortest win, once any advice has arrived.
    pub(super) fn fewest_moves(self) -> Option<usize> {
        self.checker.responses.read().iter().find_map(|(_, response)| match response {
            Response::Advice(advice) => advice.fewest_moves,
            _ => None,
        })
    }

    /// A fix's verdict, if it has been checked.
    pub(super) fn verdict(self, fix: &str) -> Option<FixVerdict> {
        match self.checker.response(&verdict_request(&self.slug(), fix))? {
            Response::Verdict(verdict) => Some(verdict),
            _ => None,
        }
    }

    /// Whether a fix holds, if it has been checked.
    pub(crate) fn holds(self, fix: &str) -> Option<bool> {
        self.verdict(fix).map(|verdict| matches!(verdict, FixVerdict::Holds { .. }))
    }

    pub(crate) fn has_checker_failed(self) -> bool {
        self.checker.failure.read().is_some()
    }

    /// The ID of the next move of a shortest win, if the learner has asked for it.
    pub(super) fn hinted_move(self) -> Option<String> {
        self.advice().filter(|_| self.hint.get() == Hint::NextMove)?.win?.into_iter().next()
    }

    pub(super) fn press(self, press: Press) {
        match press {
            Press::Move(id) => self.play(&id),
            Press::Rewind(n_moves) => self.rewind(n_moves),
            Press::Replay => self.lab.play_from(0),
            Press::Show(screen) => self.show(screen),
            Press::Retry(fix) => self.retry(&fix),
        }
    }

    pub(crate) fn play(self, id: &str) {
        self.change(&|place| place.moves_mut().push(id.to_owned()));
        untrack(|| {
            if self.screen.get() == Screen::Attack && self.problem.read().is_none() {
                let View { moves, is_won, .. } = self.view.get();
                self.record.add_move(&moves, is_won);
            }
        });
    }

    /// Whether the diagram is in an animation.
    pub(crate) fn is_playing(self) -> bool {
        self.lab.view.is_playing()
    }

    /// Jumps to the end of the animation.
    pub(crate) fn skip(self) {
        self.lab.view.skip();
    }

    pub(crate) fn undo(self) {
        self.change(&|place| _ = place.moves_mut().pop());
    }

    /// Keeps only the first `n_moves` moves.
    pub(crate) fn rewind(self, n_moves: usize) {
        self.change(&|place| place.moves_mut().truncate(n_moves));
    }

    pub(crate) fn show(self, screen: Screen) {
        self.change(&|place| (place.screen, place.retry) = (screen.clone(), Vec::new()));
    }

    /// Lets the learner continue the attack that the verdict's diagram shows.
    pub(super) fn retry(self, fix: &str) {
        let moves = self.view.get_untracked().moves;
        self.change(&|place| {
            (place.screen, place.retry) = (Screen::Retry(fix.to_owned()), moves.clone())
        });
    }

    /// Opens the place that a link's fragment encodes. A damaged link changes nothing.
    pub(crate) fn open_link(self, fragment: &str) {
        let opened = Place::parse(fragment)
            .and_then(|place| self.go_to(place, false).map_err(|error| error.to_string()));
        if let Err(problem) = opened {
            self.problem.set(Some(format!(
                "This link is damaged, so its attempt did not open. {problem} Your saved progress \
                 is unchanged."
            )));
        }
    }

    fn change(self, edit: &dyn Fn(&mut Place)) {
        let mut place = self.place.get_untracked();
        edit(&mut place);
        if let Err(error) = self.go_to(place, true) {
            self.problem.set(Some(error.to_string()));
        }
    }

    fn go_to(self, place: Place, is_pressed: bool) -> Result<(), Error> {
        let slug = self.slug();
        Attempt::new(&slug, None, &place.attack)?;
        if let Some(fix) = place.screen.fix() {
            Attempt::new(&slug, Some(fix), &place.retry)?;
        }
        self.problem.set(None);
        if self.hint.get_untracked() != Hint::Hidden {
            self.hint.set(Hint::Question);
        }
        if self.place.get_untracked() != place {
            self.is_pressed.set_value(is_pressed);
            self.place.set(place);
        }
        Ok(())
    }
}

fn request_for(slug: &str, place: &Place) -> Option<Request> {
    match &place.screen {
        Screen::Attack => {
            Some(Request::Advice { challenge: slug.to_owned(), moves: place.attack.clone() })
        }
        Screen::Verdict(fix) => Some(verdict_request(slug, fix)),
        Screen::Fixes | Screen::Retry(_) => None,
    }
}

fn verdict_request(slug: &str, fix: &str) -> Request {
    Request::Verdict { challenge: slug.to_owned(), fix: fix.to_owned() }
}

/// The fix and the moves that the diagram shows, given the model checker's response for `place`.
fn shown_attempt(
    place: Place,
    replayed: Option<Replayed>,
    response: Option<Response>,
) -> (Option<String>, Vec<String>) {
    match (place.screen, response) {
        (Screen::Retry(fix), _) => (Some(fix), place.retry),
        (Screen::Verdict(fix), Some(Response::Verdict(FixVerdict::Broken { moves, .. }))) => {
            (Some(fix), moves)
        }
        (Screen::Verdict(fix), _) => (Some(fix), replayed.map(|it| it.moves).unwrap_or_default()),
        (Screen::Attack | Screen::Fixes, _) => (None, place.attack),
    }
}

/// The first of `attacks` that wins, or no moves.
fn first_win(slug: &str, attacks: [Vec<String>; 2]) -> Vec<String> {
    let wins =
        |moves: &Vec<String>| Attempt::new(slug, None, moves).is_ok_and(|won| won.view().is_won);
    attacks.into_iter().find(wins).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use model_checker::challenge::{SLUGS, fixes};

    use super::*;

    #[test]
    fn a_fix_stops_an_attack_at_one_of_the_attacks_own_moves() {
        let mut n_longer = 0;
        for slug in SLUGS {
            let win = Attempt::new(slug, None, &[]).unwrap().advice().win.unwrap();
            for fix in fixes(slug).unwrap() {
                let Replayed { moves, stopped_move } = Replayed::new(slug, fix, &win).unwrap();
                let Some(number) = stopped_move else { continue };
                assert_eq!(Some(&win[number - 1]), moves.last(), "{slug} {fix}");
                n_longer += usize::from(moves.len() > number);
            }
        }
        assert!(n_longer > 0, "some fix adds a line");
    }
}
