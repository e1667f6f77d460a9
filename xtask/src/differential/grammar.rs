//! The lines that scripts are generated from.
//!
//! In a template, `{a|b}` is a random choice, `@` is the object under test, `TXN` is the current
//! transaction and `HELD` is a held message. `;` separates steps, and `&` the commands of one step.
//! Parentheses stand for the braces of JSON.

use protocol::control::{Fault, FaultAction, FollowUp};
use protocol::ids::ObjectKind::{self, *};
use protocol::object::Operation;
use protocol::trace::CrashPoint;
use protocol::transaction::message::Message;

/// A family of scripts.
pub(super) struct Theme {
    /// The kinds of object that get faults.
    pub(super) kinds: &'static [ObjectKind],
    pub(super) setup: &'static str,
    /// Commands that no fault calls for.
    pub(super) extras: &'static [&'static str],
    /// Commands that the random episodes rarely reach.
    pub(super) ending: &'static str,
    pub(super) delivery: Delivery,
}

/// How messages between objects are delivered.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Delivery {
    /// The objects send none.
    Unused,
    /// One at a time, so that a crash always hits the same message.
    Manual,
    /// Concurrently, without armed crashes.
    Auto,
}

pub(super) const DECLARATIONS: &str = "clients A B\nlease jobs brief\nresource ledger gate\n\
    shard stock spare\nserver one two three\napiserver kube\naccount alice bob\n\
    acceptor north south west\nprovider stripe\ndatabase sql\ncache sessions\ntransaction last";

/// Timers would race with the script, so participants' alarms fire only on command.
const BANK: &str = "A open alice balance=100; A open bob balance=100; alarm alice suppress; \
    alarm bob suppress; A acquire jobs ttl=1h";

const CREATE_TABLES: &str = concat!(
    r#"A send create sql schema="(""tables"":[(""name"":""t"",""primary_key"":[""n""],"#,
    r#"""columns"":[(""name"":""n"",""type"":""integer"")])])""#
);

const COMMIT_EXTRAS: &[&str] = &[
    "alarm {alice|bob|TXN} fire",
    "{A|B} {recover|forget} TXN",
    "B resolve TXN bob={commit|abort} reason=stuck",
    "B write-off TXN account=bob reason=gone",
    "{deliver|drop waiting|duplicate waiting} HELD",
    "wait until alice.reserved=0",
];

const COMMIT_ENDING: &str = "delivery manual; alarm last suppress; \
    start B run last alice-1 bob+1 within=10min; duplicate waiting last prepare; \
    drop waiting last prepare; deliver last prepare";

pub(super) const THEMES: [Theme; 5] = [
    Theme {
        kinds: &[Lease, Resource],
        setup: "A acquire jobs ttl=1h; A claim ledger lease=jobs; A read ledger k lease=jobs; \
                rules ledger store={own|own|table|bucket}",
        extras: &[
            "B acquire brief ttl=200ms & wait until brief expires",
            "B await brief ttl=1h request={r1|r2} wait=10min; B release brief",
            "A check jobs {|by=stopwatch}",
            "clock jobs {+2h|-2h|0}; B acquire jobs ttl=1h; B claim ledger lease=jobs",
            "alarm jobs {fire|suppress|resume}",
            "A write gate route={0|1} lease=jobs; B through gate acquire jobs ttl=1h",
            "slow ledger write 60s times=1; start A write ledger k=7 lease=jobs id=w9; \
             A write ledger k={7|8} lease=jobs id=w9; pause A; {heal|crash} ledger; \
             resume A; finish A",
        ],
        ending: "B acquire brief ttl=200ms & wait until brief expires; \
                 alarm jobs suppress; alarm jobs fire; alarm jobs resume; rules gate guard=none; \
                 B write gate k=2 lease=jobs token=2; B send write gate key=k value=1 lease=jobs token=1; \
                 expect broken effects_in_token_order",
        delivery: Delivery::Unused,
    },
    Theme {
        kinds: &[Shard, Server, Apiserver, Provider],
        setup: "A apply stock apples=1; A elect kube ttl=1h",
        extras: &[
            "A seal stock epoch=1; A open spare epoch=1 copy; A apply spare apples+=1 epoch=1",
            "clock {one|two} +2h; B redlock ttl=1h",
            "A elect kube ttl=1h wait",
            "A create stripe amount=49; A confirm stripe draft=1 settlement={succeeds|fails}; \
             B confirm stripe draft=1; clock stripe +2h; B retrieve stripe draft=1",
            "A charge stripe amount=49 id=k1; clock stripe +25h; B charge stripe amount=49 id=k1",
        ],
        ending: "B redlock ttl=1h",
        delivery: Delivery::Unused,
    },
    Theme {
        kinds: &[Database, Cache],
        setup: CREATE_TABLES,
        extras: &["evict sessions {j|k}", "clock sessions {+2h|0}"],
        ending: "B send set sessions key=k value=v; evict sessions k",
        delivery: Delivery::Unused,
    },
    Theme {
        kinds: &[Account, Transaction, Acceptor],
        setup: BANK,
        extras: COMMIT_EXTRAS,
        ending: COMMIT_ENDING,
        delivery: Delivery::Manual,
    },
    Theme {
        kinds: &[Account, Transaction, Acceptor],
        setup: BANK,
        extras: COMMIT_EXTRAS,
        ending: COMMIT_ENDING,
        delivery: Delivery::Auto,
    },
];

