//! Confirms every amount and outcome in the caption of an experiment.

use protocol::sim::World;

use super::books::Books;
use super::claims::Claims;
use super::witness::{APPLIED, Witness};

/// The whole log, and its parts before and since the start of the experiment.
struct Logs {
    all: Witness,
    before: Witness,
    own: Witness,
}

/// What is wrong with the caption of the experiment that began with the event at `start`.
pub(super) fn problems(caption: &str, world: &World, books: &Books, start: usize) -> Vec<String> {
    let (before, own) = world.log().split_at(start);
    let [all, before, own] = [world.log(), before, own].map(Witness::of);
    let (logs, mut claims) = (Logs { all, before, own }, Claims::of(caption));
    let written = logs.own.last("write_applied|write_refused");
    let ledger = books.ledgers.iter().find(|(ledger, _)| written["at"] == ledger.name());
    let surplus = ledger.map_or(0, |(ledger, _)| books.surplus_at(ledger, world));
    let is_expected = |balance| ledger.is_some_and(|(_, expected)| *expected == balance);
    claims.check_sum(surplus);
    claims.check("should be $", |it| is_expected(it.number(0)) && surplus != 0);
    claims.check("$ is correct", |it| is_expected(it.number(0)) && surplus == 0);
    claims.check("errors cancel out", |_| surplus == 0);
    claims.check("loses no money", |_| {
        let Some((ledger, _)) = ledger else { return false };
        let writes = logs.before.with("at", ledger.name()).with("key", "balance");
        let expected = Books::of(&world.log()[..start]).ledgers[ledger];
        writes.last("write_applied")["value"] == expected + surplus
    });
    let is_unbalanced = |name: &str, sum| {
        books
            .unbalanced_transfers()
            .iter()
            .any(|(other, own)| other.as_str() == name && *own == sum)
    };
    claims.check("_ debited $ with no", |it| is_unbalanced(it.name(0), -it.number(1)));
    claims.check("_ credited $ with no", |it| is_unbalanced(it.name(0), it.number(1)));
    check_writes(&mut claims, &logs);
    check_faults(&mut claims, &logs);
    check_locks(&mut claims, &logs);
    check_lock_rejections(&mut claims, &logs);
    check_votes(&mut claims, &logs);
    check_decisions(&mut claims, &logs);
    check_heuristic_decisions(&mut claims, &logs);
    check_client_coordinator(&mut claims, &logs);
    check_statements(&mut claims, &logs);
    claims.problems()
}

fn check_writes(claims: &mut Claims, Logs { all, own, .. }: &Logs) {
    let last =
        own.last("write_applied|write_refused|write_repeated|operation_applied|operation_repeated");
    for pattern in ["writes $", "write of $", "balance = _"] {
        claims.check(pattern, |it| last["value"] == it.number(0));
    }
    if !claims.says("lock request is rejected") {
        claims.check("is rejected", |_| last["kind"] == "write_refused");
    }
    claims.check("one write per token", |_| last["presented"] == last["high_water_mark"]);
    let retry = own.since_last("reply_dropped");
    claims.check("response is lost", |_| retry.has("reply_dropped"));
    for pattern in ["response to _ _ to _ _ was lost", "response to _ _ to _ was lost"] {
        claims.check(pattern, |it| all.with("at", it.name(0)).has("reply_dropped"));
    }
    claims.check("is a duplicate", |_| {
        retry.has("write_repeated|operation_repeated") && !retry.has(APPLIED)
    });
    for pattern in ["ignores idempotency keys", "the operation twice", "was applied twice"] {
        claims.check(pattern, |_| retry.has(APPLIED));
    }
    let has_no_key = last["write_id"].is_null() && last["op_id"].is_null();
    claims.check("can't recognize a retry", |_| retry.has(APPLIED) && has_no_key);
    let writes = all.kind("write_applied").with("key", last["key"].clone());
    claims.check("_ write is lost", |it| writes.with("by", it.name(0)).has(APPLIED));
    claims.check("_ writes are lost", |it| writes.count(APPLIED) > it.number(0));
}

