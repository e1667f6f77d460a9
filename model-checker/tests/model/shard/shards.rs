//! A model of a shard migration with two shards, two clients and a mover. Clients write while the
//! keys move, some using the old shard map and some the new one.
//!
//! The mover seals the old shard, then opens the new one with the state that the seal returned. A
//! client may learn the new map at any time: before the seal, long after it, or from the old
//! shard's response. A client retries an operation at the same shard until that shard rejects it,
//! unless `retries_at_new_shard` is set. It either sends one operation at a time, or numbers its
//! operations and pipelines them.

use std::fmt;

use protocol::ids::{Count, Label, Value};
use protocol::machine::Machine;
use protocol::shard::{
    Apply, MovedOperation, Op, Open, Seal, ShardCoordinator, ShardInput, ShardRecord, ShardReply,
    ShardRules,
};
use protocol::sorted::SortedMap;
use protocol::trace::{Code, TraceKind};
use stateright::{Model, Property};

use super::claims::properties;
use super::support::step;

properties! {
    MigrationModel, MigrationState;
    /// Sequence numbers and operations correspond one to one.
    OneOperationPerNumber: always "one operation per number",
    /// Effects are applied in sequence number order.
    EffectsInNumberOrder: always "effects in number order",
    /// Every assigned sequence number belongs to an operation that is applied.
    NoLostNumber: always "no lost number",
    /// A client's numbered operations are applied in the client's order.
    EffectsInClientOrder: always "effects in the client's order",
    /// An operation ID has at most one effect across both shards.
    OneEffectPerOpId: always "one effect per operation",
    /// A client that retries an applied operation at the same shard learns that it was applied.
    OutcomeLearned: always "the outcome is learned",
    /// No key is written at two shards at the same time.
    OneShardPerKey: always "one shard per key",
    /// A shard applies no writes after it has acknowledged the seal.
    NoEffectAfterSeal: always "no effect after the seal",
    /// The new shard's state includes every operation that the old shard applied.
    NothingLost: always "nothing is lost in the move",
    /// Both clients finish, and each shard applies at least one operation.
    DoneAtBoth: sometimes "all done, some at each shard",
    /// A duplicate operation gets its original sequence number.
    Duplicate: sometimes "a duplicate is detected",
    /// A sealed shard rejects an operation.
    RejectedBySealed: sometimes "a sealed shard rejects an operation",
    /// A shard rejects an out-of-order operation and names the one that it expects.
    Gap: sometimes "a sequence gap is detected",
    /// An operation reaches the new shard before the keys do.
    TooEarly: sometimes "an operation arrives before the keys",
}

/// One of the two shards.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ShardId {
    Old,
    New,
}

/// The rules, workload and fault bounds to explore, and the properties to check.
#[derive(Clone, Debug)]
pub struct MigrationModel {
    pub rules: ShardRules,
    /// Operations per client. Each adds 1 to the same key.
    pub n_ops: u8,
    /// The maximum number of retries, shared by the clients and the mover.
    pub n_resends: u8,
    pub n_crashes: u8,
    /// The maximum number of times that a shard loses its storage.
    pub n_losses: u8,
    /// Whether a client that learns the new map sends its unanswered operations to the new shard
    /// without first retrying at the old one.
    pub retries_at_new_shard: bool,
    /// Whether clients number their operations and send them without waiting for responses.
    pub pipelines: bool,
    pub properties: Vec<ShardProperty>,
}

/// A request in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Message {
    Apply {
        client: u8,
        n: u8,
        at: ShardId,
    },
    Seal,
    /// Carries the state that the seal returned.
    Open(Handoff),
}

/// The state that a sealed shard transfers to its successor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Handoff {
    value: Option<i64>,
    /// Each client's next sequence number, or 0 if the shard has no operation from that client.
    next_seqs: [u64; 2],
    /// The sequence number of each operation, indexed by client and operation. 0 means not applied.
    applied_seqs: [[u64; 2]; 2],
}

/// An operation that a shard has assigned a sequence number to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NumberedOp {
    number: u64,
    client: u8,
    n: u8,
    at: ShardId,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    has_new_map: bool,
    ops: [OpStatus; 2],
}

