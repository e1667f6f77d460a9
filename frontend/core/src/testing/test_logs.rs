//! Event logs for tests, from lesson scripts and from test clients that drive the simulator.
//!
//! The test clients are simpler than the lessons' client. They only assign message ids and count
//! events, which is all that the diagrams need.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::fs;
use std::sync::LazyLock;

use lessons::lesson::{Lesson, StepFocus};
use lessons::publish::{Course, run_at_reading_pace};
use lessons::scenarios::all_scenarios;
use model_checker::challenge::{Attempt, SLUGS, View};
use protocol::control::{Control, Crash};
use protocol::hash::fnv1a_64;
use protocol::host::Envelope;
use protocol::ids::{FencingToken, Label, NodeId};
use protocol::lease::{Acquire, LeaseReply};
use protocol::object::{Reply, Request};
use protocol::rules::{Preset, RuleValue, RulesUpdate};
use protocol::sim::{Answer, Ticket, World};
use protocol::trace::{CrashPoint, TraceEvent, TraceKind};
use protocol::transaction::account::OpenAccount;
use protocol::transaction::coordinator::Run;
use protocol::transaction::{Leg, Legs};
use script::{Script, parse};
use test_support::script_folders;

use crate::engine::session::plan::Plan;
use crate::engine::simulation::Simulation;
use crate::playback::{Playback, Snapshot};

/// The Unix time at which every test log starts.
pub const START_MS: u64 = 1_732_999_000_000;

#[derive(Default)]
struct TestClient {
    lamport: u64,
    local_seq: u64,
    n_requests: u64,
    paused_ms: Option<u64>,
}

/// A simulated lab with test clients.
pub struct TestLab {
    pub world: World,
    clients: BTreeMap<String, TestClient>,
}

/// A request that has been sent.
#[derive(Clone)]
pub struct Sent {
    client: String,
    id: Label,
    to: NodeId,
    request: Request,
}

pub fn node(text: &str) -> NodeId {
    NodeId::try_from(text.to_owned()).expect("a valid node")
}

pub fn token(value: u64) -> FencingToken {
    FencingToken::try_from(value).expect("a valid token")
}

pub fn label(text: &str) -> Label {
    Label::try_from(text).expect("a valid label")
}

/// An `acquire` request.
pub fn acquire(holder: &str, ttl_ms: u64) -> Request {
    Request::Acquire(Acquire {
        holder: label(holder),
        nonce: None,
        ttl_ms: ttl_ms.try_into().expect("a valid ttl"),
        request_id: None,
        wait_ms: None,
        not_after_ms: None,
        lock_delay_ms: None,
    })
}

/// A `write` request under the lease `orders`.
pub fn write(key: &str, value: i64, token_value: u64) -> Request {
    Request::Write(protocol::fence::Write {
        lease: "orders".try_into().expect("a valid name"),
        token: token(token_value),
        key: label(key),
        value: value.try_into().expect("a safe integer"),
        write_id: None,
        operation: None,
        seq: None,
        if_version: None,
    })
}

/// A `read` request under the lease `orders`.
pub fn read(key: &str, token_value: u64) -> Request {
    Request::Read(protocol::fence::Read {
        lease: Some("orders".try_into().expect("a valid name")),
        token: Some(token(token_value)),
        key: label(key),
    })
}

/// A `claim` request for the lease `orders`.
pub fn claim(token_value: u64) -> Request {
    Request::Claim(protocol::fence::Claim {
        lease: "orders".try_into().expect("a valid name"),
        token: token(token_value),
        after_loss: None,
    })
}

impl TestLab {
    pub fn new(preset: Preset) -> Self {
        Self { world: World::new(START_MS, preset), clients: BTreeMap::new() }
    }

    /// Sets one rule of an object.
    pub fn rule(&mut self, object: &str, rule: &str, value: RuleValue) {
        let update = RulesUpdate { preset: None, set: [(rule.to_owned(), value)].into() };
        self.control(object, Control::Rules(update));
    }

    /// Sends a control request to an object.
    pub fn control(&mut self, object: &str, control: Control) {
        self.world.control(&node(object), control).expect("a control that is allowed");
    }

    /// Logs a step marker.
    pub fn step(&mut self, name: &str) {
        let mut event = self.event("lab", None, TraceKind::step_begun(name, None));
        event.node = NodeId::Lab;
        self.world.report(vec![event]);
    }

