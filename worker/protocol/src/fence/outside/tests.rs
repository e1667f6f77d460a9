//! A write to an external store is in the log once, even if its first attempt never finished.

use serde_json::{Value as Json, json};

use super::{Memory, Store};
use crate::fence::{FenceInput, FenceRules, FencedResource};
use crate::host::{Envelope, Host, HostRecord, Turn};
use crate::invariant;
use crate::machine::Machine as _;
use crate::object::ObjectType as _;
use crate::rules::Rules as _;
use crate::trace::{MessageId, TraceEvent, TraceKind};

const STORES: [Store; 2] = [Store::Table, Store::Bucket];

/// A resource whose steps the test runs one at a time. Dropping an [`Attempt`] acts as a kill.
struct Resource {
    host: Host<FencedResource>,
    store: Memory,
    log: Vec<TraceEvent>,
}

/// A request that awaits the external store.
struct Attempt(MessageId, FenceInput);

impl Resource {
    fn new(store: Store) -> Self {
        let record = HostRecord::new(FenceRules { store, ..FenceRules::repaired() }, true);
        let host = Host::restore("resource/r".to_owned().try_into().unwrap(), record, None);
        Self { host, store: Memory::default(), log: Vec::new() }
    }

    fn request(&mut self, client: &str, input: FenceInput) -> (MessageId, Turn<FencedResource>) {
        let id: MessageId = format!("{client}.0.{}", self.log.len()).try_into().unwrap();
        let envelope = Envelope { request: Some(id.clone()), ..Envelope::default() };
        let mut turn = self.host.request(0, &envelope, "write", input);
        self.log.append(&mut turn.events);
        (id, turn)
    }

    /// Runs a request up to and including its statement in the store.
    fn reach_store(&mut self, client: &str, input: FenceInput) -> Attempt {
        let (id, turn) = self.request(client, input);
        let input = turn.deferred.unwrap().1;
        let response = self.store.perform("r", FencedResource::store_query(&input).unwrap());
        Attempt(id, FencedResource::with_store_response(input, response))
    }

    fn finish(&mut self, Attempt(id, input): Attempt) -> &'static str {
        let turn = self.host.deferred(0, Some(&id), input);
        self.log.extend(turn.events);
        FencedResource::reply(turn.reply.unwrap()).outcome()
    }

    fn call(&mut self, client: &str, input: FenceInput) -> &'static str {
        let attempt = self.reach_store(client, input);
        self.finish(attempt)
    }

    /// The fencing tokens of the logged writes.
    fn applied(&self) -> Vec<u64> {
        let tokens = self.log.iter().filter_map(|event| match event.kind {
            TraceKind::WriteApplied { token, .. } => Some(token.get()),
            _ => None,
        });
        tokens.collect()
    }
}

fn write(token: u64, value: i64, id: Json) -> FenceInput {
    let body = json!({ "lease": "l", "token": token, "key": "k", "value": value, "write_id": id });
    FenceInput::Write(serde_json::from_value(body).unwrap())
}

#[test]
fn a_retry_logs_the_write_that_it_discovers() {
    for store in STORES {
        let mut resource = Resource::new(store);
        resource.reach_store("A", write(1, 5, json!("w")));
        assert_eq!(resource.call("A", write(2, 5, json!("w"))), "duplicate");
        resource.request("A", write(2, 5, json!("w")));
        assert_eq!(resource.applied(), [1], "{store:?}");
    }
}

#[test]
fn a_write_that_a_concurrent_retry_discovered_is_not_logged_again() {
    for store in STORES {
        let mut resource = Resource::new(store);
        let first = resource.reach_store("A", write(1, 5, json!("w")));
        assert_eq!(resource.call("A", write(1, 5, json!("w"))), "duplicate");
        assert_eq!(resource.finish(first), "applied");
        assert_eq!(resource.applied(), [1], "{store:?}");
    }
}

#[test]
fn a_retry_does_not_log_an_equal_row_that_another_write_stored() {
    for store in STORES {
        for other_id in [json!("x"), Json::Null] {
            let mut resource = Resource::new(store);
            resource.request("A", write(1, 5, json!("w")));
            assert_eq!(resource.call("A", write(1, 5, other_id)), "applied");
            resource.call("A", write(1, 5, json!("w")));
            assert_eq!(resource.applied(), [1], "{store:?}");
        }
    }
}

#[test]
fn a_write_that_is_logged_late_violates_no_invariant() {
    for store in STORES {
        let mut resource = Resource::new(store);
        resource.reach_store("A", write(1, 5, json!("w")));
        let read = json!({ "lease": "l", "token": 2, "key": "k" });
        resource.call("B", FenceInput::Read(serde_json::from_value(read).unwrap()));
        assert_eq!(resource.call("A", write(1, 5, json!("w"))), "duplicate");
        assert_eq!(resource.call("B", write(2, 6, Json::Null)), "applied");
        assert_eq!(resource.applied(), [1, 2]);
        assert_eq!(invariant::check(&resource.log), [], "{store:?}");
    }
}
