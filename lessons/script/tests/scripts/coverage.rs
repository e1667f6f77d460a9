//! An assertion never passes for an invariant that was not checked.

use std::rc::Rc;

use protocol::ids::ObjectKind;
use protocol::invariant::Invariant;
use protocol::rules::Preset;
use script::parse;
use script::runner::{Check, Runner};
use script::sim_driver::{SimDriver, block_on};

const PREAMBLE: &str = "clients A B\nlease jobs\nresource ledger\nshard stock other\n\
                        account alice bob\ntransaction rent\nserver one\nacceptor north\n\
                        apiserver kube\nprovider stripe\nstep only \"Only\"\n";

fn checks(lines: &str) -> Vec<Check> {
    let script = parse(&format!("{PREAMBLE}{lines}")).unwrap_or_else(|error| panic!("{error}"));
    let driver = Rc::new(SimDriver::new(1_000_000, Preset::Repaired));
    let reports = block_on(Runner::new(script, "", driver).run_to_end()).unwrap();
    reports[0].checks().cloned().collect()
}

/// Commands that use only this kind of object. Accounts and coordinators need each other.
fn activity(kind: ObjectKind) -> (&'static str, Vec<ObjectKind>) {
    let lines = match kind {
        ObjectKind::Lease => "A acquire jobs ttl=1h",
        ObjectKind::Resource => {
            "A claim ledger lease=jobs token=1\nA write ledger k=1 lease=jobs token=1 id=w\n\
             rule r ledger.k >= 0"
        }
        ObjectKind::Shard => "A apply stock apples=1 id=o\nrule r stock.apples >= 0",
        ObjectKind::Account | ObjectKind::Transaction => {
            let lines = "A open alice balance=1\nA open bob balance=1\n\
                         A run rent alice-1 bob+1 lease=jobs token=1\nrule r bob.balance >= 0";
            return (lines, vec![ObjectKind::Account, ObjectKind::Transaction]);
        }
        ObjectKind::Server => "A redlock ttl=1h",
        ObjectKind::Acceptor => "A votes north transaction=rent",
        ObjectKind::Apiserver => "A elect kube ttl=1h",
        ObjectKind::Provider => "A charge stripe amount=49\nrule r stripe.charges <= 1",
        ObjectKind::Database | ObjectKind::Cache => {
            unreachable!("only a model's function calls one")
        }
    };
    (lines, vec![kind])
}

#[test]
fn an_invariant_holds_only_on_the_kinds_that_it_is_checked_on() {
    for (lines, kinds) in ObjectKind::ALL
        .into_iter()
        .filter(|it| !matches!(it, ObjectKind::Database | ObjectKind::Cache))
        .map(activity)
    {
        let is_checked =
            |invariant: &Invariant| invariant.checked_kinds().iter().any(|one| kinds.contains(one));
        for invariant in Invariant::ALL {
            let name = invariant.keyword();
            for check in checks(&format!("{lines}\nexpect holds {name}\nexpect broken {name}")) {
                let expects_holds = check.expected.contains("holds");
                assert_eq!(check.met, expects_holds && is_checked(invariant), "{kinds:?}: {check}");
                assert_eq!(check.found.contains("not checked"), !is_checked(invariant), "{check}");
            }
        }
        let all = &checks(&format!("{lines}\nexpect all invariants hold"))[0];
        assert_eq!(all.met, Invariant::ALL.iter().any(is_checked), "{kinds:?}: {all}");
    }
}

#[test]
fn a_reordered_write_is_checked_only_by_name() {
    let claim = "A claim ledger lease=jobs token=1\nrule r bob.balance >= 0";
    for (first, second, expected) in [
        ("write ledger k=1 lease=jobs token=1", "write ledger k=2 lease=jobs token=1", "broken"),
        ("write ledger k=1 lease=jobs token=1", "write ledger k=1 lease=jobs token=1", "holds"),
        ("apply stock apples=1", "apply stock apples=2", "broken"),
        ("apply stock apples+=1", "apply stock apples+=2", "holds"),
    ] {
        let checks = checks(&format!(
            "{claim}\ndelay request from A 1s\nstart A {first}\nA {second}\nfinish A\n\
             expect {expected} no_reordered_write\nexpect all invariants hold"
        ));
        assert!(checks.len() == 2 && checks.iter().all(|check| check.met), "{second}: {checks:?}");
    }
}

#[test]
fn work_on_a_key_that_another_shard_serves_is_a_violation() {
    let lines = "A open stock epoch=1\nA apply stock apples=1 epoch=1\nA work other key=apples n=1 each_ms=1\n\
                 expect broken one_shard_per_key";
    assert!(checks(lines)[0].met);
}

#[test]
fn a_second_redlock_holder_violates_mutual_exclusion_until_the_first_lock_ends() {
    for (between, outcome) in [
        ("crash one and lose storage", "broken"),
        ("clock one +2h", "broken"),
        ("wait until one expires", "holds"),
        ("A unlock one value=A-1", "holds"),
    ] {
        let lines = format!(
            "A redlock ttl=2s\n{between}\nB redlock ttl=2s\n-> majority\nexpect {outcome} one_holder"
        );
        assert!(checks(&lines).iter().all(|check| check.met), "{between}");
    }
}

#[test]
fn a_second_leader_violates_mutual_exclusion_until_the_first_term_ends() {
    for (between, outcome) in [("", "broken"), ("wait 5s", "holds")] {
        let lines = format!(
            "A elect kube ttl=5s\n{between}\nB delete kube name=kube\nB elect kube ttl=5s\n\
             -> stored\nexpect {outcome} one_holder"
        );
        assert!(checks(&lines).iter().all(|check| check.met), "{between}");
    }
}
