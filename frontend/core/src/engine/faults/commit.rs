//! Faults of a commit protocol. Each says whether it acts on the transfer in progress or starts one.

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::ExperimentKind;
use script::runner::delivery::held_messages;

use super::lab::is_healthy;
use super::transfer::{OPENING_BALANCE, Transfer, owner, record};
use super::{Experiment, Lab};
use crate::playback::Object;
use crate::playback::transfer::{awaited_legs, open_transfer};
use crate::wording::dollars;

/// A transfer that must fail asks for a multiple of this.
const LARGE_AMOUNT: u64 = 500;

pub(super) fn faults(lab: &Lab<'_>) -> Vec<Experiment> {
    let partition = partition_now(lab);
    let is_partition_offered = partition.is_some();
    let mut faults: Vec<_> = crash_now(lab).into_iter().chain(partition).collect();
    if let Some(transfer) = Transfer::new(lab) {
        let new = in_new_transfer(&transfer).into_iter();
        faults.extend(new.filter(|entry| {
            !(is_partition_offered && entry.experiment_kind == Some(ExperimentKind::NewPartition))
        }));
        faults.extend(vote_no(&transfer));
    }
    faults
}

/// Under manual delivery, the learner has picked the point in the protocol.
fn crash_now(lab: &Lab<'_>) -> Option<Experiment> {
    let mut coordinators =
        lab.healthy(ObjectKind::Transaction).filter(|_| lab.is_delivery_manual());
    let crash =
        lab.crash(coordinators.find(|object| object.record().is_some() && !object.is_finished())?);
    Some(Experiment { title: format!("{} now", crash.title), ..crash })
}

/// Cuts off the last participant that has not finished the latest transfer on screen. A participant
/// can also be stuck on a coordinator that has left the screen, which ranks last.
fn partition_now(lab: &Lab<'_>) -> Option<Experiment> {
    let unfinished = lab.healthy(ObjectKind::Account).filter_map(|account| {
        let name = open_transfer(&lab.state, &account.node)?;
        let coordinator = NodeId::Object(ObjectKind::Transaction, name);
        Some((lab.shown().position(|object| object.node == coordinator), coordinator, account))
    });
    let (_, coordinator, account) = unfinished.max_by_key(|(position, ..)| *position)?;
    let (mut experiment, name) = (lab.begin(), account.node.name());
    experiment.push(format!("unreachable {name}"));
    experiment.push(format!("drop {name} *"));
    // A fault applies when a message is sent, so it misses those that are already held.
    for _ in held_messages(lab.log.events()).iter().filter(|held| held.from == account.node) {
        experiment.push(format!("drop waiting {name} *"));
    }
    lab.deliver_held_messages(&mut experiment);
    let (owner, transfer) = (owner(account), coordinator.name());
    let description = format!("{owner} is cut off now, in the middle of transfer `{transfer}`.");
    Some(experiment.promising(ExperimentKind::Partition, format!("Partition {owner}"), description))
}

fn in_new_transfer(transfer: &Transfer<'_>) -> Vec<Experiment> {
    let (payer, payee) = (owner(transfer.payer), owner(transfer.payee));
    let account = transfer.payee.node.name();
    let entry = |experiment_kind, title: String, text: &str, faults: &[String]| {
        let amount = dollars(transfer.amount);
        let description = format!("In a new transfer, {payer} pays {payee} {amount}. {text}");
        Some(transfer.with_faults(faults)?.promising(experiment_kind, title, description))
    };
    let crash = |point: &str| format!("crash @ at {point} and stay down");
    // A second crash could cost the majority, and the client would wait for the vote timeout.
    let acceptor = transfer.lab.healthy(ObjectKind::Acceptor).nth(2).and_then(|acceptor| {
        entry(
            ExperimentKind::AcceptorCrash,
            format!("Crash {} before a transfer", transfer.lab.name(&acceptor.node)),
            "The acceptor stays down.",
            &[format!("crash {} at now and stay down", acceptor.node.name())],
        )
    });
    let entries = [
        acceptor,
        entry(
            ExperimentKind::CoordinatorCrash,
            "Crash the coordinator before it decides".to_owned(),
            "Both vote, and no decision is logged.",
            &[crash("before_decision")],
        ),
        entry(
            ExperimentKind::CoordinatorCrash,
            "Crash the coordinator before it tells anyone".to_owned(),
            "The decision is logged, but not sent.",
            &[crash("after_decision")],
        ),
        entry(
            ExperimentKind::CoordinatorCrash,
            format!("Crash the coordinator before {payee} is told"),
            &format!("Only {payer} gets the COMMIT."),
            &[format!("drop @ commit to={account} times=1"), crash("after_nth_ack n=1")],
        ),
        entry(
            ExperimentKind::NewPartition,
            format!("Partition {payee}"),
            &format!("{payee} votes, and is then cut off."),
            &[format!("unreachable {account} commit"), format!("drop {account} inquire")],
        ),
    ];
    entries.into_iter().flatten().collect()
}

/// Reverses `transfer`, for more than its payee can have once the transfers in progress have ended.
fn vote_no(transfer: &Transfer<'_>) -> Option<Experiment> {
    let Transfer { lab, payer: payee, payee: payer, .. } = *transfer;
    let in_doubt = record(payer).into_iter().flat_map(|record| record.in_doubt());
    let legs = in_doubt
        .map(|(_, hold)| hold.delta)
        .chain(awaited_legs(&lab.state, payer).map(|(_, leg)| leg));
    let balance = record(payer).and_then(|record| record.balance).unwrap_or(OPENING_BALANCE);
    let most = balance + legs.map(|leg| leg.max(0)).sum::<i64>();
    let amount = (most.unsigned_abs() + 1).next_multiple_of(LARGE_AMOUNT).cast_signed();
    let (name, other) = (owner(payer), owner(payee));
    let description =
        format!("In a new transfer, {name} must pay {other} {}, and can't.", dollars(amount));
    let experiment = Transfer { lab, payer, payee, amount }.with_faults(&[])?;
    Some(experiment.promising(ExperimentKind::Overspend, format!("{name} votes no"), description))
}

/// Tries to spend the money that `account` has voted to pay.
pub(super) fn spend_reserved(lab: &Lab<'_>, account: &Object) -> Option<Experiment> {
    let record = record(account).filter(|record| record.reserved() > 0 && is_healthy(account))?;
    let amount = record.balance.filter(|balance| *balance > 0)?;
    let payee =
        lab.healthy(ObjectKind::Account).filter(|other| other.node != account.node).last()?;
    let held = if account.is_on("reserve_holds") { "reserved" } else { "promised" };
    let title = format!("Try to spend {}'s {held} {}", owner(account), dollars(record.reserved()));
    let description = format!("A new transfer asks for the whole balance of {}.", dollars(amount));
    let experiment = Transfer { lab, payer: account, payee, amount }.with_faults(&[])?;
    Some(experiment.promising(ExperimentKind::Overspend, title, description))
}
