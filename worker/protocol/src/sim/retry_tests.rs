//! Retries, reused idempotency keys, and state that changes while a request waits.

use serde::de::DeserializeSeed as _;
use serde_json::{Value as Json, json};

use super::{Answer, Ticket, World};
use crate::control::Control;
use crate::fence::outside::Memory;
use crate::fence::{FenceInput, FenceRules, FencedResource, Store};
use crate::host::{Envelope, Host, HostRecord};
use crate::ids::NodeId;
use crate::invariant::{self, Invariant};
use crate::machine::scripted::restore_and_step;
use crate::machine::{Effect, Machine as _};
use crate::object::{ObjectType, Operation, Reply, Request};
use crate::rules::{Preset, Rules as _};
use crate::shard::{ShardCoordinator, ShardRules};
use crate::trace::TraceKind;

/// Long enough for every job to finish and for the object to be evicted.
const IDLE_MS: u64 = 20_000;

/// One object in a simulated lab.
struct Object {
    world: World,
    node: NodeId,
}

impl Object {
    fn new(node: &str, preset: Preset) -> Self {
        Self { world: World::new(0, preset), node: node.to_owned().try_into().unwrap() }
    }

    fn resource(store: &str) -> Self {
        let mut object = Self::new("resource/r", Preset::Repaired);
        let rules = serde_json::from_value(json!({ "set": { "store": store } })).unwrap();
        object.world.control(&object.node, Control::Rules(rules)).unwrap();
        object.call("claim", json!({ "lease": "l", "token": 1 }));
        object
    }

    fn fault(&mut self, fault: Json) {
        let faults = Control::Faults(vec![serde_json::from_value(fault).unwrap()]);
        self.world.control(&self.node, faults).unwrap();
    }

    fn start(&mut self, operation: &str, body: Json) -> Ticket {
        let operation = Operation::find(self.node.object_kind().unwrap(), operation).unwrap();
        let body = operation.deserialize(body).unwrap();
        self.world.submit(&self.node, &Envelope::default(), body)
    }

    fn finish(&mut self, ticket: Ticket) -> &'static str {
        loop {
            match self.world.answer(ticket) {
                Some(Answer::Reply { reply, .. }) => return reply.outcome(),
                Some(Answer::Unavailable(why)) => return why.as_str(),
                None => self.world.advance_to(self.world.next_event_ms().unwrap()),
            }
        }
    }

    fn call(&mut self, operation: &str, body: Json) -> &'static str {
        let ticket = self.start(operation, body);
        self.finish(ticket)
    }

    fn final_state(&mut self) -> Json {
        self.world.advance(IDLE_MS);
        json!(self.world.record(&self.node))["shard"]["state"].take()
    }

    fn stored_value(&self) -> Json {
        json!(self.world.record(&self.node))["resource"]["values"]["k"]["value"].take()
    }

    fn violated(&self) -> Vec<Invariant> {
        invariant::check(self.world.log()).iter().map(|violation| violation.invariant).collect()
    }
}

fn with(mut body: Json, changes: Json) -> Json {
    body.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    body
}

fn write(changes: Json) -> Json {
    with(json!({ "lease": "l", "token": 1, "key": "k", "value": 5, "write_id": "w" }), changes)
}

/// A refund of $20, computed from the balance that was read.
fn refund(balance: i64, changes: Json) -> Json {
    with(
        write(json!({ "write_id": "refund-7", "operation": "refund 20", "value": balance + 20 })),
        changes,
    )
}

fn work(changes: Json) -> Json {
    with(json!({ "key": "k", "n": 5, "each_ms": 10 }), changes)
}

fn add() -> Json {
    json!({ "op": { "type": "add", "key": "k", "amount": 5 }, "op_id": "o" })
}

#[test]
fn a_reused_write_id_conflicts_in_every_store_whether_recent_or_archived() {
    for store in ["own", "table", "bucket"] {
        let mut resource = Object::resource(store);
        assert_eq!(resource.call("write", write(json!({}))), "applied");
        for n_later_writes in [0, 70] {
            for n in 0..n_later_writes {
                resource.call("write", write(json!({ "write_id": format!("w{n}") })));
            }
            let rejected = write(json!({ "write_id": "x", "if_version": 999 }));
            assert_eq!(resource.call("write", rejected), "changed");
            resource.world.advance(IDLE_MS);
            for change in [json!({ "lease": "m" }), json!({ "if_version": 1 }), json!({ "seq": 1 })]
            {
                assert_eq!(resource.call("write", write(change)), "conflict", "{store}");
            }
            resource.fault(json!({ "message": "write", "action": "duplicate", "times": 1 }));
            assert_eq!(resource.call("write", write(json!({}))), "duplicate");
            assert_eq!(resource.call("write", write(json!({ "token": 2, "seq": 1 }))), "duplicate");
        }
        assert_eq!(resource.violated(), []);
    }
}

