//! Faults of a lease's holder: a pause, a stale token and a lost response.

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{ExperimentKind, TraceKind};

use super::experiment::SideEffect;
use super::ledger::{DEBIT, DEPOSIT, Ledger};
use super::protected::{Protected, acquire};
use super::{Experiment, Lab, WAIT_MAX_MS};
use crate::engine::job::Operation;
use crate::engine::job::controller;
use crate::playback::{Client, Lease, Object, State};

pub(super) fn faults(lab: &Lab<'_>) -> Vec<Experiment> {
    let authority = lab.healthy(ObjectKind::Lease).next();
    let mut faults = Vec::new();
    if let Some(lease) = authority.and_then(|authority| Situation::new(lab, authority)) {
        faults.extend(
            [lease.pause(), lease.stale_token(), lease.lost_response()].into_iter().flatten(),
        );
    }
    let crashed = lab.healthy(ObjectKind::Resource).next().or(authority);
    faults.extend(crashed.map(|object| lab.crash(object)));
    faults
}

/// A lease, and the two clients that an experiment gives it to in turn.
struct Situation<'a> {
    lab: &'a Lab<'a>,
    node: &'a NodeId,
    lease: &'a Lease,
    /// The client with the latest grant, or else the one that will acquire the lease.
    holder: NodeId,
    successor: Option<NodeId>,
    /// A client that can start a call. One that has yet to write in a lesson's code cannot.
    idle: Option<NodeId>,
    is_held: bool,
    /// Whether `holder` can get a grant, or has one whose token it knows.
    is_available: bool,
    /// `None` if a holder could not work on it.
    protected: Option<Protected<'a>>,
}

impl<'a> Situation<'a> {
    fn new(lab: &'a Lab<'a>, authority: &'a Object) -> Option<Self> {
        let (node, State::Lease(lease)) = (&authority.node, &authority.state) else { return None };
        let now_ms = lab.state.clocks.time_ms(node, lab.now_ms);
        let current = lease.holder_at(now_ms).cloned().map(NodeId::Client);
        let knows_token = |holder| tokens_of(lab, holder, node).any(|token| token == lease.token);
        let is_available = current.as_ref().is_none_or(knows_token)
            && lease.waiters.is_empty()
            && lease.delayed_until_ms.is_none_or(|until_ms| until_ms <= now_ms);
        let is_held = current.is_some();
        let believer = lab.clients().find(|client| token_of(client, node) == Some(lease.token));
        let next_token = if authority.is_on("keep_token") { lease.token + 1 } else { 1 };
        let protected = Protected::find(lab, node, next_token);
        // The code on screen cannot take the lock and skip its work.
        if protected.is_none() && lab.listed_with(Operation::Write).is_some() {
            return None;
        }
        let listed = protected.as_ref().and_then(Protected::ledger).filter(|it| it.is_listed());
        let is_idle =
            |client: &NodeId| listed.is_none_or(|it| it.unfinished_stage(client).is_none());
        let idle = lab.client_where(is_idle);
        let holder = current.or(believer.map(|client| client.node.clone())).or(idle.clone())?;
        let successor = lab.client_where(|client| *client != holder && is_idle(client));
        Some(Self { lab, node, lease, holder, successor, idle, is_held, is_available, protected })
    }

    fn holder_is_paused(&self) -> bool {
        let holder = self.lab.state.client(&self.holder);
        holder.is_some_and(|holder| holder.is_paused() && token_of(holder, self.node).is_some())
    }

    /// Ends the call that `client` is in, so that it can acquire the lease again. A lesson's code runs
    /// its remaining requests. Any other client only releases a lease that it holds.
    fn end_call(&self, experiment: &mut Experiment, client: &NodeId) {
        let n_turns = experiment.turns.len();
        let mut releases = self.is_held && *client == self.holder;
        if let Some(ledger) = self.ledger().filter(|ledger| ledger.is_listed()) {
            if let Some(stage) = ledger.unfinished_stage(client) {
                ledger.finish(experiment, client, stage);
            }
            releases |= tokens_of(self.lab, client, self.node).next().is_some()
                && ledger.next_stage(client).is_some();
        }
        let name = self.node.name();
        match self.lab.job_of(client) {
            Some(job) if job.is_working => {
                experiment.wake(client);
                experiment.push(controller::step(client.name()));
            }
            // A job forgets its token when it starts over, even if its release has failed.
            Some(_)
                if releases && let Some(token) = tokens_of(self.lab, client, self.node).next() =>
            {
                experiment.send(client, format!("release {name} token={token}"));
            }
            _ if releases => experiment.send(client, format!("release {name}")),
            _ => {}
        }
        if experiment.turns.len() > n_turns {
            experiment.side_effects.push(SideEffect::EndsCall(client.clone()));
        }
    }

