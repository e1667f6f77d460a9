use super::*;
use crate::control::{Alarm, AlarmAction, Clock, Control, ControlReply, FAULTS_MAX};
use crate::fence::{FenceInput, FenceReply, FenceRules, FencedResource, Write};
use crate::ids::{ObjectKind, TtlMs};
use crate::lease::{Acquire, LeaseAuthority, LeaseInput, LeaseReply, LeaseRules};
use crate::rules::{RuleValue, Rules, RulesUpdate};
use crate::sorted::SortedMap;
use crate::trace::ObjectRecord;

/// A host and its storage, driven the way the Worker's shell drives them.
struct Shell<M: Machine> {
    disk: (HostRecord<M::Rules>, Option<M::Record>),
    host: Host<M>,
    log: Vec<TraceEvent>,
}

impl<M: ObjectType> Shell<M> {
    fn new(rules: M::Rules, tracing: bool) -> Self {
        let node = NodeId::Object(M::KIND, "x".try_into().expect("a name"));
        let record = HostRecord::new(rules, tracing);
        let host = Host::restore(node, record.clone(), None);
        Self { disk: (record, None), host, log: Vec::new() }
    }

    /// Persists the turn and, after a crash, restores the host from storage.
    fn execute(&mut self, turn: Turn<M>) -> Turn<M> {
        if turn.host_changed {
            self.disk.0 = self.host.record().clone();
        }
        if turn.crash != Some(CrashPoint::BeforePersist)
            && let Some(record) = &turn.record
        {
            self.disk.1 = Some(record.clone());
        }
        self.log.extend(turn.events.iter().cloned());
        if turn.crash.is_some() {
            let (record, machine) = self.disk.clone();
            self.host = Host::restore(self.host.node().clone(), record, machine);
        }
        turn
    }

    fn request(&mut self, now_ms: u64, from: &str, operation: &str, input: M::Input) -> Turn<M> {
        let name = |text: &str| Label::try_from(text).expect("a label");
        let request = Some(name(&format!("{from}.{now_ms}")));
        let envelope = Envelope { request, from: Some(name(from)), ..Envelope::default() };
        let turn = self.host.request(now_ms, &envelope, operation, input);
        self.execute(turn)
    }

    fn alarm(&mut self, now_ms: u64) -> Turn<M> {
        let turn = self.host.alarm(now_ms, false);
        self.execute(turn)
    }

    fn control(&mut self, now_ms: u64, control: Control) -> ControlReply {
        let (turn, reply) = self.host.control(now_ms, control).expect("a valid control");
        self.execute(turn);
        reply
    }

    fn rejection(&mut self, control: Control) -> String {
        let before = self.host.record().clone();
        let Err(ControlRefused(why)) = self.host.control(0, control) else { panic!("accepted") };
        assert_eq!(*self.host.record(), before, "nothing was changed");
        why
    }
}

type Lease = Shell<LeaseAuthority>;
type Resource = Shell<FencedResource>;

fn lease() -> Lease {
    Shell::new(LeaseRules::repaired(), true)
}

fn non_atomic_resource() -> Resource {
    Shell::new(FenceRules::published(), true)
}

impl Lease {
    /// Acquires the lease as `from`. Returns the token, or the reason for the failure.
    fn acquire(&mut self, now_ms: u64, from: &str) -> String {
        let input = LeaseInput::Acquire(Acquire {
            holder: from.try_into().expect("a holder"),
            nonce: None,
            ttl_ms: TtlMs::try_from(100).expect("a ttl"),
            request_id: None,
            wait_ms: None,
            not_after_ms: None,
            lock_delay_ms: None,
        });
        let turn = self.request(now_ms, from, "acquire", input);
        match (turn.unavailable, turn.crash, turn.reply) {
            (Some(why), ..) => why.as_str().to_owned(),
            (_, _, Some(LeaseReply::Granted { token, .. })) => token.to_string(),
            (_, _, Some(_)) => "refused".to_owned(),
            (_, Some(_), None) => "crashed".to_owned(),
            (None, None, None) => panic!("a lease authority always responds"),
        }
    }
}

impl Resource {
    fn write(&mut self, now_ms: u64, token: u64) -> Turn<FencedResource> {
        let input = FenceInput::Write(Write::new(
            "orders".try_into().expect("a lease"),
            token.try_into().expect("a token"),
            "k".try_into().expect("a key"),
            7.try_into().expect("a value"),
        ));
        self.request(now_ms, "A", "write", input)
    }
}

