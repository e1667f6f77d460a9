//! What a search says of itself, from the Web Worker that runs it to the page.

use serde::{Deserialize, Serialize};

use crate::cause;
use crate::explorer::{Explorer, Progress, Verdict};
use crate::lease;
use crate::lease::model::Contest;
use crate::model::{Claims as _, World, always};
use crate::names::stable_name;
use crate::nonblocking::{self, Silence};
use crate::replay::{Replay, Unplayable, capitalized};
use crate::transfer::{self, Transfer};

/// A search is given up at so many states, which take some hundred megabytes.
pub const STATES_MAX: usize = 1_000_000;

/// What a page can ask for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Plan {
    /// What breaks two-phase commit.
    Transfer(Transfer),
    /// What breaks a lease and its fence.
    Lease(Contest),
    /// What breaks three-phase commit, or Paxos Commit.
    Silence(Silence),
}

/// What the page asks the searcher for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Asked {
    /// What is searched.
    pub plan: Plan,
    /// The words of the one promise that is to be broken; without them, whichever breaks first.
    pub promise: Option<String>,
}

impl Plan {
    /// The words of everything that must hold.
    pub fn promises(&self) -> Vec<&'static str> {
        fn of<W: World>(_: &W) -> Vec<&'static str> {
            always::<W::Claim>().map(W::Claim::words).collect()
        }
        match self {
            Self::Transfer(transfer) => of(transfer),
            Self::Lease(contest) => of(contest),
            Self::Silence(silence) => of(silence),
        }
    }
}

/// A search that has not begun; for one promise, if these are the words of one.
pub fn explorer<W: World>(world: W, promise: Option<&str>) -> Explorer<W> {
    let explorer = Explorer::new(world);
    match always::<W::Claim>()
        .find(|claim| Some(stable_name(claim.words())) == promise.map(stable_name))
    {
        Some(claim) => explorer.that_breaks(claim),
        None => explorer,
    }
}

/// A world whose schedules can be done to real objects.
pub trait Replayed: World {
    /// A minimal set of disabled rules that this counterexample needs, if the model can compute it.
    fn relevant_rules(
        &self,
        _claims: &[Self::Claim],
        _schedule: &[Self::Action],
    ) -> Option<Vec<&'static str>> {
        None
    }

    /// The script that does this.
    ///
    /// # Errors
    /// Some moments cannot be held open, see [`Unplayable`].
    fn replay(
        &self,
        claims: &[Self::Claim],
        schedule: &[Self::Action],
    ) -> Result<Replay, Unplayable>;
}

impl Replayed for Transfer {
    fn relevant_rules(
        &self,
        claims: &[Self::Claim],
        schedule: &[Self::Action],
    ) -> Option<Vec<&'static str>> {
        Some(cause::relevant_rules(*self, claims, schedule))
    }

    fn replay(
        &self,
        claims: &[Self::Claim],
        schedule: &[Self::Action],
    ) -> Result<Replay, Unplayable> {
        transfer::schedule::replay(self, claims, schedule)
    }
}

impl Replayed for Contest {
    fn relevant_rules(
        &self,
        claims: &[Self::Claim],
        schedule: &[Self::Action],
    ) -> Option<Vec<&'static str>> {
        Some(cause::relevant_rules(*self, claims, schedule))
    }

    fn replay(
        &self,
        claims: &[Self::Claim],
        schedule: &[Self::Action],
    ) -> Result<Replay, Unplayable> {
        lease::schedule::replay(self, claims, schedule)
    }
}

impl Replayed for Silence {
    fn relevant_rules(
        &self,
        claims: &[Self::Claim],
        schedule: &[Self::Action],
    ) -> Option<Vec<&'static str>> {
        Some(cause::relevant_rules(*self, claims, schedule))
    }

    fn replay(
        &self,
        claims: &[Self::Claim],
        schedule: &[Self::Action],
    ) -> Result<Replay, Unplayable> {
        nonblocking::schedule::replay(self, claims, schedule)
    }
}

/// One message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "report", rename_all = "snake_case")]
pub enum Report {
    /// The searcher has been loaded and waits for a plan.
    Ready,
    /// The search goes on.
    Searching(Progress),
    /// Every state was seen, and nothing is broken in any.
    Clean(Progress),
    /// [`STATES_MAX`] states were seen, and nothing is broken in any.
    GaveUp(Progress),
    /// Something is broken.
    Broken(Found),
}

/// The shortest schedule that breaks something.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Found {
    /// How far the search had come.
    pub progress: Progress,
    /// The words of what its last step breaks.
    pub claims: Vec<String>,
    /// The same in sentences.
    pub meanings: Vec<String>,
    /// The steps in words, in order: those of the replay, if there is one.
    pub steps: Vec<String>,
    /// The same for real objects.
    pub replay: Option<Replay>,
    /// Why there is no replay.
    pub why_not: Option<String>,
}

/// A [`Report`] with the cause of its counterexample.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ExplainedReport {
    /// The search's progress or verdict.
    pub report: Report,
    /// See [`Replayed::relevant_rules`]. `None` unless the report is [`Report::Broken`].
    pub relevant_rules: Option<Vec<String>>,
}

impl From<Report> for ExplainedReport {
    fn from(report: Report) -> Self {
        Self { report, relevant_rules: None }
    }
}

/// Explores up to `n_states` more states, and reports the progress or the verdict.
pub fn advance<W: Replayed>(explorer: &mut Explorer<W>, plan: &W, n_states: usize) -> Report {
    let verdict = explorer.advance(n_states);
    to_report(plan, verdict, explorer.progress())
}

/// Like [`advance`], but also identifies the disabled rules that cause a counterexample.
pub fn advance_explained<W: Replayed>(
    explorer: &mut Explorer<W>,
    plan: &W,
    n_states: usize,
) -> ExplainedReport {
    let verdict = explorer.advance(n_states);
    let rules = match &verdict {
        Some(Verdict::Broken { claims, schedule }) => plan.relevant_rules(claims, schedule),
        _ => None,
    };
    ExplainedReport {
        report: to_report(plan, verdict, explorer.progress()),
        relevant_rules: rules.map(|rules| rules.into_iter().map(str::to_owned).collect()),
    }
}

fn to_report<W: Replayed>(
    plan: &W,
    verdict: Option<Verdict<W::Claim, W::Action>>,
    progress: Progress,
) -> Report {
    match verdict {
        Some(Verdict::Clean) => Report::Clean(progress),
        None if progress.n_states >= STATES_MAX => Report::GaveUp(progress),
        None => Report::Searching(progress),
        Some(Verdict::Broken { claims, schedule }) => {
            let (replay, why_not) = match plan.replay(&claims, &schedule) {
                Ok(replay) => (Some(replay), None),
                Err(why) => (None, Some(why.to_string())),
            };
            let steps = match &replay {
                Some(replay) => replay.steps.iter().map(|step| step.title.clone()).collect(),
                None => schedule.iter().map(|step| capitalized(&step.to_string())).collect(),
            };
            Report::Broken(Found {
                progress,
                claims: claims.iter().map(|claim| claim.words().to_owned()).collect(),
                meanings: claims.iter().map(|claim| claim.meaning().to_owned()).collect(),
                steps,
                replay,
                why_not,
            })
        }
    }
}
