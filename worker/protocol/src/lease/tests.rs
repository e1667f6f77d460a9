use super::*;
use crate::machine::scripted::{events_of, restore_and_step};
use crate::rules::{RuleValue, Rules};
use crate::table::Tabled;

fn rules(base: LeaseRules, changes: &[(&str, bool)]) -> LeaseRules {
    let mut rules = base;
    for (rule, on) in changes {
        rules.set(rule, &RuleValue::Switch(*on)).expect("a rule of the lease");
    }
    rules
}

fn without(rule: &str) -> LeaseRules {
    rules(LeaseRules::repaired(), &[(rule, false)])
}

fn published_with(rule: &str) -> LeaseRules {
    rules(LeaseRules::published(), &[(rule, true)])
}

fn number<T: TryFrom<u64, Error: core::fmt::Debug>>(text: &str) -> T {
    text.parse::<u64>().expect("a number").try_into().expect("a number in range")
}

/// Parses an input: `A acquire 1000 id=r1 wait=500 by=900 delay=300`, `A/n1 renew 1 1000`,
/// `A release 1`, `A leave id=r1`, `A force 1` or `tick`.
fn input(text: &str) -> LeaseInput {
    let args: Vec<_> = text.split_whitespace().collect();
    if args == ["tick"] {
        return LeaseInput::Tick;
    }
    let option = |name: &str| args.iter().find_map(|arg| arg.strip_prefix(name)?.strip_prefix('='));
    let (name, nonce) = args[0].split_once('/').unwrap_or((args[0], ""));
    let holder = Label::try_from(name).expect("a name");
    let nonce = Label::try_from(nonce).ok();
    let request_id = option("id").map(|id| Label::try_from(id).expect("an id"));
    match args[1] {
        "acquire" => LeaseInput::Acquire(Acquire {
            holder,
            nonce,
            ttl_ms: number(args[2]),
            request_id,
            wait_ms: option("wait").map(number),
            not_after_ms: option("by").map(number),
            lock_delay_ms: option("delay").map(number),
        }),
        "leave" => LeaseInput::Leave(Leave {
            request_id: request_id.expect("an id"),
            holder: Some(holder),
            nonce,
        }),
        "renew" => LeaseInput::Renew(Renew {
            holder,
            nonce,
            token: number(args[2]),
            ttl_ms: number(args[3]),
            request_id,
        }),
        "release" => LeaseInput::Release(Release { token: number(args[2]) }),
        "force" => LeaseInput::ForceRelease(ForceRelease {
            token: number(args[2]),
            reason: "test".to_owned(),
        }),
        other => panic!("unknown command: {other}"),
    }
}

fn format_reply(reply: &LeaseReply) -> String {
    match reply {
        LeaseReply::Granted { token, ttl_ms, .. } => format!("granted {token} for {ttl_ms}"),
        LeaseReply::Refused { holder, remaining_ms, .. } => {
            format!("refused by {holder} for {remaining_ms}")
        }
        LeaseReply::Queued { position } => format!("queued {position}"),
        LeaseReply::Timeout => "timeout".to_owned(),
        LeaseReply::Lost { current_token } => format!("lost to {current_token}"),
        LeaseReply::Released => "released".to_owned(),
        LeaseReply::NotHolder { current_token } => format!("not holder, it is {current_token}"),
        LeaseReply::Conflict { request_id } => format!("conflict {request_id}"),
        LeaseReply::Exhausted => "exhausted".to_owned(),
        LeaseReply::Left => "left".to_owned(),
        LeaseReply::TooManyIds { ids_max } => format!("no more than {ids_max} ids"),
    }
}

/// Runs `time input => reply` lines. The state machine restarts from its persisted record before
/// each line (N1). A line without a reply is a tick.
fn run(record: LeaseRecord, rules: LeaseRules, script: &str) -> LeaseRecord {
    let mut record = record;
    for line in script.trim().lines().map(str::trim) {
        let (at, rest) = line.split_once(' ').expect("a time first");
        let (command, expected) = rest.split_once(" => ").unwrap_or((rest, ""));
        let (reply, deferred) =
            restore_and_step::<LeaseAuthority>(&mut record, rules, number(at), input(command));
        assert_eq!(deferred, [], "a lease defers nothing: {line}");
        assert_eq!(reply.as_ref().map_or_else(String::new, format_reply), expected, "{line}");
    }
    record
}

