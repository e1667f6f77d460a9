//! What the faults do to a database's connections. A job's [`database`](crate::job) module has the rules.
//!
//! Invariant: between two moves, each transaction of a database that is up belongs to a job, or to a request
//! in flight.

use protocol::object::Request;
use protocol::trace::ObjectRecord;
use sql::{Database, Transaction};

use super::Move;
use super::objects::Id;
use super::system::{START_MS, State, System};
use crate::PlanChange;

impl System<'_> {
    pub(super) fn database(&self, state: &State) -> Option<&Database> {
        match &self.objects.get(state.objects[self.database_node?]).record {
            Some(ObjectRecord::Database(database)) => Some(database),
            _ => None,
        }
    }

    fn transactions(&self, state: &State) -> &[Transaction] {
        self.database(state).map_or(&[], |database| &database.transactions)
    }

    pub(super) fn has_locks(&self, state: &State) -> bool {
        self.transactions(state).iter().any(Transaction::has_locks)
    }

    /// Whether the client has a suspended autocommit statement. If that is its first request, its job
    /// doesn't count as working yet.
    pub(super) fn has_begun(&self, state: &State, client: usize) -> bool {
        let mut all = self.transactions(state).iter();
        all.any(|it| it.is_implicit && it.connection.client == self.name(client))
    }

    /// The client whose lock this client's statement waits for.
    pub(super) fn blocker(&self, state: &State, client: usize) -> Option<&str> {
        let mut own =
            self.transactions(state).iter().filter(|it| it.connection.client == self.name(client));
        own.find_map(|it| Some(it.blocker()?.client.as_str()))
    }

    /// Whether a request is part of a transaction that has locks, which stay while it is in flight.
    pub(super) fn keeps_locks(&self, state: &State, request: Id) -> bool {
        let Some((client, Some(number))) = self.objects.request(request).1.connection() else {
            return false;
        };
        self.transactions(state).iter().any(|it| it.is(client.as_str(), number) && it.has_locks())
    }

    /// Whether a request to a database could do nothing by arriving late, because its connection then closes.
    pub(super) fn is_void(&self, state: &State, request: Id) -> bool {
        match &self.objects.request(request).1 {
            Request::Execute(execute) if execute.transaction.is_none() => false,
            other => other.connection().is_some() && !self.keeps_locks(state, request),
        }
    }

    /// The drop of each request in flight that keeps locks.
    pub(super) fn drops(&self, state: &State) -> Vec<Move> {
        let held = self.network.held(state.held).iter().zip(0..);
        held.filter(|(it, _)| self.keeps_locks(state, **it)).map(|it| Move::Drop(it.1)).collect()
    }

    /// The changes to the plan of the client's next statement that can make a difference. Its order is
    /// chosen before its stall.
    pub(super) fn plans(
        &mut self,
        state: &State,
        client: usize,
    ) -> Result<Vec<PlanChange>, String> {
        if self.database_node.is_none_or(|node| state.is_down(node)) {
            return Ok(Vec::new());
        }
        let request = self.next_request(state, client)?.map(|it| &self.objects.request(it).1);
        let (Some(Request::Query(own) | Request::Execute(own)), Some(database)) =
            (request, self.database(state))
        else {
            return Ok(Vec::new());
        };
        let all = self.code.model.sql.queries.iter().map(|query| &*query.statement);
        let (connection, now_ms) =
            ((own.client.as_str(), own.transaction), START_MS + state.now_ms);
        let choices = database
            .choices(connection, (&own.statement, &own.parameters), all, now_ms.cast_signed())
            .unwrap_or_default();
        let orders = choices.rotations.into_iter().filter(|_| own.plan.is_default());
        let stalls = choices.stalls.into_iter().filter(|_| own.plan.stall.is_none());
        Ok(stalls.map(PlanChange::Stall).chain(orders.map(PlanChange::Reorder)).collect())
    }

    /// Rolls back what no job and no request has a connection for. `failed` is a client that has just given
    /// up on its request.
    pub(super) fn close_connections(
        &mut self,
        state: &mut State,
        failed: Option<usize>,
    ) -> Result<(), String> {
        let is_due = |node: &usize| !state.is_down(*node) && !self.transactions(state).is_empty();
        let Some(node) = self.database_node.filter(is_due) else { return Ok(()) };
        for client in 0..self.n_clients() {
            let held = self.network.held(state.held).iter().map(|it| &self.objects.request(*it).1);
            let (interpreter, job) = self.job(state, client);
            let disconnect = interpreter.disconnect(job, held, failed == Some(client));
            if self.transactions(state).iter().any(|it| disconnect.closes(it)) {
                let to = &self.objects.nodes[node];
                let request = self.objects.add_request(to, Request::Disconnect(disconnect))?;
                state.objects[node] = self.objects.handle(state.objects[node], request)?.0;
            }
        }
        Ok(())
    }
}
