//! Compares what the sandbox says about its ready scenarios with the oracle's books, across the
//! sliders' ranges, the faults and every change that it offers.

use lessons::script::{Command, TimedScript, parse_timed};
use protocol::trace::{ObjectRecord, TraceKind};

use super::books::Books;
use super::ready_captions::{self, Amounts};
use super::run::Run;
use crate::layout::grid::tests::check;
use crate::sweep;
use crate::what_if::{Advice, LIVE_WAIT_MAX_MS, Ready, simulate};
use crate::wording::dollars;

const REDIS: Ready = Ready::ALL[0].1;
const TRANSFER: Ready = Ready::ALL[1].1;
const AMOUNTS: Amounts = [100, 5, 20];
const UNSAFE_RETRY: &str = "Lose a successful write's response";
const SOUND_FIXES: [&str; 3] =
    ["Fencing tokens", "Compare-and-swap", "One Durable Object, no lock"];

/// Moves a slider to a position, counting from 1.
fn drag(ready: Ready, label: &str, position: usize) -> Ready {
    ready.sliders().iter().find(|slider| slider.label == label).expect(label).stops[position - 1]
}

fn timed(ttl_s: usize, pause_s: usize) -> Ready {
    drag(drag(REDIS, "Lock TTL", ttl_s), "A pauses for", pause_s)
}

fn advice(ready: Ready) -> Advice<Ready> {
    ready.advice(&simulate(&ready.script().unwrap()).unwrap())
}

fn choose(ready: Ready, label: &str) -> Ready {
    advice(ready).offers.into_iter().find(|(other, _)| other == label).expect(label).1
}

fn with_each_set_of_faults(ready: Ready) -> Vec<Ready> {
    (0..ready.faults().len()).fold(vec![ready], |all, nth| {
        all.iter().flat_map(|ready| [*ready, ready.faults()[nth].toggled]).collect()
    })
}

fn has_fault(ready: Ready, label: &str) -> bool {
    ready.faults().iter().any(|fault| fault.is_on && fault.label == label)
}

/// Runs the script with other latencies. Returns the stored balances, and whether money is wrong.
fn audit(
    script: &TimedScript,
    latency_ms: u64,
    [opening, debit, deposit]: Amounts,
) -> (Vec<i64>, bool) {
    let next = crate::test_logs::random(latency_ms);
    let run = Run::with_latency(script, "", 1, move || 1 + next() % latency_ms);
    let world = run.driver.world();
    let balances: Vec<_> = (script.cast.objects.iter())
        .filter_map(|object| match world.record(object)? {
            ObjectRecord::Resource(record) => Some(record.values["balance"].value),
            ObjectRecord::Shard(record) => Some(record.state["balance"]),
            ObjectRecord::Account(record) => record.balance,
            _ => None,
        })
        .collect();
    let books = Books::of(world.log());
    assert_eq!(books.n_blind_writes, 0, "{script}");
    assert_eq!(books.surplus_in_accounts(&world), 0, "{script}");
    let is_wrong = match balances[..] {
        [balance] => balance != opening - debit + deposit,
        _ => balances.iter().any(|balance| *balance < 0),
    };
    for ledger in books.ledgers.keys() {
        assert_eq!(books.surplus_at(ledger, &world) != 0, is_wrong, "{script}");
    }
    (balances, is_wrong)
}

/// Checks one scenario. Returns whether it is damaged, and what it offers.
fn verify(ready: Ready) -> (bool, Vec<(String, Ready)>) {
    verify_with(ready, AMOUNTS)
}