fn crash(at: CrashPoint, stay_down: bool) -> Control {
    Control::Crash(Crash::new(at, stay_down))
}

fn alarm(action: AlarmAction) -> Control {
    Control::Alarm(Alarm { action })
}

fn clock(offset_ms: i64) -> Control {
    Control::Clock(Clock { offset_ms: offset_ms.try_into().expect("an offset") })
}

fn fault(message: &str, from: Option<&str>, action: FaultAction, times: Option<u32>) -> Fault {
    let from = from.map(|name| Label::try_from(name).expect("a name"));
    let delay_ms = (action == FaultAction::SlowStore).then_some(500);
    let (to, reply, then) = (None, false, None);
    Fault { message: message.to_owned(), from, to, reply, action, delay_ms, times, then }
}

/// Each event's `kind` in the log.
fn kinds(events: &[TraceEvent]) -> Vec<String> {
    let tagged = events.iter().map(|event| serde_json::to_value(&event.kind).expect("JSON"));
    tagged.map(|kind| kind["kind"].as_str().expect("a kind").to_owned()).collect()
}

/// Asserts that `local_seq` and the Lamport clock increase strictly, even across crashes.
fn check_order(log: &[TraceEvent]) {
    for pair in log.windows(2) {
        assert!(pair[0].local_seq < pair[1].local_seq, "{pair:?}");
        assert!(pair[0].lamport < pair[1].lamport, "{pair:?}");
    }
}

#[test]
fn the_crash_point_determines_what_survives() {
    let cases = [
        // The crash point, the first response, the events so far, and the next token.
        (CrashPoint::BeforePersist, "crashed", &["crash_armed", "crashed"][..], "1"),
        (CrashPoint::AfterPersist, "crashed", &["crash_armed", "lease_granted", "crashed"], "2"),
        (CrashPoint::AfterSend, "1", &["crash_armed", "lease_granted", "crashed"], "2"),
    ];
    for (at, response, events, next) in cases {
        let mut lease = lease();
        let armed = ControlReply::CrashArmed { at };
        assert_eq!(lease.control(0, crash(at, false)), armed);
        assert_eq!(lease.acquire(10, "A"), response, "{at:?}");
        assert_eq!(kinds(&lease.log), events, "{at:?}");
        assert_eq!(lease.disk.1.is_some(), next == "2", "{at:?}: what is on disk");
        assert_eq!(lease.acquire(200, "B"), next, "{at:?}");
        assert_eq!(kinds(&lease.log)[events.len()], "restarted", "{at:?}");
        check_order(&lease.log);
    }
}

#[test]
fn an_armed_crash_triggers_on_exactly_one_request() {
    let mut lease = lease();
    lease.control(0, crash(CrashPoint::AfterPersist, false));
    // Only a request triggers the crash, not the alarm.
    assert!(lease.alarm(1).crash.is_none());
    assert_eq!(lease.acquire(10, "A"), "crashed");
    assert_eq!(lease.acquire(200, "B"), "2");
    assert_eq!(lease.acquire(400, "C"), "3");
    assert_eq!(lease.host.record().incarnation, 2);
    assert_eq!(kinds(&lease.log).iter().filter(|kind| *kind == "restarted").count(), 1);
}

#[test]
fn a_restart_is_logged_even_if_the_next_step_is_lost() {
    let mut lease = lease();
    assert_eq!(lease.control(0, crash(CrashPoint::Now, false)), ControlReply::Crashed);
    lease.control(1, crash(CrashPoint::BeforePersist, false));
    assert_eq!(lease.acquire(10, "A"), "crashed");
    assert_eq!(lease.acquire(20, "A"), "1");
    let expected = ["crashed", "crash_armed", "restarted", "crashed", "restarted", "lease_granted"];
    assert_eq!(kinds(&lease.log), expected);
    check_order(&lease.log);
}

