//! The widget's reactive state, and what its controls do to it.
//!
//! Invariant: only a press creates a lab. Anything that is opened is simulated, and stands still.

use std::rc::Rc;

use frontend_core::playback::Playback;
use frontend_core::recovery::{Failure, Recovery};
use frontend_core::running::{
    Design, Player, Press, Record, Settings, Suggestion, System, SystemView, Topic,
};
use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use super::engine::Engine;
use super::simulator::{self, Position, Request, Simulator};
use crate::chunks::load;
use crate::client::lab_view::{LabError, LabView, Mode};
use crate::components::stage::view::{Subject, show};

/// Bounds the memory that Undo uses.
const HISTORY_MAX: usize = 100;

/// Cheap to copy.
#[derive(Clone, Copy)]
pub(super) struct Running {
    pub(super) record: Memo<Record>,
    pub(super) lab_view: LabView,
    pub(super) system: RwSignal<System>,
    pub(super) player: RwSignal<Player>,
    pub(super) system_view: Memo<SystemView>,
    /// The design of the log on screen, which stays there while the next lab is set up.
    pub(super) drawn: RwSignal<Design>,
    /// The seconds until the coordinator stops waiting for a vote.
    pub(super) countdown_s: RwSignal<Option<u64>>,
    /// The record before each of the learner's changes, oldest first.
    history: RwSignal<Vec<Record>>,
    /// What to show once the simulator has loaded. A later press replaces it.
    pub(super) request: RwSignal<Option<Request>>,
    /// What to do after the result on screen, once the simulator has tried it.
    pub(super) suggestion: Memo<Option<Suggestion>>,
    /// `None` until its first download has ended.
    simulator: RwSignal<Option<Result<Simulator, ()>>>,
    recovery: StoredValue<Recovery>,
    prefers_simulator: StoredValue<bool>,
    engine: StoredValue<Option<Rc<Engine>>, LocalStorage>,
}

impl Running {
    pub(super) fn new() -> Self {
        let start = Topic::Lease.start();
        let system = RwSignal::new(System::at_start_of(&start));
        let (player, simulator) =
            (RwSignal::<Player>::default(), RwSignal::new(None::<Result<Simulator, ()>>));
        // The engine touches the player more often than it changes it.
        let resting = Memo::new(move |_| Some(player.get()).filter(|it| !it.is_moving()));
        let suggest = move |_: Option<&_>| {
            Some((simulator.get()?.ok()?.suggest)(&system.read(), &resting.get()?))
        };
        let running = Self {
            record: Memo::new(move |_| system.read().record.clone()),
            lab_view: LabView::new(Playback::default()),
            system,
            player,
            system_view: Memo::new(move |_| system.read().view()),
            drawn: RwSignal::new(start.design),
            countdown_s: RwSignal::default(),
            history: RwSignal::default(),
            request: RwSignal::default(),
            suggestion: Memo::new(suggest),
            simulator,
            recovery: StoredValue::default(),
            prefers_simulator: StoredValue::new(false),
            engine: StoredValue::new_local(None),
        };
        running.open(&start);
        on_cleanup(move || running.stop_engine());
        running
    }

    pub(super) fn press(self, press: Press) {
        let system = self.system.get_untracked();
        if press != Press::Stop {
            self.remember();
        }
        self.request.set(None);
        let start = self.player.write().press(press, &system);
        self.recovery.set_value(Recovery::default());
        self.lab_view.jump(usize::MAX);
        match (start, self.engine.get_value()) {
            (None, Some(engine)) => engine.wake(),
            (start, _) => self.launch(start.unwrap_or_else(|| system.continuation())),
        }
        show(Subject::Run);
    }

    /// Shows the run with other durations. If this `continues` a drag, Undo skips the position before it.
    pub(super) fn preview(self, settings: Settings, continues: bool) {
        if !continues {
            self.remember();
        }
        self.simulate(Request::Preview(settings));
    }

    /// Continues in a new lab, or says why not. The player still has the move that failed.
    pub(super) fn recover(self, failure: Failure) {
        self.stop_engine();
        self.lab_view.detach(Mode::Recorded);
        // If the learner is waiting for nothing, their next press gets a new lab.
        if self.player.with_untracked(|player| player.is_moving() || player.is_urgent()) {
            let result = self.recovery.write_value().try_new_lab(failure);
            match result {
                Ok(()) => self.launch(self.system.with_untracked(System::continuation)),
                Err(cause) => {
                    self.player.update(Player::stop);
                    self.lab_view.lab_error.set(Some(LabError::Unavailable(cause)));
                }
            }
        }
    }

