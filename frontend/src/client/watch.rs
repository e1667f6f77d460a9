//! One lab, and how much of its log is shown: what every picture of a page is drawn from.
//!
//! Ground state is the log, the cursor with where it is heading, and the mode. Who acts in the
//! lab is not known here: on the first page two clients ([`crate::pages::home`]), on a lesson's
//! page a script ([`crate::session`]).
//!
//! Invariants: the log only grows, by what the lab's own log has let in ([`crate::client::live::log`]). The
//! cursor moves only here and in [`walk`]. Nothing else writes these signals.

pub(crate) mod now;
mod open;
mod walk;

use std::rc::Rc;
use std::sync::Arc;

use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use lessons::driver::Driver as _;
use protocol::rules::Preset;
use protocol::trace::TraceEvent;

use crate::client::live::{LabDriver, MakeLab};
use crate::client::socket::{Link, Socket};
use crate::notify::Notify;
use crate::playback::{Playback, Scene};

/// The rules with which new objects of a lab start.
pub(crate) const PRESET: Preset = Preset::Repaired;

/// Where the machines run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Mode {
    /// The lab is being made.
    Starting,
    /// Nowhere: this is what they once did.
    Recorded,
    /// Real objects of this lab.
    Live(String),
    /// The machines in this page.
    Simulated,
}

/// Where the cursor is heading.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Heading {
    /// To the newest event, and on as more come.
    Newest,
    /// To this many events, and then it stays.
    Until(usize),
}

/// Something to tell the learner, with what to do about it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Trouble {
    /// The lab of the last visit does not exist any more.
    Expired,
    /// The lesson goes on in another tab.
    Elsewhere,
    /// A reload cut the step off in the middle.
    CutOff(usize),
    /// The run could not go on.
    Failed(String),
    /// The run went differently from what the script expects.
    Unexpected(String),
    /// A store outside did not answer; this copy may have none.
    NoStore,
    /// An act by hand was not possible.
    Refused(String),
    /// A file or a link that cannot be opened.
    Unreadable(String),
    /// The server does no more today; the page goes on by itself.
    UsedUp(String),
    /// There is a newer release, and this page cannot read what it sends.
    Outdated,
}

/// A handle to a lab that is watched; cheap to copy.
#[derive(Clone, Copy)]
pub(crate) struct Watch {
    /// The log.
    pub(crate) playback: RwSignal<Playback>,
    /// How many events of it are shown.
    pub(crate) cursor: RwSignal<usize>,
    /// Where the cursor is heading.
    pub(crate) heading: RwSignal<Heading>,
    /// Where the machines run.
    pub(crate) mode: RwSignal<Mode>,
    /// The socket's state.
    pub(crate) link: RwSignal<Link>,
    /// What is wrong, if anything.
    pub(crate) trouble: RwSignal<Option<Trouble>>,
    /// How long events are looked at; 1 is a lesson's pace, less is faster.
    pub(crate) pace: RwSignal<f64>,
    engine: StoredValue<Engine, LocalStorage>,
    /// For when there is no server; nothing in a program that has to hand over then.
    make_lab: Option<MakeLab>,
}

/// What moves the log and the cursor; none of it is shown.
#[derive(Default)]
struct Engine {
    /// Rises with each fresh lab, so that what belongs to the one before is dropped.
    generation: u32,
    driver: Option<Rc<LabDriver>>,
    socket: Option<Socket>,
    walk: Option<Timeout>,
    on_arrival: Option<Rc<dyn Fn()>>,
    arrivals: Notify,
    /// Labs are made of the machines in this page, also while there is a server.
    stays_in_page: bool,
}

impl Drop for Engine {
    fn drop(&mut self) {
        if let Some(driver) = &self.driver {
            driver.end();
        }
    }
}

impl Watch {
    /// No lab yet, and an empty log.
    pub(crate) fn new(log: Playback) -> Self {
        Self {
            playback: RwSignal::new(log),
            cursor: RwSignal::new(0),
            heading: RwSignal::new(Heading::Newest),
            mode: RwSignal::new(Mode::Starting),
            link: RwSignal::new(Link::Connecting),
            trouble: RwSignal::new(None),
            pace: RwSignal::new(1.0),
            engine: StoredValue::new_local(Engine::default()),
            make_lab: use_context::<MakeLab>(),
        }
    }

    /// Whether the next lab is made in the page, also while there is a server.
    pub(crate) fn stay_in_page(self, stays: bool) {
        self.engine.update_value(|engine| engine.stays_in_page = stays);
    }

    /// Whether it is nobody's server that plays, by choice.
    pub(crate) fn stays_in_page(self) -> bool {
        self.engine.try_with_value(|engine| engine.stays_in_page).unwrap_or(false)
    }

    /// What is done whenever the cursor has come to where it was heading.
    pub(crate) fn on_arrival(self, act: impl Fn() + 'static) {
        self.engine.update_value(|engine| engine.on_arrival = Some(Rc::new(act)));
    }

    /// Waits until the cursor has come to where it is heading, or there is another lab.
    pub(crate) async fn arrival(self) {
        let generation = self.generation();
        while self.is_current(generation) && untrack(|| self.is_walking()) {
            let arrival = self.engine.with_value(|engine| engine.arrivals.notified());
            let _ = arrival.await;
        }
    }

    /// Whether the cursor is behind what has happened, and is to stay there.
    pub(crate) fn is_replay(self) -> bool {
        matches!(self.heading.get(), Heading::Until(n) if n < self.playback.with(Playback::len))
    }

    /// How things stand at the cursor.
    pub(crate) fn scene(self) -> Memo<Scene> {
        Memo::new(move |_| self.playback.with(|log| log.scene_at(self.cursor.get())))
    }

    /// The time by the lab's clock, in ms since 1970; untracked.
    pub(crate) fn now_ms(self) -> u64 {
        self.driver().map_or(0, |driver| driver.now_ms())
    }

    /// The way to the lab, as soon as there is one.
    pub(crate) fn driver(self) -> Option<Rc<LabDriver>> {
        self.engine.try_with_value(|engine| engine.driver.clone()).flatten()
    }

    /// Appends what has happened since.
    fn append(self, events: Vec<Arc<TraceEvent>>) {
        let appended = self.playback.try_update(|log| {
            events.into_iter().for_each(|event| log.push(event));
        });
        // The page may be gone.
        if appended.is_some() {
            self.walk();
        }
    }

    /// Waits until the log is as far as the lab's is known to be, so that what was done ends with
    /// its events. What cannot be had now comes later.
    pub(crate) async fn catch_up(self) {
        if let Some(driver) = self.driver() {
            let _ = driver.catch_up().await;
        }
    }

    /// Which lab it is, counted by the page.
    pub(crate) fn generation(self) -> u32 {
        self.engine.try_with_value(|engine| engine.generation).unwrap_or(0)
    }

    /// Whether the page is still there and its lab still the one of that number.
    pub(crate) fn is_current(self, generation: u32) -> bool {
        self.engine.try_with_value(|engine| engine.generation == generation).unwrap_or(false)
    }
}
