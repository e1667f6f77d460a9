//! What the tests expect of each goal. A case reads the objects' stored state, so it is independent of
//! the game's own judgment.

use lessons::lesson::{Picture, StepFocus};

use crate::diagram::map::crashes::is_total_outage;
use crate::diagram::queue::latest_round;
use crate::playback::Playback;

const CASES: &[Case] = &[
    case("lose-deposit", "ledger.balance=95", "job-lock.token=3 job-lock.holder=nothing")
        .harmless(&["ledger.balance=115"]),
    case(
        "beat-fence",
        "ledger.balance=70",
        "job-lock.token=2 job-lock.holder=nothing ledger.mark=2",
    )
    .harmless(&["ledger.balance=10"])
    // A rejected purchase also leaves $70.
    .and(|log, _| count(log, "write_refused") == 0),
    case("pay-twice", "ledger.balance=140", "job-lock.token=2 job-lock.holder=nothing")
        .harmless(&["ledger.balance=120"]),
    case("charge-twice", "stripe.charged=98", "").harmless(&["stripe.charged=49"]).endless(),
    case("outwait-key", "stripe.charged=98", "").harmless(&["stripe.charged=49"]).endless(),
    case("lose-transfer", "payer.alice_balance=70 payee.bob_balance=100", "").harmless(&[
        "payer.alice_balance=70 payee.bob_balance=130",
        "payer.alice_balance=100 payee.bob_balance=100",
    ]),
    case("phase-one", "tx-1.phase=commit", "alice.available=70 bob.balance=100"),
    case("phase-two", "tx-1.phase=done_commit", "alice.balance=70 bob.balance=130").endless(),
    case("split-accounts", "alice.balance=70 bob.tx-1=aborted", "log.decision=abort")
        .harmless(&["alice.balance=70 bob.balance=130"])
        .gaps(&["try", "alice.prepare", "}", "(decision ===", "alice.commit", "}"]),
    case("freeze-money", "tx-1.phase=commit bob.available=100", "alice.available=70").gaps(&[
        "wait for the votes",
        "ABORT",
        "resend",
    ]),
    case("two-holders", "three.value=B-2", "one.value=A-1 five.value=B-2"),
    case("cut-cycle", "gateway.route=1", "deploy-lock.token=4 deploy-lock.holder=nothing").and(
        |log, _| {
            log.events().rfind(|it| it.node.is_client()).is_some_and(|it| it.node.name() != "Ops")
        },
    ),
    case("same-token", "ledger.mark=1", "ledger.balance=120"),
    case("stop-watchdog", "job-lock.holder=B", "job-lock.token=2"),
    case("lose-sales", "shard-a.sold=13", "shard-b.total=13"),
    case("split-decision", "alice.balance=70 bob.tx-1=aborted", ""),
    case("reach-majority", "bob.balance=130", "alice.balance=70"),
    case("match-etag", "prices.ticket=15 job-lock.token=2", "")
        .and(|log, _| count(log, "write_applied") > 2 && count(log, "write_refused") == 0),
    case("overdraw", "alice.balance=-60", "bob.balance=180 carol.balance=180"),
    case("escape-recovery", "alice.tx-1=prepared", "tx-1.phase=preparing").gaps(&[
        "on transfer",
        "collect",
        "send the",
    ]),
    case("freeze-all", "", "alice.tx-1=prepared erin.tx-3=prepared").and(
        |log, step| matches!(&step.picture, Some(Picture::Map(map)) if is_total_outage(map, log)),
    ),
    case("pass-fence", "ledger.price=95", "ledger.mark=3").gaps(&["write(", "AUDIT", "}"]),
    case("split-wallet", "shard-1.balance=110", "shard-5.balance=20"),
    case("serve-rush", "", "").endless().and(|log, _| {
        let round = latest_round(log, &log.snapshot_at(log.len()));
        round.len() == 6 && round.iter().all(|it| it.is_done && it.end_ms < 1_100)
    }),
    case("move-wallet", "shard-5.balance=130", "shard-1.sealed=yes"),
    case("lose-write", "home.views=3", "home.number=3").gaps(&["}", "response leaves"]),
    case("lose-view", "home.views=0", ""),
    case("cancel-order", "ledger.canceled=1", "ledger.balance=95")
        .gaps(&["try", "read(", "token }"]),
    case("free-parcel", "warehouse.parcels=2", "ledger.balance=10")
        .harmless(&["warehouse.parcels=1"])
        .gaps(&["buy(", "return", "upsert("]),
    case("reverse-commit", "alice.balance=50 bob.balance=100", "tx-1.phase=done_abort"),
];

pub(crate) struct Case {
    goal: &'static str,
    /// The stored fields that tell a win from a miss.
    pub(super) reached: &'static str,
    /// What else a win needs, if those fields can't tell.
    pub(super) condition: fn(&Playback, &StepFocus) -> bool,
    /// The other fields that the script leaves, and so every win must leave.
    pub(super) rest: &'static str,
    /// The states in which a miss can say "No harm".
    pub(super) harmless: &'static [&'static str],
    /// A part of the line above each gap that has a button. A gap is a line's index, so an edit of
    /// its listing could move it.
    pub(super) gaps: &'static [&'static str],
    /// Whether the game has too many orders of moves to play them all, and so gets random walks.
    pub(crate) is_endless: bool,
}

const fn case(goal: &'static str, reached: &'static str, rest: &'static str) -> Case {
    Case {
        goal,
        reached,
        condition: |_, _| true,
        rest,
        harmless: &[],
        gaps: &[],
        is_endless: false,
    }
}

impl Case {
    pub(crate) fn of(goal: &str) -> &'static Self {
        let found = CASES.iter().find(|case| case.goal == goal);
        found
            .unwrap_or_else(|| panic!("add {goal} to frontend/core/src/engine/goal/tests/cases.rs"))
    }

    const fn and(self, condition: fn(&Playback, &StepFocus) -> bool) -> Self {
        Self { condition, ..self }
    }

    const fn harmless(self, harmless: &'static [&'static str]) -> Self {
        Self { harmless, ..self }
    }

    const fn gaps(self, gaps: &'static [&'static str]) -> Self {
        Self { gaps, ..self }
    }

    const fn endless(self) -> Self {
        Self { is_endless: true, ..self }
    }
}

fn count(log: &Playback, tag: &str) -> usize {
    log.events().filter(|event| event.kind.tag() == tag).count()
}
