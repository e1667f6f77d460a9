//! Faults of a lease's holder: a pause, a stale token and a lost response.

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::TraceKind;

use super::protected::Protected;
use super::{Experiment, Lab, WAIT_MAX_MS};
use crate::playback::verdict::Promise;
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
    successor: NodeId,
    is_held: bool,
    /// Whether `holder` can get a grant, or has one whose token it knows.
    is_available: bool,
    /// `None` if a holder could not work on it.
    protected: Option<Protected<'a>>,
}

impl<'a> Situation<'a> {
    fn new(lab: &'a Lab<'a>, authority: &'a Object) -> Option<Self> {
        let (node, State::Lease(lease)) = (&authority.node, &authority.state) else { return None };
        let current = lease.holder_at(lab.now_ms).cloned().map(NodeId::Client);
        let knows_token = |holder: &NodeId| {
            lab.log.events().rev().any(|event| {
                event.node == *holder
                    && matches!(&event.kind, TraceKind::BeliefGained { lease: gained, token, .. }
                        if gained == node && token.get() == lease.token)
            })
        };
        let is_available = current.as_ref().is_none_or(knows_token)
            && lease.waiters.is_empty()
            && lease.delayed_until_ms.is_none_or(|until_ms| until_ms < lab.now_ms);
        let is_held = current.is_some();
        let believer = lab.clients().find(|client| token_of(client, node) == Some(lease.token));
        let holder = current.or(believer.map(|client| client.node.clone())).or(lab.client(None))?;
        let successor = lab.client(Some(&holder))?;
        let next_token = if authority.is_on("keep_token") { lease.token + 1 } else { 1 };
        let protected = Protected::find(lab, node, next_token);
        Some(Self { lab, node, lease, holder, successor, is_held, is_available, protected })
    }

    fn holder_is_paused(&self) -> bool {
        let holder = self.lab.state.client(&self.holder);
        holder.is_some_and(|holder| holder.is_paused() && token_of(holder, self.node).is_some())
    }

    /// Gives `client` a new grant. If the lease is held, `client` must be its holder.
    fn reacquire(&self, experiment: &mut Experiment, client: &NodeId, ttl: &str) {
        if self.is_held {
            experiment.send(client, format!("release {}", self.node.name()));
        }
        self.acquire(experiment, client, ttl);
    }

    /// The request has an idempotency key, so that a retry gets the grant whose response was lost.
    fn acquire(&self, experiment: &mut Experiment, client: &NodeId, ttl: &str) {
        let (name, key) = (self.node.name(), self.lab.new_key());
        let request =
            format!("acquire {name} ttl={ttl} request={key}-{}", experiment.commands.len());
        experiment.require(client, request, "granted");
    }

    /// Lets the lease expire while its holder is paused in the middle of its work, and hands it to
    /// the successor. Returns the experiment and its description.
    fn takeover(&self) -> Option<(Experiment, String)> {
        if !self.is_available {
            return None;
        }
        let (mut experiment, name) = (self.lab.begin(), self.node.name());
        let is_long = self.lease.ttl_ms > WAIT_MAX_MS
            || self.lease.expires_at_ms > self.lab.now_ms + WAIT_MAX_MS;
        let keeps_grant = self.holder_is_paused()
            && !(self.is_held && is_long)
            && self.protected.as_ref().is_none_or(|protected| protected.has_begun(&self.holder));
        if !keeps_grant {
            self.reacquire(&mut experiment, &self.holder, "1s");
            if let Some(protected) = &self.protected {
                protected.begin(&mut experiment, &self.holder);
            }
            experiment.pause(&self.holder);
        }
        if !keeps_grant || self.is_held {
            experiment.push(format!("wait until {name} expires"));
        }
        self.acquire(&mut experiment, &self.successor, "1h");
        let mut work = String::new();
        if let Some(protected) = &self.protected {
            protected.update(&mut experiment, &self.successor)?;
            work = format!(" and {}", protected.work());
        }
        let how = match (keeps_grant, &self.protected) {
            (true, _) => "stays paused",
            (false, Some(Protected::Ledger(_))) => "takes a 1-second lease, reads and pauses",
            (false, _) => "takes a 1-second lease and pauses",
        };
        let (holder, successor) = (self.holder.name(), self.successor.name());
        Some((experiment, format!("{holder} {how}. {successor} takes over{work}.")))
    }

    fn pause(&self) -> Option<Experiment> {
        let (experiment, description) = self.takeover().filter(|_| !self.holder_is_paused())?;
        Some(experiment.promising(
            Promise::Pause,
            format!("Pause {}", self.holder.name()),
            description,
        ))
    }

    fn stale_token(&self) -> Option<Experiment> {
        let protected = self.protected.as_ref()?;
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
        let Protected::Ledger(ledger) = self.protected.as_ref()? else { return None };
        if !self.is_available || ledger.opening_spends_token() {
            return None;
        }
        let mut experiment = self.lab.begin();
        let writer = match self.is_held {
            true => self.holder.clone(),
            false => self.lab.client(None)?,
        };
        if !self.is_held || !ledger.admits(self.lease.token) {
            self.reacquire(&mut experiment, &writer, "1h");
        }
        ledger.read(&mut experiment, &writer);
        let write = format!("{} id={}", ledger.deposit(&writer), self.lab.new_key());
        experiment.send_and_retry(&writer, write);
        let description = format!(
            "{} writes, gets no response, and retries with the same idempotency key.",
            writer.name()
        );
        Some(experiment.promising(Promise::LostResponse, "Lose a response", description))
    }
}

/// The token with which `client` believes that it holds `lease`.
pub(super) fn token_of(client: &Client, lease: &NodeId) -> Option<u64> {
    client.beliefs.iter().find(|belief| belief.lease == *lease).map(|belief| belief.token.get())
}
