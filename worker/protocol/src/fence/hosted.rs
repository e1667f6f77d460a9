//! The fenced resource as the Worker and the simulator run it.
//!
//! [`FenceInput`] is exhaustive and has no place for a write's `operation`. This wrapper's input
//! carries it, also through the deferred second half of a write.

use super::outside::{Statement, StoreResponse};
use super::{FenceInput, FenceRecord, FenceReply, FenceRules, FencedResource, WriteOperation};
use crate::idempotency::Fingerprints;
use crate::ids::ObjectKind;
use crate::machine::{Effects, Machine};
use crate::object::{Addressed, ObjectRecord, Reply, Request, RequestBody};

/// A [`FencedResource`] whose writes can name an `operation`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct HostedResource(FencedResource);

/// An input to a [`HostedResource`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct HostedInput {
    input: FenceInput,
    operation: Option<WriteOperation>,
}

impl Machine for HostedResource {
    type Record = FenceRecord;
    type Rules = FenceRules;
    type Memory = ();
    type Input = HostedInput;
    type Reply = FenceReply;

    const KIND: ObjectKind = FencedResource::KIND;
    const HAS_ALARM: bool = FencedResource::HAS_ALARM;

    fn restore(record: Option<FenceRecord>, rules: FenceRules) -> Self {
        Self(FencedResource::restore(record, rules))
    }

    fn after_loss(rules: FenceRules, n_losses: u64) -> FenceRecord {
        FencedResource::after_loss(rules, n_losses)
    }

    fn record(&self) -> &FenceRecord {
        self.0.record()
    }

    fn rules(&self) -> FenceRules {
        self.0.rules()
    }

    fn set_rules(&mut self, rules: FenceRules) {
        self.0.set_rules(rules);
    }

    fn asks_for(&self, input: &HostedInput) -> Option<String> {
        self.0.asks_for(&input.input)
    }

    fn fetch(&mut self, entry: &str) {
        self.0.fetch(entry);
    }

    fn fingerprints(&self) -> Option<&Fingerprints> {
        self.0.fingerprints()
    }

    fn restore_fingerprints(&mut self, fingerprints: Fingerprints) {
        self.0.restore_fingerprints(fingerprints);
    }

    fn tick() -> HostedInput {
        HostedInput { input: FencedResource::tick(), operation: None }
    }

    fn step(&mut self, _now_ms: u64, input: HostedInput, effects: &mut Effects<Self>) {
        let HostedInput { input, operation } = input;
        let wrap = |input| HostedInput { input, operation: operation.clone() };
        self.0.handle_input(input, operation.as_ref(), wrap, effects);
    }

    fn next_deadline(&self) -> Option<u64> {
        self.0.next_deadline()
    }

    fn is_superseded(&self, input: &HostedInput) -> bool {
        let completed = |statement| self.0.completed(statement, input.operation.as_ref());
        Self::asks_store(input).and_then(completed).is_some()
    }

    fn asks_store(input: &HostedInput) -> Option<&Statement> {
        FencedResource::asks_store(&input.input)
    }

    fn hears_store(input: HostedInput, response: StoreResponse) -> HostedInput {
        HostedInput { input: FencedResource::hears_store(input.input, response), ..input }
    }
}

impl Addressed for HostedResource {
    fn input(request: Request) -> Option<HostedInput> {
        Self::body_input(request.into())
    }

    fn body_input(body: RequestBody) -> Option<HostedInput> {
        let input = FencedResource::input(body.request)?;
        Some(HostedInput { input, operation: body.write_operation })
    }

    fn reply(reply: FenceReply) -> Reply {
        FencedResource::reply(reply)
    }

    fn traced(record: &FenceRecord) -> ObjectRecord {
        FencedResource::traced(record)
    }

    fn record_of(traced: &ObjectRecord) -> Option<&FenceRecord> {
        FencedResource::record_of(traced)
    }
}
