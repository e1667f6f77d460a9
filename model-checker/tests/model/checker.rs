//! Every state of a world, by the search of the page, and the second opinion: stateright explores the
//! same worlds, as long as they are small.

use std::collections::BTreeSet;
use std::fmt::Debug;

use search::{Claims, Explorer, World};
use stateright::{Checker, Model, Property};

/// Up to so many states a world is explored twice. To explore the few larger ones again takes longer
/// than all else that is tested here, and whoever counts wrong does so in a small one, too.
const SECOND_OPINION_STATES: usize = 110_000;

/// A world, and which of its claims are checked.
struct Claimed<W: World> {
    world: W,
    claims: Vec<W::Claim>,
}

impl<W> Model for Claimed<W>
where
    W: World + 'static,
    W::State: Clone + Debug + PartialEq,
    W::Action: Clone + Debug + PartialEq,
{
    type State = W::State;
    type Action = W::Action;

    fn init_states(&self) -> Vec<W::State> {
        vec![self.world.start()]
    }

    fn actions(&self, state: &W::State, actions: &mut Vec<W::Action>) {
        actions.extend(self.world.actions(state));
    }

    fn next_state(&self, last: &W::State, action: W::Action) -> Option<W::State> {
        self.world.next(last, &action)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        self.claims.iter().map(|claim| property::<W>(*claim)).collect()
    }
}

/// As stateright wants it: a function without anything captured, one for each bit.
fn property<W>(claim: W::Claim) -> Property<Claimed<W>>
where
    W: World + 'static,
    W::State: Clone + Debug + PartialEq,
    W::Action: Clone + Debug + PartialEq,
{
    macro_rules! each {
        ($($bit:literal)+) => {
            match claim.bit().trailing_zeros() {
                $($bit if claim.is_always() => {
                    Property::always(claim.words(), |_, state| W::told_bits(state) & 1 << $bit == 0)
                })+
                $($bit => {
                    Property::sometimes(claim.words(), |_, state| W::told_bits(state) & 1 << $bit != 0)
                })+
                _ => unreachable!("32 bits"),
            }
        };
    }
    each! { 0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 31 }
}

/// Explores every state. What was broken or shown, and how many states there are.
pub fn explore<W>(world: W) -> (BTreeSet<W::Claim>, usize)
where
    W: World + Copy + Send + Sync + 'static,
    W::State: Clone + Debug + PartialEq + Send + Sync,
    W::Action: Clone + Debug + PartialEq,
    W::Claim: Debug + Ord + Send + Sync,
{
    let (found, n_states) = Explorer::new(world).exhaust();
    let explored = (found.into_iter().collect(), n_states);
    if n_states <= SECOND_OPINION_STATES {
        assert_eq!(explored, explore_by_stateright(world), "two opinions");
    }
    explored
}

fn explore_by_stateright<W>(world: W) -> (BTreeSet<W::Claim>, usize)
where
    W: World + Send + Sync + 'static,
    W::State: Clone + Debug + PartialEq + Send + Sync,
    W::Action: Clone + Debug + PartialEq,
    W::Claim: Ord + Send + Sync,
{
    let model = Claimed { world, claims: W::Claim::ALL.to_vec() };
    let checker = model.checker().threads(2).spawn_bfs().join();
    let found = checker.discoveries().into_keys();
    let claim = |words: &str| W::Claim::ALL.iter().copied().find(|claim| claim.words() == words);
    (found.filter_map(claim).collect(), checker.unique_state_count())
}

/// The shortest schedule that breaks this; `None` when every state was explored and none does.
///
/// One claim at a time, since a checker keeps the last discovery of each, not the first; one
/// thread, since only then is the first the shortest.
pub fn shortest<W>(world: W, claim: W::Claim) -> Option<Vec<String>>
where
    W: World + Send + Sync + 'static,
    W::State: Clone + Debug + PartialEq + Send + Sync,
    W::Action: Clone + Debug + PartialEq,
    W::Claim: Send + Sync,
{
    let model = Claimed { world, claims: vec![claim] };
    let checker = model.checker().threads(1).spawn_bfs().join();
    let path = checker.discovery(claim.words())?;
    Some(path.into_actions().iter().map(ToString::to_string).collect())
}

/// Shown when a test fails: what was found, as it would be pinned.
#[allow(clippy::print_stdout, reason = "captured by the test harness")]
pub fn show(found: &str) {
    println!("{found}");
}
