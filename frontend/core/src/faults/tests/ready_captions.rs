//! Confirms every amount and outcome that the sandbox states about a ready scenario.

use super::claims::Claims;
use super::witness::{APPLIED, Witness};
use crate::playback::Playback;
use crate::what_if::Ready;

/// The lock scenario's opening balance, A's debit and B's deposit.
pub(super) type Amounts = [i64; 3];

/// `balances` are the stored ones: the database's, or Alice's and Bob's.
pub(super) fn verify(ready: Ready, log: &Playback, balances: &[i64], amounts: Amounts) {
    let (caption, outcome) = (ready.caption(log), ready.outcome(log).text);
    assert!(caption.split(". ").count() <= 2, "{caption}");
    let (mut claims, run) =
        (Claims::of(&format!("{outcome} {caption}")), Witness::of(log.events()));
    match balances {
        [balance] => check_lock(&mut claims, &run.split("client_paused").1, *balance, amounts),
        _ => check_transfer(&mut claims, &run, balances[0]),
    }
    assert_eq!(claims.problems(), [""; 0], "{outcome}\n{caption}\n{ready:?}");
}

fn check_lock(claims: &mut Claims, run: &Witness, balance: i64, amounts: Amounts) {
    let [opening, debit, deposit] = amounts;
    let correct = opening - debit + deposit;
    // How often the balance contains each update. Equal amounts cancel out, so the log breaks a tie:
    // only a write by B can erase A's debit.
    let is_b_stale = run.split("client_resumed").0.has("value_read")
        && run.last(APPLIED)["by"] == "b"
        && !run.has("write_refused");
    let counts = [!is_b_stale, is_b_stale].map(i64::from).map(|n| [(n, 0), (n, 1), (n, 2)]);
    let (n_debits, n_deposits) = (counts.into_iter().flatten())
        .find(|(debits, deposits)| opening - debits * debit + deposits * deposit == balance)
        .expect("a balance made of whole updates");
    let is_erased = |client: &str| if client == "a" { n_debits == 0 } else { n_deposits == 0 };
    let (pause, n_applied) = (run.split("client_resumed").0, run.with("by", "b").count(APPLIED));
    claims.check_sum(balance - correct);
    claims.check("$ instead of $", |it| (it.number(0), it.number(1)) == (balance, correct));
    claims.check("both updates landed $", |it| (it.number(0), balance) == (correct, correct));
    claims.check("an update is missing", |_| false);
    for pattern in ["_ $ is lost", "_ $ debit is lost", "erases _ update"] {
        claims.check(pattern, |it| is_erased(it.name(0)));
    }
    claims.check("_ write erases", |it| run.last(APPLIED)["by"] == it.name(0));
    claims.check("erases both", |_| (n_applied, n_deposits) == (2, 0));
    claims.check("b's update lands twice", |_| n_applied == 2);
    claims.check("b's retry is recognized", |_| {
        n_applied == 1 && run.has("write_repeated|operation_repeated")
    });
    claims.check("b has to wait", |_| pause.has("lock_refused|lease_refused"));
    claims.check("b gets it too", |_| pause.has("locked|lease_granted"));
    claims.check("crash erases a's lock", |_| pause.last("crashed")["storage"] == "lost");
    claims.check("outlasts its lock", |_| !pause.has("crashed"));
    let since_rejection = |client: &str| run.with("by", client).split("write_refused").1;
    let starts_over = |client: &str| since_rejection(client).has(APPLIED);
    claims.check("rejects a write", |_| run.count("write_refused") == 1);
    claims.check("rejects _ writes", |it| run.count("write_refused") == it.number(0));
    claims.check("rejects _ last write", |it| {
        since_rejection(it.name(0)).has("write_refused") && !starts_over(it.name(0))
    });
    claims.check("_ starts over", |it| starts_over(it.name(0)));
    claims.check("both clients start over", |_| starts_over("a") && starts_over("b"));
}

fn check_transfer(claims: &mut Claims, run: &Witness, alice: i64) {
    let (down, recovery) = run.split("restarted");
    let paid = |transfer| {
        run.with("transaction", transfer).with("at", "bob").last("hold_committed")["delta"].as_i64()
    };
    let amount = run.with("at", "tx-1").last("preparing_recorded")["legs"][1]["delta"].as_i64();
    claims.check("alice paid bob $", |it| paid("tx-1") == Some(it.number(0)));
    claims.check("of $ was aborted", |it| paid("tx-1").is_none() && amount == Some(it.number(0)));
    claims.check("alice is overdrawn by $", |it| alice == -it.number(0));
    let waiting = ["alice", "bob"].map(|account| down.is_in_doubt(account));
    claims.check("down no participant is in doubt", |_| waiting == [false, false]);
    claims.check("down bob can't commit or abort", |_| waiting == [false, true]);
    claims.check("down alice and bob can't commit or abort", |_| waiting == [true, true]);
    let (balance, promised) = (down.balance("alice"), down.promised("alice"));
    claims.check("second transfer commits", |_| paid("tx-2") == Some(80));
    claims.check("nothing is reserved", |_| balance < promised);
    claims.check("reserved $ blocks", |it| {
        paid("tx-2").is_none() && it.number(0) == promised && balance >= 80
    });
    claims.check("remaining $ can't cover", |it| {
        paid("tx-2").is_none() && it.number(0) == balance && balance < 80
    });
    let logged = down.with("at", "tx-1").last("decision_recorded");
    let has_late_vote = recovery.has("prepared|prepare_refused");
    claims.check("sends the commit from its log", |_| {
        logged["decision"] == "commit" && recovery.has("hold_committed")
    });
    claims.check("finds no decision", |_| logged.is_null() && !has_late_vote);
    claims.check("ignores the votes", |_| has_late_vote && !recovery.has("vote_received"));
    claims.check("and aborts", |_| recovery.last("decision_recorded")["decision"] == "abort");
}