fn check(rules: LeaseRules, script: &str) -> LeaseRecord {
    run(LeaseRecord::default(), rules, script)
}

/// Lists the last line's event kinds, each with the rule that caused it.
fn events(rules: LeaseRules, script: &str) -> String {
    let (before, last) = script.trim().rsplit_once('\n').unwrap_or(("", script.trim()));
    let record = if before.is_empty() { <_>::default() } else { check(rules, before) };
    let (at, command) = last.trim().split_once(' ').expect("a time first");
    let command = input(command.split(" => ").next().expect("an input"));
    events_of::<LeaseAuthority>(record, rules, number(at), command)
}

#[test]
fn b1_renewal_is_not_acquisition() {
    let zombie = |last: &str| {
        format!(
            "0 A acquire 1000 => granted 1 for 1000
             1000 B acquire 1000 => granted 2 for 1000
             2000 A renew 1 1000 => {last}"
        )
    };
    check(LeaseRules::published(), &zombie("granted 3 for 1000"));
    check(without("renew_proves_grant"), &zombie("granted 3 for 1000"));
    check(LeaseRules::repaired(), &zombie("lost to 2"));
    check(published_with("renew_proves_grant"), &zombie("lost to 2"));
    check(
        LeaseRules::repaired(),
        "0 A acquire 1000 => granted 1 for 1000
         600 A renew 1 1000 => granted 1 for 1000
         700 A renew 1 500 => granted 1 for 900
         1600 A renew 1 1000 => lost to 1
         1700 A renew 7 1000 => lost to 1",
    );
}

#[test]
fn b1_renewal_must_match_holder_nonce_and_token() {
    let renewed = |last: &str| format!("0 A/p1 acquire 1000 => granted 1 for 1000\n{last}");
    let lost = "10 B/p1 renew 1 1000 => lost to 1
                10 A/p2 renew 1 1000 => lost to 1
                10 A renew 1 1000 => lost to 1
                10 A/p1 renew 1 1000 => granted 1 for 1000";
    check(LeaseRules::repaired(), &renewed(lost));
    // If nonces are off or the holder has none, the name and token are enough.
    let by_name = "10 B/p1 renew 1 1000 => lost to 1\n10 A/p2 renew 1 1000 => granted 1 for 1000";
    check(published_with("renew_proves_grant"), &renewed(by_name));
    check(
        LeaseRules::repaired(),
        "0 A acquire 1000 => granted 1 for 1000\n10 A/p1 renew 1 1000 => granted 1 for 1000",
    );
}

#[test]
fn b2_matching_name_does_not_reacquire_a_held_lease() {
    let same_name = "0 A/p1 acquire 1000 => granted 1 for 1000
                 10 A/p2 acquire 1000 => granted 2 for 1000
                 20 A/p1 acquire 1000 => granted 3 for 1000
                 30 A/p2 acquire 1000 => granted 4 for 1000";
    check(LeaseRules::published(), same_name);
    check(without("holder_has_nonce"), same_name);
    let rejected = "0 A/p1 acquire 1000 => granted 1 for 1000
                   10 A/p2 acquire 1000 => refused by A for 990
                   20 A/p1 acquire 1000 => refused by A for 980
                   1000 A/p2 acquire 1000 => granted 2 for 1000";
    check(LeaseRules::repaired(), rejected);
    check(published_with("holder_has_nonce"), rejected);
}

#[test]
fn b3_release_requires_the_current_token() {
    for rules in [LeaseRules::published(), LeaseRules::repaired()] {
        check(
            rules,
            "0 A acquire 1000 => granted 1 for 1000
             10 B release 9 => not holder, it is 1
             20 A release 1 => released
             40 B acquire 1000 => granted 2 for 1000
             60 A force 1 => not holder, it is 2
             70 A force 2 => released
             80 C acquire 1000 => granted 3 for 1000
             2000 C release 3 => not holder, it is 3",
        );
    }
}

