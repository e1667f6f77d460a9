//! Telling the lab: the object's events travel to the lab's log, at least once.
//!
//! Invariant: one call at a time. A request whose events are in a call that is under way
//! waits for that call; everything that was written meanwhile goes with the next one, in
//! one batch. Whoever wakes first deals with the outcome, so that a caller who goes away
//! takes nothing with it.
//!
//! A lab that cannot be reached delays nobody: the answer goes out, and the events are
//! sent again with the next request, or when the alarm rings for it.

use futures_util::FutureExt as _;
use futures_util::future::{LocalBoxFuture, Shared};
use protocol::object::Addressed;

use crate::bindings::LABS;
use crate::calls::{Heard, call};
use crate::clock::now_ms;
use crate::lab::terms::LAB_GONE;
use crate::object_report::{LabAnswer, ObjectReport};
use crate::problem::Problem;
use crate::shell::stored_object::StoredObject;
use crate::usage::Used;

use super::Shell;

/// The first pause before the lab is tried again, in ms; it doubles up to the longest.
const RETRY_FIRST_MS: u64 = 2_000;
const RETRY_LONGEST_MS: u64 = 300_000;

/// A call to the lab that is under way.
#[derive(Clone)]
pub(crate) struct LabCall {
    call: Shared<LocalBoxFuture<'static, Heard>>,
    /// The last batch in it.
    ordinal: u64,
    /// How often the lab had woken the object when it began.
    n_wakes: u64,
    used: Used,
    is_in_use: bool,
}

impl<M: Addressed + 'static> Shell<M> {
    /// Waits until the lab has everything up to a batch, or until it could not be reached.
    /// The only error is that there is no such lab any more.
    pub(crate) async fn tell_lab(&self, ordinal: u64) -> Result<(), Problem> {
        let mut has_tried = false;
        loop {
            let Some(lab_call) = self.next_lab_call(ordinal, &mut has_tried)? else {
                return Ok(());
            };
            let heard = lab_call.call.clone().await;
            if self.land(&lab_call, &heard)? {
                self.forget().await?;
                return Err(Problem::UnknownLab);
            }
        }
    }

    /// What the object leaves to its caller: see [`StoredObject::leave`].
    pub(super) fn leave(
        &self,
        stored: &mut StoredObject<M>,
        came_with: Option<u64>,
    ) -> ObjectReport {
        stored.used.awake_ms += self.awake.take_ms();
        stored.leave(came_with)
    }

    /// The call to wait for: the one under way, or a new one, once.
    fn next_lab_call(
        &self,
        ordinal: u64,
        has_tried: &mut bool,
    ) -> Result<Option<LabCall>, Problem> {
        let under_way = self.lab_call.borrow().clone();
        self.with_stored(|stored| {
            let is_told = stored.unsent.has_sent(ordinal);
            let now_ms = now_ms();
            let is_silent = now_ms > stored.lab_heard_ms + self.touch_every_ms
                || stored.is_in_use && now_ms > stored.use_told_ms + self.touch_every_ms;
            if is_told && (under_way.is_some() || !is_silent) {
                return Ok(None);
            }
            if under_way.is_some() {
                return Ok(under_way);
            }
            if core::mem::replace(has_tried, true) && stored.n_failures > 0 {
                return Ok(None);
            }
            let (events, last) = stored.unsent.next_call();
            stored.used.awake_ms += self.awake.take_ms();
            let (used, is_in_use) = stored.take_used();
            let report = ObjectReport {
                node: stored.host.node().to_string(),
                events: Some(events),
                usage: used,
                is_in_use,
            };
            let body = serde_json::to_string(&report)?;
            let (env, lab) = (self.env.clone(), stored.lab.clone());
            let call = async move { call(&env, LABS, &lab, "report", &body).await };
            let (call, n_wakes) = (call.boxed_local().shared(), stored.n_wakes);
            let lab_call = LabCall { call, ordinal: last, n_wakes, used, is_in_use };
            *self.lab_call.borrow_mut() = Some(lab_call.clone());
            Ok(Some(lab_call))
        })
    }

    /// Takes in how a call ended, if nobody has yet. `true`: the lab is gone.
    fn land(&self, lab_call: &LabCall, heard: &Heard) -> Result<bool, Problem> {
        let is_same = |one: &LabCall| one.call.ptr_eq(&lab_call.call);
        let is_current = self.lab_call.borrow().as_ref().is_some_and(is_same);
        if !is_current {
            return Ok(false);
        }
        *self.lab_call.borrow_mut() = None;
        self.with_stored(|stored| {
            let now_ms = now_ms();
            match heard {
                Heard::Answer { status: 200, text } => {
                    let answer: LabAnswer = serde_json::from_str(text)?;
                    stored.unsent.acknowledge(lab_call.ordinal);
                    stored.lab_heard_ms = now_ms;
                    stored.lab_answer = answer;
                    stored.n_failures = 0;
                    stored.retry_at_ms = None;
                    if lab_call.is_in_use {
                        stored.use_told_ms = now_ms;
                    }
                    if answer.is_at_rest && lab_call.n_wakes == stored.n_wakes {
                        self.or_end(stored.take_alarm_back(&self.state))?;
                    }
                }
                Heard::Answer { status: LAB_GONE, .. } => return Ok(true),
                _ => {
                    worker::console_warn!("the lab did not answer: {heard:?}");
                    stored.used += lab_call.used;
                    stored.is_in_use |= lab_call.is_in_use;
                    let pause_ms = RETRY_FIRST_MS << stored.n_failures.min(8);
                    stored.n_failures += 1;
                    stored.retry_at_ms = Some(now_ms + pause_ms.min(RETRY_LONGEST_MS));
                    stored.write_alarm(&self.state)?;
                }
            }
            Ok(false)
        })
    }
}