fn verify_with(ready: Ready, amounts: Amounts) -> (bool, Vec<(String, Ready)>) {
    let script = ready.script().unwrap();
    let shared = parse_timed(&script.to_string()).unwrap();
    assert_eq!(Ready::recognize(&shared).expect("sliders").script().unwrap(), script);
    let log = simulate(&shared).unwrap_or_else(|| panic!("{script}"));
    let (outcome, advice) = (ready.outcome(&log), ready.advice(&log));
    let (balances, is_wrong) = audit(&script, 20, amounts);
    assert_eq!(outcome.is_damaged, is_wrong, "{outcome:?}\n{script}");
    assert_eq!(!log.violations().is_empty(), is_wrong, "the diagram disagrees\n{script}");
    match balances[..] {
        [balance] => {
            assert!(outcome.text.contains(&format!(": {}", dollars(balance))), "{outcome:?}")
        }
        [alice, _] if is_wrong => assert!(outcome.text.ends_with(&format!("by ${}", -alice))),
        [alice, _] if !has_fault(ready, "Alice spends $80 meanwhile") => {
            assert_eq!(outcome.text.contains("aborted"), alice == 100, "{outcome:?}");
            assert!(alice == 100 || outcome.text.ends_with(&format!("${}", 100 - alice)));
        }
        _ => {}
    }
    ready_captions::verify(ready, &log, &balances, amounts);
    assert!(advice.offers.len() <= 4 && (!is_wrong || !advice.offers.is_empty()), "{script}");
    assert!(!is_wrong || advice.recipe.is_none(), "a damaged run is recommended\n{script}");
    check(&log, &log.snapshot_at(log.len()), &script.title);
    (is_wrong, advice.offers)
}

/// The live run has the same result, also over a slow connection, and waits no longer than the limit.
fn verify_live(ready: Ready) {
    let live = ready.scaled_for_live().map_or(ready, |(scaled, _)| scaled).script().unwrap();
    assert_eq!(audit(&live, 200, AMOUNTS), audit(&ready.script().unwrap(), 20, AMOUNTS), "{live}");
    let waits = live.steps[0].lines.iter().map(|line| match line.command {
        Command::Wait(ms) => ms,
        _ => 0,
    });
    assert!(waits.sum::<u64>() <= LIVE_WAIT_MAX_MS);
}

#[test]
fn sweep_a_redis_lock_loses_the_update_exactly_when_the_pause_reaches_the_ttl() {
    let edges = (1..=60).flat_map(|ttl| [ttl - 1, ttl, 120].map(|pause| (ttl, pause)));
    let all = edges.chain((1..=120).map(|pause| (30, pause))).filter(|it| it.1 > 0);
    for (ttl_s, pause_s) in sweep::cases(all) {
        let (is_damaged, offers) = verify(timed(ttl_s, pause_s));
        assert_eq!(is_damaged, pause_s >= ttl_s, "TTL {ttl_s}, pause {pause_s}");
        if !is_damaged {
            assert_eq!(offers, [(format!("Pause A for {} s", ttl_s + 5), timed(ttl_s, ttl_s + 5))]);
        }
    }
}

#[test]
fn sweep_every_offered_change_does_what_it_says() {
    let times = [(30, 40), (30, 29), (60, 60), (1, 1), (2, 1), (5, 6), (14, 7)];
    let mut pending: Vec<_> = times
        .into_iter()
        .flat_map(|(ttl, pause)| with_each_set_of_faults(timed(ttl, pause)))
        .collect();
    for point in 1..=4 {
        for (amount, downtime) in [(1, 1), (2, 15), (3, 16), (10, 60)] {
            let ready = drag(drag(TRANSFER, "Amount", amount), "Downtime", downtime);
            pending.extend(with_each_set_of_faults(drag(ready, "Crash point", point)));
        }
    }
    let mut pending: Vec<_> = sweep::cases(pending).collect();
    let (mut results, mut labels) = (Vec::<(Ready, _)>::new(), Vec::new());
    while let Some(ready) = pending.pop() {
        if results.iter().all(|(other, _)| *other != ready) {
            verify_live(ready);
            let (is_damaged, offers) = verify(ready);
            pending.extend(offers.iter().map(|(_, change)| *change));
            results.push((ready, (is_damaged, offers)));
        }
    }
    let result_of = |ready: &Ready| &results.iter().find(|(other, _)| other == ready).unwrap().1;
    for (label, change) in results.iter().flat_map(|(_, (_, offers))| offers) {
        let (is_damaged, next) = result_of(change);
        match label.as_str() {
            // These do nothing about a retry, for which the page then offers keys.
            fix if SOUND_FIXES.contains(&fix) && *is_damaged => {
                assert!(has_fault(*change, "Lose a response"), "{change:?}");
                assert_eq!(next[0].0, "Store idempotency keys");
            }
            "Store idempotency keys" | "Reserve the money on a yes vote" => assert!(!is_damaged),
            "A longer TTL" => assert!(!next.is_empty(), "it passes for a fix: {change:?}"),
            UNSAFE_RETRY => assert!(is_damaged, "{change:?}"),
            attack if attack.starts_with("Pause A for") => assert!(is_damaged, "{change:?}"),
            _ => {}
        }
        labels.push(label.as_str());
    }
    let reverses = ["fencing tokens", "compare-and-swap", "stored keys", "reservations"];
    let reverses = reverses.map(|safeguard| format!("Replay without {safeguard}"));
    for label in reverses.iter().map(String::as_str).chain(SOUND_FIXES) {
        assert!(labels.contains(&label) || !sweep::is_full(), "{label} is never offered");
    }
}