/// The status of an operation, as its client sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum OpStatus {
    /// Not sent yet, or rejected.
    ToSend,
    /// Sent to this shard and not yet answered.
    Sent(ShardId),
    Done,
}

/// The mover's progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Mover {
    Idle,
    Sealing,
    Sealed(Handoff),
    Opening(Handoff),
    Done,
}

/// The global state of the model.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct MigrationState {
    records: [ShardRecord; 2],
    /// Operations that have a sequence number but no stored effect yet. A crash loses them.
    unpersisted: Vec<NumberedOp>,
    clients: [Client; 2],
    mover: Mover,
    network: Vec<Message>,
    n_resends: u8,
    n_crashes: u8,
    n_losses: u8,
    /// Every applied operation, in order. The properties are checked against this history.
    effects: Vec<NumberedOp>,
    /// One bit per property, set if the last step violated or witnessed it.
    flags: u32,
}

/// One transition. A `bool` says whether the response reaches the sender.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    Send(u8, u8),
    Learn(u8),
    Seal,
    Open,
    Resend(Message),
    Deliver(Message, bool),
    Persist(NumberedOp, bool),
    Crash(ShardId),
    LoseStorage(ShardId),
}

fn client_name(client: u8) -> &'static str {
    if client == 0 { "A" } else { "B" }
}

impl fmt::Display for ShardId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if *self == Self::Old { "old" } else { "new" })
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Apply { client, n, at } => {
                write!(f, "{} op {} at {at}", client_name(*client), n + 1)
            }
            Self::Seal => f.write_str("seal"),
            Self::Open(handoff) => write!(f, "open with {}", handoff.value.unwrap_or(0)),
        }
    }
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let suffix =
            |delivers_reply: bool| if delivers_reply { "" } else { " (response not received)" };
        match self {
            Self::Send(client, n) => write!(f, "{} sends op {}", client_name(*client), n + 1),
            Self::Learn(client) => write!(f, "{} learns the new map", client_name(*client)),
            Self::Seal => f.write_str("the mover seals"),
            Self::Open => f.write_str("the mover opens"),
            Self::Resend(message) => write!(f, "retry sent: {message}"),
            Self::Deliver(message, delivers_reply) => {
                write!(f, "delivered: {message}{}", suffix(*delivers_reply))
            }
            Self::Persist(NumberedOp { number, client, n, at }, delivers_reply) => {
                let name = client_name(*client);
                write!(
                    f,
                    "persisted: {name} op {} at {at} as {number}{}",
                    n + 1,
                    suffix(*delivers_reply)
                )
            }
            Self::Crash(at) => write!(f, "the {at} shard crashes"),
            Self::LoseStorage(at) => write!(f, "the {at} shard loses its storage"),
        }
    }
}

impl Model for MigrationModel {
    type State = MigrationState;
    type Action = Action;

    fn init_states(&self) -> Vec<MigrationState> {
        let client = Client { has_new_map: false, ops: [OpStatus::ToSend; 2] };
        vec![MigrationState {
            records: [ShardRecord::default(), ShardRecord::default()],
            unpersisted: Vec::new(),
            clients: [client.clone(), client],
            mover: Mover::Idle,
            network: Vec::new(),
            n_resends: 0,
            n_crashes: 0,
            n_losses: 0,
            effects: Vec::new(),
            flags: 0,
        }]
    }

    fn actions(&self, state: &MigrationState, actions: &mut Vec<Action>) {
        for (id, client) in (0..).zip(&state.clients) {
            actions.extend(self.next_op(client).map(|n| Action::Send(id, n)));
            if !client.has_new_map {
                actions.push(Action::Learn(id));
            }
        }
        match state.mover {
            Mover::Idle => actions.push(Action::Seal),
            Mover::Sealed(..) => actions.push(Action::Open),
            _ => {}
        }
        let may_resend = state.n_resends < self.n_resends;
        if may_resend {
            actions.extend(state.unanswered().into_iter().map(Action::Resend));
        }
        let mut last = None;
        for message in &state.network {
            if last.replace(*message) == Some(*message) {
                continue;
            }
            let is_awaited = state.unanswered().contains(message);
            let reply_outcomes = [true, false].into_iter().filter(|delivers| match delivers {
                true => is_awaited,
                false => !is_awaited || may_resend,
            });
            actions.extend(
                reply_outcomes.map(|delivers_reply| Action::Deliver(*message, delivers_reply)),
            );
        }
        for op in &state.unpersisted {
            actions.push(Action::Persist(*op, true));
            if may_resend {
                actions.push(Action::Persist(*op, false));
            }
        }
        for at in [ShardId::Old, ShardId::New] {
            let has_unpersisted = state.unpersisted.iter().any(|op| op.at == at);
            if has_unpersisted && state.n_crashes < self.n_crashes {
                actions.push(Action::Crash(at));
            }
            let has_data = state.records[at as usize] != ShardRecord::default();
            if has_data && state.n_losses < self.n_losses {
                actions.push(Action::LoseStorage(at));
            }
        }
    }

