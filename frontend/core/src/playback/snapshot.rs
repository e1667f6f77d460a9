//! A lab's state at one position in its log.
//!
//! Times are Unix milliseconds, without any clock skew. A parameter `now_ms` is real time, and a
//! held clock ignores it.

use std::ops::Range;
use std::sync::Arc;

use protocol::apiserver::ApiServer;
use protocol::control::HeldClocks;
use protocol::ids::{Label, Name, NodeId, ObjectKind};
use protocol::rules::Preset;
use protocol::server::LockServer;
use protocol::trace::TraceEvent;
use protocol::transaction::account::{Account, AccountRecord};

use super::client::{Belief, Client, Majority};
use super::emphasis::Emphasis;
use super::lookup::position;
use super::object::{Lease, Object, State};
use super::transfer::coordinator;
use super::trip::Trip;

/// A lab's state at a cursor.
#[derive(Clone, Debug, PartialEq)]
pub struct Snapshot {
    /// The number of events applied.
    pub cursor: usize,
    /// The latest event timestamp. Never decreases.
    pub at_ms: u64,
    pub clocks: HeldClocks,
    /// The held time that the latest event has skipped, if any.
    pub skip_ms: Option<Range<u64>>,
    /// The event to highlight.
    pub spotlight: Option<Arc<TraceEvent>>,
    /// Clients in the order in which they appeared.
    pub clients: Vec<Client>,
    /// Objects in the order in which they were added. They are copied on write, so checkpoints
    /// share the objects that did not change.
    pub objects: Vec<Arc<Object>>,
    /// Groups of objects that share a host, as declared by the script.
    pub host_groups: Vec<Vec<NodeId>>,
    /// Messages in flight, and requests whose clients are still waiting.
    pub(crate) open_trips: Vec<Trip>,
    /// The index of the latest event of a request that the learner has resent from the inspector.
    pub resent_at: Option<usize>,
    /// What the diagram stresses.
    pub emphasis: Emphasis,
    pub(super) preset: Preset,
    /// The resources that get a compare-and-swap from the script, or that have rejected one.
    pub(crate) compared: Vec<NodeId>,
    /// The objects that have crashed and not restarted.
    pub(super) crashed: Vec<NodeId>,
    /// Whether a step or request has started. Earlier events are setup, and are not highlighted.
    pub(super) has_begun: bool,
    /// The sum of all accounts' opening balances.
    pub(super) opening_total: i64,
}

impl Snapshot {
    /// Creates the snapshot of an empty log.
    pub(super) fn new(preset: Preset) -> Self {
        Self {
            cursor: 0,
            at_ms: 0,
            clocks: HeldClocks::default(),
            skip_ms: None,
            resent_at: None,
            spotlight: None,
            clients: Vec::new(),
            objects: Vec::new(),
            host_groups: Vec::new(),
            open_trips: Vec::new(),
            emphasis: Emphasis::default(),
            preset,
            compared: Vec::new(),
            crashed: Vec::new(),
            has_begun: false,
            opening_total: 0,
        }
    }

    /// Whether the run holds its clocks.
    pub fn holds_time(&self) -> bool {
        self.clocks.run_ms().is_some()
    }

    /// The state when the latest event's skip has reached `held_ms`. The run logs a skip before it
    /// advances its objects, so their locks are still there to drain.
    pub fn during_skip(&self, held_ms: u64) -> Option<Self> {
        let is_runs = self.spotlight.as_ref()?.node == NodeId::Lab;
        let skip_ms = self.skip_ms.as_ref().filter(|_| is_runs)?;
        let mut during = self.clone();
        during.clocks.set_all(held_ms.clamp(skip_ms.start, skip_ms.end));
        Some(during)
    }

    /// What the object's own clock reads, with its skew.
    pub(crate) fn clock_ms(&self, object: &Object, now_ms: u64) -> u64 {
        self.clocks.time_ms(&object.node, now_ms).saturating_add_signed(object.host.clock_offset_ms)
    }

    /// The client whose grant of this lease has not expired.
    pub(crate) fn holder_of(&self, lease: &NodeId, now_ms: u64) -> Option<&Label> {
        self.lease(lease)?.holder_at(self.clocks.time_ms(lease, now_ms))
    }

    pub(crate) fn holds(&self, client: &NodeId, lease: &NodeId, now_ms: u64) -> bool {
        self.holder_of(lease, now_ms).is_some_and(|holder| holder.as_str() == client.name())
    }

    /// The object with this node.
    pub fn object(&self, node: &NodeId) -> Option<&Object> {
        Some(&self.objects[position(&self.objects, |object| object.node == *node)?])
    }

    /// The object with this node, copied first if another snapshot shares it.
    pub(super) fn object_mut(&mut self, node: &NodeId) -> Option<&mut Object> {
        let index = position(&self.objects, |object| object.node == *node)?;
        Some(Arc::make_mut(&mut self.objects[index]))
    }

