//! The run's side of [held time](protocol::control::HoldTime): holds the clocks, and skips ahead.
//!
//! Invariant: latency never decides which side of a skip a request is on. A skip first waits for the
//! open requests, and it stops wherever a delayed message is due.

use std::rc::Rc;

use protocol::control::{HeldClocks, HoldTime, can_hold};
use protocol::ids::{NodeId, ObjectKind};
use protocol::sorted::SortedMap;
use protocol::trace::{ObjectRecord, TraceEvent};

use super::Runner;
use super::checks::LOG_POLL_MS;
use super::flight::InFlightRequest;
use super::held_delays::ObjectFaults;
use crate::Expectation;
use crate::driver::Driver;

#[derive(Debug, Default)]
pub(super) struct HeldTime {
    pub(super) start_ms: u64,
    pub(super) now_ms: u64,
    /// The time that each held object has confirmed.
    objects_ms: SortedMap<NodeId, u64>,
    pub(super) faults: ObjectFaults,
}

impl HeldTime {
    /// Returns `None` if the run in `log` is on real time.
    pub(super) fn restore(log: &[TraceEvent]) -> Option<Self> {
        let (mut clocks, mut faults) = (HeldClocks::default(), ObjectFaults::default());
        for event in log {
            clocks.observe(event);
            faults.replay(event);
        }
        let objects = clocks.objects().filter_map(|it| Some((it.clone(), clocks.held_ms(it)?)));
        let first = log.iter().find(|it| it.node == NodeId::Lab && it.kind.is_time_marker())?;
        Some(Self {
            start_ms: first.at_ms,
            now_ms: clocks.run_ms()?,
            objects_ms: objects.collect(),
            faults,
        })
    }
}

