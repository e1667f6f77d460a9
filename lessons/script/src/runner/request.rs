//! Builds the request for a client command.
//!
//! Values are evaluated at send time from the client's own state, so a client that read a key
//! before a pause computes with that stale value.

use protocol::fence::{Claim, Read, Write};
use protocol::ids::{
    Amount, Count, FencingToken, Label, Name, NodeId, ObjectKind, OutOfRange, TimestampMs, TtlMs,
};
use protocol::lease::{Acquire, ForceRelease, Release, Renew};
use protocol::object::Request;
use protocol::provider::{ConfirmDraft, CountEffects, CreateDraft, ProviderCall, RetrieveDraft};
use protocol::rules::RuleValue;
use protocol::server::Lock;
use protocol::shard::{Apply, Op, Open, Seal};
use protocol::sorted::SortedMap;
use protocol::trace::{TraceEvent, TraceKind};
use protocol::transaction::account::ResolveHold;
use protocol::transaction::coordinator::{ResolveLeg, Run};

use super::ttl_scaling::TtlScaler;
use crate::client::{Client, KeyRead};
use crate::{ClientCommand, Declarations, GrantRef, ProviderOperation, Term, Value};

/// The lease that a write names if its client has none.
pub const NO_LEASE: &str = "none";

/// The state needed to build a request for one client.
pub(crate) struct RequestContext<'a> {
    pub(super) declarations: &'a Declarations,
    pub(super) clients: &'a SortedMap<Label, Client>,
    pub(super) client: &'a Client,
    pub(super) log: &'a [TraceEvent],
    /// `None` if an injected fault can affect the request.
    pub(super) scaler: Option<&'a TtlScaler>,
    /// The driver's time, without the client's clock offset.
    pub(super) now_ms: u64,
    pub(super) holds_time: bool,
}

impl<'a> RequestContext<'a> {
    /// The context of a job's request, which depends on no other client. `log` has the setup.
    pub(crate) fn of_job(
        declarations: &'a Declarations,
        clients: &'a SortedMap<Label, Client>,
        client: &'a Client,
        log: &'a [TraceEvent],
    ) -> Self {
        Self { declarations, clients, client, log, scaler: None, now_ms: 0, holds_time: true }
    }

    /// Scales a TTL or timeout, unless an injected delay may be meant to outlast it.
    fn scaled<T: TryFrom<u64, Error = OutOfRange>>(&self, ms: u64) -> Result<T, String> {
        match self.scaler {
            Some(scaler) => scaler.scale(ms),
            None => ms.try_into().map_err(|error: OutOfRange| error.to_string()),
        }
    }

    /// Latency spends no held time, so a TTL then needs no scaling.
    fn ttl(&self, scripted: TtlMs) -> Result<TtlMs, String> {
        if self.holds_time { Ok(scripted) } else { self.scaled(scripted.get()) }
    }

