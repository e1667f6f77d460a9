//! Produces schedules by exhaustive search or by random walk.

use model_checker::{Explorer, Model, Verdict};

use crate::draw::Rng;

/// The violated invariants and the schedule that violates them.
pub type Violation<M> = (Vec<<M as Model>::Property>, Vec<<M as Model>::Action>);

/// Returns the shortest counterexample to any invariant, if any, and the number of states explored.
pub fn search<M: Model>(model: M) -> (Option<Violation<M>>, usize) {
    let mut explorer = Explorer::new(model);
    let verdict = loop {
        if let Some(verdict) = explorer.advance(10_000) {
            break verdict;
        }
    };
    let n_states = explorer.progress().n_states;
    match verdict {
        Verdict::Broken { violated, schedule } => (Some((violated, schedule)), n_states),
        Verdict::Clean => (None, n_states),
    }
}

/// Returns a schedule of up to `n_steps` actions, each chosen at random from those enabled.
pub fn random_walk<M: Model>(model: &M, n_steps: usize, rng: &mut Rng) -> Vec<M::Action> {
    let (mut state, mut schedule) = (model.start(), Vec::new());
    for _ in 0..n_steps {
        let mut actions = model.actions(&state);
        if actions.is_empty() {
            break;
        }
        let action = actions.swap_remove(rng.below(actions.len() as u64) as usize);
        let Some(next) = model.next(&state, &action) else { break };
        schedule.push(action);
        state = next;
    }
    schedule
}
