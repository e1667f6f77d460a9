use std::collections::BTreeMap;

use super::*;
use crate::control::{Alarm, AlarmAction, Clock, Control, ControlReply, FAULTS_MAX};
use crate::fence::{FenceInput, FenceReply, FenceRules, FencedResource, Write};
use crate::ids::{ObjectKind, TtlMs};
use crate::lease::{Acquire, LeaseAuthority, LeaseInput, LeaseReply, LeaseRules};
use crate::rules::{RuleValue, Rules, RulesUpdate};
use crate::trace::ObjectRecord;

/// A host with the disk under it, driven as the Worker's shell drives it.
struct Shell<M: Machine> {
    disk: (HostRecord<M::Rules>, Option<M::Record>),
    host: Host<M>,
    log: Vec<TraceEvent>,
}

impl<M: Addressed> Shell<M> {
    fn new(rules: M::Rules, tracing: bool) -> Self {
        let node = NodeId::Object(M::KIND, "x".try_into().expect("a name"));
        let record = HostRecord::new(rules, tracing);
        let host = Host::restore(node, record.clone(), None);
        Self { disk: (record, None), host, log: Vec::new() }
    }

    /// Writes down what the turn says and, after a crash, starts from what is written.
    fn carry_out(&mut self, turn: Turn<M>) -> Turn<M> {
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
        self.carry_out(turn)
    }

    fn alarm(&mut self, now_ms: u64) -> Turn<M> {
        let turn = self.host.alarm(now_ms, false);
        self.carry_out(turn)
    }

    fn control(&mut self, now_ms: u64, control: Control) -> ControlReply {
        let (turn, reply) = self.host.control(now_ms, control).expect("a control that fits");
        self.carry_out(turn);
        reply
    }

    fn refused(&mut self, control: Control) -> String {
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

fn torn_resource() -> Resource {
    Shell::new(FenceRules::published(), true)
}

impl Lease {
    /// What `from` is told: a token, or why not.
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
            (None, None, None) => panic!("a lease answers"),
        }
    }
}