    /// Loads the simulator again if that has failed, or else runs on in a new lab.
    pub(super) fn retry(self) {
        if let Some(request) = self.request.get_untracked() {
            return self.simulate(request);
        }
        self.stop_engine();
        self.press(Press::Run);
    }

    pub(super) fn use_simulator(self) {
        self.prefers_simulator.set_value(true);
        self.retry();
    }

    pub(super) fn switch_to(self, record: &Record) {
        if !self.record.read_untracked().is_new() {
            self.remember();
        }
        self.open(record);
    }

    pub(super) fn open_link(self, text: &str) {
        match text.parse() {
            Ok(record) => self.open(&record),
            Err(problem) => self.lab_view.lab_error.set(Some(LabError::Unreadable(problem))),
        }
    }

    pub(super) fn is_opening(self) -> bool {
        self.system.read().is_opening(&self.player.read())
    }

    /// Opens the function and the run so far in the sandbox's editor.
    pub(super) fn edit_url(self) -> String {
        format!("/lab#edit={}", self.record.read())
    }

    pub(super) fn can_undo(self) -> bool {
        !self.history.read().is_empty()
    }

    pub(super) fn undo(self) {
        let previous = self.history.write().pop();
        previous.inspect(|record| self.open(record));
    }

    /// Loads the simulator in the background, so that the next result has its suggestion.
    pub(super) fn prepare_suggestions(self) {
        if !matches!(self.simulator.get_untracked(), Some(Ok(_))) {
            spawn_local(self.load_simulator());
        }
    }

    pub(super) fn lacks_simulator(self) -> bool {
        matches!(self.simulator.get(), Some(Err(())))
    }

    /// Lets the engine look at the log's new events.
    pub(super) fn wake(self) {
        self.engine.get_value().inspect(|engine| engine.wake());
    }

    pub(super) fn stop_engine(self) {
        self.engine.try_update_value(Option::take).flatten().inspect(|engine| engine.stop());
        self.countdown_s.try_set(None);
    }

    fn remember(self) {
        let mut history = self.history.write();
        history.push(self.record.get_untracked());
        history.dedup();
        if history.len() > HISTORY_MAX {
            history.remove(0);
        }
    }

    fn open(self, record: &Record) {
        match Topic::sample_round(record) {
            Some(log) => self.show(Position {
                system: System::at_start_of(record),
                player: Player::default(),
                log,
            }),
            None => self.simulate(Request::Open(record.clone())),
        }
    }

    fn simulate(self, request: Request) {
        let Some(Ok(Simulator { simulate, .. })) = self.simulator.get_untracked() else {
            self.request.set(Some(request));
            return spawn_local(self.load_simulator());
        };
        match simulate(request, &self.system.get_untracked(), self.player.get_untracked()) {
            Ok(position) => self.show(position),
            Err(problem) => {
                self.request.set(None);
                self.lab_view.lab_error.set(Some(LabError::Unreadable(problem)));
            }
        }
    }

    async fn load_simulator(self) {
        let loaded = load!(simulator, simulator::SIMULATOR => Simulator).await.map_err(drop);
        self.simulator.try_set(Some(loaded));
        let Some(request) = self.request.try_get_untracked().flatten() else { return };
        match loaded {
            Ok(_) => self.simulate(request),
            Err(()) => self.lab_view.lab_error.set(Some(LabError::NoSimulator)),
        }
    }

    fn show(self, Position { system, player, log }: Position) {
        self.stop_engine();
        self.request.set(None);
        self.lab_view.reset(log);
        self.lab_view.mode.set(if system.record.is_new() { Mode::Ready } else { Mode::Simulated });
        self.lab_view.jump(usize::MAX);
        self.drawn.set(system.record.design);
        self.system.set(system);
        self.player.set(player);
    }

    /// A Durable Object cannot be rolled back, so a new lab replays the moves so far.
    fn launch(self, record: Record) {
        self.stop_engine();
        self.lab_view.detach(Mode::Starting);
        self.lab_view.lab_error.set(None);
        if record.is_empty() {
            self.system.set(System::at_start_of(&record));
        }
        let is_live = !self.prefers_simulator.get_value();
        self.engine.set_value(Some(Engine::start(self, record, is_live)));
    }
}