#[test]
fn w2_retried_release_gets_the_original_response() {
    let first = "0 A acquire 1000 => granted 1 for 1000
                 20 A release 1 => released";
    check(LeaseRules::published(), &format!("{first}\n30 A release 1 => not holder, it is 1"));
    check(
        LeaseRules::repaired(),
        &format!(
            "{first}
             30 A release 1 => released
             40 B acquire 1000 => granted 2 for 1000
             50 A release 1 => released
             60 A force 1 => not holder, it is 2
             70 C force 2 => released
             80 B release 2 => not holder, it is 2
             90 C force 2 => released
             100 C acquire 500 => granted 3 for 500
             700 C release 3 => not holder, it is 3"
        ),
    );
}

#[test]
fn e3_canceled_request_does_not_get_the_lease() {
    let waiting = "0 H acquire 1000 => granted 1 for 1000
                   10 A acquire 1000 id=a wait=5000 => queued 1
                   20 B acquire 1000 id=b wait=5000 => queued 2";
    check(
        LeaseRules::repaired(),
        &format!(
            "{waiting}
             30 B leave id=a => conflict a
             40 A leave id=a => left
             50 A leave id=a => left
             60 H release 1 => released
             70 B acquire 1000 id=b wait=5000 => granted 2 for 990
             80 A acquire 1000 id=a wait=5000 => timeout"
        ),
    );
    // The lease is granted just before the waiter leaves.
    check(
        LeaseRules::repaired(),
        &format!(
            "{waiting}
             60 H release 1 => released
             70 A leave id=a => released
             80 A leave id=a => released
             90 B acquire 1000 id=b wait=5000 => granted 3 for 980"
        ),
    );
    // The cancellation overtakes the request.
    check(
        LeaseRules::repaired(),
        "0 A leave id=a => left
         10 A acquire 1000 id=a => timeout
         20 B acquire 1000 => granted 1 for 1000",
    );
}

#[test]
fn e5_lock_delay_follows_expiry_but_not_release() {
    let granted = "0 A acquire 1000 delay=500 => granted 1 for 1000";
    check(
        LeaseRules::repaired(),
        &format!(
            "{granted}
             1000 tick
             1100 B acquire 1000 => refused by A for 400
             1200 C acquire 1000 id=c wait=5000 => queued 1
             1500 tick
             1600 C acquire 1000 id=c wait=5000 => granted 2 for 900"
        ),
    );
    check(LeaseRules::repaired(), &format!("{granted}\n1600 B acquire 1000 => granted 2 for 1000"));
    let released = "\n10 A release 1 => released\n20 B acquire 1000 => granted 2 for 1000";
    check(LeaseRules::repaired(), &format!("{granted}{released}"));
    let off = without("keep_lock_delay");
    check(off, &format!("{granted}\n1100 B acquire 1000 => granted 2 for 1000"));
}

#[test]
fn b4_retried_request_is_granted_once() {
    let wasted_tokens = "0 A acquire 1000 id=r1 => granted 1 for 1000
                  10 A acquire 1000 id=r1 => granted 2 for 1000
                  20 A release 2 => released
                  30 A acquire 1000 id=r1 => granted 3 for 1000";
    check(LeaseRules::published(), wasted_tokens);
    // With nonces, the retry is blocked by the grant from its own first attempt instead.
    check(
        without("remember_requests"),
        "0 A acquire 1000 id=r1 => granted 1 for 1000
         10 A acquire 1000 id=r1 => refused by A for 990
         20 A release 1 => released
         30 A acquire 1000 id=r1 => granted 2 for 1000",
    );
    let deduplicated = "0 A acquire 1000 id=r1 => granted 1 for 1000
                    10 A acquire 1000 id=r1 => granted 1 for 990
                    15 A renew 1 1000 => granted 1 for 1000
                    20 A acquire 1000 id=r1 => granted 1 for 995
                    25 B acquire 1000 id=r1 => conflict r1
                    30 A release 1 => released
                    40 A acquire 1000 id=r1 => granted 1 for 0
                    50 B acquire 1000 => granted 2 for 1000
                    60 A acquire 1000 id=r1 => granted 1 for 0
                    2000 A acquire 1000 id=r1 => granted 1 for 0
                    2000 A acquire 1000 id=r2 => granted 3 for 1000";
    check(LeaseRules::repaired(), deduplicated);
    check(without("fifo_queue"), deduplicated);
    // A rejection is not stored, so the same request can succeed later.
    check(
        LeaseRules::repaired(),
        "0 A acquire 1000 id=r1 => granted 1 for 1000
         10 B acquire 1000 id=r2 => refused by A for 990
         1000 B acquire 1000 id=r2 => granted 2 for 1000",
    );
}

