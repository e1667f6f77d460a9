//! A test fixture with simulated accounts and coordinators. Tests can deliver, drop or duplicate
//! each message individually.

use protocol::control::{
    Alarm, AlarmAction, Control, ControlReply, Crash, Fault, FaultAction, OutboxAction,
};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::invariant::{Invariant, check};
use protocol::object::{Reply, Request};
use protocol::rules::{Preset, RuleValue, RulesUpdate};
use protocol::sim::{Answer, Ticket, World};
use protocol::trace::{CrashPoint, DeliveryMode, ObjectRecord, TraceKind};
use protocol::transaction::account::AccountRecord;
use protocol::transaction::coordinator::TxnRecord;
use serde::de::DeserializeOwned;

pub struct Bank {
    pub world: World,
}

pub fn node(text: &str) -> NodeId {
    NodeId::try_from(text.to_owned()).expect("a node")
}

pub fn body<T: DeserializeOwned>(json: &str) -> T {
    serde_json::from_str(json).unwrap_or_else(|error| panic!("{json}: {error}"))
}

/// Infers an object's kind from its name: `t…` is a transaction, `x`, `y` and `z` are acceptors,
/// and anything else is an account.
fn kind_of(name: &str) -> &'static str {
    match &name[..1] {
        "t" => "transaction",
        "x" | "y" | "z" => "acceptor",
        _ => "account",
    }
}

impl Bank {
    /// Opens accounts `a`, `b` and `c` with $100 each. Messages are held for manual delivery.
    pub fn new(preset: Preset) -> Self {
        let mut bank = Self::with_auto_delivery(preset);
        bank.world.set_delivery(DeliveryMode::Manual);
        bank
    }

    /// Like `new`, but messages are delivered automatically.
    pub fn with_auto_delivery(preset: Preset) -> Self {
        let mut bank = Self { world: World::new(1_000_000, preset) };
        for account in ["a", "b", "c"] {
            bank.open(account, 100);
        }
        bank
    }