#[test]
fn sweep_the_transfer_is_true_at_every_amount_and_downtime() {
    let spending = TRANSFER.faults()[0].toggled;
    for slider in spending.sliders() {
        sweep::cases(slider.stops).for_each(|ready| assert!(!verify(ready).0));
    }
}

#[test]
fn captions_are_true_with_every_set_of_faults() {
    let unasked = drag(TRANSFER, "Crash point", 1);
    let conditional = drag(verify(REDIS).1[2].1, "A pauses for", 1);
    for start in [REDIS, conditional, unasked, drag(unasked, "Downtime", 1)] {
        for ready in with_each_set_of_faults(start) {
            verify(ready);
        }
    }
}

#[test]
fn a_fix_that_only_rejects_does_not_count() {
    let fenced = choose(REDIS, "Fencing tokens");
    let log = simulate(&fenced.script().unwrap()).unwrap();
    let rejection =
        log.events().position(|event| matches!(event.kind, TraceKind::WriteRefused { .. }));
    assert!(fenced.outcome(&log.prefix(rejection.unwrap() + 1)).is_damaged);
    assert!(!fenced.outcome(&log).is_damaged);
}

#[test]
fn a_client_starts_over_after_its_retry_is_rejected() {
    let ready = drag(choose(REDIS, "Compare-and-swap"), "A pauses for", 1).faults()[1].toggled;
    assert_eq!(audit(&ready.script().unwrap(), 20, AMOUNTS), (vec![135], true));
}

#[test]
fn a_fix_has_a_warning_until_its_retries_are_safe() {
    let pauses_b = REDIS.faults()[0].toggled;
    // The response that B loses here is a rejection.
    let lucky = choose(pauses_b.faults()[1].toggled, "Compare-and-swap");
    for fixed in SOUND_FIXES.map(|fix| choose(pauses_b, fix)).into_iter().chain([lucky]) {
        assert!(!verify(fixed).0);
        assert_eq!(advice(fixed).warning, Some("Retries are still unsafe."));
        let defeated = choose(fixed, UNSAFE_RETRY);
        assert!(verify(defeated).0);
        assert_eq!(defeated.description(), fixed.description());
        assert_eq!(advice(choose(defeated, "Store idempotency keys")).warning, None);
    }
}

#[test]
fn sweep_an_edited_amount_keeps_the_sliders_and_fixes() {
    let mut runs = Vec::new();
    for amounts in [[100, 5, 50], [100, 20, 20], [7_000, 45, 3], [0, 30, 10]] {
        let [opening, debit, deposit] = amounts;
        let text = (REDIS.script().unwrap().to_string())
            .replace("=100", &format!("={opening}"))
            .replace("-5", &format!("-{debit}"))
            .replace("+20", &format!("+{deposit}"));
        let ready = Ready::recognize(&parse_timed(&text).unwrap()).expect(&text);
        assert_eq!(ready.script().unwrap().to_string(), text);
        let description = ready.description();
        assert!(description.contains(&format!("takes ${debit} from ${opening},")));
        assert!(description.ends_with(&format!("adds ${deposit}.")));
        let (_, fixes) = verify_with(ready, amounts);
        assert_eq!(fixes.len(), 4);
        let all = fixes.into_iter().flat_map(|(_, fixed)| with_each_set_of_faults(fixed));
        runs.extend(all.map(|ready| (ready, amounts)));
    }
    for (ready, amounts) in sweep::cases(runs) {
        verify_with(ready, amounts);
    }
}

#[test]
fn every_lock_design_belongs_to_the_redis_lock_scenario() {
    for (_, fixed) in advice(REDIS).offers {
        assert_eq!(Ready::ALL.map(|(_, start)| fixed.is_like(start)), [true, false]);
    }
}