#[test]
fn a_recomputed_operation_is_a_duplicate_in_every_store_whether_recent_or_archived() {
    for store in ["own", "table", "bucket"] {
        let mut resource = Object::resource(store);
        resource.call("write", write(json!({ "value": 95 })));
        assert_eq!(resource.call("write", refund(100, json!({ "if_version": 999 }))), "changed");
        assert_eq!(resource.call("write", refund(95, json!({}))), "applied");
        for n_later_writes in [0, 70] {
            for n in 0..n_later_writes {
                resource.call("write", write(json!({ "write_id": format!("w{n}"), "key": "j" })));
            }
            resource.world.advance(IDLE_MS);
            for change in [json!({}), json!({ "if_version": 2, "seq": 2 }), json!({ "token": 2 })] {
                assert_eq!(resource.call("write", refund(115, change)), "duplicate", "{store}");
            }
            for change in [
                json!({ "operation": "refund 30" }),
                json!({ "operation": null }),
                json!({ "key": "j" }),
                json!({ "lease": "m" }),
                json!({ "write_id": "w", "value": 95 }),
            ] {
                assert_eq!(resource.call("write", refund(95, change)), "conflict", "{store}");
            }
        }
        assert_eq!((resource.stored_value(), resource.violated()), (json!(115), vec![]));
    }
}

#[test]
fn an_operation_survives_a_delayed_request_and_a_deferred_store() {
    let mut resource = Object::resource("own");
    let rules = serde_json::from_value(json!({ "set": { "atomic_write": false } })).unwrap();
    resource.world.control(&resource.node, Control::Rules(rules)).unwrap();
    resource.fault(json!({ "message": "write", "action": "delay", "delay_ms": 500, "times": 1 }));
    assert_eq!(resource.call("write", refund(100, json!({}))), "applied");
    assert_eq!(resource.call("write", refund(120, json!({}))), "duplicate");
}

#[test]
fn a_recomputed_operation_applies_once_if_the_first_attempt_has_an_unknown_outcome() {
    for store in [Store::Table, Store::Bucket] {
        for (first_arrives, outcome) in [(true, "duplicate"), (false, "applied")] {
            let rules = FenceRules { store, ..FenceRules::repaired() };
            let (mut resource, mut memory) =
                (FencedResource::restore(None, rules), Memory::default());
            let mut step = |input| {
                let mut effects = Vec::new();
                resource.step(0, input, &mut effects);
                effects
            };
            // Runs a write, and returns its outcome unless the store's response is lost.
            let mut send = |body: Json, arrives: bool, responds: bool| {
                let body = Operation::Write.deserialize(body).unwrap();
                let Some(Effect::Defer(input)) = step(FencedResource::input(body)?).pop() else {
                    panic!("the write never reached the store");
                };
                let statement = FencedResource::store_query(&input).filter(|_| arrives)?;
                let response = responds.then_some(memory.perform("r", statement))?;
                step(FencedResource::with_store_response(input, response)).iter().find_map(
                    |effect| match effect {
                        Effect::Reply(reply) => Some(json!(reply)),
                        _ => None,
                    },
                )
            };
            let version =
                send(write(json!({ "value": 100 })), true, true).unwrap()["version"].take();
            send(refund(100, json!({ "if_version": version })), first_arrives, false);
            let balance = if first_arrives { 120 } else { 100 };
            assert_eq!(send(refund(balance, json!({})), true, true).unwrap()["outcome"], outcome);
            assert_eq!(resource.record().values["k"].value, 120);
        }
    }
}

#[test]
fn a_retry_under_a_later_grant_finds_a_write_whose_store_response_was_lost() {
    for store in [Store::Table, Store::Bucket] {
        let rules = FenceRules { store, ..FenceRules::repaired() };
        let (mut record, mut memory) = (Default::default(), Memory::default());
        let [_lost, retry] = [1, 2].map(|token| {
            let input = FenceInput::Write(
                serde_json::from_value(write(json!({ "token": token }))).unwrap(),
            );
            let input =
                restore_and_step::<FencedResource>(&mut record, rules, 0, input).1.remove(0);
            let response = memory.perform("r", FencedResource::store_query(&input).unwrap());
            FencedResource::with_store_response(input, response)
        });
        let reply = json!(restore_and_step::<FencedResource>(&mut record, rules, 0, retry).0);
        assert_eq!(reply["outcome"], "duplicate");
        assert_eq!(reply["first"]["token"], 1);
    }
}

