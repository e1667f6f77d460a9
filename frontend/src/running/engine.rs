//! Performs a run's moves in one lab, at a pace that a learner can follow.
//!
//! Invariant: it makes no move of its own in a hidden tab.

use std::pin::pin;
use std::rc::Rc;

use frontend_core::recovery::Failure;
use frontend_core::running::scene::VOTE_TIMEOUT_S;
use frontend_core::running::{Move, Player, Record, Run};
use futures_util::TryFutureExt as _;
use futures_util::future::{AbortHandle, Abortable, Either, select};
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use super::Running;
use crate::browser::clock::uptime_ms;
use crate::client::lab_view::open::{SIMULATOR_FAILED, simulated_lab};
use crate::client::lab_view::{Mode, PRESET};
use crate::client::live::LabDriver;
use crate::notify::Notify;

/// The least time from one move to the next.
const BEAT_MS: f64 = 700.0;
/// A replay is quicker, because the learner has no moment to catch.
const REPLAY_BEAT_MS: f64 = 600.0;
/// How often a wait for the diagram or a vote timeout looks at the clock.
const TICK_MS: f64 = 250.0;

pub(super) struct Engine {
    running: Running,
    task: AbortHandle,
    changed: Notify,
}

impl Engine {
    /// Sets up a lab with the moves of `record`, and continues from there.
    pub(super) fn start(running: Running, record: Record, is_live: bool) -> Rc<Self> {
        let (task, registration) = AbortHandle::new_pair();
        let engine = Rc::new(Self { running, task, changed: Notify::default() });
        let own = Rc::clone(&engine);
        spawn_local(async move {
            if let Ok(Err(failure)) = Abortable::new(own.run(&record, is_live), registration).await
            {
                running.recover(failure);
            }
        });
        engine
    }

    pub(super) fn stop(&self) {
        self.task.abort();
    }

    pub(super) fn wake(&self) {
        self.changed.notify_waiters();
    }

    /// Returns only if the lab fails.
    async fn run(&self, record: &Record, is_live: bool) -> Result<(), Failure> {
        let lab_view = self.running.lab_view;
        let lab = match is_live {
            true => lab_view.create_lab(lab_view.generation()).await,
            false => simulated_lab(PRESET).await.map(|driver| (Rc::new(driver), Mode::Simulated)),
        };
        let (driver, mode) =
            lab.ok_or_else(|| Failure::Unavailable(SIMULATOR_FAILED.to_owned()))?;
        let work = async { self.play(self.replay(record, &driver, mode).await?).await };
        driver.until_failure(work.map_err(Failure::Unavailable)).await
    }

    async fn play(&self, mut run: Run<LabDriver>) -> Result<(), String> {
        let Running { lab_view, player, countdown_s, .. } = self.running;
        let (mut due_ms, mut timeout_ms) = (0.0, None);
        loop {
            let is_behind = run.is_behind(&lab_view.playback.read_untracked());
            if is_behind {
                run.catch_up().await?;
                self.running.system.set(run.system().clone());
                continue;
            }
            let now_ms = uptime_ms();
            if now_ms < due_ms && !player.read_untracked().is_urgent() {
                self.sleep(due_ms - now_ms).await;
                continue;
            }
            if document().hidden() {
                player.update(Player::leave);
            }
            let next = player.write().next(run.system());
            timeout_ms = (next == Some(Move::TimeOut))
                .then(|| timeout_ms.unwrap_or(now_ms + VOTE_TIMEOUT_S as f64 * 1_000.0));
            let left_ms = timeout_ms.map(|at_ms| at_ms - now_ms).filter(|ms| *ms > 0.0);
            countdown_s.set(left_ms.map(|ms| (ms / 1_000.0).ceil() as u64));
            match next {
                // A transfer's request can time out while the run is stopped.
                None => {
                    if let Either::Right((result, _)) =
                        select(self.changed.notified(), pin!(run.listen())).await
                    {
                        result?;
                    }
                }
                Some(_) if left_ms.is_some() => self.sleep(TICK_MS).await,
                Some(next) => {
                    let is_replay = player.read_untracked().is_replaying();
                    due_ms = now_ms + if is_replay { REPLAY_BEAT_MS } else { BEAT_MS };
                    run.perform(next).await?;
                    // The report must not announce an expiry while the lease is still draining.
                    while untrack(|| lab_view.is_playing()) {
                        self.sleep(TICK_MS).await;
                        due_ms = due_ms.max(uptime_ms() + TICK_MS);
                    }
                    player.update(|player| player.finish(next, run.system()));
                    self.running.system.set(run.system().clone());
                }
            }
        }
    }

    /// Makes the moves of `record` out of sight, and then shows the lab.
    async fn replay(
        &self,
        record: &Record,
        driver: &Rc<LabDriver>,
        mode: Mode,
    ) -> Result<Run<LabDriver>, String> {
        let lab_view = self.running.lab_view;
        let connection = lab_view.connect(Rc::clone(driver));
        driver.set_fast_forward(true);
        let run = Run::start(record, Rc::clone(driver)).await?;
        driver.set_fast_forward(false);
        lab_view.replace_log(record.design.playback());
        lab_view.show(connection, mode);
        lab_view.jump(usize::MAX);
        self.running.drawn.set(record.design);
        self.running.system.set(run.system().clone());
        Ok(run)
    }

    /// A press or a new event ends the sleep.
    async fn sleep(&self, ms: f64) {
        select(TimeoutFuture::new(ms.ceil() as u32), self.changed.notified()).await;
    }
}