    /// Returns the destination and the request, or `None` if the command is not a single request.
    /// Fails if the client lacks a value that the request needs.
    pub(crate) fn request(
        &self,
        command: &ClientCommand,
    ) -> Result<Option<(NodeId, Request)>, String> {
        let name = self.client.name().clone();
        let nonce = Some(self.client.nonce());
        let lease_node = |lease: &Name| NodeId::Object(ObjectKind::Lease, lease.clone());
        let resource_node = |name: &Name| NodeId::Object(ObjectKind::Resource, name.clone());
        let shard_node = |name: &Name| NodeId::Object(ObjectKind::Shard, name.clone());
        let txn_node = |name: &Name| NodeId::Object(ObjectKind::Transaction, name.clone());
        Ok(Some(match command {
            ClientCommand::Check { .. }
            | ClientCommand::Redlock { .. }
            | ClientCommand::Elect { .. }
            | ClientCommand::Through { .. } => {
                return Ok(None);
            }
            ClientCommand::Acquire {
                lease,
                ttl_ms,
                request,
                wait_ms,
                poll: _,
                lock_delay_ms,
                within_ms,
            } => {
                let (ttl_ms, wait_ms) = (self.ttl(*ttl_ms)?, *wait_ms);
                let request_id = request.clone();
                let clock_ms = self.client.clock_ms(self.now_ms);
                let not_after_ms = within_ms.map(|ms| TimestampMs::try_from(clock_ms + ms.get()));
                let not_after_ms = not_after_ms.transpose().map_err(|error| error.to_string())?;
                let acquire = Acquire {
                    holder: name,
                    nonce,
                    ttl_ms,
                    request_id,
                    wait_ms,
                    not_after_ms,
                    lock_delay_ms: *lock_delay_ms,
                };
                (lease_node(lease), Request::Acquire(acquire))
            }
            ClientCommand::Renew { lease, ttl_ms, token } => {
                let token = self.token(lease, token.as_ref())?;
                let ttl_ms = self.ttl(*ttl_ms)?;
                let renew = Renew { holder: name, nonce, token, ttl_ms, request_id: None };
                (lease_node(lease), Request::Renew(renew))
            }
            ClientCommand::Release { lease, token } => {
                let token = self.token(lease, token.as_ref())?;
                (lease_node(lease), Request::Release(Release { token }))
            }
            ClientCommand::ForceRelease { lease, token, reason } => {
                let token = self.token(lease, Some(token))?;
                let reason = reason.clone();
                (lease_node(lease), Request::ForceRelease(ForceRelease { token, reason }))
            }
            ClientCommand::Claim { object, under, after_loss } => {
                let (lease, token) = self.resolve_grant(under)?;
                let after_loss = after_loss.or_else(|| self.client.known_loss(object, &lease));
                let after_loss = after_loss.filter(|n| *n > 0).map(count).transpose()?;
                let claim = Claim { lease, token, after_loss };
                let request = match object.object_kind() {
                    Some(ObjectKind::Account) => Request::ClaimAccount(claim),
                    _ => Request::Claim(claim),
                };
                (object.clone(), request)
            }
            ClientCommand::Read { resource, key, under } => {
                let under = under.as_ref().filter(|under| !self.sends_no_token(resource, under));
                let (lease, token) =
                    under.map(|under| self.resolve_grant(under)).transpose()?.unzip();
                (resource_node(resource), Request::Read(Read { lease, token, key: key.clone() }))
            }
            ClientCommand::Write { resource, key, value, under, id, seq, is_conditional } => {
                let (lease, token) = match self.sends_no_token(resource, under) {
                    true => self.no_grant(under)?,
                    false => self.resolve_grant(under)?,
                };
                let value = self.value(value)?;
                let (key, write_id) = (key.clone(), id.clone());
                let seq = seq.map(count).transpose()?;
                let read = is_conditional.then(|| self.read_of(resource, &key)).transpose()?;
                let if_version = read.map(|read| count(read.version)).transpose()?;
                let write =
                    Write { lease, token, key, value, write_id, operation: None, seq, if_version };
                (resource_node(resource), Request::Write(write))
            }
            ClientCommand::Apply { object: resource, key, value, id, seq, .. }
                if self.is_resource(resource) =>
            {
                let read = self.read_of(resource, key)?.value;
                let read =
                    read.ok_or_else(|| unset(&Term::Read(name.clone(), key.clone()), &name))?;
                let read = (false, Term::Number(read));
                let terms = [read].into_iter().chain(value.terms.iter().cloned()).collect();
                let mut write = self.request(&ClientCommand::Write {
                    resource: resource.clone(),
                    key: key.clone(),
                    value: Value { terms },
                    under: GrantRef::default(),
                    id: id.clone(),
                    seq: *seq,
                    is_conditional: false,
                })?;
                if let Some((_, Request::Write(write))) = &mut write {
                    write.operation = Some(format!("add {}", self.number(value)?).try_into()?);
                }
                return Ok(write);
            }
            ClientCommand::Apply { object: shard, key, add, value, id, map_epoch, seq } => {
                let (key, value) = (key.clone(), self.value(value)?);
                let op = if *add { Op::Add { key, amount: value } } else { Op::Put { key, value } };
                let map_epoch = map_epoch.map(count).transpose()?;
                let seq = seq.map(count).transpose()?;
                let client = seq.is_some().then_some(name);
                let apply = Apply { op, op_id: id.clone(), map_epoch, client, seq };
                (shard_node(shard), Request::Apply(apply))
            }
            ClientCommand::Provider { provider, operation, action, value, id } => {
                let number = value.as_ref().map(|value| self.number(value)).transpose()?;
                let request = provider_request(*operation, action.clone(), number, id.clone())?;
                (NodeId::Object(ObjectKind::Provider, provider.clone()), request)
            }
            ClientCommand::Seal { shard, map_epoch } => {
                (shard_node(shard), Request::Seal(Seal { map_epoch: count(*map_epoch)? }))
            }
            ClientCommand::Open { shard, map_epoch, copy } => {
                let mut open = Open {
                    map_epoch: count(*map_epoch)?,
                    state: SortedMap::new(),
                    sequences: SortedMap::new(),
                    operations: SortedMap::new(),
                    after_loss: self.client.loss_of(&shard_node(shard)).map(count).transpose()?,
                };
                if *copy {
                    let sealed = self.client.sealed();
                    for (key, value) in &sealed.state {
                        let value = (*value).try_into().map_err(|error| format!("{error}"))?;
                        open.state.insert(label(key)?, value);
                    }
                    for (client, seq) in &sealed.sequences {
                        open.sequences.insert(label(client)?, count(*seq)?);
                    }
                    for (op_id, operation) in &sealed.operations {
                        open.operations.insert(label(op_id)?, operation.clone());
                    }
                }
                (shard_node(shard), Request::Open(open))
            }
            ClientCommand::Send {
                object,
                request: Request::Lock(Lock { value, ttl_ms }),
                is_verbatim: false,
            } => {
                let lock = Lock { value: value.clone(), ttl_ms: self.ttl(*ttl_ms)? };
                (object.clone(), Request::Lock(lock))
            }
            ClientCommand::Send { object, request, .. } => (object.clone(), request.clone()),
            ClientCommand::Run { transaction, legs, within_ms, under, three_phase, acceptors } => {
                let legs = legs.clone();
                let vote_within_ms =
                    within_ms.map(|within_ms| self.scaled(within_ms.get())).transpose()?;
                let under = under.as_ref().map(|under| self.resolve_grant(under)).transpose()?;
                let (lease, token) = under.unzip();
                let (three_phase, acceptors) = (*three_phase, acceptors.clone());
                let run = Run { legs, vote_within_ms, lease, token, three_phase, acceptors };
                (txn_node(transaction), Request::Run(run))
            }
            ClientCommand::Resolve { object, about, decision, reason } => {
                let (about, decision, reason) = (about.clone(), *decision, reason.clone());
                let request = match object.object_kind() {
                    Some(ObjectKind::Transaction) => {
                        Request::ResolveLeg(ResolveLeg { account: about, decision, reason })
                    }
                    _ => Request::ResolveHold(ResolveHold { transaction: about, decision, reason }),
                };
                (object.clone(), request)
            }
        }))
    }

