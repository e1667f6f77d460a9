//! Where schedules come from: a search, or chance.

use search::{Explorer, Verdict, World};

use crate::draw::Draw;

/// What is broken, and the schedule that breaks it.
pub type Found<W> = (Vec<<W as World>::Claim>, Vec<<W as World>::Action>);

/// The shortest schedule that breaks anything, if one does, and how many states were seen.
pub fn search<W: World>(world: W) -> (Option<Found<W>>, usize) {
    let mut explorer = Explorer::new(world);
    let verdict = loop {
        if let Some(verdict) = explorer.advance(10_000) {
            break verdict;
        }
    };
    let n_states = explorer.progress().n_states;
    match verdict {
        Verdict::Broken { claims, schedule } => (Some((claims, schedule)), n_states),
        Verdict::Clean => (None, n_states),
    }
}

/// So many steps at most, each drawn from what can happen then.
pub fn walk<W: World>(world: &W, n_steps: usize, draw: &mut Draw) -> Vec<W::Action> {
    let (mut state, mut schedule) = (world.start(), Vec::new());
    for _ in 0..n_steps {
        let mut actions = world.actions(&state);
        if actions.is_empty() {
            break;
        }
        let action = actions.swap_remove(draw.below(actions.len() as u64) as usize);
        let Some(next) = world.next(&state, &action) else { break };
        schedule.push(action);
        state = next;
    }
    schedule
}
