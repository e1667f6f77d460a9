//! The search itself: breadth first, so that what it finds first is shortest.
//!
//! Invariant: a state is known by its fingerprint alone. Two states that share one would be
//! taken for one; with 64 bits and a million states the odds are one in thirty-seven million.

use std::collections::{HashMap, VecDeque};
use std::hash::{BuildHasherDefault, DefaultHasher, Hash, Hasher};

use serde::{Deserialize, Serialize};

use crate::model::{Claims as _, World, always, told};

/// How far a search has come.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// Different states seen.
    pub n_states: usize,
    /// States that wait to be expanded.
    pub n_waiting: usize,
    /// How many steps the state is away from the beginning that was expanded last.
    pub depth: u32,
}

/// How a search ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict<Claim, Action> {
    /// There is a schedule that breaks something; none is shorter.
    Broken {
        /// What its last step breaks.
        claims: Vec<Claim>,
        /// The steps, in order.
        schedule: Vec<Action>,
    },
    /// Every state within the bounds was seen, and nothing is broken in any.
    Clean,
}

/// One search.
#[derive(Debug)]
pub struct Explorer<W: World> {
    world: W,
    /// The bits of the claims that are looked at.
    sought: u32,
    /// Of every state seen, by its fingerprint: the fingerprint of the state before it.
    seen: HashMap<u64, u64, BuildHasherDefault<Fingerprint>>,
    waiting: VecDeque<(W::State, u32)>,
    depth: u32,
    told: u32,
    first_broken: Option<u64>,
}

impl<W: World> Explorer<W> {
    /// A search that has not begun.
    pub fn new(world: W) -> Self {
        let start = world.start();
        let mut seen = HashMap::default();
        let fingerprint = fingerprint(&start);
        seen.insert(fingerprint, fingerprint);
        let waiting = VecDeque::from([(start, 0)]);
        let sought = always::<W::Claim>().map(W::Claim::bit).sum();
        Self { world, sought, seen, waiting, depth: 0, told: 0, first_broken: None }
    }

    /// Looks for a schedule that breaks this, whatever else it breaks on the way.
    #[must_use]
    pub fn that_breaks(self, claim: W::Claim) -> Self {
        Self { sought: claim.bit(), ..self }
    }

    /// How far it has come.
    pub fn progress(&self) -> Progress {
        let (n_states, n_waiting) = (self.seen.len(), self.waiting.len());
        Progress { n_states, n_waiting, depth: self.depth }
    }

    /// Expands so many states at most; the verdict, once there is one.
    pub fn advance(&mut self, n_states: usize) -> Option<Verdict<W::Claim, W::Action>> {
        for _ in 0..n_states {
            if let Some(broken) = self.first_broken {
                return Some(self.broken(broken));
            }
            if !self.expand() {
                return Some(Verdict::Clean);
            }
        }
        None
    }

    /// Sees every state, whatever is broken on the way: all that was broken or shown.
    pub fn exhaust(mut self) -> (Vec<W::Claim>, usize) {
        while self.expand() {}
        (told(self.told).collect(), self.seen.len())
    }

    /// Expands the state that has waited longest; false when none waits.
    fn expand(&mut self) -> bool {
        let Some((state, depth)) = self.waiting.pop_front() else { return false };
        self.depth = depth;
        let before = fingerprint(&state);
        for action in self.world.actions(&state) {
            let Some(next) = self.world.next(&state, &action) else { continue };
            let fingerprint = fingerprint(&next);
            if self.seen.contains_key(&fingerprint) {
                continue;
            }
            self.seen.insert(fingerprint, before);
            let told = W::told_bits(&next);
            self.told |= told;
            if told & self.sought != 0 && self.first_broken.is_none() {
                self.first_broken = Some(fingerprint);
            }
            self.waiting.push_back((next, depth + 1));
        }
        true
    }

    /// The way to a state: back by fingerprints, then forward by the steps that lead along.
    fn broken(&self, fingerprint_of_it: u64) -> Verdict<W::Claim, W::Action> {
        let mut way = vec![fingerprint_of_it];
        while let Some(before) = way.last().and_then(|last| self.seen.get(last)) {
            if way.last() == Some(before) {
                break;
            }
            way.push(*before);
        }
        let mut state = self.world.start();
        let mut schedule = Vec::new();
        for expected in way.iter().rev().skip(1) {
            let leads_on = self.world.actions(&state).into_iter().find_map(|action| {
                let next = self.world.next(&state, &action)?;
                (fingerprint(&next) == *expected).then_some((action, next))
            });
            let Some((action, next)) = leads_on else { break };
            schedule.push(action);
            state = next;
        }
        let claims = told(W::told_bits(&state) & self.sought).collect();
        Verdict::Broken { claims, schedule }
    }
}

/// The same in every run of one build.
pub(crate) fn fingerprint(state: &impl Hash) -> u64 {
    // With its fixed keys.
    let mut hasher = DefaultHasher::new();
    state.hash(&mut hasher);
    hasher.finish()
}

/// A fingerprint is a hash already.
#[derive(Default)]
struct Fingerprint(u64);

impl Hasher for Fingerprint {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.0 = self.0.rotate_left(8) ^ u64::from(*byte);
        }
    }

    fn write_u64(&mut self, n: u64) {
        self.0 = n;
    }
}
