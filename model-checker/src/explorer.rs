//! Breadth-first search, so the first counterexample found is a shortest one.
//!
//! States are identified only by a 64-bit fingerprint, so a hash collision would merge two states.
//! With five million states, the probability of any collision is about 1 in 1.5 million.

use std::collections::hash_map::Entry;
use std::collections::{HashMap, VecDeque};
use std::hash::{BuildHasherDefault, DefaultHasher, Hash, Hasher};

use serde::{Deserialize, Serialize};

use crate::model::{Model, Property as _, always, properties_in};

/// A search's progress so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// The number of distinct states visited.
    pub n_states: usize,
    /// The number of states queued for expansion.
    pub n_waiting: usize,
    /// The distance in steps from the initial state to the most recently expanded state.
    pub depth: u32,
    /// How much of the page's memory budget is in use. Only the search's host can measure it.
    #[serde(default)]
    pub memory_percent: usize,
}

impl Progress {
    /// Whether the memory budget is used up.
    pub fn is_out_of_memory(self) -> bool {
        self.memory_percent >= 100
    }
}

/// The result of a completed search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict<P, A> {
    /// A shortest counterexample.
    Broken {
        /// The invariants that the last step violates.
        violated: Vec<P>,
        /// The steps, in order.
        schedule: Vec<A>,
    },
    /// No state within the bounds violates a checked invariant.
    Clean,
}

/// An incremental breadth-first search of a model.
#[derive(Debug)]
pub struct Explorer<M: Model> {
    model: M,
    tables: M::Tables,
    /// The bits of the invariants to check.
    checked_bits: u32,
    /// Maps each visited state's fingerprint to its parent's. The initial state maps to itself.
    seen: HashMap<u64, u64, BuildHasherDefault<IdentityHasher>>,
    /// States to expand, with their fingerprints and depths.
    queue: VecDeque<(M::State, u64, u32)>,
    depth: u32,
    /// The union of the property bits of all visited states.
    property_bits: u32,
    /// The fingerprint of the first state that violated a checked invariant.
    first_violation: Option<u64>,
}

impl<M: Model> Explorer<M> {
    /// Creates a search that checks every invariant.
    pub fn new(model: M) -> Self {
        let start = model.start();
        let mut seen = HashMap::default();
        let fingerprint = fingerprint(&start);
        seen.insert(fingerprint, fingerprint);
        let queue = VecDeque::from([(start, fingerprint, 0)]);
        let checked_bits = always::<M::Property>().map(M::Property::bit).sum();
        let (tables, depth, property_bits, first_violation) = Default::default();
        Self { model, tables, checked_bits, seen, queue, depth, property_bits, first_violation }
    }

    /// Checks only `invariant`, and ignores violations of the others.
    #[must_use]
    pub fn for_invariant(self, invariant: M::Property) -> Self {
        Self { checked_bits: invariant.bit(), ..self }
    }

    /// Returns the progress so far.
    pub fn progress(&self) -> Progress {
        let (n_states, n_waiting) = (self.seen.len(), self.queue.len());
        Progress { n_states, n_waiting, depth: self.depth, memory_percent: 0 }
    }

    /// Expands up to `n_states` states. Returns the verdict if the search has finished.
    pub fn advance(&mut self, n_states: usize) -> Option<Verdict<M::Property, M::Action>> {
        for _ in 0..n_states {
            if let Some(target) = self.first_violation {
                return Some(self.counterexample(target));
            }
            if !self.expand() {
                return Some(Verdict::Clean);
            }
        }
        None
    }

    /// Explores the whole state space without stopping at violations. Returns every property that
    /// was violated or reached, and the number of states.
    pub fn exhaust(mut self) -> (Vec<M::Property>, usize) {
        while self.expand() {}
        (properties_in(self.property_bits).collect(), self.seen.len())
    }

    /// Expands the oldest queued state. Returns `false` if the queue is empty.
    fn expand(&mut self) -> bool {
        let Some((state, parent, depth)) = self.queue.pop_front() else { return false };
        self.depth = depth;
        for action in self.model.actions(&state) {
            let Some(next) = self.model.next_with(&mut self.tables, &state, &action) else {
                continue;
            };
            let fingerprint = fingerprint(&next);
            let Entry::Vacant(unseen) = self.seen.entry(fingerprint) else { continue };
            unseen.insert(parent);
            let bits = M::property_bits(&next);
            self.property_bits |= bits;
            if bits & self.checked_bits != 0 && self.first_violation.is_none() {
                self.first_violation = Some(fingerprint);
            }
            self.queue.push_back((next, fingerprint, depth + 1));
        }
        true
    }

    /// Reconstructs the schedule that reaches `target`: follows parent fingerprints back to the
    /// initial state, then finds the action for each step forward.
    fn counterexample(&self, target: u64) -> Verdict<M::Property, M::Action> {
        let mut path = vec![target];
        while let Some(parent) = path.last().and_then(|last| self.seen.get(last)) {
            if path.last() == Some(parent) {
                break;
            }
            path.push(*parent);
        }
        let mut state = self.model.start();
        let mut schedule = Vec::new();
        for expected in path.iter().rev().skip(1) {
            let transition = self.model.actions(&state).into_iter().find_map(|action| {
                let next = self.model.next(&state, &action)?;
                (fingerprint(&next) == *expected).then_some((action, next))
            });
            let Some((action, next)) = transition else { break };
            schedule.push(action);
            state = next;
        }
        let violated = properties_in(M::property_bits(&state) & self.checked_bits).collect();
        Verdict::Broken { violated, schedule }
    }
}

/// Hashes a state. The result is stable across runs of the same build.
pub(crate) fn fingerprint(state: &impl Hash) -> u64 {
    // `DefaultHasher::new` uses fixed keys.
    let mut hasher = DefaultHasher::new();
    state.hash(&mut hasher);
    hasher.finish()
}

/// An identity hasher for keys that are already hashes.
#[derive(Default)]
struct IdentityHasher(u64);

impl Hasher for IdentityHasher {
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