    fn next_state(&self, last: &MigrationState, action: Action) -> Option<MigrationState> {
        let mut state = last.clone();
        state.flags = 0;
        match action {
            Action::Send(id, n) => {
                let client = &mut state.clients[usize::from(id)];
                let at = if client.has_new_map { ShardId::New } else { ShardId::Old };
                client.ops[usize::from(n)] = OpStatus::Sent(at);
                state.send(Message::Apply { client: id, n, at });
            }
            Action::Learn(id) => {
                let client = &mut state.clients[usize::from(id)];
                client.has_new_map = true;
                if self.retries_at_new_shard {
                    let unanswered = client.ops.iter_mut().filter(|op| **op != OpStatus::Done);
                    unanswered.for_each(|op| *op = OpStatus::ToSend);
                }
            }
            Action::Seal => {
                state.mover = Mover::Sealing;
                state.send(Message::Seal);
            }
            Action::Open => {
                let Mover::Sealed(handoff) = state.mover else { return None };
                state.mover = Mover::Opening(handoff);
                state.send(Message::Open(handoff));
            }
            Action::Resend(message) => {
                state.n_resends += 1;
                state.send(message);
            }
            Action::Deliver(message, delivers_reply) => {
                let index = state.network.iter().position(|other| *other == message)?;
                state.network.remove(index);
                state.deliver(message, delivers_reply, self);
            }
            Action::Persist(op, delivers_reply) => {
                let index = state.unpersisted.iter().position(|other| *other == op)?;
                state.unpersisted.remove(index);
                let NumberedOp { number, client, n, at } = op;
                let input = ShardInput::StoreOperation { number, apply: self.apply(client, n, at) };
                state.step(Message::Apply { client, n, at }, input, delivers_reply, self);
            }
            Action::Crash(at) => {
                state.n_crashes += 1;
                state.unpersisted.retain(|op| op.at != at);
                state.flag_if(true, ShardProperty::NoLostNumber);
            }
            Action::LoseStorage(at) => {
                state.n_losses += 1;
                state.unpersisted.retain(|op| op.at != at);
                let record = ShardCoordinator::after_loss(self.rules, state.n_losses.into());
                state.records[at as usize] = record;
            }
        }
        Some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        self.properties.iter().map(|property| property.to_stateright()).collect()
    }
}

fn key() -> Label {
    "k".try_into().expect("a valid key")
}

fn epoch(at: ShardId) -> Count {
    Count::try_from(at as u64).expect("a valid epoch")
}

fn label(text: &str) -> Label {
    text.try_into().expect("a valid label")
}

fn op_id(client: u8, n: u8) -> Label {
    label(&format!("{}.{n}", client_name(client)))
}

fn operations(applied_seqs: [[u64; 2]; 2]) -> SortedMap<Label, MovedOperation> {
    let all = (0..)
        .zip(applied_seqs)
        .flat_map(|(client, ops)| (0..).zip(ops).map(move |(n, seq)| (op_id(client, n), seq)));
    let summary = || "add k + 1".to_owned();
    let applied = all.filter(|(_, seq)| *seq > 0);
    applied.map(|(id, seq)| (id, MovedOperation { seq, summary: summary(), value: None })).collect()
}

impl MigrationModel {
    /// Returns the index of the operation that the client may send next, if any.
    fn next_op(&self, client: &Client) -> Option<u8> {
        let ops = &client.ops[..usize::from(self.n_ops)];
        let n = ops.iter().position(|op| *op == OpStatus::ToSend)?;
        let has_to_wait = ops[..n].iter().any(|op| *op != OpStatus::Done);
        (self.pipelines || !has_to_wait).then_some(n as u8)
    }