    fn event(&mut self, client: &str, request: Option<Label>, kind: TraceKind) -> TraceEvent {
        let at_ms = self.world.now_ms();
        let state = self.clients.entry(client.to_owned()).or_default();
        state.lamport += 1;
        state.local_seq += 1;
        TraceEvent {
            seq: 0,
            at_ms,
            node: node(&format!("client/{client}")),
            lamport: state.lamport,
            local_seq: state.local_seq,
            request,
            kind,
            decided_by: None,
            record: None,
            changes: None,
        }
    }

    /// Logs an event for `client`.
    pub fn note(&mut self, client: &str, request: Option<Label>, kind: TraceKind) {
        let event = self.event(client, request, kind);
        self.world.report(vec![event]);
    }

    /// Logs a request as sent, without delivering it.
    pub fn send(&mut self, client: &str, to: &str, request: Request) -> Sent {
        let state = self.clients.entry(client.to_owned()).or_default();
        state.n_requests += 1;
        let id = label(&format!("{client}.1732.{}", state.n_requests));
        let to = node(to);
        self.note(client, Some(id.clone()), request.sent_to(to.clone()));
        Sent { client: client.to_owned(), id, to, request }
    }

    /// Delivers a sent request to its object.
    pub fn deliver(&mut self, sent: &Sent) -> Ticket {
        let lamport = self.clients.get(&sent.client).map_or(0, |state| state.lamport);
        let envelope = Envelope {
            request: Some(sent.id.clone()),
            from: Some(label(&sent.client)),
            lamport,
            events: Vec::new(),
            ..Envelope::default()
        };
        self.world.submit(&sent.to, &envelope, sent.request.clone())
    }

    /// Delivers the reply to the client, if it is ready.
    pub fn receive_reply(&mut self, sent: &Sent, ticket: Ticket) -> Option<Answer> {
        let answer = self.world.answer(ticket)?;
        let from = sent.to.clone();
        let kind = match &answer {
            Answer::Reply { reply, .. } => reply.received_from(from),
            Answer::Unavailable(reason) => {
                TraceKind::ReplyFailed { from, reason: (*reason).into() }
            }
        };
        self.note(&sent.client, Some(sent.id.clone()), kind);
        if let Answer::Reply {
            reply: Reply::Lease(LeaseReply::Granted { token, ttl_ms, .. }),
            ..
        } = &answer
        {
            let until_ms = self.world.now_ms() + ttl_ms;
            let lease = sent.to.clone();
            let kind = TraceKind::BeliefGained { lease, token: *token, until_ms };
            self.note(&sent.client, Some(sent.id.clone()), kind);
        }
        Some(answer)
    }

    /// Makes a full round trip, with simulated latency in each direction.
    pub fn call(&mut self, client: &str, to: &str, request: Request) -> Option<Answer> {
        let sent = self.send(client, to, request);
        self.world.advance(18);
        let ticket = self.deliver(&sent);
        self.world.advance(24);
        self.receive_reply(&sent, ticket)
    }

    pub fn pause(&mut self, client: &str) {
        let now_ms = self.world.now_ms();
        self.note(client, None, TraceKind::ClientPaused);
        self.clients.entry(client.to_owned()).or_default().paused_ms = Some(now_ms);
    }

    pub fn resume(&mut self, client: &str) {
        let now_ms = self.world.now_ms();
        let since_ms = self.clients.entry(client.to_owned()).or_default().paused_ms.take();
        let paused_ms = now_ms - since_ms.unwrap_or(now_ms);
        self.note(client, None, TraceKind::ClientResumed { paused_ms });
    }
}

/// Client A pauses past its lease's expiry, client B writes, and A resumes and writes. `guard`
/// determines whether the stale write is rejected.
pub fn paused_holder(guard: &str) -> TestLab {
    let mut lab = TestLab::new(Preset::Repaired);
    lab.rule("resource/ledger", "guard", RuleValue::Choice(guard.to_owned()));
    lab.step("acquire");
    lab.call("A", "lease/orders", acquire("A", 2000));
    lab.call("A", "resource/ledger", write("balance", 100, 1));
    lab.world.advance(400);
    lab.call("A", "resource/ledger", read("balance", 1));
    lab.world.advance(300);
    lab.step("pause");
    lab.pause("A");
    lab.world.advance(700);
    lab.call("B", "lease/orders", acquire("B", 3000));
    lab.world.advance(1200);
    lab.step("B writes");
    lab.call("B", "lease/orders", acquire("B", 4000));
    lab.world.advance(200);
    if guard == "claimed" {
        lab.call("B", "resource/ledger", claim(2));
    }
    lab.call("B", "resource/ledger", read("balance", 2));
    lab.world.advance(250);
    lab.call("B", "resource/ledger", write("balance", 120, 2));
    lab.world.advance(900);
    lab.step("A wakes");
    lab.resume("A");
    lab.world.advance(150);
    lab.call("A", "resource/ledger", write("balance", 95, 1));
    lab.world.advance(300);
    lab
}

