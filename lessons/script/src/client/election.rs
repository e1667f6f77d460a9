//! The candidate's side of Kubernetes-style leader election.
//!
//! No authority grants the lease. A candidate treats it as free once it has not changed for its
//! duration, by the candidate's own clock. The first to write its name by compare-and-swap leads.

use protocol::apiserver::{ApiserverReply, GetLease, Lease, LeaseSpec, PutLease};
use protocol::ids::{FencingToken, Label, Name, NodeId, ObjectKind, Value};
use protocol::object::Request;
use protocol::trace::TraceKind;

use super::{Belief, Client, KeyRead};

/// A candidate's cached copy of a lease.
#[derive(Clone, Debug)]
pub(super) struct ObservedLease {
    lease: Lease,
    /// When the candidate last saw the version change.
    changed_at_ms: u64,
}

impl ObservedLease {
    /// Until when the lease may be held, by the candidate's monotonic clock.
    fn expiry_ms(&self) -> u64 {
        self.changed_at_ms + self.lease.duration_ms()
    }
}

/// A candidate's next action after reading the lease.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Move {
    /// Send this request to acquire or renew the lease.
    Request(Box<Request>),
    /// Remain a follower, because another candidate's lease has not expired.
    Follows,
}

impl Client {
    /// The first request of an attempt. A leader whose lease has not expired renews it directly.
    /// Any other candidate reads the lease first.
    pub fn election_request(&self, now_ms: u64, name: &Name, duration_s: u32) -> Request {
        match self.elections.get(name) {
            Some(observed)
                if self.is_holder(&observed.lease)
                    && observed.expiry_ms() > self.monotonic_ms(now_ms) =>
            {
                self.put_request(name, Some(&observed.lease), duration_s)
            }
            _ => Request::GetLease(GetLease { namespace: namespace(), name: name.to_string() }),
        }
    }

    /// Chooses the next action from the cached lease. A missing lease is free.
    pub fn next_move(&mut self, now_ms: u64, name: &Name, duration_s: u32) -> Move {
        let observed = self.elections.get(name).cloned();
        let foreign = observed.as_ref().filter(|observed| !self.is_holder(&observed.lease));
        let leader = foreign.and_then(|observed| Some((observed.lease.holder()?, observed)));
        if let Some((holder, observed)) = leader
            && observed.expiry_ms() > self.monotonic_ms(now_ms)
        {
            self.log_event(now_ms, None, TraceKind::leader_seen(holder, name.as_str()));
            return Move::Follows;
        }
        Move::Request(Box::new(self.put_request(
            name,
            observed.as_ref().map(|observed| &observed.lease),
            duration_s,
        )))
    }

    /// When the candidate will treat its cached lease as free.
    pub(crate) fn election_expiry_ms(&self, name: &Name) -> Option<u64> {
        self.elections.get(name).map(ObservedLease::expiry_ms)
    }

    fn is_holder(&self, lease: &Lease) -> bool {
        lease.holder() == Some(self.name.as_str())
    }

    /// Builds a conditional write that makes this client the holder.
    fn put_request(&self, name: &Name, observed: Option<&Lease>, duration_s: u32) -> Request {
        let transitions = observed.and_then(|lease| lease.spec.lease_transitions);
        let is_takeover = observed.is_some_and(|lease| !self.is_holder(lease));
        let spec = Box::new(LeaseSpec {
            holder_identity: Some(self.name.to_string()),
            lease_duration_seconds: Some(duration_s),
            lease_transitions: Some(transitions.unwrap_or(0) + u32::from(is_takeover)),
            ..LeaseSpec::default()
        });
        let version = observed.map_or(0, |lease| lease.version).try_into().ok();
        // A renewal must change the Lease, as `renewTime` does, or no candidate would notice it. On real
        // time, saved scripts assert the versions that they get without this.
        let renewed = self.held_ms.map(|at_ms| ("renewed-at-ms".to_owned(), at_ms.to_string()));
        let (labels, annotations) = (Default::default(), renewed.into_iter().collect());
        let (namespace, name) = (namespace(), name.to_string());
        Request::PutLease(PutLease { namespace, name, version, spec, labels, annotations })
    }

    /// Updates the cached lease from the API server's reply.
    pub(super) fn apply_election_reply(
        &mut self,
        now_ms: u64,
        name: &Name,
        sent_at_ms: u64,
        reply: &ApiserverReply,
    ) {
        match reply {
            ApiserverReply::Missing | ApiserverReply::Deleted => self.observe_absence(name),
            ApiserverReply::Found { lease } => self.observe(now_ms, name, lease),
            ApiserverReply::Stored { lease, is_new } => {
                if *is_new {
                    self.observe_absence(name);
                }
                self.observe(now_ms, name, lease);
                self.record_leadership(now_ms, name, sent_at_ms, lease);
            }
            _ => {}
        }
    }

    /// Discards the cached copy of a lease.
    pub fn forget_election(&mut self, name: &Name) {
        self.elections.remove(name);
    }

    /// Records that the lease was deleted, which ends any term.
    pub(super) fn observe_absence(&mut self, name: &Name) {
        self.elections.remove(name);
        self.terms.remove(name);
    }

    pub(super) fn observe(&mut self, now_ms: u64, name: &Name, lease: &Lease) {
        if !self.is_holder(lease) {
            self.terms.remove(name);
        }
        let is_unchanged = |observed: &ObservedLease| observed.lease.version == lease.version;
        if !self.elections.get(name).is_some_and(is_unchanged) {
            let observed =
                ObservedLease { lease: lease.clone(), changed_at_ms: self.monotonic_ms(now_ms) };
            self.elections.insert(name.clone(), observed);
        }
        let transitions = lease.spec.lease_transitions.unwrap_or(0);
        self.record_election_counters(lease.version, u64::from(transitions));
    }

    /// Makes the counters available to scripts: `token=A.version`, `token=A.transitions+1`.
    fn record_election_counters(&mut self, version: u64, transitions: u64) {
        for (key, number) in [("version", version), ("transitions", transitions)] {
            let number = i64::try_from(number).unwrap_or(Value::MAX);
            let read = KeyRead { value: Some(number), version };
            self.reads.latest.insert(Label::try_from(key).expect("a label"), read);
        }
    }

    /// Records leadership after a successful write. The fencing token is the lease's version at the
    /// start of the term, so a renewal keeps it and a new term gets a higher one.
    fn record_leadership(&mut self, now_ms: u64, name: &Name, sent_at_ms: u64, lease: &Lease) {
        let current_token = self.terms.get(name).copied();
        let token = current_token.or_else(|| FencingToken::try_from(lease.version).ok());
        let Some(token) = token.filter(|_| self.is_holder(lease)) else { return };
        let monotonic_until_ms = sent_at_ms + lease.duration_ms();
        let until_ms = self.skewed(monotonic_until_ms);
        let kind = ObjectKind::Apiserver;
        self.beliefs.insert(name.clone(), Belief { kind, token, until_ms, monotonic_until_ms });
        self.terms.insert(name.clone(), token);
        self.tokens.insert(name.clone(), token);
        self.last_lease = Some(name.clone());
        let lease = NodeId::Object(kind, name.clone());
        self.log_event(now_ms, None, TraceKind::BeliefGained { lease, token, until_ms });
    }
}

fn namespace() -> String {
    "default".to_owned()
}