impl Resource {
    fn write(&mut self, now_ms: u64, token: u64) -> Turn<FencedResource> {
        let input = FenceInput::Write(Write {
            lease: "orders".try_into().expect("a lease"),
            token: token.try_into().expect("a token"),
            key: "k".try_into().expect("a key"),
            value: 7.try_into().expect("a value"),
            write_id: None,
            seq: None,
            if_version: None,
        });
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

/// The kinds of event, as the log spells them.
fn kinds(events: &[TraceEvent]) -> Vec<String> {
    let tagged = events.iter().map(|event| serde_json::to_value(&event.kind).expect("JSON"));
    tagged.map(|kind| kind["kind"].as_str().expect("a kind").to_owned()).collect()
}

/// Node-local order: counted and clocked, strictly rising over every crash.
fn check_order(log: &[TraceEvent]) {
    for pair in log.windows(2) {
        assert!(pair[0].local_seq < pair[1].local_seq, "{pair:?}");
        assert!(pair[0].lamport < pair[1].lamport, "{pair:?}");
    }
}

#[test]
fn a_crash_loses_and_keeps_what_its_point_says() {
    let cases = [
        // The first answer, the events up to it, and the token that comes next.
        (CrashPoint::BeforePersist, "crashed", &["crash_armed", "crashed"][..], "1"),
        (CrashPoint::AfterPersist, "crashed", &["crash_armed", "lease_granted", "crashed"], "2"),
        (CrashPoint::AfterSend, "1", &["crash_armed", "lease_granted", "crashed"], "2"),
    ];
    for (at, answer, events, next) in cases {
        let mut lease = lease();
        let armed = ControlReply::CrashArmed { at };
        assert_eq!(lease.control(0, crash(at, false)), armed);
        assert_eq!(lease.acquire(10, "A"), answer, "{at:?}");
        assert_eq!(kinds(&lease.log), events, "{at:?}");
        assert_eq!(lease.disk.1.is_some(), next == "2", "{at:?}: what is on disk");
        assert_eq!(lease.acquire(200, "B"), next, "{at:?}");
        assert_eq!(kinds(&lease.log)[events.len()], "restarted", "{at:?}");
        check_order(&lease.log);
    }
}

#[test]
fn an_armed_crash_is_used_up_by_one_request() {
    let mut lease = lease();
    lease.control(0, crash(CrashPoint::AfterPersist, false));
    // The alarm does not use it up: it waits for a request.
    assert!(lease.alarm(1).crash.is_none());
    assert_eq!(lease.acquire(10, "A"), "crashed");
    assert_eq!(lease.acquire(200, "B"), "2");
    assert_eq!(lease.acquire(400, "C"), "3");
    assert_eq!(lease.host.record().incarnation, 2);
    assert_eq!(kinds(&lease.log).iter().filter(|kind| *kind == "restarted").count(), 1);
}

#[test]
fn a_start_is_in_the_log_even_if_the_step_after_it_is_lost() {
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
fn what_is_down_stays_down_until_it_is_restarted() {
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
    for act in [crash(CrashPoint::Now, false), alarm(AlarmAction::Fire)] {
        let ControlReply::Refused { reason } = lease.control(105, act) else {
            panic!("it is down")
        };
        assert_eq!(reason, "the Durable Object is down: restart it first");
        assert_eq!((lease.host.record(), lease.log.len()), (&before, n_events));
    }
    let restarted = ControlReply::Restarted { incarnation: 2 };
    assert_eq!(lease.control(110, Control::Restart), restarted);
    assert_eq!(lease.host.alarm_at_ms(), Some(100), "overdue, so it rings at once");
    assert_eq!(lease.control(111, Control::Restart), ControlReply::AlreadyRunning);
    assert_eq!(lease.acquire(120, "B"), "2");
    check_order(&lease.log);
}

#[test]
fn restarting_what_has_just_crashed_is_its_start() {
    let mut lease = lease();
    lease.control(0, crash(CrashPoint::Now, false));
    assert_eq!(lease.control(1, Control::Restart), ControlReply::Restarted { incarnation: 2 });
    assert_eq!(lease.acquire(2, "A"), "1");
    assert_eq!(kinds(&lease.log), ["crashed", "restarted", "lease_granted"]);
    lease.control(3, crash(CrashPoint::Now, false));
    lease.control(4, crash(CrashPoint::Now, false));
    assert_eq!(kinds(&lease.log[3..]), ["crashed", "restarted", "crashed"], "one of each life");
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
    assert_eq!(lease.disk.0.faults.len(), 1, "used up, on disk too");
    assert_eq!(lease.acquire(300, "A"), "2");
    assert_eq!(lease.log.len(), n_events + 3, "nothing recorded of what never arrived");

    let all = vec![fault("*", None, FaultAction::Unreachable, None)];
    lease.control(400, Control::Faults(all));
    for at_ms in 401..410 {
        assert_eq!(lease.acquire(at_ms, "B"), "unreachable");
    }
    lease.control(500, Control::Faults(Vec::new()));
    assert_eq!(lease.acquire(501, "B"), "3");
}

#[test]
fn one_more_fault_leaves_the_others_and_brings_back_none() {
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
fn a_crash_waits_for_a_request_that_arrives() {
    let mut lease = lease();
    let once = vec![fault("*", None, FaultAction::Unreachable, Some(1))];
    lease.control(0, Control::Faults(once));
    lease.control(0, crash(CrashPoint::AfterPersist, false));
    assert_eq!(lease.acquire(1, "A"), "unreachable");
    assert_eq!(lease.acquire(2, "A"), "crashed");
}

#[test]
fn faults_that_make_no_sense_are_refused() {
    let mut lease = lease();
    let many = vec![fault("*", None, FaultAction::Unreachable, None); FAULTS_MAX + 1];
    assert_eq!(lease.refused(Control::Faults(many)), "at most 16 faults at once");
    let never = vec![fault("*", None, FaultAction::Unreachable, Some(0))];
    assert_eq!(lease.refused(Control::Faults(never)), "`times` must be at least 1");
}

#[test]
fn the_second_half_of_a_write_waits() {
    let mut resource = torn_resource();
    let slow = vec![fault("write", None, FaultAction::SlowStore, Some(1))];
    resource.control(0, Control::Faults(slow));
    let first = resource.write(1, 1);
    let second = resource.write(2, 2);
    assert!(first.reply.is_none() && second.reply.is_none());
    let (slow_ms, input) = first.deferred.expect("a second half");
    assert_eq!((slow_ms, second.deferred.map(|(ms, _)| ms)), (500, Some(STORE_DELAY_MS)));
    let request = Label::try_from("A.1").expect("a request");
    let turn = resource.host.deferred(501, Some(&request), input);
    let turn = resource.carry_out(turn);
    assert_eq!(turn.reply, Some(FenceReply::Applied { version: 1 }));
    let last = resource.log.last().expect("an event");
    assert_eq!((last.at_ms, last.request.as_ref()), (501, Some(&request)));
    assert!(last.record.is_some(), "the last event of a step bears the record");
    check_order(&resource.log);
}

#[test]
fn a_crash_between_the_halves_keeps_the_first() {
    for (at, high_water_mark) in
        [(CrashPoint::BeforePersist, None), (CrashPoint::AfterPersist, Some(5))]
    {
        let mut resource = torn_resource();
        resource.control(0, crash(at, false));
        let turn = resource.write(1, 5);
        assert!(turn.deferred.is_none() && turn.reply.is_none(), "{at:?}");
        let record = resource.host.machine().record();
        let mark = record.marks.get("key/k").map(|mark| mark.high_water_mark);
        assert_eq!((mark, record.values.len()), (high_water_mark, 0), "{at:?}");
    }
}

#[test]
fn a_moved_clock_moves_the_machine_and_its_alarm() {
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
    assert_eq!(lease.host.alarm_at_ms(), Some(1_100), "what was left is left");
    assert_eq!(lease.acquire(1_099, "B"), "refused");
    assert_eq!(lease.acquire(1_100, "B"), "2");
    // Put right, and ahead in the same moment: only the second looks like a sleep.
    lease.control(1_110, clock(40));
    assert_eq!(lease.host.alarm_at_ms(), Some(1_160));
    assert_eq!(lease.acquire(1_159, "C"), "refused");
    // Nor does a clock that is far off leave the range of a time.
    lease.control(1_159, clock(-31_536_000_000));
    assert_eq!(lease.acquire(1_159, "C"), "3");
}

#[test]
fn the_alarm_is_heard_when_it_changes_something() {
    let mut lease = lease();
    assert_eq!(lease.host.alarm_at_ms(), None);
    lease.acquire(0, "A");
    assert_eq!(lease.host.alarm_at_ms(), Some(100));
    let before = lease.host.record().clone();
    let early = lease.alarm(50);
    assert!(early.events.is_empty() && early.record.is_none() && !early.host_changed);
    assert_eq!(*lease.host.record(), before, "an alarm that is early leaves no trace");
    assert_eq!(kinds(&lease.alarm(100).events), ["alarm_fired", "lease_expired"]);
    assert!(lease.alarm(100).events.is_empty(), "twice does no harm");
    assert_eq!(lease.host.alarm_at_ms(), None);
    check_order(&lease.log);
}

#[test]
fn an_alarm_can_be_held_and_rung_by_hand() {
    let mut lease = lease();
    lease.acquire(0, "A");
    let suppress = alarm(AlarmAction::Suppress);
    assert_eq!(lease.control(1, suppress), ControlReply::AlarmSuppressed);
    assert_eq!(lease.host.alarm_at_ms(), None);
    assert!(lease.alarm(100).events.is_empty());
    let n_events = lease.log.len();
    assert_eq!(lease.control(50, alarm(AlarmAction::Fire)), ControlReply::AlarmFired);
    assert_eq!(kinds(&lease.log[n_events..]), ["alarm_fired"], "though it changed nothing");
    assert_eq!(lease.control(101, alarm(AlarmAction::Fire)), ControlReply::AlarmFired);
    assert_eq!(kinds(&lease.log[n_events + 1..]), ["alarm_fired", "lease_expired"]);
    lease.acquire(200, "A");
    assert_eq!(lease.control(400, alarm(AlarmAction::Resume)), ControlReply::AlarmResumed);
    assert_eq!(lease.host.alarm_at_ms(), Some(300), "overdue, so it rings at once");
}

#[test]
fn the_alarm_too_starts_what_has_crashed() {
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
    assert_eq!(*lease.host.record(), before, "no row of the host is written for a request");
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
fn rules_change_in_the_host_and_in_its_machine() {
    let mut lease = lease();
    lease.acquire(0, "A");
    let set = BTreeMap::from([("holder_has_nonce".to_owned(), RuleValue::Switch(false))]);
    let update = RulesUpdate { preset: None, set };
    let ControlReply::RulesSet { rules } = lease.control(1, Control::Rules(update)) else {
        panic!("rules are set")
    };
    assert_eq!(rules["holder_has_nonce"], RuleValue::Switch(false));
    assert_eq!(rules.len(), LeaseRules::repaired().entries().len());
    assert_eq!(lease.acquire(2, "A"), "2", "names are enough now");
    lease.control(3, crash(CrashPoint::Now, false));
    assert_eq!(lease.acquire(4, "A"), "3", "and after a crash");
    let set = BTreeMap::from([("no_such_rule".to_owned(), RuleValue::Switch(false))]);
    let why = lease.refused(Control::Rules(RulesUpdate { preset: None, set }));
    assert!(why.contains("no_such_rule") && why.contains("fifo_queue"), "{why}");
}

#[test]
fn order_survives_every_crash() {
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
    assert!(lease.log.len() > 200, "enough to tell: {}", lease.log.len());
    let crashes = lease.log.iter().filter(|event| matches!(event.kind, TraceKind::Crashed { .. }));
    let starts = lease.log.iter().filter(|event| matches!(event.kind, TraceKind::Restarted { .. }));
    assert_eq!((crashes.count(), starts.count()), (40, 40));
    assert_eq!(lease.host.record().incarnation, 41);
}

#[test]
fn an_event_comes_after_what_its_request_knew() {
    let mut lease = lease();
    let envelope = Envelope { lamport: 50, ..Envelope::default() };
    let input = LeaseInput::Release(crate::lease::Release { token: 9.try_into().expect("one") });
    let turn = lease.host.request(1, &envelope, "release", input);
    assert_eq!((turn.events[0].lamport, turn.events[0].local_seq), (51, 1));
}

#[test]
fn the_last_event_of_a_step_bears_the_record() {
    let mut lease = lease();
    lease.acquire(0, "A");
    let turn = lease.alarm(100);
    let bears: Vec<_> = turn.events.iter().map(|event| event.record.is_some()).collect();
    assert_eq!(bears, [false, true]);
    let Some(ObjectRecord::Lease(record)) = &turn.events[1].record else { panic!("a lease") };
    assert_eq!(Some(record), turn.record.as_ref());
    lease.acquire(200, "A");
    lease.acquire(210, "B");
    assert!(lease.log.last().expect("a refusal").record.is_none(), "a refusal changed nothing");
}

#[test]
fn the_hosts_own_record_and_envelope_survive_json() {
    let mut lease = lease();
    lease.control(0, crash(CrashPoint::AfterSend, true));
    lease.control(0, clock(-7));
    let few = vec![fault("*", Some("A"), FaultAction::Unreachable, Some(3))];
    lease.control(0, Control::Faults(few));
    let record = lease.host.record().clone();
    let json = serde_json::to_string(&record).expect("a record is JSON");
    let back: HostRecord<LeaseRules> = serde_json::from_str(&json).expect("and back");
    assert_eq!(back, record);
    let empty: Envelope = serde_json::from_str("{}").expect("curl sends none");
    assert_eq!(empty, Envelope::default());
    assert_eq!(lease.host.node().object_kind(), Some(ObjectKind::Lease));
}

#[test]
fn an_envelope_is_a_header_in_ascii_and_still_the_same() {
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
    let whole = Envelope {
        lamport: 7,
        request: Some(name("A.1.2")),
        from: Some(name("A")),
        events: vec![event],
        ..Envelope::default()
    };
    for envelope in [whole, Envelope::default()] {
        let header = envelope.to_header();
        assert!(header.bytes().all(|letter| matches!(letter, b' '..=b'~')), "{header}");
        assert_eq!(serde_json::from_str::<Envelope>(&header).expect("an envelope"), envelope);
    }
}

#[test]
fn an_object_that_was_stored_before_a_rule_existed_goes_on_without_it() {
    fn check<R: Rules>() {
        let record = HostRecord::new(R::repaired(), true);
        for (rule, _) in R::repaired().entries() {
            let mut stored = serde_json::to_value(&record).expect("a record is JSON");
            stored["rules"].as_object_mut().expect("rules by name").remove(rule);
            // The guard of a fence is a word, and was there from the beginning.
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