    pub fn open(&mut self, account: &str, balance: i64) {
        let open = Request::OpenAccount(body(&format!(r#"{{"balance":{balance}}}"#)));
        self.submit(&format!("account/{account}"), open);
    }

    pub fn submit(&mut self, to: &str, request: Request) -> Ticket {
        self.world.submit(&node(to), &Envelope::default(), request)
    }

    /// Starts a transfer. `legs` has the form `a-50 b+50`.
    pub fn run(&mut self, txn: &str, legs: &str) -> Ticket {
        self.run_with(txn, legs, "")
    }

    /// Like `run`, with extra JSON fields in the request, such as `,"three_phase":true`.
    pub fn run_with(&mut self, txn: &str, legs: &str, extra_fields: &str) -> Ticket {
        let legs: Vec<_> = legs
            .split(' ')
            .map(|leg| {
                let (account, delta) = leg.split_at(1);
                let delta: i64 = delta.parse().expect("a number");
                format!(r#"{{"account":"{account}","delta":{delta}}}"#)
            })
            .collect();
        let run = Request::Run(body(&format!(r#"{{"legs":[{}]{extra_fields}}}"#, legs.join(","))));
        self.submit(&format!("transaction/{txn}"), run)
    }

    /// Returns the response's outcome, the reason that the request failed, or `pending`.
    pub fn outcome(&self, ticket: Ticket) -> String {
        match self.world.answer(ticket) {
            None => "pending".to_owned(),
            Some(Answer::Reply { reply, .. }) => reply.outcome().to_owned(),
            Some(Answer::Unavailable(reason)) => reason.as_str().to_owned(),
        }
    }

    pub fn reply(&self, ticket: Ticket) -> Reply {
        match self.world.answer(ticket) {
            Some(Answer::Reply { reply, .. }) => reply,
            other => panic!("no reply: {other:?}"),
        }
    }

    /// Finds a held message by a description such as `t1 > a: PREPARE -$50`, and returns its sender
    /// and ID. The suffix ` @2` selects the second match.
    fn find(&self, line: &str) -> (NodeId, u64) {
        let (route, summary) = line.split_once(": ").expect("route: summary");
        let (summary, nth) = summary.split_once(" @").unwrap_or((summary, "1"));
        let nth: usize = nth.parse().expect("a number");
        let (from, to) = route.split_once(" > ").expect("from > to");
        let node_id = |name: &str| node(&format!("{}/{name}", kind_of(name)));
        let outbox = self.world.outbox(&node_id(from));
        let predicate = |message: &&protocol::host::Outgoing| {
            message.held && message.to == node_id(to) && message.body.summary() == summary
        };
        let found = outbox.iter().filter(predicate).nth(nth - 1);
        let lines: Vec<_> =
            outbox.iter().map(|message| format!("{}: {}", message.to, message.body)).collect();
        let found = found.unwrap_or_else(|| panic!("no {line:?} in {lines:?}"));
        (node_id(from), found.id)
    }

    fn apply_outbox_action(&mut self, line: &str, action: OutboxAction) {
        let (from, id) = self.find(line);
        let reply =
            self.world.control(&from, Control::Outbox { id, action }).expect("the message is held");
        assert_ne!(reply, ControlReply::NoSuchMessage { id });
    }

    /// Delivers the described messages in order. Each arrives before the next is released.
    pub fn deliver(&mut self, lines: &[&str]) {
        for line in lines {
            self.apply_outbox_action(line, OutboxAction::Deliver);
            self.world.advance(30);
        }
    }

    pub fn lose(&mut self, line: &str) {
        self.apply_outbox_action(line, OutboxAction::Drop);
    }

    pub fn duplicate(&mut self, line: &str) {
        self.apply_outbox_action(line, OutboxAction::Duplicate);
    }

    /// Fails the delivery with an error that the sender sees, like a failed RPC.
    pub fn fail(&mut self, line: &str) {
        let (_, to) = line
            .split_once(": ")
            .map(|(route, _)| route)
            .and_then(|route| route.split_once(" > "))
            .expect("from > to");
        let kind = kind_of(to);
        let fault = Fault {
            message: "*".to_owned(),
            from: None,
            to: None,
            reply: false,
            action: FaultAction::Unreachable,
            delay_ms: None,
            times: Some(1),
            then: None,
        };
        self.control(&format!("{kind}/{to}"), Control::Faults(vec![fault]));
        self.deliver(&[line]);
    }

    pub fn control(&mut self, to: &str, control: Control) -> ControlReply {
        self.world.control(&node(to), control).expect("a valid control request")
    }

    pub fn crash(&mut self, to: &str, at: CrashPoint, stay_down: bool) {
        self.control(to, Control::Crash(Crash::new(at, stay_down)));
    }

    pub fn fire_alarm(&mut self, to: &str) {
        self.control(to, Control::Alarm(Alarm { action: AlarmAction::Fire }));
        self.world.advance(0);
    }

    pub fn suppress_alarm(&mut self, to: &str) {
        self.control(to, Control::Alarm(Alarm { action: AlarmAction::Suppress }));
    }

    /// Turns one rule on or off at an object.
    pub fn set_rule(&mut self, to: &str, rule: &str, on: bool) {
        let set = [(rule.to_owned(), RuleValue::Switch(on))].into();
        self.control(to, Control::Rules(RulesUpdate { preset: None, set }));
    }

    /// Clears faults, restarts `nodes`, enables automatic delivery and allows time for recovery.
    pub fn heal(&mut self, nodes: &[&str]) {
        self.world.set_delivery(DeliveryMode::Auto);
        for to in nodes {
            self.control(to, Control::Faults(Vec::new()));
            self.control(to, Control::Alarm(Alarm { action: AlarmAction::Resume }));
            self.control(to, Control::Restart);
        }
        self.world.advance(300_000);
    }

    pub fn account(&self, name: &str) -> AccountRecord {
        match self.world.record(&node(&format!("account/{name}"))) {
            Some(ObjectRecord::Account(record)) => record,
            other => panic!("{name}: {other:?}"),
        }
    }

    pub fn txn(&self, name: &str) -> TxnRecord {
        match self.world.record(&node(&format!("transaction/{name}"))) {
            Some(ObjectRecord::Transaction(record)) => record,
            other => panic!("{name}: {other:?}"),
        }
    }

    /// Balances of `a`, `b` and `c`.
    pub fn balances(&self) -> [i64; 3] {
        ["a", "b", "c"].map(|name| self.account(name).balance.expect("the account is open"))
    }

    /// The state of the transaction's hold at `a` and `b`: `prepared`, `committed`, `aborted` or
    /// `-` for none.
    pub fn holds(&self, txn: &str) -> [&'static str; 2] {
        let txn = txn.try_into().expect("a name");
        ["a", "b"]
            .map(|name| self.account(name).holds.get(&txn).map_or("-", |hold| hold.state.as_str()))
    }

    pub fn phase(&self, txn: &str) -> &'static str {
        self.txn(txn).phase.as_str()
    }

    /// Returns the invariants that the log violates, in the order that the UI lists them.
    pub fn violations(&self) -> Vec<Invariant> {
        let mut violations: Vec<_> =
            check(self.world.log()).into_iter().map(|violation| violation.invariant).collect();
        violations.sort();
        violations.dedup();
        violations
    }

    pub fn count(&self, predicate: impl Fn(&TraceKind) -> bool) -> usize {
        self.world.log().iter().filter(|event| predicate(&event.kind)).count()
    }
}