fn check_faults(claims: &mut Claims, Logs { all, before, own }: &Logs) {
    let restarted = own.first("restarted");
    let crash = before.with("at", restarted["at"].clone()).last("crashed");
    claims.check("restarts from storage", |_| crash.is_object() && crash["storage"].is_null());
    claims.check("restarts with empty storage", |_| crash["storage"] == "lost");
    claims.check("memory is lost but its storage survives", |_| {
        own.last("crashed")["storage"].is_null()
    });
    claims.check("memory and storage are both lost", |_| own.last("crashed")["storage"] == "lost");
    claims.check("lost its", |_| all.with("storage", "lost").has("crashed"));
    claims.check("has lost the lease", |_| own.has("lease_granted|election_stored"));
    claims.check("_ paused", |it| {
        it.name(0) == "is" || all.with("at", it.name(0)).has("client_paused")
    });
    claims.check("crashed and forgot", |_| all.with("storage", "lost").has("crashed"));
    claims.check("jumped past the expiry", |_| all.has("clock_set"));
    claims.check("crashed after logging _", |it| {
        all.has("crashed") && all.with("decision", it.name(0)).has("decision_recorded")
    });
    // A participant can be in doubt about several transactions, each with its own coordinator.
    let have_lost_coordinator = |accounts: &[&str]| {
        let is_down = |coordinator| {
            all.with("at", coordinator).last("crashed|restarted")["kind"] == "crashed"
        };
        all.shared_doubts(accounts).into_iter().any(is_down)
    };
    claims.check("_ is still in doubt because the coordinator is down", |it| {
        have_lost_coordinator(&[it.name(0)])
    });
    claims.check("_ and _ are still in doubt because the coordinator is down", |it| {
        have_lost_coordinator(&[it.name(0), it.name(1)])
    });
    claims.check("_ _ still in doubt because a partition blocks", |it| {
        all.with("at", it.name(0)).last("faults_set")["in_force"]
            .to_string()
            .contains("unreachable")
    });
}

fn check_locks(claims: &mut Claims, Logs { own, .. }: &Logs) {
    let attempt = own.split(if own.has("clock_set") { "clock_set" } else { "crashed" }).1;
    let (n_granted, n_rejected) = (attempt.count("locked"), attempt.count("lock_refused"));
    let n_asked = attempt.with("operation", "lock").count("request_sent");
    claims.check("locked a majority", |_| n_asked > 1 && n_granted * 2 > n_asked);
    claims.check("got the lock", |_| (n_granted, n_asked) == (1, 1));
    let mut n_held = 0;
    for pattern in ["_ server has", "_ servers have"] {
        claims.check(pattern, |it| {
            n_held += it.number(0);
            true
        });
    }
    claims.check("gets _ of _ locks", |it| {
        (it.number(0), it.number(1), n_held) == (n_granted, n_asked, n_rejected)
    });
    for pattern in ["_ server doesn't respond", "_ servers don't respond"] {
        claims.check(pattern, |it| it.number(0) == n_asked - n_granted - n_rejected);
    }
}

fn check_lock_rejections(claims: &mut Claims, Logs { all, own, .. }: &Logs) {
    let rejection = own.last("lock_refused");
    let (server, client) = (&rejection["at"], &rejection["by"]);
    let lock = all.with("at", server.clone()).last("locked|unlocked");
    let lasts = |seconds: i64| {
        let remaining_ms = rejection["remaining_ms"].as_i64();
        lock["kind"] == "locked" && remaining_ms.is_some_and(|ms| ms / 1_000 == seconds)
    };
    claims.check("_ lock request is rejected server _ is locked for another _ s", |it| {
        *client == it.name(0)
            && *server == it.name(1)
            && lock["by"] != *client
            && lasts(it.number(2))
    });
    claims.check(
        "_ lock request is rejected server _ has _ own earlier lock for another _ s",
        |it| {
            [it.name(0), it.name(2)].iter().all(|name| client == name && lock["by"] == *name)
                && *server == it.name(1)
                && lasts(it.number(3))
        },
    );
    claims.check("response to _ lock request to server _ was lost", |it| {
        let grant = all.with("at", it.name(1)).with("by", it.name(0)).last("locked");
        grant.is_object() && all.with("request", grant["request"].clone()).has("reply_dropped")
    });
    let grant = all.last("lease_granted");
    claims.check("response to _ acquire request to the lock service was lost", |it| {
        grant["by"] == it.name(0)
            && all.with("request", grant["request"].clone()).has("reply_dropped")
    });
    claims.check("server _ rejects the unlock client _ does not hold its lock", |it| {
        let unlock = own.with("at", it.name(0)).with("by", it.name(1)).last("unlock_refused");
        let lock = all.with("at", it.name(0)).last("locked|unlocked");
        let is_held = lock["kind"] == "locked"
            && lock["by"] == it.name(1)
            && lock["expires_at_ms"].as_u64() > unlock["at_ms"].as_u64();
        unlock.is_object() && !is_held
    });
}

fn check_votes(claims: &mut Claims, Logs { all, own, .. }: &Logs) {
    for (pattern, tag) in [("_ votes yes on $", "prepared"), ("_ votes no on $", "prepare_refused")]
    {
        claims.check(pattern, |it| own.with("at", it.name(0)).last(tag)["delta"] == it.number(1));
    }
    let no = own.with("reason", "insufficient_funds");
    claims.check("only $ is available", |it| {
        no.with("available", it.number(0)).has("prepare_refused")
    });
    claims.check("_ votes no on $ because $ of $ is reserved", |it| {
        (all.promised(it.name(0)), all.balance(it.name(0))) == (it.number(2), it.number(3))
    });
    claims.check("_ votes yes on $ because the earlier yes vote reserved nothing", |it| {
        all.promised(it.name(0)) > 0
    });
    for pattern in ["_ has $ but owes a committed $", "_ has $ but has promised $"] {
        claims.check(pattern, |it| {
            (all.balance(it.name(0)), all.promised(it.name(0))) == (it.number(1), it.number(2))
        });
    }
    claims.check("_ is overdrawn by $", |it| all.balance(it.name(0)) == -it.number(1));
    claims.check("nothing for a yes vote", |_| own.has("hold_committed"));
    for pattern in [
        "_ voted yes and can't commit or abort",
        "_ voted yes and _ in doubt",
        "_ and _ voted yes",
        "_ _ still in doubt",
        "_ and _ are still",
        "_ in doubt with no automatic",
    ] {
        claims.check(pattern, |it| all.is_in_doubt(it.name(0)));
    }
}

