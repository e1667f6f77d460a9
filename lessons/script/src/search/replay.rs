//! Turns a run through renamed states into one that real clients can play.

use super::canonical::Part;
use super::names::{IDENTITY, Permutation};
use super::objects::Id;
use super::system::{State, System};
use super::{Mishap, Move};

const LOST: &str = "the failing run can't be repeated";

/// Plays each move in the search's system, and its counterpart in one that renames nothing.
pub(super) struct Replay<'s, 'a> {
    own: &'s mut System<'a>,
    real: &'s mut System<'a>,
    /// The search's state, and the real one.
    states: [State; 2],
    /// The real position of each of the search's clients.
    pub(super) clients: Permutation,
    /// Each request in flight, with the real one.
    held: Vec<[Id; 2]>,
    pub(super) moves: Vec<Move>,
}

impl<'s, 'a> Replay<'s, 'a> {
    pub(super) fn new(own: &'s mut System<'a>, real: &'s mut System<'a>) -> Self {
        let states = [own.first, real.first];
        Self { own, real, states, clients: IDENTITY, held: Vec::new(), moves: Vec::new() }
    }

    pub(super) fn play(&mut self, next: Move) -> Result<(), String> {
        let counterpart = self.counterpart(next).ok_or(LOST)?;
        let own = self.own.apply(&self.states[0], next)?.ok_or(LOST)?;
        let real = self.real.apply(&self.states[1], counterpart)?.ok_or(LOST)?;
        if let Move::Run(_, Some(Mishap::Timeout | Mishap::Duplicate)) = next {
            self.held.extend(own.request.zip(real.request).map(<[Id; 2]>::from));
        }
        self.states = [own.state, real.state];
        self.moves.push(counterpart);
        Ok(())
    }

    /// Renames the search's state, as the search did before it stored that.
    pub(super) fn rename(&mut self, order: Permutation) -> Result<(), String> {
        let Some((state, renaming)) = self.own.rename(&self.states[0], order)? else {
            return Ok(());
        };
        self.held.retain(|[own, _]| self.own.network.held(self.states[0].held).contains(own));
        for [own, _] in &mut self.held {
            *own = self.own.rename_part(Part::Request, *own, &renaming)?;
        }
        for (new, real) in order.into_iter().zip(self.clients) {
            self.clients[usize::from(new)] = real;
        }
        self.states[0] = state;
        Ok(())
    }

    fn counterpart(&self, next: Move) -> Option<Move> {
        let [own, real] = &self.states;
        let held = |position: u8| {
            let request = self.own.network.held(own.held)[usize::from(position)];
            let mut all = self.real.network.held(real.held).iter();
            u8::try_from(all.position(|it| self.held.contains(&[request, *it]))?).ok()
        };
        Some(match next {
            Move::Deliver(position) => Move::Deliver(held(position)?),
            Move::Drop(position) => Move::Drop(held(position)?),
            Move::LoseRenewal { watchdog, is_last } => {
                let lost = self.own.watchdogs(own)[usize::from(watchdog)];
                let wanted = (self.clients[lost.client].into(), lost.node);
                let watchdog = self
                    .real
                    .watchdogs(real)
                    .iter()
                    .position(|it| (it.client, it.node) == wanted)?;
                Move::LoseRenewal { watchdog: watchdog.try_into().ok()?, is_last }
            }
            _ => next.permuted(self.clients),
        })
    }
}