/// Extends [`transfer_in_doubt`]: Alice rejects a second transfer because her funds are reserved,
/// then the first coordinator restarts and finishes.
pub fn transfer() -> TestLab {
    let mut lab = transfer_in_doubt();
    lab.world.advance(600);
    lab.call("App", "transaction/car", run([("alice", -80), ("carol", 80)]));
    lab.world.advance(2_000);
    lab.step("back");
    lab.control("transaction/rent", Control::Restart);
    lab.world.advance(4_000);
    lab
}

/// Three accounts, and a $30 transfer from Alice to Bob whose coordinator crashes after persisting
/// its decision.
pub fn transfer_in_doubt() -> TestLab {
    let mut lab = TestLab::new(Preset::Repaired);
    lab.step("open");
    for account in ["alice", "bob", "carol"] {
        let open = OpenAccount { balance: 100.try_into().expect("a safe integer") };
        lab.call("App", &format!("account/{account}"), Request::OpenAccount(open));
    }
    lab.step("dies");
    let crash = Crash::new(CrashPoint::AfterDecision, true);
    lab.control("transaction/rent", Control::Crash(crash));
    lab.call("App", "transaction/rent", run([("alice", -30), ("bob", 30)]));
    lab
}

/// The log of `n` consecutive transfers from Alice to Bob, named `t0`, `t1` and so on.
pub fn transfers(n: usize) -> Playback {
    let mut lab = TestLab::new(Preset::Repaired);
    for account in ["alice", "bob"] {
        let open = OpenAccount { balance: 100.try_into().expect("a safe integer") };
        lab.call("App", &format!("account/{account}"), Request::OpenAccount(open));
    }
    for nth in 0..n {
        lab.call("App", &format!("transaction/t{nth}"), run([("alice", -1), ("bob", 1)]));
        lab.world.advance(100);
    }
    Playback::from_events(Preset::Repaired, lab.world.log().to_vec())
}

fn run(legs: [(&str, i64); 2]) -> Request {
    let leg = |(account, delta): (&str, i64)| Leg {
        account: account.try_into().expect("a valid name"),
        delta: delta.try_into().expect("a safe integer"),
    };
    let legs = Legs::try_from(legs.map(leg).to_vec()).expect("they add up");
    Request::Run(Run::new(legs))
}

/// The log of a lesson's script, played in the simulator.
pub fn lesson(name: &str, variant: &str) -> Playback {
    let (_, folder) = script_folders().find(|it| it.0 == name).expect("a lesson or a test script");
    play(script_in(&folder), variant)
}

fn script_in(folder: &std::path::Path) -> Script {
    let read = |name: &str| fs::read_to_string(folder.join(name)).ok();
    let text = read("script.txt").expect("a text file");
    parse(&script::with_model_files(&text, |name| read(&format!("models/{name}"))))
        .expect("a script")
}

/// A named log for every variant of every lesson, plus the test scripts that cover the kinds of
/// object that no lesson uses.
pub fn all_lessons() -> Vec<(String, Playback)> {
    let mut logs = Vec::new();
    for (_, path) in script_folders() {
        let script = script_in(&path);
        let mut variants: Vec<_> =
            script.variants.iter().map(|variant| variant.id.clone()).collect();
        if variants.is_empty() {
            variants.push(String::new());
        }
        for variant in variants {
            let name = format!("{} {variant}", path.display());
            logs.push((name, play(script.clone(), &variant)));
        }
    }
    assert!(!logs.is_empty(), "there are lessons");
    logs
}

/// A variant of a lesson as a reader plays it.
pub struct ScriptedLesson {
    pub name: String,
    pub log: Playback,
    pub steps: Vec<StepFocus>,
}