#[test]
fn a_down_object_stays_down_until_it_is_restarted() {
    let mut lease = lease();
    assert_eq!(lease.acquire(0, "A"), "1");
    lease.control(10, crash(CrashPoint::Now, true));
    assert_eq!(lease.host.alarm_at_ms(), None);
    assert_eq!(lease.acquire(20, "B"), "down");
    assert!(lease.alarm(100).events.is_empty());
    let TraceKind::Crashed { stays_down, incarnation, .. } = lease.log[1].kind else {
        panic!("the second event is the crash")
    };
    assert_eq!((stays_down, incarnation), (true, 1));
    let (before, n_events) = (lease.host.record().clone(), lease.log.len());
    for command in [crash(CrashPoint::Now, false), alarm(AlarmAction::Fire)] {
        let ControlReply::Refused { reason } = lease.control(105, command) else {
            panic!("it is down")
        };
        assert_eq!(reason, "the Durable Object is down: restart it first");
        assert_eq!((lease.host.record(), lease.log.len()), (&before, n_events));
    }
    let restarted = ControlReply::Restarted { incarnation: 2 };
    assert_eq!(lease.control(110, Control::Restart), restarted);
    assert_eq!(lease.host.alarm_at_ms(), Some(100), "an overdue alarm fires immediately");
    assert_eq!(lease.control(111, Control::Restart), ControlReply::AlreadyRunning);
    assert_eq!(lease.acquire(120, "B"), "2");
    check_order(&lease.log);
}

#[test]
fn each_crash_is_followed_by_one_restart() {
    let mut lease = lease();
    lease.control(0, crash(CrashPoint::Now, false));
    assert_eq!(lease.control(1, Control::Restart), ControlReply::Restarted { incarnation: 2 });
    assert_eq!(lease.acquire(2, "A"), "1");
    assert_eq!(kinds(&lease.log), ["crashed", "restarted", "lease_granted"]);
    lease.control(3, crash(CrashPoint::Now, false));
    lease.control(4, crash(CrashPoint::Now, false));
    assert_eq!(kinds(&lease.log[3..]), ["crashed", "restarted", "crashed"], "one per incarnation");
}

#[test]
fn an_unreachable_object_never_sees_the_request() {
    let mut lease = lease();
    let faults = vec![
        fault("acquire", Some("A"), FaultAction::Unreachable, Some(2)),
        fault("renew", None, FaultAction::Unreachable, None),
    ];
    assert_eq!(lease.control(0, Control::Faults(faults)), ControlReply::FaultsSet { n_faults: 2 });
    let n_events = lease.log.len();
    assert_eq!(lease.acquire(1, "A"), "unreachable");
    assert_eq!(lease.acquire(2, "B"), "1", "another client gets through");
    assert_eq!(lease.acquire(200, "A"), "unreachable");
    assert_eq!(lease.disk.0.faults.len(), 1, "the consumed fault is removed from storage");
    assert_eq!(lease.acquire(300, "A"), "2");
    assert_eq!(lease.log.len(), n_events + 3, "blocked requests are not logged");

    let all = vec![fault("*", None, FaultAction::Unreachable, None)];
    lease.control(400, Control::Faults(all));
    for at_ms in 401..410 {
        assert_eq!(lease.acquire(at_ms, "B"), "unreachable");
    }
    lease.control(500, Control::Faults(Vec::new()));
    assert_eq!(lease.acquire(501, "B"), "3");
}

#[test]
fn adding_a_fault_keeps_active_faults_but_not_consumed_ones() {
    let mut lease = lease();
    let once = |from| fault("*", Some(from), FaultAction::Unreachable, Some(1));
    lease.control(0, Control::AddFault(once("A")));
    assert_eq!(lease.acquire(1, "A"), "unreachable");
    let reply = lease.control(2, Control::AddFault(once("B")));
    assert_eq!(reply, ControlReply::FaultsSet { n_faults: 1 }, "the first is used up");
    let reply = lease.control(3, Control::AddFault(once("C")));
    assert_eq!(reply, ControlReply::FaultsSet { n_faults: 2 });
    assert_eq!(lease.acquire(4, "A"), "1");
    assert_eq!(lease.acquire(5, "B"), "unreachable");
}

#[test]
fn a_blocked_request_does_not_trigger_an_armed_crash() {
    let mut lease = lease();
    let once = vec![fault("*", None, FaultAction::Unreachable, Some(1))];
    lease.control(0, Control::Faults(once));
    lease.control(0, crash(CrashPoint::AfterPersist, false));
    assert_eq!(lease.acquire(1, "A"), "unreachable");
    assert_eq!(lease.acquire(2, "A"), "crashed");
}

