//! Converts the model's compact messages to the state machines' inputs.

use protocol::fence::Write;
use protocol::ids::{Count, FencingToken, Label, Name, TimestampMs, TtlMs, Value, WaitMs};
use protocol::lease::Acquire;

use super::{LeaseStateSpace, write_bit};
use crate::lease::TICK_MS;
use crate::lease::client::{Message, Request};

pub(super) fn label(text: &str) -> Label {
    text.try_into().expect("a valid label")
}

pub(super) fn fencing_token(token: u64) -> FencingToken {
    token.try_into().expect("a valid token")
}

pub(super) fn nonce(client: u8) -> Label {
    label(if client == 0 { "a" } else { "b" })
}

pub(super) fn key(index: u8) -> Label {
    label(if index == 0 { "k1" } else { "k2" })
}

pub(super) fn lease_name() -> Name {
    "orders".try_into().expect("a valid name")
}

impl LeaseStateSpace {
    pub(super) fn acquire(&self, message: &Message, not_after_ms: Option<u64>) -> Acquire {
        let Message { client, round, .. } = *message;
        let wait_ms = self.plan.wait_ticks.map(|ticks| ticks * TICK_MS);
        let lock_delay_ms = self.plan.lock_delay_ticks.map(|ticks| ticks * TICK_MS);
        Acquire {
            holder: label(self.plan.names[usize::from(client)]),
            nonce: Some(nonce(client)),
            ttl_ms: TtlMs::try_from(TICK_MS).expect("a valid ttl"),
            request_id: Some(label(&format!("{}.{round}", nonce(client)))),
            wait_ms: wait_ms.map(|ms| WaitMs::try_from(ms).expect("a valid wait")),
            not_after_ms: not_after_ms.map(|ms| TimestampMs::try_from(ms).expect("a valid time")),
            lock_delay_ms: lock_delay_ms.map(|ms| WaitMs::try_from(ms).expect("a valid delay")),
        }
    }

    pub(super) fn write(&self, message: &Message) -> Option<Write> {
        let Request::Write { n, token, based_on } = message.ask else { return None };
        let Message { client, round, .. } = *message;
        let value = i64::from(1 << write_bit(message, n));
        Some(Write {
            write_id: Some(label(&format!("{}.{round}.{n}", nonce(client)))),
            seq: self
                .plan
                .numbers_writes
                .then(|| Count::try_from(u64::from(n) + 1).expect("a valid seq")),
            // Only the first write is conditional, because it changes the version.
            if_version: based_on
                .filter(|_| self.plan.reads_first && n == 0)
                .map(|version| Count::try_from(version).expect("a valid version")),
            ..Write::new(
                lease_name(),
                fencing_token(token),
                key(self.plan.keys[usize::from(client)][usize::from(n)]),
                Value::try_from(value).expect("a valid value"),
            )
        })
    }
}
