//! Answers "what if?" by simulation, in plain Rust.
//!
//! A [`Ready`] scenario generates its script from its sliders, faults and fix. For any other script,
//! [`rules`] finds the rules to turn on or off.
//!
//! Invariant: no outcome is hard-coded. Each comes from the log of a simulated run of an
//! ordinary script.

mod lock;
pub mod rules;
mod simulation;
#[cfg(test)]
mod tests;
mod transfer;

use lessons::focus::{Focus, StepFocus};
use lessons::script::{Command, TimedScript};

use crate::playback::Playback;

use lock::LockScenario;
pub use simulation::simulate;
use transfer::TransferScenario;

/// A live lab cannot skip time, so it runs only scripts that wait at most this long.
pub const LIVE_WAIT_MAX_MS: u64 = 15_000;

/// A scenario with sliders.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ready {
    Lock(LockScenario),
    Transfer(TransferScenario),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Slider {
    pub label: &'static str,
    /// The scenario at each position.
    pub stops: Vec<Ready>,
    /// The current value, in words.
    pub value: String,
    /// Its part of the full width. Sliders for two durations share a scale.
    pub width_percent: u64,
}

/// A fault that is either in the scenario or not.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Toggle {
    pub label: &'static str,
    pub is_on: bool,
    pub toggled: Ready,
}

/// How a run ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    pub is_damaged: bool,
    pub text: String,
}

/// What a run shows, and what to try next.
#[derive(Clone, Debug, PartialEq)]
pub struct Advice<T> {
    /// Set if the run survived, but the design is unsafe.
    pub warning: Option<&'static str>,
    pub text: String,
    /// The URL of the recipe for a sound design.
    pub recipe: Option<&'static str>,
    /// Each change, with its button's label.
    pub offers: Vec<(String, T)>,
}

impl<T> Advice<T> {
    pub fn new(text: impl Into<String>) -> Self {
        Self { warning: None, text: text.into(), recipe: None, offers: Vec::new() }
    }

    fn fixes(offers: Vec<(String, T)>) -> Self {
        Self { offers, ..Self::new("Replay this run with a fix:") }
    }
}

impl Default for Ready {
    fn default() -> Self {
        Self::Lock(LockScenario::REDIS)
    }
}

/// Calls a method that both kinds of scenario have.
macro_rules! dispatch {
    ($ready:expr, $method:ident($($argument:expr),*)) => {
        match $ready {
            Ready::Lock(scenario) => scenario.$method($($argument),*),
            Ready::Transfer(scenario) => scenario.$method($($argument),*),
        }
    };
}

impl Ready {
    /// The scenarios to start from, with their short names.
    pub const ALL: [(&str, Self); 2] = [
        ("Redis lock", Self::Lock(LockScenario::REDIS)),
        ("Transfer", Self::Transfer(TransferScenario::DEFAULT)),
    ];

    /// The scenario that generates exactly this script, or did in an earlier release, so that links
    /// and files keep their sliders.
    pub fn recognize(script: &TimedScript) -> Option<Self> {
        let guess = LockScenario::guess(script).map(Self::Lock);
        let guess = guess.or_else(|| TransferScenario::guess(script).map(Self::Transfer))?;
        let is_in_range = guess.sliders().iter().all(|slider| slider.stops.contains(&guess));
        (is_in_range && guess.generates(script)).then_some(guess)
    }

    fn generates(self, script: &TimedScript) -> bool {
        matches!(self, Self::Lock(lock) if lock.was_released_as(script))
            || self.script().is_ok_and(|own| own.to_string() == script.to_string())
    }

    /// Whether this is the scenario `start`, with any sliders, faults and fixes.
    pub fn is_like(self, start: Self) -> bool {
        std::mem::discriminant(&self) == std::mem::discriminant(&start)
    }

    pub fn script(self) -> Result<TimedScript, String> {
        dispatch!(self, script())
    }

    /// What the system is, in a sentence or two.
    pub fn description(self) -> String {
        dispatch!(self, description())
    }

    pub fn sliders(self) -> Vec<Slider> {
        dispatch!(self, sliders())
    }

    pub fn faults(self) -> Vec<Toggle> {
        dispatch!(self, faults())
    }

    pub fn outcome(self, log: &Playback) -> Outcome {
        dispatch!(self, outcome(log))
    }

    pub fn advice(self, log: &Playback) -> Advice<Self> {
        dispatch!(self, advice(log))
    }

    /// Why the run in `log` ended as it did.
    pub fn caption(self, log: &Playback) -> String {
        dispatch!(self, caption(log))
    }

    /// The same run in less time, with a sentence that says what has changed. `None` if this one
    /// already suits a live lab.
    pub fn scaled_for_live(self) -> Option<(Self, String)> {
        dispatch!(self, scaled_for_live())
    }

    /// What the diagram calls the objects of this run, and what it leaves out.
    pub fn focus(self, log: &Playback) -> Focus {
        let mut focus = Focus::default();
        focus.steps = StepFocus::from_log("", &log.events().cloned().collect::<Vec<_>>());
        focus.steps.iter_mut().for_each(|step| dispatch!(self, adjust_focus(step)));
        focus
    }
}

/// The label of the worst damage in `log`.
fn damage(log: &Playback) -> Option<String> {
    let finding = log.verdict_on(0..log.len()).headline()?;
    let mut labels = log.damage_at(finding.index).into_iter();
    labels.find(|(other, _)| other.node == finding.node).map(|(_, shown)| shown.label)
}

/// The commands of a script's setup and steps.
fn commands(script: &TimedScript) -> impl DoubleEndedIterator<Item = &Command> {
    let steps = script.steps.iter().flat_map(|step| &step.lines);
    script.setup.iter().chain(steps).map(|line| &line.command)
}

/// The length of a script's first `wait`, in seconds.
fn first_wait_s(script: &TimedScript) -> Option<u64> {
    commands(script).find_map(|command| match command {
        Command::Wait(ms) => Some(ms / 1_000),
        _ => None,
    })
}