    fn is_resource(&self, name: &Name) -> bool {
        self.declarations.of_kind(ObjectKind::Resource).any(|resource| resource == name)
    }

    /// Evaluates a script expression from the clients' tokens and reads.
    pub(super) fn number(&self, value: &Value) -> Result<i64, String> {
        let lookup = |term: &Term| match term {
            Term::Number(number) | Term::Name(_, number) => Some(*number),
            Term::Seconds(_) | Term::Variable(_) => None,
            Term::Token(client) => self.clients.get(client)?.term_value(term),
            Term::Read(client, key) => {
                // A key with names that was read without a value counts as its first name.
                let is_named = self.declarations.names_of(key.as_str()).is_some();
                self.clients.get(client)?.latest_read(key)?.value.or(is_named.then_some(0))
            }
        };
        let has_read =
            |client, key| self.clients.get(client).and_then(|it| it.latest_read(key)).is_some();
        value.evaluate(lookup).map_err(|term| match term {
            Term::Read(client, key) if has_read(client, key) => unset(term, client),
            _ => format!(
                "{term} is not known yet: the client must first acquire the lease or read the key"
            ),
        })
    }

    fn read_of(&self, resource: &Name, key: &Label) -> Result<KeyRead, String> {
        let problem = || format!("the client must read {key} from {resource} first");
        self.client.read_of(resource, key).ok_or_else(problem)
    }