#[test]
fn invalid_faults_are_rejected() {
    let mut lease = lease();
    let many = vec![fault("*", None, FaultAction::Unreachable, None); FAULTS_MAX + 1];
    assert_eq!(lease.rejection(Control::Faults(many)), "at most 16 faults at once");
    let never = vec![fault("*", None, FaultAction::Unreachable, Some(0))];
    assert_eq!(lease.rejection(Control::Faults(never)), "`times` must be at least 1");
}

#[test]
fn slow_store_delays_the_second_half_of_a_write() {
    let mut resource = non_atomic_resource();
    let slow = vec![fault("write", None, FaultAction::SlowStore, Some(1))];
    resource.control(0, Control::Faults(slow));
    let first = resource.write(1, 1);
    let second = resource.write(2, 2);
    assert!(first.reply.is_none() && second.reply.is_none());
    let (slow_ms, input) = first.deferred.expect("a second half");
    assert_eq!((slow_ms, second.deferred.map(|(ms, _)| ms)), (500, Some(STORE_DELAY_MS)));
    let request = Label::try_from("A.1").expect("a request");
    let turn = resource.host.deferred(501, Some(&request), input);
    let turn = resource.execute(turn);
    assert_eq!(turn.reply, Some(FenceReply::Applied { version: 1 }));
    let last = resource.log.last().expect("an event");
    assert_eq!((last.at_ms, last.request.as_ref()), (501, Some(&request)));
    assert!(last.record.is_some(), "the last event of a step carries the record");
    check_order(&resource.log);
}

#[test]
fn a_crash_mid_write_keeps_only_a_persisted_high_water_mark() {
    for (at, high_water_mark) in
        [(CrashPoint::BeforePersist, None), (CrashPoint::AfterPersist, Some(5))]
    {
        let mut resource = non_atomic_resource();
        resource.control(0, crash(at, false));
        let turn = resource.write(1, 5);
        assert!(turn.deferred.is_none() && turn.reply.is_none(), "{at:?}");
        let record = resource.host.machine().record();
        let mark = record.marks.get("key/k").map(|mark| mark.high_water_mark);
        assert_eq!((mark, record.values.len()), (high_water_mark, 0), "{at:?}");
    }
}

#[test]
fn clock_skew_shifts_the_state_machine_and_its_alarm() {
    let mut lease = lease();
    assert_eq!(lease.control(1_000, clock(500)), ControlReply::ClockSet { offset_ms: 500 });
    assert_eq!(lease.acquire(1_000, "A"), "1");
    let granted = lease.log.last().expect("the grant").clone();
    let TraceKind::LeaseGranted { clock_ms, expires_at_ms, .. } = granted.kind else {
        panic!("a grant")
    };
    assert_eq!((granted.at_ms, clock_ms, expires_at_ms), (1_000, 1_500, 1_600));
    assert_eq!(lease.host.alarm_at_ms(), Some(1_100), "by the real clock");
    lease.control(1_010, clock(-500));
    assert_eq!(lease.host.alarm_at_ms(), Some(1_100), "the remaining time is preserved");
    assert_eq!(lease.acquire(1_099, "B"), "refused");
    assert_eq!(lease.acquire(1_100, "B"), "2");
    // This jump corrects a slow clock and then runs 40 ms ahead. Only the 40 ms count as elapsed.
    lease.control(1_110, clock(40));
    assert_eq!(lease.host.alarm_at_ms(), Some(1_160));
    assert_eq!(lease.acquire(1_159, "C"), "refused");
    // An extreme offset does not overflow the clock.
    lease.control(1_159, clock(-31_536_000_000));
    assert_eq!(lease.acquire(1_159, "C"), "3");
}

#[test]
fn an_alarm_is_logged_only_if_it_changes_something() {
    let mut lease = lease();
    assert_eq!(lease.host.alarm_at_ms(), None);
    lease.acquire(0, "A");
    assert_eq!(lease.host.alarm_at_ms(), Some(100));
    let before = lease.host.record().clone();
    let early = lease.alarm(50);
    assert!(early.events.is_empty() && early.record.is_none() && !early.host_changed);
    assert_eq!(*lease.host.record(), before, "an alarm that is early leaves no trace");
    assert_eq!(kinds(&lease.alarm(100).events), ["alarm_fired", "lease_expired"]);
    assert!(lease.alarm(100).events.is_empty(), "a duplicate alarm is harmless");
    assert_eq!(lease.host.alarm_at_ms(), None);
    check_order(&lease.log);
}