    fn is_done(&self, client: &Client) -> bool {
        client.ops[..usize::from(self.n_ops)].iter().all(|op| *op == OpStatus::Done)
    }

    fn apply(&self, client: u8, n: u8, at: ShardId) -> Apply {
        let seq = Count::try_from(u64::from(n) + 1).expect("a valid position");
        Apply {
            op: Op::Add { key: key(), amount: Value::try_from(1).expect("a valid amount") },
            op_id: Some(op_id(client, n)),
            map_epoch: Some(epoch(at)),
            client: self.pipelines.then(|| label(client_name(client))),
            seq: self.pipelines.then_some(seq),
        }
    }
}

impl MigrationState {
    /// Whether the last step violated or witnessed `property`.
    pub fn is_flagged(&self, property: ShardProperty) -> bool {
        self.flags & (1 << property as u32) != 0
    }

    fn flag_if(&mut self, condition: bool, property: ShardProperty) {
        self.flags |= u32::from(condition) << property as u32;
    }

    fn send(&mut self, message: Message) {
        let index = self.network.partition_point(|other| *other < message);
        self.network.insert(index, message);
    }

    fn unanswered(&self) -> Vec<Message> {
        let sent_by = |(id, client): (u8, &Client)| {
            (0..).zip(client.ops).filter_map(move |(n, op)| match op {
                OpStatus::Sent(at) => Some(Message::Apply { client: id, n, at }),
                OpStatus::ToSend | OpStatus::Done => None,
            })
        };
        let mover = match self.mover {
            Mover::Sealing => Some(Message::Seal),
            Mover::Opening(handoff) => Some(Message::Open(handoff)),
            _ => None,
        };
        (0..).zip(&self.clients).flat_map(sent_by).chain(mover).collect()
    }

    fn deliver(&mut self, message: Message, delivers_reply: bool, model: &MigrationModel) {
        let input = match message {
            Message::Apply { client, n, at } => ShardInput::Apply(model.apply(client, n, at)),
            Message::Seal => ShardInput::Seal(Seal { map_epoch: epoch(ShardId::New) }),
            Message::Open(Handoff { value, next_seqs, applied_seqs }) => {
                let clients = (0..).zip(next_seqs).filter(|(_, seq)| *seq > 0);
                let sequence = |(client, seq): (u8, u64)| {
                    (label(client_name(client)), Count::try_from(seq).expect("a valid position"))
                };
                let value = value.map(|value| Value::try_from(value).expect("a valid value"));
                ShardInput::Open(Open {
                    map_epoch: epoch(ShardId::New),
                    state: value.map(|value| (key(), value)).into_iter().collect(),
                    sequences: clients.map(sequence).collect(),
                    operations: operations(applied_seqs),
                    after_loss: None,
                })
            }
        };
        self.step(message, input, delivers_reply, model);
    }

    fn step(
        &mut self,
        message: Message,
        input: ShardInput,
        delivers_reply: bool,
        model: &MigrationModel,
    ) {
        let at = match message {
            Message::Apply { at, .. } => at,
            Message::Seal => ShardId::Old,
            Message::Open(..) => ShardId::New,
        };
        let result = step::<ShardCoordinator>(&self.records[at as usize], model.rules, 0, input);
        self.records[at as usize] = result.record;
        for event in &result.events {
            self.observe(message, event);
        }
        if let (Some(ShardInput::StoreOperation { number, .. }), Message::Apply { client, n, .. }) =
            (result.deferred, message)
        {
            self.unpersisted.push(NumberedOp { number, client, n, at });
            self.unpersisted.sort();
        }
        let is_awaited = self.unanswered().contains(&message);
        if let (Some(reply), true) = (result.reply, delivers_reply && is_awaited) {
            self.handle_reply(message, &reply);
        }
        let is_done = self.clients.iter().all(|client| model.is_done(client));
        let is_at_both = self.effects.iter().any(|effect| effect.at == ShardId::Old)
            && self.effects.iter().any(|effect| effect.at == ShardId::New);
        self.flag_if(is_done && is_at_both, ShardProperty::DoneAtBoth);
    }