#[test]
fn b4_request_past_its_deadline_times_out() {
    let late = |last: &str| {
        format!(
            "500 A acquire 1000 by=500 => granted 1 for 1000\n2000 B acquire 1000 by=1999 => {last}"
        )
    };
    check(LeaseRules::repaired(), &late("timeout"));
    check(published_with("check_not_after"), &late("timeout"));
    check(without("check_not_after"), &late("granted 2 for 1000"));
    check(LeaseRules::published(), &late("granted 2 for 1000"));
    let queued = |last: &str| {
        format!(
            "0 A acquire 1000 => granted 1 for 1000
             10 B acquire 1000 id=r1 wait=5000 by=900 => queued 1
             900 B acquire 1000 id=r1 wait=5000 by=900 => queued 1
             1000 B acquire 1000 id=r1 wait=5000 by=900 => {last}"
        )
    };
    check(LeaseRules::repaired(), &queued("timeout"));
    check(without("check_not_after"), &queued("granted 2 for 1000"));
}

#[test]
fn b5_invalid_arguments_fail_to_deserialize() {
    let acquire = |ttl: &str, holder: &str| {
        serde_json::from_str::<Acquire>(&format!("{{\"holder\":{holder},\"ttl_ms\":{ttl}}}"))
    };
    assert!(acquire("1000", "\"A\"").is_ok());
    for ttl in ["\"1000\"", "-1", "0", "99", "3600001", "1e400", "1.5", "null", "true"] {
        assert!(acquire(ttl, "\"A\"").is_err(), "{ttl}");
    }
    for holder in ["null", "\"\"", "7", "\"a b\""] {
        assert!(acquire("1000", holder).is_err(), "{holder}");
    }
    assert!(serde_json::from_str::<Acquire>(r#"{"ttl_ms":1000}"#).is_err(), "no holder");
    let unknown = r#"{"holder":"A","ttl_ms":1000,"ttl":5}"#;
    assert!(serde_json::from_str::<Acquire>(unknown).is_err(), "an unknown field");
}

#[test]
fn b6_lease_expires_exactly_when_its_ttl_elapses() {
    for rules in [LeaseRules::published(), LeaseRules::repaired()] {
        check(
            rules,
            "0 A acquire 1000 => granted 1 for 1000
             999 B acquire 1000 => refused by A for 1
             1000 B acquire 1000 => granted 2 for 1000",
        );
    }
}

#[test]
fn b7_backward_clock_jump_does_not_extend_the_lease() {
    let jump = |last: &str| {
        format!(
            "5000 A acquire 1000 => granted 1 for 1000
             2000 B acquire 1000 => {last}"
        )
    };
    let repaired = check(LeaseRules::repaired(), &jump("refused by A for 1000"));
    assert_eq!((repaired.max_seen_ms, repaired.expires_at_ms), (2_000, 3_000));
    let off = check(without("monotonic_clock"), &jump("refused by A for 4000"));
    assert_eq!((off.max_seen_ms, off.expires_at_ms), (0, 6_000));
    check(LeaseRules::published(), &jump("refused by A for 4000"));
    check(published_with("monotonic_clock"), &jump("refused by A for 1000"));
    // The lease expires after its remaining TTL, and later deadlines use the new clock.
    let before_expiry = "refused by A for 1000\n2999 B acquire 1000 => refused by A for 1";
    let after_expiry =
        "3000 B acquire 1000 => granted 2 for 1000\n3500 C acquire 1000 by=3499 => timeout";
    check(LeaseRules::repaired(), &jump(&format!("{before_expiry}\n{after_expiry}")));
}

#[test]
fn fc30_clock_correction_preserves_the_remaining_ttl() {
    let mut lease = LeaseAuthority::restore(None, LeaseRules::repaired());
    let step = |lease: &mut LeaseAuthority, now_ms, text| {
        let mut effects = Vec::new();
        lease.step(now_ms, input(text), &mut effects);
        lease.record().expires_at_ms
    };
    assert_eq!(step(&mut lease, 3_601_000, "A acquire 1000"), 3_602_000);
    assert!(lease.follow_clock(-3_600_000));
    assert_eq!((lease.record().expires_at_ms, lease.next_deadline()), (2_000, Some(2_000)));
    lease.set_rules(without("monotonic_clock"));
    assert!(!lease.follow_clock(-1_000));
}

#[test]
fn fc27_tokens_are_not_reused_after_storage_loss() {
    let first = |rules, n_losses| {
        let record = LeaseAuthority::after_loss(rules, n_losses);
        run(record, rules, "0 A acquire 1000 => granted 1000000001 for 1000")
    };
    let record = first(LeaseRules::repaired(), 1);
    run(record, LeaseRules::repaired(), "1 A renew 7 1000 => lost to 1000000001");
    let off = without("notice_lost_storage");
    run(LeaseAuthority::after_loss(off, 1), off, "0 A acquire 1000 => granted 1 for 1000");
}

#[test]
fn b8_token_counter_survives_release_and_expiry() {
    let reacquire = |last: &str| {
        format!(
            "0 A acquire 1000 => granted 1 for 1000
             10 A release 1 => released
             20 B acquire 1000 => granted {last} for 1000"
        )
    };
    check(LeaseRules::published(), &reacquire("2"));
    check(LeaseRules::repaired(), &reacquire("2"));
    check(without("keep_token"), &reacquire("1"));
    check(
        without("keep_token"),
        "0 A acquire 1000 => granted 1 for 1000
         1000 tick
         1100 A renew 1 1000 => lost to 0
         1200 B acquire 1000 => granted 1 for 1000
         1300 A release 1 => released",
    );
}

#[test]
fn b9_tokens_stop_at_the_largest_safe_integer() {
    for rules in [LeaseRules::published(), LeaseRules::repaired()] {
        let record = LeaseRecord { token: MAX_SAFE_INTEGER - 1, ..<_>::default() };
        let record = run(
            record,
            rules,
            "0 A acquire 100 => granted 9007199254740991 for 100
             100 B acquire 100 => exhausted
             200 B acquire 100 => exhausted",
        );
        assert_eq!(record.token, MAX_SAFE_INTEGER);
        assert_eq!(record.holder, None);
    }
}

#[test]
fn b10_waiters_are_granted_in_fifo_order() {
    check(
        LeaseRules::repaired(),
        "0 A acquire 1000 id=a => granted 1 for 1000
         10 B acquire 1000 id=b wait=5000 => queued 1
         20 C acquire 500 id=c wait=5000 => queued 2
         30 B acquire 1000 id=b wait=5000 => queued 1
         40 D acquire 1000 id=d => refused by A for 960
         50 E acquire 1000 wait=5000 => refused by A for 950
         60 A release 1 => released
         70 A acquire 1000 id=a2 => refused by B for 990
         80 B acquire 1000 id=b wait=5000 => granted 2 for 980
         1060 tick
         1100 C acquire 500 id=c wait=5000 => granted 3 for 460",
    );
    let unqueued = "0 A acquire 1000 id=a => granted 1 for 1000
                    10 B acquire 1000 id=b wait=5000 => refused by A for 990
                    60 A release 1 => released
                    70 C acquire 1000 id=c => granted 2 for 1000";
    check(without("fifo_queue"), unqueued);
    check(LeaseRules::published(), unqueued);
    // With only `fifo_queue` on, a grant from the queue is still stored for polling.
    check(
        published_with("fifo_queue"),
        "0 A acquire 1000 id=a => granted 1 for 1000
         10 B acquire 1000 id=b wait=5000 => queued 1
         1000 B acquire 1000 id=b wait=5000 => granted 2 for 1000
         1100 B acquire 1000 id=b wait=5000 => granted 2 for 900",
    );
}

#[test]
fn b10_queued_request_id_belongs_to_one_holder() {
    let queue = |last: &str| {
        format!(
            "0 A acquire 1000 => granted 1 for 1000
             10 B/n1 acquire 1000 id=r1 wait=5000 => queued 1
             {last}"
        )
    };
    for rules in [LeaseRules::repaired(), published_with("fifo_queue")] {
        check(rules, &queue("20 C acquire 1000 id=r1 wait=5000 => conflict r1"));
        check(rules, &queue("20 B/n2 acquire 1000 id=r1 wait=5000 => conflict r1"));
        check(rules, &queue("20 B/n1 acquire 1000 id=r1 wait=5000 => queued 1"));
    }
}

#[test]
fn b10_timed_out_waiter_is_skipped() {
    let abandoned = |late: &str| {
        format!(
            "0 A acquire 1000 id=a => granted 1 for 1000
             10 B acquire 1000 id=b wait=100 => queued 1
             20 C acquire 1000 id=c wait=5000 => queued 2
             {late}"
        )
    };
    let skipped = "110 B acquire 1000 id=b wait=100 => queued 1
                  111 B acquire 1000 id=b wait=100 => timeout
                  112 C acquire 1000 id=c wait=5000 => queued 1
                  1000 tick
                  1001 C acquire 1000 id=c wait=5000 => granted 2 for 999
                  1002 B acquire 1000 id=b wait=100 => timeout";
    check(LeaseRules::repaired(), &abandoned(skipped));
    // Waiter deadlines do not depend on the alarm: one late tick handles timeout and expiry.
    check(
        LeaseRules::repaired(),
        &abandoned("1000 tick\n1000 D acquire 100 => refused by C for 1000"),
    );
    let granted = "1000 tick\n1000 D acquire 100 => refused by B for 1000";
    check(without("check_waiter_deadline"), &abandoned(granted));
}

#[test]
fn the_queue_is_bounded() {
    let mut script = "0 A acquire 3600000 => granted 1 for 3600000".to_owned();
    for position in 1..=WAITERS_MAX {
        script += &format!("\n1 W acquire 100 id=w{position} wait=9 => queued {position}");
    }
    script += "\n1 W acquire 100 id=full wait=9 => refused by A for 3599999";
    let record = check(LeaseRules::repaired(), &script);
    assert_eq!(record.waiters.len(), WAITERS_MAX);
    let record = run(record, LeaseRules::repaired(), "11 tick");
    assert_eq!((record.waiters.len(), record.replies.len()), (0, REPLIES_MAX));
}

#[test]
fn replies_are_bounded_and_the_oldest_is_evicted() {
    let mut script = String::new();
    for n in 1..=REPLIES_MAX + 1 {
        script += &format!("{n} A acquire 100 id=r{n} => granted {n} for 100\n");
        script += &format!("{n} A release {n} => released\n");
    }
    script += "99 A acquire 100 id=r2 => granted 2 for 0\n";
    script += &format!("99 A acquire 100 id=r1 => granted {} for 100", REPLIES_MAX + 2);
    assert_eq!(check(LeaseRules::repaired(), &script).replies.len(), REPLIES_MAX);
}

/// N2, N3: the alarm only cleans up. Firing early, twice or never changes no response. Its time is
/// derived from the record that the grant stored.
#[test]
fn n2_n3_responses_do_not_depend_on_the_alarm() {
    for rules in [LeaseRules::published(), LeaseRules::repaired()] {
        let with_ticks = check(
            rules,
            "0 A acquire 1000 => granted 1 for 1000
             500 tick
             1000 tick
             1000 tick
             1200 B acquire 1000 => granted 2 for 1000
             1300 tick
             1400 A acquire 1000 => refused by B for 800",
        );
        let never = check(
            rules,
            "0 A acquire 1000 => granted 1 for 1000
             1200 B acquire 1000 => granted 2 for 1000
             1400 A acquire 1000 => refused by B for 800",
        );
        assert_eq!(with_ticks, never);
    }
}

#[test]
fn the_next_deadline_is_when_a_tick_changes_something() {
    let deadline = |rules, script: &str| {
        let record = check(rules, script);
        let deadline = LeaseAuthority::restore(Some(record.clone()), rules).next_deadline();
        let at_ms = deadline?;
        let early = run(record.clone(), rules, &format!("{} tick", at_ms - 1));
        assert_eq!(early, record, "a tick before the deadline changes nothing");
        assert_ne!(run(record.clone(), rules, &format!("{at_ms} tick")), record);
        deadline
    };
    let repaired = LeaseRules::repaired();
    assert_eq!(deadline(repaired, "0 A release 1 => not holder, it is 0"), None);
    assert_eq!(deadline(repaired, "5 A acquire 1000 => granted 1 for 1000"), Some(1_005));
    let queued = "5 A acquire 1000 => granted 1 for 1000
                  6 B acquire 1000 id=b wait=10 => queued 1";
    assert_eq!(deadline(repaired, queued), Some(17));
    assert_eq!(deadline(without("check_waiter_deadline"), queued), Some(1_005));
}

#[test]
fn every_event_names_the_rule_that_decided() {
    let held = "0 A acquire 1000 id=a => granted 1 for 1000";
    let cases = [
        ("1 B acquire 1000 => refused by A for 999", "lease_refused by one_holder"),
        ("1 A renew 1 1000", "lease_renewed by renew_proves_grant"),
        ("1 A renew 2 1000", "renewal_refused by renew_proves_grant"),
        ("1 A release 1", "lease_released by release_proves_grant"),
        ("1 A release 2", "release_refused by release_proves_grant"),
        ("1 A acquire 1000 id=a", "request_repeated by remember_requests"),
        ("1 B acquire 1000 id=a", "request_conflicted by remember_requests"),
        ("1 B acquire 1000 id=b wait=9", "waiter_queued by fifo_queue"),
        ("1 B acquire 1000 by=0", "request_expired by check_not_after"),
        ("1000 tick", "lease_expired by expiry"),
        ("1000 B acquire 100", "lease_expired by expiry, lease_granted by tokens_rise"),
        ("1 tick", ""),
    ];
    for (last, expected) in cases {
        let found = events(LeaseRules::repaired(), &format!("{held}\n{last}"));
        assert_eq!(found, expected, "{last}");
    }
    let zombie = format!("{held}\n1000 A renew 1 100");
    let expected = "lease_expired by expiry, lease_granted by renew_proves_grant";
    assert_eq!(events(LeaseRules::published(), &zombie), expected);
    let waiting = format!("{held}\n1 B acquire 100 id=b wait=9 => queued 1\n11 tick");
    let expected = "waiter_timed_out by check_waiter_deadline";
    assert_eq!(events(LeaseRules::repaired(), &waiting), expected);
}

#[test]
fn record_round_trips_through_rows_and_json() {
    let populated = check(
        LeaseRules::repaired(),
        "10 A/n1 acquire 1000 id=a => granted 1 for 1000
         20 B acquire 500 id=b wait=100 => queued 1
         30 C/n2 acquire 400 id=c wait=9000 => queued 2
         40 D acquire 300 id=d wait=8000 => queued 3
         200 A/n1 release 1 => released",
    );
    assert_eq!((populated.waiters.len(), populated.replies.len()), (1, 3), "every table has rows");
    assert!(populated.replies.iter().any(|reply| reply.token.is_none()));
    for record in [populated, LeaseRecord::default()] {
        assert_eq!(LeaseRecord::from_rows(&record.to_rows()), Some(record.clone()));
        let json = serde_json::to_string(&record).expect("a serializable record");
        assert_eq!(serde_json::from_str::<LeaseRecord>(&json).expect("a round trip"), record);
    }
    for (rows, table) in LeaseRecord::default().to_rows().iter().zip(LeaseRecord::SCHEMA) {
        assert!(rows.iter().all(|row| row.len() == table.columns.len()), "{}", table.name);
    }
    assert_eq!(LeaseRecord::from_rows(&[vec![], vec![], vec![]]), None, "nothing stored");
    assert_eq!(LeaseRecord::from_rows(&[]), None);
}

#[test]
fn rules_are_set_by_name() {
    use crate::rules::{Preset, RulesUpdate};
    let off = RulesUpdate {
        set: [("fifo_queue".into(), RuleValue::Switch(false))].into(),
        ..<_>::default()
    };
    assert_eq!(LeaseRules::repaired().updated(&off), Ok(without("fifo_queue")));
    let both = RulesUpdate { preset: Some(Preset::Published), ..off };
    assert_eq!(LeaseRules::repaired().updated(&both), Ok(LeaseRules::published()));
    let mut rules = LeaseRules::published();
    let unknown = rules.set("fifo", &RuleValue::Switch(true)).unwrap_err().to_string();
    assert!(unknown.contains("fifo_queue"), "{unknown}");
    let not_a_bool = rules.set("fifo_queue", &RuleValue::Choice("yes".into())).unwrap_err();
    assert_eq!(not_a_bool.to_string(), "rule \"fifo_queue\": use true or false");
    assert_eq!(rules, LeaseRules::published(), "a rejected update changes nothing");
    let on = LeaseRules::repaired().entries();
    assert!(on.iter().all(|(_, value)| *value == RuleValue::Switch(true)));
    assert_eq!(on.len(), 10);
}