#[test]
fn an_alarm_can_be_suspended_and_fired_manually() {
    let mut lease = lease();
    lease.acquire(0, "A");
    let suppress = alarm(AlarmAction::Suppress);
    assert_eq!(lease.control(1, suppress), ControlReply::AlarmSuppressed);
    assert_eq!(lease.host.alarm_at_ms(), None);
    assert!(lease.alarm(100).events.is_empty());
    let n_events = lease.log.len();
    assert_eq!(lease.control(50, alarm(AlarmAction::Fire)), ControlReply::AlarmFired);
    assert_eq!(kinds(&lease.log[n_events..]), ["alarm_fired"], "a manual alarm is always logged");
    assert_eq!(lease.control(101, alarm(AlarmAction::Fire)), ControlReply::AlarmFired);
    assert_eq!(kinds(&lease.log[n_events + 1..]), ["alarm_fired", "lease_expired"]);
    lease.acquire(200, "A");
    assert_eq!(lease.control(400, alarm(AlarmAction::Resume)), ControlReply::AlarmResumed);
    assert_eq!(lease.host.alarm_at_ms(), Some(300), "an overdue alarm fires immediately");
}

#[test]
fn the_alarm_restarts_a_crashed_object() {
    let mut lease = lease();
    lease.acquire(0, "A");
    lease.control(10, crash(CrashPoint::Now, false));
    assert_eq!(lease.host.alarm_at_ms(), Some(100), "an alarm survives a crash");
    assert_eq!(kinds(&lease.alarm(100).events), ["restarted", "alarm_fired", "lease_expired"]);
}

#[test]
fn with_tracing_off_everything_works_and_nothing_is_recorded() {
    let mut lease: Lease = Shell::new(LeaseRules::repaired(), false);
    let before = lease.host.record().clone();
    assert_eq!(lease.acquire(0, "A"), "1");
    assert_eq!(*lease.host.record(), before, "a request does not change the host's record");
    lease.control(1, crash(CrashPoint::BeforePersist, false));
    assert_eq!(lease.acquire(200, "B"), "crashed");
    assert_eq!(lease.acquire(201, "B"), "2");
    lease.control(202, crash(CrashPoint::Now, true));
    assert_eq!(lease.acquire(203, "B"), "down");
    assert_eq!(lease.control(204, Control::Restart), ControlReply::Restarted { incarnation: 3 });
    assert!(lease.alarm(400).record.is_some());
    assert_eq!(lease.acquire(401, "C"), "3");
    assert_eq!((lease.log.len(), lease.host.record().local_seq), (0, 0));
}

#[test]
fn a_rule_change_reaches_the_state_machine_and_survives_a_crash() {
    let mut lease = lease();
    lease.acquire(0, "A");
    let set = SortedMap::from([("holder_has_nonce".to_owned(), RuleValue::Switch(false))]);
    let update = RulesUpdate { preset: None, set };
    let ControlReply::RulesSet { rules } = lease.control(1, Control::Rules(update)) else {
        panic!("rules are set")
    };
    assert_eq!(rules["holder_has_nonce"], RuleValue::Switch(false));
    assert_eq!(rules.len(), LeaseRules::repaired().entries().len());
    assert_eq!(lease.acquire(2, "A"), "2", "the holder's name now suffices");
    lease.control(3, crash(CrashPoint::Now, false));
    assert_eq!(lease.acquire(4, "A"), "3", "the change survives a crash");
    let set = SortedMap::from([("no_such_rule".to_owned(), RuleValue::Switch(false))]);
    let why = lease.rejection(Control::Rules(RulesUpdate { preset: None, set }));
    assert!(why.contains("no_such_rule") && why.contains("fifo_queue"), "{why}");
}

#[test]
fn events_stay_ordered_across_every_crash_point() {
    let mut lease = lease();
    for round in 0..40_u64 {
        let now_ms = round * 1_000;
        let at = CrashPoint::ALL[round as usize % 4];
        lease.control(now_ms, crash(at, round % 3 == 0));
        lease.acquire(now_ms + 10, "A");
        lease.control(now_ms + 20, Control::Restart);
        lease.alarm(now_ms + 500);
        lease.acquire(now_ms + 600, "B");
    }
    check_order(&lease.log);
    assert!(lease.log.len() > 200, "too few events: {}", lease.log.len());
    let crashes = lease.log.iter().filter(|event| matches!(event.kind, TraceKind::Crashed { .. }));
    let starts = lease.log.iter().filter(|event| matches!(event.kind, TraceKind::Restarted { .. }));
    assert_eq!((crashes.count(), starts.count()), (40, 40));
    assert_eq!(lease.host.record().incarnation, 41);
}