/// Commands for any theme. `REQUEST` is a request to the object under test.
pub(super) const COMMON_EXTRAS: &[&str] = &[
    "{drop request from A|drop reply to A|duplicate request from A}; A REQUEST",
    "hold {request|duplicate} from A; A REQUEST; {deliver|deliver|drop held} request from A",
    "delay {request from|reply to} A 100ms; A REQUEST",
    "start A REQUEST; pause A; resume A; finish A",
    "clock A {+2h|-2h|0}",
    "{note checkpoint|wait 10ms}",
    "expect {all invariants hold|holds tokens_rise|jobs.holder=A|stock.sealed=no}",
    "expect broken {no_lost_update|one_operation_per_number|agreement|tokens_rise}",
];

/// The object of this kind that gets faults.
pub(super) fn object(kind: ObjectKind) -> &'static str {
    match kind {
        Lease => "jobs",
        Resource => "ledger",
        Shard => "stock",
        Account => "{alice|bob}",
        Transaction => "TXN",
        Server => "{one|two}",
        Acceptor => "{north|south}",
        Apiserver => "kube",
        Provider => "stripe",
        Database => "sql",
        Cache => "sessions",
    }
}

/// A client command that sends this operation, without the client's name.
pub(super) fn request(operation: Operation) -> &'static str {
    match operation {
        Operation::Acquire => {
            "acquire jobs ttl=1h {||request={r1|r2} {|wait=10min}} {|delay=10min|within=10min}"
        }
        Operation::Renew => "renew jobs ttl=1h {|token=1}",
        Operation::Leave => "leave jobs request_id={r1|r2}",
        Operation::Release => "release jobs {|token=2}",
        Operation::ForceRelease => "force-release jobs token={1|2} reason=stuck",
        Operation::Claim => "claim ledger lease=jobs {|token=2} {||after-loss=1}",
        Operation::Write => {
            "write ledger k={1|2|A.k+1} lease=jobs {||token=2} {|id={w1|w2|w3}} {||seq=1} {||if=read}"
        }
        Operation::Read => "read ledger k {lease=jobs|lease=jobs|token=none}",
        Operation::Select => "select ledger {||lease=jobs token={1|2}}",
        Operation::Modify => {
            concat!(
                r#"modify ledger {change="(""insert"":(""n"":1,""owner"":null))"|"#,
                r#"change={delete|"(""add"":(""{n|m}"":-1))"|"(""set"":(""owner"":""A""))"} "#,
                r#"{|filters="[(""column"":""n"",""comparison"":""greater"",""value"":0)]"}} "#,
                "{||lease=jobs token={1|2}}"
            )
        }
        Operation::Apply => "apply stock apples{=|+=}3 {|id={o1|o2|o3}} {||seq={1|2}} {||epoch=1}",
        Operation::Work => "work stock key=apples n=2 each_ms=5 {|op_id=o4}",
        Operation::Seal => "seal stock epoch={1|2}",
        Operation::Open => "open stock epoch={0|2|3} {|copy}",
        Operation::OpenAccount => "open @ balance=100",
        Operation::ClaimAccount => "claim @ lease=jobs {|token=2}",
        Operation::ResolveHold => "resolve @ TXN={commit|abort} reason=stuck",
        Operation::PrepareHold => "prepare @ transaction={own|other} delta={-10|10|-500}",
        Operation::CommitHold => "commit @ transaction={own|other}",
        Operation::AbortHold => "abort @ transaction={own|other}",
        Operation::Run => "run TXN alice-10 bob+10 within=10min",
        Operation::Recover => "recover TXN",
        Operation::ResolveLeg => "resolve TXN bob=abort reason=stuck",
        Operation::WriteOff => "write-off TXN account=bob reason=gone",
        Operation::Forget => "forget TXN",
        Operation::Lock => "{redlock ttl=1h|lock @ value=v ttl_ms=3600000}",
        Operation::Unlock => "unlock @ value={v|A-1}",
        Operation::ReadVotes => "votes @ transaction=TXN",
        Operation::GetLease => "get kube name=kube",
        Operation::ListLeases => "list kube",
        Operation::PutLease => "elect kube ttl=1h",
        Operation::DeleteLease => "delete kube name=kube",
        Operation::Call => "{charge stripe amount={49|50}|call stripe send-email} {|id={k1|k2}}",
        Operation::CreateDraft => "create stripe amount=49",
        Operation::ConfirmDraft => "confirm stripe draft={1|2} {||settlement={succeeds|fails}}",
        Operation::RetrieveDraft => "retrieve stripe draft={1|2}",
        Operation::CountEffects => "count stripe {|send-email}",
        Operation::CreateTables => CREATE_TABLES.trim_start_matches("A "),
        Operation::Begin => "send begin sql client={A|B}",
        Operation::Query => concat!(
            r#"send query sql client={A|B} {|transaction=1} statement="(""table"":""t"","#,
            r#"""action"":(""select"":({|""locking"":""wait""})),""output"":[[""n"",(""column"":""n"")]])""#
        ),
        Operation::Execute => concat!(
            r#"send execute sql client={A|B} {|transaction=1} statement="(""table"":""t"",""action"":"#,
            r#"{""delete""|(""insert"":(""rows"":[[[""n"",(""literal"":{1|2})]]]))})""#
        ),
        Operation::Commit => "send commit sql client={A|B} transaction=1",
        Operation::Rollback => "send rollback sql client={A|B} transaction=1",
        Operation::Disconnect => "send disconnect sql client={A|B}",
        Operation::GetKey => "send get sessions key={j|k}",
        Operation::SetKey => {
            "send set sessions key={j|k} value=v {|ttl_ms=3600000} {|if_absent=true}"
        }
        Operation::DeleteKey => "send del sessions key={j|k} {|if_equal={v|w}}",
        Operation::IncrementKey => "send incr sessions key={j|k}",
        Operation::ExpireKey => "send expire sessions key={j|k} ttl_ms=3600000",
        Operation::EvictKey => "send evict sessions key={j|k}",
    }
}