    fn observe(&mut self, message: Message, event: &TraceKind) {
        let Message::Apply { client, n, at } = message else { return };
        match event {
            TraceKind::OperationApplied { number, .. } => {
                self.observe_effect(NumberedOp { number: *number, client, n, at });
            }
            TraceKind::OperationMisplaced { .. } => self.flag_if(true, ShardProperty::Gap),
            TraceKind::OperationRepeated { .. } => self.flag_if(true, ShardProperty::Duplicate),
            TraceKind::OperationRefused { outcome, .. } => {
                self.flag_if(outcome == Code::Sealed, ShardProperty::RejectedBySealed);
                self.flag_if(
                    outcome == Code::WrongEpoch && at == ShardId::New,
                    ShardProperty::TooEarly,
                );
            }
            _ => {}
        }
    }

    fn observe_effect(&mut self, effect: NumberedOp) {
        let is_same_op = |other: &&NumberedOp| (other.client, other.n) == (effect.client, effect.n);
        let at_same_shard = || self.effects.iter().filter(|other| other.at == effect.at);
        let is_second_number =
            at_same_shard().filter(is_same_op).any(|other| other.number != effect.number);
        let is_taken =
            at_same_shard().any(|other| other.number == effect.number && !is_same_op(&other));
        let is_earlier = at_same_shard().any(|other| other.number > effect.number);
        let is_second = self.effects.iter().any(|other| is_same_op(&other));
        let [old, new] = &self.records;
        let has_overtaken = effect.n > 0
            && !self
                .effects
                .iter()
                .any(|other| (other.client, other.n) == (effect.client, effect.n - 1));
        let is_after_seal = effect.at == ShardId::Old && old.sealed;
        let is_elsewhere = at_same_shard().count() < self.effects.len();
        let is_served_elsewhere = is_elsewhere && (effect.at == ShardId::Old || !old.sealed);
        let value = new.state.get("k").copied().unwrap_or(0);
        // After a storage loss, missing data is expected.
        let is_lost = effect.at == ShardId::New
            && self.n_losses == 0
            && value != self.effects.len() as i64 + 1;
        self.flag_if(is_second_number || is_taken, ShardProperty::OneOperationPerNumber);
        self.flag_if(is_earlier, ShardProperty::EffectsInNumberOrder);
        self.flag_if(has_overtaken, ShardProperty::EffectsInClientOrder);
        self.flag_if(is_second, ShardProperty::OneEffectPerOpId);
        self.flag_if(is_after_seal, ShardProperty::NoEffectAfterSeal);
        self.flag_if(is_served_elsewhere, ShardProperty::OneShardPerKey);
        self.flag_if(is_lost, ShardProperty::NothingLost);
        self.effects.push(effect);
    }

    fn handle_reply(&mut self, message: Message, reply: &ShardReply) {
        match (message, reply) {
            (Message::Seal, ShardReply::Sealed { state, sequences, operations, .. }) => {
                let next_seqs =
                    [0, 1].map(|client| sequences.get(client_name(client)).copied().unwrap_or(0));
                let applied_seqs = [0, 1].map(|client| {
                    [0, 1].map(|n| operations.get(op_id(client, n).as_str()).map_or(0, |op| op.seq))
                });
                self.mover = Mover::Sealed(Handoff {
                    value: state.get("k").copied(),
                    next_seqs,
                    applied_seqs,
                });
            }
            (Message::Open(..), ShardReply::Opened { .. }) => self.mover = Mover::Done,
            (Message::Apply { client, n, at }, _) => {
                let is_done =
                    matches!(reply, ShardReply::Applied { .. } | ShardReply::Duplicate { .. });
                let is_here =
                    |other: &NumberedOp| (other.client, other.n, other.at) == (client, n, at);
                let is_applied = self.effects.iter().any(is_here);
                self.flag_if(is_applied && !is_done, ShardProperty::OutcomeLearned);
                let client = &mut self.clients[usize::from(client)];
                client.ops[usize::from(n)] =
                    if is_done { OpStatus::Done } else { OpStatus::ToSend };
                client.has_new_map |= matches!(reply, ShardReply::Sealed { .. });
            }
            _ => {}
        }
    }
}