#[test]
fn the_lamport_clock_advances_past_the_senders() {
    let mut lease = lease();
    let envelope = Envelope { lamport: 50, ..Envelope::default() };
    let input = LeaseInput::Release(crate::lease::Release { token: 9.try_into().expect("one") });
    let turn = lease.host.request(1, &envelope, "release", input);
    assert_eq!((turn.events[0].lamport, turn.events[0].local_seq), (51, 1));
}

#[test]
fn the_last_event_of_a_step_carries_the_record() {
    let mut lease = lease();
    lease.acquire(0, "A");
    let turn = lease.alarm(100);
    let has_record: Vec<_> = turn.events.iter().map(|event| event.record.is_some()).collect();
    assert_eq!(has_record, [false, true]);
    let Some(ObjectRecord::Lease(record)) = &turn.events[1].record else { panic!("a lease") };
    assert_eq!(Some(record), turn.record.as_ref());
    lease.acquire(200, "A");
    lease.acquire(210, "B");
    assert!(lease.log.last().expect("a rejection").record.is_none(), "a rejection changes nothing");
}

#[test]
fn the_host_record_and_envelope_round_trip_through_json() {
    let mut lease = lease();
    lease.control(0, crash(CrashPoint::AfterSend, true));
    lease.control(0, clock(-7));
    let faults = vec![fault("*", Some("A"), FaultAction::Unreachable, Some(3))];
    lease.control(0, Control::Faults(faults));
    let record = lease.host.record().clone();
    let json = serde_json::to_string(&record).expect("a record is JSON");
    let back: HostRecord<LeaseRules> = serde_json::from_str(&json).expect("a valid record");
    assert_eq!(back, record);
    let empty: Envelope = serde_json::from_str("{}").expect("every field is optional");
    assert_eq!(empty, Envelope::default());
    assert_eq!(lease.host.node().object_kind(), Some(ObjectKind::Lease));
}

#[test]
fn an_envelope_round_trips_through_an_ascii_header() {
    let name = |text: &str| Label::try_from(text).expect("a label");
    let event = TraceEvent {
        seq: 0,
        at_ms: 1,
        node: NodeId::Client(name("A")),
        lamport: 2,
        local_seq: 3,
        request: None,
        kind: TraceKind::ClientRefrained { summary: "write · 33 → 𝄞 \u{7f}\n".to_owned() },
        decided_by: None,
        record: None,
        changes: None,
    };
    let full = Envelope {
        lamport: 7,
        request: Some(name("A.1.2")),
        from: Some(name("A")),
        events: vec![event],
        ..Envelope::default()
    };
    for envelope in [full, Envelope::default()] {
        let header = envelope.to_header();
        assert!(header.bytes().all(|byte| matches!(byte, b' '..=b'~')), "{header}");
        assert_eq!(serde_json::from_str::<Envelope>(&header).expect("an envelope"), envelope);
    }
}

#[test]
fn a_rule_missing_from_a_stored_record_defaults_to_off() {
    fn check<R: Rules>() {
        let record = HostRecord::new(R::repaired(), true);
        for (rule, _) in R::repaired().entries() {
            let mut stored = serde_json::to_value(&record).expect("a record is JSON");
            stored["rules"].as_object_mut().expect("rules by name").remove(rule);
            // `guard` has no default, because every release has stored it.
            let Ok(read) = serde_json::from_value::<HostRecord<R>>(stored) else {
                assert_eq!(rule, "guard");
                continue;
            };
            let mut expected = R::repaired();
            let absent = match rule {
                "store" => RuleValue::Choice("own".to_owned()),
                _ => RuleValue::Switch(false),
            };
            expected.set(rule, &absent).expect("a value of this rule");
            assert_eq!(read.rules, expected, "{rule}");
        }
    }
    check::<LeaseRules>();
    check::<FenceRules>();
    check::<crate::shard::ShardRules>();
    check::<crate::transaction::TwoPhaseRules>();
}