/// Starts a transfer in which this kind of object takes part.
pub(super) fn transfer(kind: ObjectKind) -> &'static str {
    match kind {
        Acceptor => "start A run TXN alice-10 bob+10 within=10min acceptors=north,south,west",
        _ => {
            "start A run TXN {alice-10 bob+10|alice-10 bob+10|alice-500 bob+500} within=10min \
             {|||three-phase} {||lease=jobs}"
        }
    }
}

/// One way to disturb one kind of object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Disturbance {
    /// A fault on a client's call.
    Call {
        action: FaultAction,
        reply: bool,
        then: Option<FollowUp>,
    },
    /// A fault on a message between objects.
    Message {
        action: FaultAction,
        reply: bool,
    },
    Crash(CrashPoint),
}

/// Lists a type's variants. Adding a variant breaks the build until it is listed.
macro_rules! all {
    ($type:ident: $($variant:ident),+) => {{
        let _is_exhaustive = |value: $type| match value { $($type::$variant => ()),+ };
        [$($type::$variant),+]
    }};
}

impl Disturbance {
    /// Every disturbance that this kind of object accepts.
    pub(super) fn all(kind: ObjectKind) -> Vec<Self> {
        let mut all = Vec::new();
        let follow_ups = all!(FollowUp: Takeover, AnotherHolder).map(Some);
        for action in all!(FaultAction: Unreachable, SlowStore, Hold, Drop, Delay, Duplicate) {
            for reply in [false, true] {
                let thens = follow_ups.into_iter().chain([None]);
                all.extend(thens.map(|then| Self::Call { action, reply, then }));
                all.push(Self::Message { action, reply });
            }
        }
        all.retain(|disturbance| !disturbance.faults(kind).is_empty());
        let points = CrashPoint::ALL.iter().copied();
        let points = points.filter(|at| kind == Transaction || !at.is_coordinator_only());
        all.extend(points.map(Self::Crash));
        all
    }

    /// Classifies a valid fault.
    pub(super) fn of(kind: ObjectKind, fault: &Fault) -> Self {
        let Fault { action, reply, then, .. } = *fault;
        let is_call = if action.is_network_fault() {
            fault.applies_to_calls(kind)
        } else {
            fault.message == "*" || Operation::find(kind, &fault.message).is_some()
        };
        if is_call { Self::Call { action, reply, then } } else { Self::Message { action, reply } }
    }

    /// The valid faults of this class, one for each operation or message that it can match.
    pub(super) fn faults(self, kind: ObjectKind) -> Vec<Fault> {
        let (action, reply, then) = match self {
            Self::Call { action, reply, then } => (action, reply, then),
            Self::Message { action, reply } => (action, reply, None),
            Self::Crash(_) => return Vec::new(),
        };
        let delay_ms = matches!(action, FaultAction::Delay | FaultAction::SlowStore).then_some(100);
        let messages = [Message::sent_by(kind), Message::sent_to(kind), &["*"]].concat();
        let names = operations(kind).map(Operation::as_str).chain(messages);
        let faults = names.map(|name| Fault { reply, then, delay_ms, ..Fault::new(action, name) });
        faults
            .filter(|fault| fault.problem(kind).is_none() && Self::of(kind, fault) == self)
            .collect()
    }
}

pub(super) fn operations(kind: ObjectKind) -> impl Iterator<Item = Operation> {
    Operation::ALL.iter().copied().filter(move |operation| operation.kind() == kind)
}