impl ScriptedLesson {
    /// What the diagram shows at the end of each step.
    pub fn snapshots(&self) -> Vec<Snapshot> {
        (0..self.steps.len())
            .map(|it| self.log.at_rest(&self.steps, it).expect("it has run"))
            .collect()
    }
}

/// Every variant of every lesson that has the usual diagram, in course order.
pub fn scripted_lessons() -> Vec<ScriptedLesson> {
    let all = COURSE.lessons.iter().filter(|lesson| !lesson.shows_anatomy);
    all.flat_map(|lesson| scripted(&lesson.entry.slug, &lesson.script, &lesson.focus)).collect()
}

/// The same for what a talk can show: the short versions and their what-ifs.
pub fn scripted_talks() -> Vec<ScriptedLesson> {
    let mut all = Vec::new();
    for lesson in &COURSE.short_versions {
        all.extend(scripted(&lesson.entry.slug, &lesson.script, &lesson.focus));
        let attempts = lesson
            .attempts
            .iter()
            .flat_map(|it| scripted(&lesson.entry.slug, &it.script, &it.steps));
        all.extend(attempts.filter(|run| lesson.what_if(&run.steps[0].variant).is_some()));
    }
    all
}

fn scripted(slug: &str, script: &str, steps: &[StepFocus]) -> Vec<ScriptedLesson> {
    let mut all = Vec::new();
    let script = parse(script).expect("a script");
    for variant in script.variants.iter().map(|variant| &variant.id) {
        let mut log = Playback::for_script(&script, variant);
        run_at_reading_pace(&script, variant)
            .expect("it runs")
            .into_iter()
            .for_each(|event| log.push(event));
        let steps = steps.iter().filter(|step| step.variant == *variant).cloned().collect();
        all.push(ScriptedLesson { name: format!("{slug} {variant}"), log, steps });
    }
    all
}

pub static COURSE: LazyLock<Course> = LazyLock::new(|| Course::load().expect("a valid course"));

/// Each lesson that has goals, as a learner plays it.
pub fn played_lessons() -> Vec<(Plan, Lesson)> {
    let all = COURSE.lessons.iter().filter(|lesson| !lesson.goals.is_empty());
    all.map(|lesson| {
        let (script, mut lesson) = (lesson.parse_script().expect("a script"), lesson.clone());
        (Plan::with_goals(script, &mut lesson), lesson)
    })
    .collect()
}

pub fn shortest_win(slug: &str) -> (View, Playback) {
    let win = Attempt::new(slug, None, &[]).expect("a challenge").advice().win.expect("a win");
    let view = Attempt::new(slug, None, &win).expect("valid moves").view();
    let script = parse(&view.replay.script).expect("a script");
    let variant = script.default_variant().to_owned();
    let log = play(script, &variant);
    (view, log)
}

/// The log of each challenge's shortest win, and what its diagram shows at the end.
pub fn shortest_wins() -> Vec<(String, Playback, Snapshot)> {
    let win = |slug: &str| {
        let (view, log) = shortest_win(slug);
        let mut snapshot = log.snapshot_at(log.len());
        log.stage(&mut snapshot, view.replay.steps.last().map(|step| step.id.as_str()), &[]);
        snapshot.hide_timers();
        snapshot.emphasis.hides_epochs = !view.has_epochs;
        snapshot.emphasis.names.hides_tokens = view.is_unfenced;
        (format!("challenge {slug}"), log, snapshot)
    };
    SLUGS.map(win).into()
}

/// The sandbox's examples on real time, as a user may have saved them, and then those that hold time.
pub fn scenarios_on_both_times() -> impl Iterator<Item = Script> {
    // A job always holds time.
    let real = all_scenarios().filter(|script| script.models.is_empty());
    let real = real.map(|script| Script { holds_time: false, ..script });
    real.chain(all_scenarios().filter(|script| script.holds_time))
}

/// A seeded sequence of numbers.
pub fn random(seed: u64) -> impl Fn() -> u64 {
    let count = Cell::new(0_u64);
    move || {
        count.set(count.get() + 1);
        fnv1a_64(count.get().to_le_bytes().into_iter().chain(seed.to_le_bytes())) >> 32
    }
}

/// Runs a variant of a script to its end in the simulator.
pub fn play(script: Script, variant: &str) -> Playback {
    let mut simulation = Simulation::of_variant(script, variant.to_owned(), START_MS);
    simulation.run_to_end().expect("it runs");
    simulation.playback()
}
