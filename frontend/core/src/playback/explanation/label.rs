//! Words the label of a finding.

use protocol::ids::NodeId;
use protocol::transaction::Decision;

use super::write;
use crate::playback::Names;
use crate::playback::emphasis::{Consequence, Tone};
use crate::playback::verdict::{Damage, Finding};
use crate::wording::{dollars, earlier_imbalance};

/// The label of a finding of the latest action.
pub(in crate::playback) fn current(finding: &Finding, names: &Names) -> Consequence {
    let (label, short_label) = labels(&finding.damage);
    let label = label.unwrap_or_else(|| short_label.to_owned());
    let (tone, lost) = match &finding.damage {
        // An invariant is violated, but a red card would call a correct balance wrong.
        Damage::Write(write) if write.is_harmless() => (Tone::Warning, None),
        Damage::Write(write) => (Tone::Harm, write::expected_value(write, names)),
        Damage::ReversedTo(Decision::Abort) => (Tone::Harm, Some("was COMMIT".to_owned())),
        Damage::ReversedTo(Decision::Commit) => (Tone::Harm, Some("was ABORT".to_owned())),
        _ => (Tone::Harm, None),
    };
    let consequence = Consequence::new(finding.node.clone(), tone, label, short_label);
    let erased = match &finding.damage {
        Damage::Write(write) if tone == Tone::Harm && write.lost.len() == 1 => write.lost[0].amount,
        _ => None,
    };
    Consequence { lost, erased, since: Some(finding.index), ..consequence }
}

/// The label of a finding that came before the latest action. A balance has [`imbalance`] instead.
pub(in crate::playback) fn earlier(finding: &Finding, names: &Names) -> Option<Consequence> {
    let is_balance = matches!(&finding.damage, Damage::Write(write) if write.is_balance());
    let shown = (!is_balance).then(|| current(finding, names))?;
    Some(Consequence { since: shown.since, ..Consequence::earlier(shown.node, &shown.label) })
}

/// The label of a balance that earlier writes have left wrong by `surplus`.
pub(in crate::playback) fn imbalance(resource: NodeId, surplus: i64) -> Consequence {
    Consequence::new(resource, Tone::Earlier, earlier_imbalance(surplus), "earlier damage")
}

/// The label, unless it equals the short label, and the short label.
fn labels(damage: &Damage) -> (Option<String>, &'static str) {
    let text = |label: &str| Some(label.to_owned());
    let amount = |delta: &i64, rest: &str| Some(format!("{} {rest}", dollars(delta.abs())));
    match damage {
        Damage::BrokenRule(broken) => {
            (Some(format!("rule broken: {}", broken.0.title)), "rule broken")
        }
        Damage::TokenReused(token) => (Some(format!("token {token} issued again")), "token reused"),
        Damage::TwoHolders => (None, "two holders"),
        Damage::TwoLeaders => (None, "two leaders"),
        Damage::Write(write) => write::labels(write),
        Damage::StaleTransfer => (None, "stale transfer"),
        Damage::RepeatedLeg(1..) => (None, "paid twice"),
        Damage::RepeatedLeg(_) => (None, "charged twice"),
        Damage::RepeatedOperation => (None, "applied twice"),
        Damage::OutOfOrder => (text("applied out of order"), "out of order"),
        Damage::Reordered => (text("older write applied last"), "out of order"),
        Damage::TwoWriters => (text("two writers for one key"), "two writers"),
        Damage::DecidedAlone(Decision::Commit) => (None, "committed alone"),
        Damage::DecidedAlone(Decision::Abort) => (None, "aborted alone"),
        Damage::Disagreement => (text("participants disagree"), "disagreement"),
        Damage::InvalidCommit => (None, "invalid commit"),
        Damage::ReversedTo(Decision::Commit) => (text("decision reversed to COMMIT"), "reversed"),
        Damage::ReversedTo(Decision::Abort) => (text("decision reversed to ABORT"), "reversed"),
        Damage::StuckLeg(1..) => (text("in doubt after the end"), "stuck in doubt"),
        Damage::StuckLeg(delta) => (amount(delta, "stuck after the end"), "money stuck"),
        Damage::LeftReservation => (text("left a reservation"), "left it open"),
        Damage::NoRecovery => (text("no alarm, no recovery"), "no recovery"),
        Damage::OverdrawnBy(by) => (Some(format!("overdrawn by {}", dollars(*by))), "overdrawn"),
        Damage::UnmatchedLeg(delta @ 1..) => (amount(delta, "never credited"), "never paid"),
        Damage::UnmatchedLeg(delta) => (amount(delta, "never debited"), "never debited"),
        Damage::TotalChanged => (None, "total changed"),
        Damage::TwoOutcomes => (text("retry got another outcome"), "two outcomes"),
        Damage::DelaySkipped => (text("granted during the lock delay"), "delay skipped"),
        Damage::GrantedTwice => (text("one request granted twice"), "granted twice"),
        Damage::LateGrant => (text("granted after the deadline"), "late grant"),
        Damage::QueueSkipped => (text("granted out of turn"), "out of turn"),
        Damage::WaiterGone => (text("granted after the wait expired"), "wait expired"),
        Damage::StaleRead => (text("stale read served"), "stale read"),
        Damage::RetryRejected => (text("applied, but its retry rejected"), "retry rejected"),
        Damage::ValueLost => (text("write accepted, value lost"), "value lost"),
        Damage::OutOfSequence => (text("applied out of sequence"), "out of order"),
        Damage::WrongResult => (text("told of a different transfer"), "wrong result"),
    }
}