fn check_decisions(claims: &mut Claims, Logs { all, before, own }: &Logs) {
    for (pattern, tag) in [
        ("logs _", "decision_recorded"),
        ("decides _ because", "decision_recorded"),
        ("decides _ alone", "decided_alone"),
        ("learns _ from", "outcome_learned"),
        ("changed from _ to _", "decision_recorded"),
    ] {
        let last = pattern.matches('_').count() - 1;
        claims.check(pattern, |it| own.with("decision", it.name(last)).has(tag));
    }
    claims.check("_ timed out and chose _", |it| {
        all.with("at", it.name(0)).with("decision", it.name(1)).has("decided_alone")
    });
    let coordinator = own.first("restarted")["at"].clone();
    claims.check("had logged no decision", |_| {
        !before.with("at", coordinator.clone()).has("decision_recorded")
    });
    let is_logged = |decision: &str| {
        let applied =
            own.last(if decision == "commit" { "hold_committed" } else { "hold_aborted" });
        let logged = all.with("at", applied["transaction"].as_str()?).last("decision_recorded");
        Some(logged["decision"] == decision)
    };
    claims.check("delivers the _ in its log", |it| is_logged(it.name(0)) == Some(true));
    claims.check("sends _ without logging it", |it| is_logged(it.name(0)) == Some(false));
    let commits = |transfer: &str| all.with("transaction", transfer).kind("hold_committed");
    claims.check("transfer _ moves no money", |it| !commits(it.name(0)).has("hold_committed"));
    claims.check("transfer _ is complete", |it| {
        let begun = all.with("at", it.name(0)).last("preparing_recorded");
        let mut legs = begun["legs"].as_array().unwrap().iter();
        legs.all(|leg| commits(it.name(0)).with("at", leg["account"].clone()).has("hold_committed"))
    });
    for (pattern, sign) in [("is paid twice", 1), ("is charged twice", -1)] {
        claims.check(pattern, |_| {
            let leg = sign * own.last("hold_committed")["delta"].as_i64().unwrap().abs();
            all.with("delta", leg).count("hold_committed") > 1
        });
    }
}

fn check_heuristic_decisions(claims: &mut Claims, Logs { all, .. }: &Logs) {
    let forced = |decision: &str, account: &str| {
        all.with("at", account).with("decision", decision).last("hold_resolved")
    };
    claims.check("operator forced _ at _", |it| forced(it.name(0), it.name(1)).is_object());
    claims.check("forced _ at _ against the logged _", |it| {
        let coordinator = forced(it.name(0), it.name(1))["transaction"].clone();
        let logged = all.with("at", coordinator).last("decision_recorded");
        logged["decision"] == it.name(2) && it.name(0) != it.name(2)
    });
    claims.check("the _ to _ failed", |it| {
        let sent = all.with("operation", it.name(0)).with("to", format!("account/{}", it.name(1)));
        sent.kind("message_sent")
            .any(|message| all.with("request", message["request"].clone()).has("message_failed"))
    });
}

fn check_client_coordinator(claims: &mut Claims, Logs { all, .. }: &Logs) {
    claims.check("prepared $ at _", |it| {
        all.with("delta", it.number(0)).with("at", it.name(1)).has("prepared")
    });
    for (pattern, tags) in [
        ("committed at _", "hold_committed"),
        ("aborted at _", "hold_aborted|tombstone_left"),
        ("_ voted no", "prepare_refused"),
    ] {
        claims.check(pattern, |it| all.with("at", it.name(0)).has(tags));
    }
    for (pattern, account) in [("alice.balance is $", "alice"), ("bob.balance is $", "bob")] {
        claims.check(pattern, |it| all.balance(account) == it.number(0));
    }
}

fn check_statements(claims: &mut Claims, Logs { own, .. }: &Logs) {
    let writes = |event: &serde_json::Value| event["writes"].as_array().map_or(0, Vec::len);
    claims.check("_ commits a transaction that has written nothing", |it| {
        let commit = own.with("by", it.name(0)).last("transaction_committed");
        commit.is_object() && writes(&commit) == 0
    });
    if own.has("statement_executed|transaction_committed") && !claims.says("written nothing") {
        claims.check("commits", |_| {
            let last = own.last("statement_executed|transaction_committed");
            writes(&last) > 0 && last["statement"]["is_in_transaction"] != true
        });
    }
}