    fn ledger(&self) -> Option<&Ledger<'a>> {
        self.protected.as_ref()?.ledger()
    }

    /// Lets the lease expire while its holder is paused in the middle of its work, and hands it to
    /// the successor. Returns the experiment and its description.
    fn takeover(&self) -> Option<(Experiment, String)> {
        let successor = self.successor.as_ref().filter(|_| self.is_available)?;
        let (mut experiment, name) = (self.lab.begin(), self.node.name());
        let holds_time = self.lab.script.holds_time;
        let left_ms = self.lease.expires_at_ms.saturating_sub(self.lab.now_ms);
        let is_long = !holds_time && self.lease.ttl_ms.max(left_ms) > WAIT_MAX_MS;
        let keeps_grant = self.holder_is_paused()
            && !(self.is_held && is_long)
            && self.protected.as_ref().is_none_or(|protected| protected.has_begun(&self.holder));
        self.end_call(&mut experiment, successor);
        if !keeps_grant {
            self.end_call(&mut experiment, &self.holder);
            experiment.expiring = Some(match &self.protected {
                Some(protected) => protected.begin(&mut experiment, &self.holder, DEBIT),
                None => acquire(&mut experiment, &self.holder, self.node),
            });
            experiment.pause(&self.holder);
        }
        if !keeps_grant || self.is_held {
            experiment.push(format!("wait until {name} expires"));
        }
        let mut work = String::new();
        if let Some(protected) = &self.protected {
            protected.update(&mut experiment, successor)?;
            work = format!(" and {}", protected.work());
        } else {
            acquire(&mut experiment, successor, self.node);
        }
        let lease = if holds_time { "the lease" } else { "a short lease" };
        let how = match (keeps_grant, &self.protected) {
            (true, _) => "stays paused".to_owned(),
            (false, Some(Protected::Ledger(_))) => format!("takes {lease}, reads and pauses"),
            (false, _) => format!("takes {lease} and pauses"),
        };
        let (holder, successor) = (self.holder.name(), successor.name());
        Some((experiment, format!("{holder} {how}. {successor} takes over{work}.")))
    }

    fn pause(&self) -> Option<Experiment> {
        let (experiment, description) = self.takeover().filter(|_| !self.holder_is_paused())?;
        Some(experiment.promising(
            ExperimentKind::Pause,
            format!("Pause {} until it is replaced", self.holder.name()),
            description,
        ))
    }

    fn stale_token(&self) -> Option<Experiment> {
        // Code that renews first never writes with its old token.
        let protected =
            self.protected.as_ref().filter(|_| self.lab.listed_with(Operation::Renew).is_none())?;
        let stale = self.lab.clients().find(|client| {
            token_of(client, self.node).is_some_and(|token| token < self.lease.token)
                && protected.has_begun(&client.node)
        });
        if let Some(client) = stale {
            return protected.finish_late(self.lab.begin(), &client.node, String::new());
        }
        let (experiment, description) = self.takeover()?;
        protected.finish_late(experiment, &self.holder, description + " ")
    }

    fn lost_response(&self) -> Option<Experiment> {
        let ledger = self.ledger()?;
        if !self.is_available || ledger.opening_spends_token() {
            return None;
        }
        let mut experiment = self.lab.begin();
        let writer = if self.is_held { &self.holder } else { self.idle.as_ref()? };
        let keeps_grant = self.is_held && ledger.admits(self.lease.token);
        let (amount, from) = match (ledger.is_listed(), ledger.unfinished_stage(writer)) {
            (true, Some(stage)) if keeps_grant => (DEBIT, stage),
            (false, _) if keeps_grant => (DEPOSIT, Operation::Claim),
            _ => {
                self.end_call(&mut experiment, writer);
                (DEPOSIT, Operation::Acquire)
            }
        };
        let (routine, id) = (ledger.retrying_routine(), experiment.next_key());
        let update = ledger.update(&routine, writer, amount, from, &id);
        let update = ledger.begin(&mut experiment, writer, update);
        let retry = experiment.lose_response(update);
        let description = format!("{} writes, gets no response, and {retry}.", writer.name());
        Some(experiment.promising(ExperimentKind::LostResponse, "Lose a response", description))
    }
}

/// The token with which `client` believes that it holds `lease`.
pub(super) fn token_of(client: &Client, lease: &NodeId) -> Option<u64> {
    client.beliefs.iter().find(|belief| belief.lease == *lease).map(|belief| belief.token.get())
}

/// The tokens for `lease` that `client` has received, latest first.
fn tokens_of(lab: &Lab<'_>, client: &NodeId, lease: &NodeId) -> impl Iterator<Item = u64> {
    lab.log.events().rev().filter_map(move |event| match &event.kind {
        TraceKind::BeliefGained { lease: gained, token, .. }
            if event.node == *client && gained == lease =>
        {
            Some(token.get())
        }
        _ => None,
    })
}
