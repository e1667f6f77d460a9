//! The state and steps of the paused-holder demo.
//!
//! The demo starts from a recording, so an idle page uses no Durable Objects. The first button
//! creates a lab, where A acquires the lease again and is paused. B then requests the lease, is
//! rejected, and retries after the remaining time given in the rejection.
//!
//! Invariant: client actions and fence changes run one at a time, under a mutex, and an action
//! runs only after the ledger's fence matches the switch.

use std::rc::Rc;

use frontend_core::playback::Playback;
use futures_util::lock::Mutex;
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use lessons::client::Outcome;
use lessons::driver::{Driver, DriverError};
use protocol::lease::LeaseReply;
use protocol::object::Reply;
use protocol::trace::TraceEvent;
use wasm_bindgen_futures::spawn_local;

use super::clients::{self, Action, ClientId, Clients};
use super::page_contains;
use crate::client::lab_view::{CursorTarget, LabError, LabView, PRESET};
use crate::client::live::LabDriver;

/// The TTL of A's lease.
const TTL_MS: u64 = 6_000;
/// Scales the delay between events relative to a lesson. Lower is faster.
const PACE: f64 = 0.55;

/// The demo's phases, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Phase {
    /// The recording is shown: A holds the lease and renews it.
    Initial,
    /// A lab is being set up to match the recording.
    CreatingLab,
    /// A is paused.
    Paused,
    /// B has requested the lease and is waiting for it to expire.
    Waiting,
    /// B holds the lease and has written.
    TakenOver,
    /// A has resumed and sends its stale write.
    Resumed,
}

/// How a run ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ending {
    /// A's stale write overwrote B's update.
    Lost,
    /// The fence rejected A's stale write.
    Fenced,
    /// A request got no response, or an unexpected one.
    Failed,
}

/// The demo's reactive state. Cheap to copy.
#[derive(Clone, Copy)]
pub(super) struct DemoState {
    pub(super) lab_view: LabView,
    pub(super) phase: RwSignal<Phase>,
    /// Set once the run has ended.
    pub(super) ending: RwSignal<Option<Ending>>,
    /// Whether the fence is on.
    pub(super) fenced: RwSignal<bool>,
    /// The clients, once a lab exists. An action by either client holds the lock for both.
    clients: StoredValue<Option<Rc<Mutex<Clients<LabDriver>>>>, LocalStorage>,
}

impl DemoState {
    /// Starts the demo, carrying over any button presses made before the wasm bundle mounted.
    pub(super) fn new() -> Self {
        let was_started = page_contains(".acts [data-state=busy]");
        let lab_view = LabView::new(empty_log());
        lab_view.pace.set(PACE);
        let demo = Self {
            lab_view,
            phase: RwSignal::new(Phase::Initial),
            ending: RwSignal::new(None),
            fenced: RwSignal::new(page_contains("[data-testid=fence-on][aria-pressed=true]")),
            clients: StoredValue::new_local(None),
        };
        demo.restart();
        if was_started {
            demo.pause();
        }
        demo
    }

    /// Resets the demo to the recording.
    pub(super) fn restart(self) {
        self.phase.set(Phase::Initial);
        self.ending.set(None);
        self.clients.set_value(None);
        self.lab_view.reset(empty_log());
        self.lab_view.show_recording(recording(self.fenced.get_untracked()));
    }

    /// Creates a lab that matches the recording and pauses A in it.
    pub(super) fn pause(self) {
        self.phase.set(Phase::CreatingLab);
        let recording_generation = self.lab_view.generation();
        spawn_local(async move {
            let Some((driver, mode)) = self.lab_view.create_lab(recording_generation).await else {
                return;
            };
            let fenced = self.fenced.try_get_untracked() == Some(true);
            let result = set_up_lab(&driver, fenced).await;
            if !self.is_current(recording_generation) {
                return;
            }
            let clients = match result {
                Ok(clients) => clients,
                Err(error) => {
                    self.restart();
                    return self.lab_view.lab_error.set(Some(LabError::Failed(error.0)));
                }
            };
            // Replace the recording synchronously, so that an empty diagram is never painted.
            let generation = self.lab_view.reset(empty_log());
            self.lab_view.attach(driver, mode);
            self.lab_view.skip();
            self.clients.set_value(Some(Rc::new(Mutex::new(clients))));
            self.phase.set(Phase::Paused);
            self.perform(generation, ClientId::A, Action::Pause).await;
        });
    }

    /// Has B retry until it acquires the lease, then add $20.
    pub(super) fn take_over(self) {
        self.phase.set(Phase::Waiting);
        let generation = self.lab_view.generation();
        spawn_local(async move {
            loop {
                match self.perform(generation, ClientId::B, Action::Acquire(60_000)).await {
                    Some(Outcome::Reply(Reply::Lease(LeaseReply::Refused {
                        remaining_ms,
                        ..
                    }))) => TimeoutFuture::new(remaining_ms as u32 + 80).await,
                    Some(Outcome::Reply(Reply::Lease(LeaseReply::Granted { .. }))) => break,
                    _ => TimeoutFuture::new(800).await,
                }
                if !self.is_current(generation) {
                    return;
                }
            }
            for (action, expected) in [(Action::Read, "value"), (Action::Add(20), "applied")] {
                let outcome = self.perform(generation, ClientId::B, action).await;
                if outcome.as_ref().map(Outcome::word) != Some(expected) {
                    return self.end(generation, Ending::Failed);
                }
            }
            self.lab_view.wait_for_arrival().await;
            if self.is_current(generation) {
                self.phase.set(Phase::TakenOver);
            }
        });
    }

