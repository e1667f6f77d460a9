//! Faults of a lease's holder: a pause, a stale token and a lost response.

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::TraceKind;

use super::protected::{Protected, Write};
use super::{Experiment, Lab, WAIT_MAX_MS};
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
    /// `None` if a fault affects it.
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
        let protected = Protected::find(lab);
        Some(Self { lab, node, lease, holder, successor, is_held, is_available, protected })
    }

    fn holder_is_paused(&self) -> bool {
        let holder = self.lab.state.client(&self.holder);
        holder.is_some_and(|holder| holder.is_paused() && token_of(holder, self.node).is_some())
    }

    /// Lets the lease expire while its holder is paused, and hands it to the successor. Returns
    /// the experiment, and how the holder comes to be paused.
    fn takeover(&self) -> Option<(Experiment, &'static str)> {
        if !self.is_available {
            return None;
        }
        let (mut experiment, name) = (self.lab.begin(), self.node.name());
        let is_long = self.lease.ttl_ms > WAIT_MAX_MS
            || self.lease.expires_at_ms > self.lab.now_ms + WAIT_MAX_MS;
        let keeps_grant = self.holder_is_paused() && !(self.is_held && is_long);
        let how = match (keeps_grant, self.is_held) {
            (true, _) => "stays paused",
            (false, true) => "releases its lease, takes a 1-second one and pauses",
            (false, false) => "takes a 1-second lease and pauses",
        };
        if !keeps_grant {
            if self.is_held {
                experiment.send(&self.holder, format!("release {name}"));
            }
            experiment.send(&self.holder, format!("acquire {name} ttl=1s"));
            experiment.pause(&self.holder);
        }
        if !keeps_grant || self.is_held {
            experiment.push(format!("wait until {name} expires"));
        }
        experiment.send(&self.successor, format!("acquire {name} ttl=1h"));
        if let Some(protected) = &self.protected {
            protected.update(self.lab, &mut experiment, &self.successor, self.node)?;
        }
        Some((experiment, how))
    }

    fn pause(&self) -> Option<Experiment> {
        let (experiment, how) = self.takeover().filter(|_| !self.holder_is_paused())?;
        let (holder, successor) = (self.holder.name(), self.successor.name());
        let description =
            format!("{holder} {how}. The lease expires, and {successor} takes over the work.");
        Some(experiment.titled(format!("Pause {holder}"), description))
    }

    fn stale_token(&self) -> Option<Experiment> {
        let (protected, latest) = (self.protected.as_ref()?, self.lease.token);
        let stale = self.lab.clients().find_map(|client| {
            Some((client, token_of(client, self.node).filter(|token| *token < latest)?))
        });
        // A ledger that is yet to be added has seen no newer token.
        let stale = stale.filter(|_| !matches!(protected, Protected::Resource(_, None)));
        let (experiment, writer, description) = match stale {
            Some((client, token)) => {
                let text =
                    format!("{} token {token}. The lease is at token {latest}.", sends(client));
                (self.lab.begin(), &client.node, text)
            }
            None => {
                let (experiment, how) = self.takeover()?;
                let (holder, successor) = (self.holder.name(), self.successor.name());
                let text = format!(
                    "{holder} {how}. {successor} takes over. Then {holder} resumes and sends its old token."
                );
                (experiment, &self.holder, text)
            }
        };
        protected.update_late(self.lab, experiment, writer, self.node, description)
    }

    fn lost_response(&self) -> Option<Experiment> {
        let protected = self.protected.as_ref().filter(|_| self.is_available)?;
        let Protected::Resource(node, state) = protected else { return None };
        let mut experiment = self.lab.begin();
        let writer = match self.is_held {
            true => self.holder.clone(),
            false => self.lab.client(None)?,
        };
        if !self.is_held {
            experiment.send(&writer, format!("acquire {} ttl=1h", self.node.name()));
        }
        let write = Write::new(self.lab, node, *state, self.node);
        write.prepare(self.lab, &mut experiment, &writer);
        experiment.send_and_retry(&writer, format!("{} id={}", write.fresh(), self.lab.new_key()));
        let description = format!(
            "{} writes, gets no response, and retries with the same idempotency key.",
            writer.name()
        );
        Some(experiment.titled("Lose a response", description))
    }
}

/// The token with which `client` believes that it holds `lease`.
pub(super) fn token_of(client: &Client, lease: &NodeId) -> Option<u64> {
    client.beliefs.iter().find(|belief| belief.lease == *lease).map(|belief| belief.token.get())
}

/// The start of a sentence about a stale client's request.
pub(super) fn sends(client: &Client) -> String {
    format!("{} {}sends", client.node.name(), if client.is_paused() { "resumes and " } else { "" })
}