#[test]
fn a_slow_write_that_its_retry_overtook_is_not_applied() {
    for store in ["table", "bucket"] {
        let mut resource = Object::resource(store);
        resource.fault(
            json!({ "message": "write", "action": "slow_store", "delay_ms": 500, "times": 1 }),
        );
        let slow = resource.start("write", write(json!({})));
        assert_eq!(resource.call("write", write(json!({}))), "applied");
        assert_eq!(resource.finish(slow), "duplicate");
    }
}

#[test]
fn a_reused_request_id_conflicts_whether_granted_or_queued() {
    let mut lease = Object::new("lease/l", Preset::Repaired);
    for (holder, outcome) in [("A", "granted"), ("B", "queued")] {
        let body =
            json!({ "holder": holder, "request_id": holder, "ttl_ms": 90_000, "wait_ms": 90_000 });
        assert_eq!(lease.call("acquire", body.clone()), outcome);
        lease.world.advance(IDLE_MS);
        for change in [json!({ "ttl_ms": 500 }), json!({ "lock_delay_ms": 500 })] {
            assert_eq!(lease.call("acquire", with(body.clone(), change)), "conflict");
        }
        assert_eq!(lease.call("acquire", with(body, json!({ "wait_ms": 500 }))), outcome);
    }
}

#[test]
fn work_with_an_op_id_runs_once() {
    let mut shard = Object::new("shard/s", Preset::Repaired);
    let job = work(json!({ "op_id": "o" }));
    assert_eq!(shard.call("work", job.clone()), "begun");
    for outcome in ["begun", "duplicate"] {
        assert_eq!(shard.call("work", job.clone()), outcome);
        for change in [json!({ "key": "j" }), json!({ "n": 6 }), json!({ "each_ms": 11 })] {
            assert_eq!(shard.call("work", with(job.clone(), change)), "conflict");
        }
        assert_eq!(shard.call("apply", add()), "conflict");
        assert_eq!(shard.final_state(), json!({ "k": 5 }));
    }
    assert_eq!(shard.violated(), []);
}

#[test]
fn duplicated_work_does_not_block_the_queue() {
    let mut shard = Object::new("shard/s", Preset::Repaired);
    shard.fault(json!({ "message": "work", "action": "duplicate", "times": 1 }));
    shard.call("work", work(json!({})));
    shard.call("work", work(json!({ "n": 1 })));
    assert_eq!(shard.final_state(), json!({ "k": 11 }));
}

#[test]
fn a_seal_cancels_work_even_if_the_shard_is_reopened() {
    let mut shard = Object::new("shard/s", Preset::Repaired);
    let job = work(json!({ "op_id": "o", "key": "retried" }));
    shard.call("work", work(json!({})));
    shard.call("work", job.clone());
    shard.call("seal", json!({ "map_epoch": 1 }));
    shard.call("open", json!({ "map_epoch": 2 }));
    assert_eq!(shard.call("work", job), "begun");
    assert_eq!(shard.final_state(), json!({ "retried": 5 }));
}

#[test]
fn a_write_by_a_sealed_shard_violates_one_shard_per_key() {
    let mut shard = Object::new("shard/s", Preset::Published);
    let slow = shard.start("apply", add());
    shard.call("seal", json!({ "map_epoch": 1 }));
    assert_eq!(shard.finish(slow), "applied");
    assert_eq!(shard.violated(), [Invariant::OneShardPerKey]);

    let mut log = shard.world.log().to_vec();
    log.last_mut().unwrap().kind =
        TraceKind::WorkDone { key: "k".try_into().unwrap(), n: 5, took_ms: 50 };
    assert_eq!(invariant::check(&log)[0].invariant, Invariant::OneShardPerKey);
}

#[test]
fn only_completed_work_is_replayed() {
    let node = "shard/s".to_owned().try_into().unwrap();
    let mut host = Host::<ShardCoordinator>::restore(
        node,
        HostRecord::new(ShardRules::repaired(), true),
        None,
    );
    let request = Operation::Apply.deserialize(add()).unwrap();
    assert_eq!(replay(&host, &request), None);
    host.request(
        0,
        &Envelope::default(),
        "apply",
        ShardCoordinator::input(request.clone()).unwrap(),
    );
    assert_eq!(replay(&host, &request).unwrap().outcome(), "duplicate");
    let other = Operation::Apply.deserialize(with(add(), json!({ "client": "A", "seq": 1 })));
    assert_eq!(replay(&host, &other.unwrap()), None);
}

fn replay<M: ObjectType>(host: &Host<M>, request: &Request) -> Option<Reply> {
    host.replay(0, request.operation(), M::input(request.clone())?, None)
}