    /// Resumes A, which subtracts $5 from the balance that it read before the pause.
    pub(super) fn resume(self) {
        self.phase.set(Phase::Resumed);
        let generation = self.lab_view.generation();
        spawn_local(async move {
            self.perform(generation, ClientId::A, Action::Resume).await;
            let outcome = self.perform(generation, ClientId::A, Action::Add(-5)).await;
            let ending = match outcome.as_ref().map(Outcome::word) {
                Some("fenced") => Ending::Fenced,
                Some("applied") => Ending::Lost,
                _ => Ending::Failed,
            };
            self.end(generation, ending);
        });
    }

    fn end(self, generation: u32, ending: Ending) {
        if self.is_current(generation) {
            self.ending.set(Some(ending));
        }
    }

    /// Turns fencing on or off. Before the first step and after the last, this restarts the demo.
    pub(super) fn set_fence(self, on: bool) {
        if self.fenced.get_untracked() == on {
            return;
        }
        self.fenced.set(on);
        if matches!(self.phase.get_untracked(), Phase::Initial | Phase::Resumed)
            || self.ending.get_untracked().is_some()
        {
            self.restart();
            self.lab_view.skip();
            return;
        }
        // While the lab is being set up, its first action applies the change.
        let Some(clients) = self.clients.get_value() else { return };
        let generation = self.lab_view.generation();
        self.follow_new_events();
        spawn_local(async move {
            let result = clients.lock().await.set_fence(self.fenced.get_untracked()).await;
            if let (Err(error), true) = (result, self.is_current(generation)) {
                self.lab_view.lab_error.set(Some(LabError::Rejected(error.0)));
            }
        });
    }

    /// Performs an action after the previous one finishes. Returns `None` if it has no outcome,
    /// fails, or the demo has been restarted since `generation`.
    async fn perform(self, generation: u32, id: ClientId, action: Action) -> Option<Outcome> {
        let clients = self.clients.try_get_value().flatten()?;
        let mut clients = clients.lock().await;
        if !self.is_current(generation) {
            return None;
        }
        self.follow_new_events();
        // A pause or resume must happen even if this fails. The next action retries the change.
        let fence = clients.set_fence(self.fenced.get_untracked()).await;
        if fence.is_err() && !matches!(action, Action::Pause | Action::Resume) {
            return None;
        }
        let outcome = clients.perform(id, action).await;
        drop(clients);
        self.lab_view.catch_up().await;
        outcome.ok().flatten().filter(|_| self.is_current(generation))
    }

    /// Plays new events as they arrive, starting from the cursor.
    fn follow_new_events(self) {
        self.lab_view.leave_pause_position();
        self.lab_view.cursor_target.set(CursorTarget::Newest);
    }

    fn is_current(self, generation: u32) -> bool {
        self.lab_view.is_current(generation)
    }
}

/// An empty log whose diagram already shows both clients.
pub(crate) fn empty_log() -> Playback {
    Playback::new(PRESET)
        .with_cast(&[clients::orders(), clients::ledger()])
        .with_clients(&clients::names())
}

/// The recorded opening events. The last one turns fencing on, so it is dropped unless `fenced`.
fn recording(fenced: bool) -> Vec<TraceEvent> {
    let recorded = serde_json::from_str(include_str!("recording.json"));
    let mut events: Vec<TraceEvent> = recorded.expect("a test parses the recording");
    if !fenced {
        events.pop();
    }
    events
}

/// Performs the recorded actions in a new lab.
async fn set_up_lab<D: Driver>(driver: &Rc<D>, fenced: bool) -> Result<Clients<D>, DriverError> {
    let mut clients = Clients::set_up(Rc::clone(driver)).await?;
    for (id, action) in [
        (ClientId::A, Action::Acquire(TTL_MS)),
        (ClientId::A, Action::Write(100)),
        (ClientId::A, Action::Read),
        (ClientId::A, Action::Renew(TTL_MS)),
    ] {
        clients.perform(id, action).await?;
    }
    clients.set_fence(fenced).await?;
    driver.log_after(0).await?;
    Ok(clients)
}

#[cfg(test)]
mod tests {
    use lessons::sim_driver::SimDriver;
    use protocol::rules::Preset;

    use super::*;
    use crate::pages::home::clients::tests::run;

    /// To update the recording, run `UPDATE_GOLDEN=1 cargo test -p frontend` and check the diff.
    #[test]
    fn recording_matches_the_state_machines() {
        let driver = Rc::new(SimDriver::new(0, Preset::Repaired));
        run(&driver, set_up_lab(&driver, true)).expect("the simulated lab is reachable");
        let events = driver.world().log().to_vec();
        let lines: Vec<_> =
            events.iter().map(|event| serde_json::to_string(event).expect("JSON")).collect();
        let recorded = format!("[\n{}\n]\n", lines.join(",\n"));
        if std::env::var_os("UPDATE_GOLDEN").is_some() {
            let path = concat!(env!("CARGO_MANIFEST_DIR"), "/src/pages/home/recording.json");
            std::fs::write(path, &recorded).expect("a file that can be written");
        } else {
            assert!(include_str!("recording.json") == recorded, "run it with UPDATE_GOLDEN=1");
        }
        assert_eq!(recording(false).len() + 1, events.len());
    }
}
