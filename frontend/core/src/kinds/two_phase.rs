//! UI text shared by two-phase commit participants and coordinators.

use protocol::transaction::message::Answer;

use super::rule_info::RuleInfo;

/// Describes a participant's response to a decision.
pub(super) fn answer_label(answer: Answer) -> &'static str {
    match answer {
        Answer::Applied => "applied",
        Answer::Already => "already applied",
        Answer::Unknown => "unknown transaction",
        Answer::Aborted => "already aborted",
        Answer::Committed => "already committed",
        Answer::Stale => "stale epoch",
    }
}

/// Describes a participant or coordinator rule. They share one rule set, because each side relies
/// on the other's rules.
pub(crate) fn rule_info(rule: &str, _: &str) -> Option<RuleInfo> {
    let (name, sentence, paper, case) = match rule {
        "write_once_decision" => (
            "write-once decision",
            "The decision is logged only once. A later request joins the running \
             transaction or gets its outcome.",
            "2PC paper §2.2",
            "K1",
        ),
        "alarm_with_preparing" => (
            "alarm before the vote",
            "The alarm is set in the same write that logs PREPARING.",
            "2PC paper §2.2",
            "K6",
        ),
        "alarm_records_abort_first" => (
            "log ABORT first",
            "When the alarm finds PREPARING, the coordinator logs ABORT before sending it.",
            "2PC paper §2.2",
            "K4",
        ),
        "abort_tombstone" | "tombstone" => (
            "tombstones for early ABORTs",
            "A participant records an ABORT for an unknown transaction, so it can reject a \
             late PREPARE.",
            "2PC paper §2",
            "N7",
        ),
        "typed_acks" => (
            "explicit ACKs",
            "A response counts as an ACK only if it confirms the decision. Each ACK is \
             logged on arrival.",
            "2PC paper §2.2",
            "P3",
        ),
        "raise_fence" | "fence" => (
            "coordinator epochs",
            "A coordinator increments its epoch when a retry or its alarm resumes a \
             transaction. Participants reject older epochs.",
            "2PC paper §2.2",
            "P2",
        ),
        "atomic_phase_and_alarm" => (
            "decision and alarm in one write",
            "One write logs the decision and sets its alarm; one write completes it and \
             clears the alarm. The current runtime does this automatically, unless the code \
             awaits external I/O in between.",
            "2PC paper §2.2",
            "K7",
        ),
        "reserve_holds" => (
            "reservations",
            "Funds reserved by a yes vote are not available to other transactions.",
            "2PC paper §2",
            "P1",
        ),
        "balance" => (
            "no overdraft",
            "A participant votes no on a debit that exceeds its balance. This rule is \
             always on.",
            "2PC paper §2",
            "P1",
        ),
        "ended" => (
            "final outcomes",
            "A participant commits only a prepared transaction and never reverses an \
             outcome. This rule is always on.",
            "2PC paper §2.2",
            "P3",
        ),
        "compare_legs" => (
            "matching retries",
            "A retried transaction or PREPARE must have the same accounts and amounts.",
            "2PC paper §2",
            "P5",
        ),
        "reject_duplicate_legs" => (
            "no duplicate accounts",
            "A transaction can list each account only once.",
            "2PC paper §2",
            "K9",
        ),
        "fence_leases" => (
            "fenced participants",
            "A participant rejects a transfer under a lease if it has seen a newer fencing \
             token.",
            "Leader paper §5, 2PC paper §2",
            "E2",
        ),
        "notice_lost_log" => (
            "log loss detection",
            "A coordinator that has lost its log reports the loss. It does not presume \
             abort, because the transaction may have committed.",
            "2PC paper §2.2",
            "E4",
        ),
        "notice_lost_storage" => (
            "storage loss detection",
            "A participant that has lost its storage does not report on transactions it may \
             have forgotten.",
            "2PC paper §2",
            "FC-28",
        ),
        "ask_coordinator" => (
            "outcome inquiries",
            "An in-doubt participant uses its own alarm to ask the coordinator for the \
             outcome.",
            "2PC paper §2.2",
            "P8",
        ),
        "three_phase" => (
            "three-phase commit",
            "No participant commits until all have been told that every vote was yes, so a \
             participant left on its own can infer the outcome.",
            "2PC paper §1",
            "–",
        ),
        "acceptors" => (
            "Paxos Commit",
            "The votes stored by a majority of acceptors determine the outcome, no matter \
             which node asks.",
            "2PC paper §1",
            "–",
        ),
        _ => return None,
    };
    Some(RuleInfo { name, sentence, paper, case })
}
