//! A model of what surrounds the machine: browser tabs, their shared storage, and a server's labs.
//!
//! It performs the effects, and panics if one of them would misuse a lab.

use super::super::*;
use crate::engine::goal::{Choice, Standing};
use crate::engine::session::record::{Answers, NO_GUESS};
use crate::engine::session::saved;
use crate::engine::session::saved::Place;
use crate::engine::session::saved::upgrade::StoredPlace;

const DIGEST: u32 = 7;

/// In this model's game, the first of these two moves decides the goal. Other moves leave it open.
pub(super) const WINNING: Choice = Choice::Run(0);
pub(super) const MISSING: Choice = Choice::Run(1);

#[derive(Clone, Debug)]
struct Lab {
    variant: String,
    log: LogState,
    is_live: bool,
    is_expired: bool,
    /// Whether a step or an action has started in it, and has not finished.
    is_mid_job: bool,
    /// The standing of a goal that has begun in it, and has not been won.
    goal: Option<Standing>,
}

pub(super) struct Tab {
    pub(super) machine: Machine,
    /// The log on screen.
    pub(super) log: LogState,
    pub(super) cursor: CursorState,
    /// The effect that started the unfinished job.
    pub(super) job: Option<Effect>,
    lab: Option<usize>,
    stash: BTreeMap<String, LogState>,
    seen: Option<Place>,
}

/// How a job ends.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Ending {
    Success,
    /// No live lab can be created, so the simulator takes over.
    Fallback,
    RequestLost,
    ResponseLost,
}

pub(super) struct World {
    role: Role,
    pub(super) plan: Plan,
    pub(super) tabs: Vec<Tab>,
    /// The tab that the methods act on.
    pub(super) active: usize,
    stored: Option<Place>,
    labs: Vec<Lab>,
    /// How many live labs have been requested.
    pub(super) n_builds: usize,
}

impl World {
    pub(super) fn new(role: Role, plan: Plan) -> Self {
        let (tabs, labs) = (Vec::new(), Vec::new());
        let mut world = Self { role, plan, tabs, active: 0, stored: None, labs, n_builds: 0 };
        world.open_tab();
        world
    }

    pub(super) fn tab(&self) -> &Tab {
        &self.tabs[self.active]
    }

    pub(super) fn machine(&self) -> &Machine {
        &self.tab().machine
    }

    pub(super) fn press(&self) -> Press {
        self.machine().next_press(self.tab().log, self.tab().cursor)
    }

    pub(super) fn open_tab(&mut self) {
        self.active = self.tabs.len();
        self.reload();
    }

    pub(super) fn reload(&mut self) {
        let tab = Tab {
            machine: Machine::new(self.role, self.plan.clone()),
            log: LogState::default(),
            cursor: CursorState::AtRest,
            job: None,
            lab: None,
            stash: BTreeMap::new(),
            seen: None,
        };
        match self.tabs.get_mut(self.active) {
            Some(old) => *old = tab,
            None => self.tabs.push(tab),
        }
        let record = self.take_change().unwrap_or_default();
        self.open(record, Intent::Look);
    }

    pub(super) fn open(&mut self, record: Record, intent: Intent) {
        self.send(Input::Open { plan: self.plan.clone(), runtime: Runtime::Live, record, intent });
    }

    fn take_change(&mut self) -> Option<Record> {
        let tab = &mut self.tabs[self.active];
        let place = self.stored.as_ref().filter(|place| tab.seen.as_ref() != Some(place))?;
        tab.seen = Some(place.clone());
        let place = StoredPlace::from(place).upgrade(&self.plan, DIGEST, &Answers::new());
        Some(saved::to_record(&place, &self.plan))
    }

    /// Delivers the other tabs' changes.
    pub(super) fn sync(&mut self) {
        // A tab's socket also reports the experiments that another tab runs in its lab.
        let tab = &mut self.tabs[self.active];
        tab.log.is_off_script |= tab.lab.is_some_and(|lab| self.labs[lab].log.is_off_script);
        if let Some(record) = self.take_change() {
            self.handle(Input::RecordChanged(record));
        }
    }

    pub(super) fn send(&mut self, input: Input) -> Vec<Effect> {
        self.sync();
        self.handle(input)
    }

    fn handle(&mut self, input: Input) -> Vec<Effect> {
        let tab = &mut self.tabs[self.active];
        let effects = tab.machine.handle(input, tab.log, tab.cursor);
        effects.iter().for_each(|effect| self.perform(effect));
        assert_eq!(self.tab().job.is_some(), self.machine().is_busy(), "{effects:?}");
        effects
    }

