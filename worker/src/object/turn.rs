//! Persists a turn and carries out its effects, whichever input caused it.

use std::rc::Rc;

use protocol::host::Turn;
use protocol::object::ObjectType;
use protocol::trace::MessageId;

use crate::object::instance::MachineObject;
use crate::object::lifecycle::HAS_EXTERNAL_DATA;
use crate::object::stored_object::StoredObject;
use crate::problem::Problem;
use crate::runtime::clock::now_ms;
use crate::storage::external;

impl<M: ObjectType + 'static> MachineObject<M> {
    /// Persists a turn, and returns the ordinal of the last event batch.
    pub(super) fn persist(
        &self,
        stored: &mut StoredObject<M>,
        turn: &Turn<M>,
    ) -> Result<u64, Problem> {
        self.mark_crashing(turn);
        self.abort_on_error(stored.write(&self.state, turn, &[]))
    }

    /// If the turn crashes, blocks new turns until the object restarts.
    pub(super) fn mark_crashing(&self, turn: &Turn<M>) {
        if turn.crash.is_some() {
            self.is_crashing.set(true);
        }
    }

    /// Carries out a persisted turn: runs its deferred steps, crashes if it must, flushes events,
    /// wakes waiting callers and sends messages. Returns the turn's own reply.
    pub(super) async fn complete_turn(
        self: &Rc<Self>,
        mut turn: Turn<M>,
        mut ordinal: u64,
        request: Option<&MessageId>,
    ) -> Result<Option<M::Reply>, Problem> {
        let _awake = self.awake.guard();
        let mut reply = None;
        while let Some((delay_ms, input)) = turn.deferred.take() {
            // The first half is persisted and visible to other requests, so log it and release its
            // replies now.
            self.report_to_lab(ordinal).await?;
            self.in_flight.resolve(std::mem::take(&mut turn.answers));
            reply = reply.or(turn.reply.take());
            self.inject_store_delay(delay_ms).await;
            let input = self.query_external_store(input).await?;
            (turn, ordinal) = self.with_running(|stored| {
                let turn = stored.host.deferred(now_ms(), request, input);
                let ordinal = self.persist(stored, &turn)?;
                Ok((turn, ordinal))
            })?;
        }
        match turn.crash {
            Some(point) => self.crash(point, &turn).await?,
            // The events are piggybacked on the outgoing messages.
            None if self.messages_carry_events(&turn)? => {}
            None => self.report_to_lab(ordinal).await?,
        }
        self.in_flight.resolve(turn.answers);
        self.send_ready();
        self.persist_if_idle()?;
        Ok(turn.reply.or(reply))
    }

    /// If the input needs D1 or R2, runs its statement and adds the result to the input.
    async fn query_external_store(&self, input: M::Input) -> Result<M::Input, Problem> {
        let Some(statement) = M::store_query(&input) else { return Ok(input) };
        if self.with_stored(|stored| Ok(stored.host.machine().is_superseded(&input)))? {
            return Ok(input);
        }
        let generation = self.generation.get();
        let owner = self.with_stored(|stored| Ok(stored.owner()))?;
        // Set the marker before the write, so that deletion cannot miss external data.
        self.state.storage().put(HAS_EXTERNAL_DATA, true).await?;
        let result = external::execute(&self.env, &owner, statement).await;
        if generation != self.generation.get() {
            // The lab was deleted during the call, so the write may have landed after the cleanup.
            external::delete(&self.env, &owner).await.map_err(Problem::Internal)?;
            return Err(Problem::UnknownLab);
        }
        Ok(M::with_store_response(input, result))
    }

    /// Whether the turn sends messages right now that can carry all of its events.
    fn messages_carry_events(&self, turn: &Turn<M>) -> Result<bool, Problem> {
        self.with_stored(|stored| {
            Ok(turn.only_sends() && stored.host.sends_immediately(now_ms(), turn))
        })
    }

    /// Persists the state machine's volatile state once nothing is in flight. The runtime may evict
    /// an idle object, and eviction must not change an outcome.
    pub(super) fn persist_if_idle(&self) -> Result<(), Problem> {
        if self.is_crashing() || self.in_flight.is_busy() {
            return Ok(());
        }
        self.with_stored(|stored| {
            if stored.host.save_memory() {
                self.abort_on_error(stored.flush(&self.state))
            } else {
                Ok(())
            }
        })
    }
}