    /// What a row calls the node with this ID, for events that do not give its kind.
    pub(crate) fn name_of(&self, id: &str) -> String {
        let object = self.objects.iter().find(|object| object.node.name() == id);
        object.map_or(id.to_owned(), |object| self.emphasis.names.short(&object.node))
    }

    /// Whether the diagram shows the versions of this resource's values.
    pub(crate) fn shows_versions(&self, node: &NodeId) -> bool {
        self.compared.contains(node)
            && self.object(node).is_some_and(|object| {
                // A bucket compares ETags.
                object.is_on("check_version") && !object.host.is_set_to("store", "bucket")
            })
    }

    /// Whether the diagram has a lifeline for `node`.
    pub fn shows(&self, node: &NodeId) -> bool {
        self.client(node).is_some()
            || self.object(node).is_some() && !self.emphasis.upcoming.contains(node)
    }

    /// Hides the timers, and the clock jumps by which a challenge skips to a lease's expiry.
    pub fn hide_timers(&mut self) {
        self.emphasis.hides_timers = true;
        for object in self.objects.iter_mut().filter(|object| object.host.clock_offset_ms != 0) {
            Arc::make_mut(object).host.clock_offset_ms = 0;
        }
    }

    /// What an account has stored.
    pub(crate) fn account(&self, node: &NodeId) -> Option<&AccountRecord> {
        self.object(node)?.record_of::<Account>()
    }

    /// The first resource, which is the ledger of a demo or a challenge.
    pub fn first_resource(&self) -> Option<NodeId> {
        let resource = self.objects.iter().find(|object| object.kind == ObjectKind::Resource)?;
        Some(resource.node.clone())
    }

    /// Whether the transaction belongs to an earlier scenario, so that its coordinator is not drawn.
    pub(crate) fn is_earlier_transaction(&self, name: &Name) -> bool {
        self.emphasis.scenario_start > 0 && self.object(&coordinator(name)).is_none()
    }

    /// The lease with this node.
    pub fn lease(&self, node: &NodeId) -> Option<&Lease> {
        as_lease(self.object(node)?)
    }

    /// The client with this node.
    pub fn client(&self, node: &NodeId) -> Option<&Client> {
        self.clients.iter().find(|client| client.node == *node)
    }

    /// Whether `client` really holds the lease at `now_ms`, as it believes.
    pub fn is_belief_true(&self, client: &NodeId, belief: &Belief, now_ms: u64) -> bool {
        if let Some(server) = self.object(&belief.lease).and_then(Object::record_of::<ApiServer>) {
            // An API server grants nothing. A candidate leads while the Lease object names it and
            // its last renewal has not expired.
            let leads = server.leads(client.name(), belief.token.get());
            return leads && self.clocks.time_ms(client, now_ms) < belief.until_ms;
        }
        self.lease(&belief.lease).is_some_and(|lease| {
            lease.token == belief.token.get() && self.holds(client, &belief.lease, now_ms)
        })
    }

    /// Whether a majority of the lock servers still hold this value, each by its own clock.
    pub fn has_majority(&self, majority: &Majority, now_ms: u64) -> bool {
        let holds = |object: &&Arc<Object>| {
            let clock_ms = self.clock_ms(object, now_ms);
            let record = object.record_of::<LockServer>();
            let held = record.and_then(|record| record.held_at(clock_ms));
            held.is_some_and(|held| held.value == majority.value)
        };
        self.objects.iter().filter(holds).count() as u64 * 2 > majority.n_servers
    }

    /// When the next lease or lock server's lock expires after `now_ms`, by a real clock.
    pub fn next_expiry_ms(&self, now_ms: u64) -> Option<u64> {
        let real =
            || self.objects.iter().filter(|object| self.clocks.held_ms(&object.node).is_none());
        let leases = real().filter_map(|object| as_lease(object));
        let leases = leases.filter(|lease| lease.holder.is_some()).map(|it| it.expires_at_ms);
        let locks = real().filter_map(|object| {
            let held = object.record_of::<LockServer>()?.held.as_ref()?;
            Some(held.expires_at_ms.saturating_add_signed(-object.host.clock_offset_ms))
        });
        // An API server expires nothing: a leader's term ends by its own deadline.
        let beliefs =
            self.clients.iter().filter(|_| !self.holds_time()).flat_map(|client| &client.beliefs);
        let terms = beliefs.filter(|it| it.lease.object_kind() == Some(ObjectKind::Apiserver));
        leases
            .chain(locks)
            .chain(terms.map(|term| term.until_ms))
            .filter(|expiry_ms| *expiry_ms > now_ms)
            .min()
    }

    /// Whether a client believes that it holds a lease or a lock that it has lost.
    pub fn has_stale_holder(&self) -> bool {
        self.clients.iter().any(|client| {
            let is_true = |belief| self.is_belief_true(&client.node, belief, self.at_ms);
            !client.beliefs.iter().all(is_true)
                || client.majority.as_ref().is_some_and(|own| !self.has_majority(own, self.at_ms))
        })
    }
}

fn as_lease(object: &Object) -> Option<&Lease> {
    if let State::Lease(lease) = &object.state { Some(lease) } else { None }
}