    fn value(&self, value: &Value) -> Result<protocol::ids::Value, String> {
        self.number(value)?.try_into().map_err(|error| format!("{error}"))
    }

    /// A client without a grant can use a resource that checks no tokens. At a fenced resource, a
    /// missing grant is a mistake in the script, unless it says `token=none` or has no lease.
    fn sends_no_token(&self, resource: &Name, grant: &GrantRef) -> bool {
        *grant == GrantRef::none()
            || grant.token.is_none()
                && self.resolve_grant(grant).is_err()
                && (self.declarations.leases().next().is_none() || self.is_unfenced(resource))
    }

    fn is_unfenced(&self, resource: &Name) -> bool {
        let node = NodeId::Object(ObjectKind::Resource, resource.clone());
        let rules = self.log.iter().rev().find_map(|event| match &event.kind {
            TraceKind::RulesChanged { rules, .. } if event.node == node => Some(rules),
            _ => None,
        });
        let no_guard = ("guard".to_owned(), RuleValue::Choice("none".to_owned()));
        rules.is_some_and(|rules| rules.contains(&no_guard))
    }

    fn no_grant(&self, grant: &GrantRef) -> Result<(Name, FencingToken), String> {
        let lease = match grant.lease.as_ref().or(self.declarations.only_lease()) {
            Some(lease) => lease.clone(),
            None => Name::try_from(NO_LEASE).map_err(|error| error.to_string())?,
        };
        self.resolve_grant(&GrantRef { lease: Some(lease), ..GrantRef::none() })
    }

    fn resolve_grant(&self, grant: &GrantRef) -> Result<(Name, FencingToken), String> {
        let lease = grant.lease.as_ref().or_else(|| self.declarations.only_lease());
        let lease = lease.ok_or("specify the lease: lease=orders")?;
        Ok((lease.clone(), self.token(lease, grant.token.as_ref())?))
    }

    fn token(&self, lease: &Name, token: Option<&Value>) -> Result<FencingToken, String> {
        let Some(value) = token else {
            let name = self.client.name();
            return self
                .client
                .token(lease)
                .ok_or_else(|| format!("{name} was never granted {lease}: acquire it first"));
        };
        let number = u64::try_from(self.number(value)?);
        number
            .ok()
            .and_then(|number| number.try_into().ok())
            .ok_or_else(|| format!("{value} is not a token: use a whole number, 0 or greater"))
    }
}

fn unset(term: &Term, client: &Label) -> String {
    format!(
        "{term} has no value, because {client} read the key while nothing was stored in it: write it \
         first, and check that the write is not rejected"
    )
}

/// `number` is the amount, or the ID of the draft to confirm or retrieve.
fn provider_request(
    operation: ProviderOperation,
    action: Label,
    number: Option<i64>,
    idempotency_key: Option<Label>,
) -> Result<Request, String> {
    let amount =
        number.map(Amount::try_from).transpose().map_err(|error| format!("amount: {error}"));
    let draft = || {
        let draft = number.and_then(|number| u64::try_from(number).ok());
        count(draft.ok_or("a draft's ID is never negative: use the ID that create returned")?)
    };
    Ok(match operation {
        ProviderOperation::Call => {
            Request::Call(ProviderCall { action, amount: amount?, idempotency_key })
        }
        ProviderOperation::Create => Request::CreateDraft(CreateDraft { action, amount: amount? }),
        ProviderOperation::Confirm(settlement) => {
            Request::ConfirmDraft(ConfirmDraft { draft: draft()?, settlement })
        }
        ProviderOperation::Retrieve => Request::RetrieveDraft(RetrieveDraft { draft: draft()? }),
        ProviderOperation::Count => Request::CountEffects(CountEffects { action }),
    })
}

fn label(text: &str) -> Result<Label, String> {
    Label::try_from(text).map_err(|error| error.to_string())
}

fn count(number: u64) -> Result<Count, String> {
    number.try_into().map_err(|error| format!("{error}"))
}