impl<D: Driver + 'static> Runner<D> {
    /// The time by which leases are measured: held, or else real.
    pub(super) fn time_ms(&self) -> u64 {
        self.held.as_ref().map_or_else(|| self.driver.now_ms(), |held| held.now_ms)
    }

    /// Holds the clocks of the clients and the initial objects, if the script asks for that.
    pub(super) async fn begin_held_time(&mut self) -> Result<(), String> {
        if !self.script.holds_time {
            return Ok(());
        }
        let now_ms = self.time_ms();
        self.held.get_or_insert_with(|| HeldTime { start_ms: now_ms, ..HeldTime::default() });
        self.advance_clients(now_ms);
        self.log_time_marker(now_ms).await?;
        for object in self.script.initial_objects(&self.variant).cloned().collect::<Vec<_>>() {
            self.sync_clock(&object).await?;
        }
        Ok(())
    }

    /// Advances the run's own time, if it is held and `at_ms` is later.
    pub(super) fn advance_clients(&mut self, at_ms: u64) {
        let Some(held) = &mut self.held else { return };
        held.now_ms = held.now_ms.max(at_ms);
        self.clients.values_mut().for_each(|client| client.hold_time(held.now_ms));
    }

    /// Brings an object's clock to the run's held time, before the object is used.
    pub(super) async fn sync_clock(&mut self, object: &NodeId) -> Result<(), String> {
        let is_behind = |held: &HeldTime| held.objects_ms.get(object) < Some(&held.now_ms);
        if object.object_kind().is_some_and(can_hold) && self.held.as_ref().is_some_and(is_behind) {
            // A step's marker must precede the object's events.
            self.flush(None).await?;
            self.advance_object(object, self.time_ms()).await?;
        }
        Ok(())
    }

    async fn advance_object(&mut self, object: &NodeId, at_ms: u64) -> Result<(), String> {
        let driver = Rc::clone(&self.driver);
        let reply = self.while_polling(driver.hold_time(object, HoldTime::new(at_ms))).await?;
        if let Some(held) = &mut self.held {
            held.objects_ms.insert(object.clone(), reply.held_at_ms);
        }
        Ok(())
    }

    /// Advances every held clock to `until_ms`.
    pub(super) async fn skip_to(&mut self, until_ms: u64) -> Result<(), String> {
        if until_ms > HoldTime::MAX_MS {
            return Err("this would skip past the year 9999: use a shorter duration".to_owned());
        }
        while self.time_ms() < until_ms {
            self.settle().await?;
            let at_ms = self.next_arrival_ms().map_or(until_ms, |due_ms| due_ms.min(until_ms));
            self.log_time_marker(at_ms).await?;
            let mut objects: Vec<_> =
                self.held.iter().flat_map(|it| it.objects_ms.keys()).cloned().collect();
            // The log gets the expiries in their order, and ties in the script's.
            let position = |object: &NodeId| {
                self.script.declarations.objects.iter().position(|it| it == object)
            };
            objects.sort_by_key(|object| (self.deadline_ms(object), position(object)));
            for object in objects {
                self.advance_object(&object, at_ms).await?;
            }
            // This releases the delayed messages, so it comes last.
            self.advance_clients(at_ms);
            self.settle().await?;
        }
        Ok(())
    }

    /// Waits for the open requests, and reads their events. A transaction or a slow store can keep a
    /// request open for as long as the script wants, so those are left alone.
    pub(super) async fn settle(&mut self) -> Result<(), String> {
        let time_ms = self.time_ms();
        let is_brief = |request: &InFlightRequest| {
            request.is_open(time_ms)
                && request.sent.to.object_kind() != Some(ObjectKind::Transaction)
                && request.delay.is_some_and(|delay| !delay.has_slow_store)
        };
        self.poll_until(|runner| !runner.in_flight.iter().any(is_brief)).await;
        self.read_log().await
    }

    /// When the next delayed request or response arrives.
    fn next_arrival_ms(&self) -> Option<u64> {
        let delays = self.in_flight.iter().filter_map(|request| request.delay);
        let arrivals_ms = delays.flat_map(|delay| [delay.request_at_ms, delay.response_at_ms]);
        arrivals_ms.filter(|at_ms| *at_ms > self.time_ms()).min()
    }

    /// The next held time at which `object` may change without a new command. `None` on real time.
    pub(super) async fn held_deadline_ms(
        &mut self,
        object: &NodeId,
    ) -> Result<Option<u64>, String> {
        if self.held.is_none() {
            return Ok(None);
        }
        self.settle().await?;
        Ok(self.deadline_ms(object).into_iter().chain(self.next_arrival_ms()).min())
    }

    /// Waits before a client polls again. Held time skips the polls before `due_ms`, which would all
    /// get the same response.
    pub(super) async fn back_off(
        &mut self,
        due_ms: Option<u64>,
        real_ms: u64,
    ) -> Result<(), String> {
        match due_ms.filter(|due_ms| self.held.is_some() && *due_ms > self.time_ms()) {
            Some(due_ms) => self.skip_to(due_ms).await?,
            None => self.sleep(real_ms).await,
        }
        Ok(())
    }

    /// Skips from one of the object's deadlines to the next, until `expectation` is met.
    pub(super) async fn skip_until(
        &mut self,
        object: &NodeId,
        expectation: &Expectation,
    ) -> Result<(), String> {
        while let Some(due_ms) = self.held_deadline_ms(object).await?
            && !self.compare(expectation).0
        {
            self.skip_to(due_ms).await?;
        }
        Ok(())
    }

    /// Skips `ms`. Work that runs on real time first gets up to that long to finish.
    pub(super) async fn wait_held(&mut self, ms: u64) -> Result<(), String> {
        let deadline_ms = self.driver.now_ms() + ms;
        self.settle().await?;
        while self.has_real_work()
            && let left_ms @ 1.. = deadline_ms.saturating_sub(self.driver.now_ms())
        {
            // Backs off, so that a wait of hours takes hundreds of polls.
            self.sleep(left_ms.min(LOG_POLL_MS.max((ms - left_ms) / 50))).await;
            self.read_log().await?;
        }
        self.skip_to(self.time_ms() + ms).await
    }

    /// Whether a request, a transaction or a shard's batch is unfinished.
    fn has_real_work(&self) -> bool {
        let is_busy = |object: &NodeId| match self.log.record(object) {
            Some(ObjectRecord::Transaction(record)) => {
                !record.legs.is_empty() && !record.phase.is_over()
            }
            Some(ObjectRecord::Account(record)) => record.in_doubt().next().is_some(),
            _ => self.log.is_working(object),
        };
        self.in_flight.iter().any(|request| request.is_open(self.time_ms()))
            || self.script.declarations.objects.iter().any(is_busy)
    }
}