    fn perform(&mut self, effect: &Effect) {
        let tab = &mut self.tabs[self.active];
        match effect {
            Effect::Save => {
                self.stored = Some(saved::to_place(&tab.machine.record, &self.plan, DIGEST));
                tab.seen.clone_from(&self.stored);
            }
            Effect::Clear => (tab.job, tab.lab, tab.log) = (None, None, LogState::default()),
            Effect::Freeze { n_steps, .. } => {
                assert!(*n_steps <= tab.log.n_run, "the screen has those steps");
                (tab.job, tab.lab, tab.log.n_run, tab.log.is_off_script) =
                    (None, None, *n_steps, false);
            }
            Effect::Stash(variant) => drop(tab.stash.insert(variant.clone(), tab.log)),
            Effect::ShowStashed => tab.log = tab.stash[tab.machine.variant()],
            Effect::Load(load) => {
                assert_eq!((&tab.job, tab.lab), (&None, None), "the previous lab was left");
                let is_live =
                    matches!(load, Load::Build { .. }) && tab.machine.runtime == Runtime::Live;
                self.n_builds += usize::from(is_live);
                tab.job = Some(effect.clone());
            }
            Effect::RunStep | Effect::RunAction(_) | Effect::RunMove { .. } => {
                let lab = &mut self.labs[tab.lab.expect("a lab")];
                assert!(!lab.is_mid_job && tab.job.is_none(), "one job at a time: {lab:?}");
                assert_eq!(
                    (lab.variant.as_str(), lab.log.n_run),
                    (tab.machine.variant(), tab.log.n_run)
                );
                assert!(
                    matches!(effect, Effect::RunAction(_)) || !lab.log.is_off_script,
                    "{lab:?}"
                );
                let continues = matches!(effect, Effect::RunMove { is_first: false, .. });
                assert_eq!(lab.goal.is_some(), continues, "only moves follow a move: {lab:?}");
                lab.is_mid_job = true;
                tab.job = Some(effect.clone());
            }
            Effect::SaveAnswer { .. } | Effect::Cursor(_) | Effect::StartTimer => {}
        }
    }

    /// Ends the tab's job, if it has one.
    pub(super) fn end_job(&mut self, ending: Ending) -> Vec<Effect> {
        self.sync();
        let tab = &mut self.tabs[self.active];
        let Some(job) = tab.job.take() else { return Vec::new() };
        let index = match &job {
            Effect::Load(Load::Connect(id)) => id.parse().expect("an index"),
            Effect::Load(load @ (Load::Preview { n_steps } | Load::Build { n_steps, .. })) => {
                let (moves, _) = tab.machine.moves();
                let standing =
                    if moves.contains(&MISSING) { Standing::Missed } else { Standing::Open };
                let goal = moves.first().map(|_| standing);
                self.labs.push(Lab {
                    variant: tab.machine.variant().to_owned(),
                    log: LogState {
                        n_run: n_steps + usize::from(goal.is_some()),
                        ..LogState::default()
                    },
                    is_live: matches!(load, Load::Build { .. })
                        && tab.machine.runtime == Runtime::Live
                        && ending != Ending::Fallback,
                    is_expired: false,
                    is_mid_job: false,
                    goal,
                });
                self.labs.len() - 1
            }
            _ => tab.lab.expect("a lab"),
        };
        let lab = &mut self.labs[index];
        if lab.is_expired {
            return self.handle(Input::Failed(Failure::Unusable("expired".into())));
        }
        if lab.is_live && ending == Ending::RequestLost {
            return self.handle(Input::Failed(Failure::Unavailable("no response".into())));
        }
        lab.log.n_run += usize::from(job == Effect::RunStep);
        if let Effect::RunMove { choice, is_first } = &job {
            lab.log.n_run += usize::from(*is_first);
            assert!(self.plan.goal(&lab.variant, lab.log.n_run).is_some());
            lab.goal = Some(match (lab.goal, choice) {
                (Some(Standing::Missed), _) | (_, &MISSING) => Standing::Missed,
                (_, &WINNING) => Standing::Won,
                _ => Standing::Open,
            });
        }
        lab.log.is_off_script |= matches!(job, Effect::RunAction(_)) && self.role != Role::Author;
        let is_loading = matches!(job, Effect::Load(_));
        if !is_loading {
            tab.log = lab.log;
        }
        if lab.is_live && ending == Ending::ResponseLost {
            return self.handle(Input::Failed(Failure::Unusable("unknown outcome".into())));
        }
        assert!(
            !(is_loading && (lab.is_mid_job || lab.goal.is_some() != tab.machine.is_mid_goal())),
            "no page continues from the middle of a job"
        );
        (lab.is_mid_job, tab.lab, tab.log) = (false, Some(index), lab.log);
        let standing = lab.goal;
        lab.goal.take_if(|it| *it == Standing::Won);
        let lab = lab.is_live.then(|| index.to_string());
        if standing.is_some() && !is_loading {
            tab.job = Some(job);
            self.handle(Input::Played(standing));
            self.tabs[self.active].job = None;
        }
        self.handle(Input::Finished { lab, problem: None })
    }

    /// Finishes every job, on a network that works.
    pub(super) fn settle(&mut self) {
        for _ in 0..100 {
            self.sync();
            if self.tab().job.is_none() {
                return;
            }
            self.end_job(Ending::Success);
        }
        panic!("the jobs never end: {:?}", self.machine());
    }

    /// A day passes. The tab notices if it is connected.
    pub(super) fn expire_labs(&mut self) {
        self.labs.iter_mut().for_each(|lab| lab.is_expired |= lab.is_live);
        self.sync();
        if self.tab().lab.is_some_and(|index| self.labs[index].is_expired) {
            self.handle(Input::Failed(Failure::Unusable("expired".into())));
        }
    }

    /// Presses Next, or answers an open question with `option`, and waits for the result. After a
    /// wrong repair, it skips the question.
    pub(super) fn advance(&mut self, option: usize) {
        self.send(match self.press() {
            Press::Ask | Press::Answer => Input::Answer(option),
            Press::Stop => Input::Retry,
            _ => Input::Next,
        });
        if !self.machine().failed_repairs.is_empty() {
            self.send(Input::Answer(NO_GUESS));
        }
        self.settle();
    }
}
