//! Limits how many different wrong access codes an address can try.
//!
//! A correct code is not counted, and neither is a repeated wrong one, so a classroom that still
//! has an old code does not lock itself out. The counters are in D1, which all isolates share. If
//! D1 fails, each isolate counts in memory.

use core::cell::RefCell;
use core::hash::{Hash as _, Hasher as _};
use core::net::IpAddr;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::DefaultHasher;

use serde::Deserialize;
use wasm_bindgen::JsValue;
use worker::{Env, console_warn};

use crate::problem::Problem;
use crate::runtime::clock::now_ms;
use crate::storage::external::TABLES;

const WRONG_CODES_MAX: usize = 20;
/// A window starts with its first wrong code.
const WINDOW_MS: u64 = 600_000;
/// Addresses are hashed to this many counters. That bounds the storage, and the guesses of a client
/// that has many addresses.
const COUNTERS: u64 = 1_024;
/// How many digits of a wrong code's hash are stored.
const FINGERPRINT_LENGTH: usize = 16;

const CREATE: &str = "CREATE TABLE IF NOT EXISTS wrong_codes \
     (counter INTEGER PRIMARY KEY, until_ms INTEGER NOT NULL, fingerprints TEXT NOT NULL) STRICT";
/// The parameters are the counter, the time, and the length of a full list of fingerprints.
const SELECT_IF_FULL: &str = "SELECT until_ms FROM wrong_codes \
     WHERE counter = ?1 AND until_ms > ?2 AND length(fingerprints) >= ?3";
/// Also takes the end of a new window, and the fingerprint, which is null for a correct code.
const RECORD: &str = "INSERT INTO wrong_codes (counter, until_ms, fingerprints) \
     SELECT ?1, ?4, ?5 WHERE ?5 IS NOT NULL \
     ON CONFLICT (counter) DO UPDATE SET \
     until_ms = iif(until_ms > ?2, until_ms, ?4), \
     fingerprints = iif(until_ms > ?2, fingerprints, '') || ?5 \
     WHERE until_ms <= ?2 OR (length(fingerprints) < ?3 AND instr(fingerprints, ?5) = 0)";

thread_local! {
    static FALLBACK: RefCell<BTreeMap<u64, Window>> = const { RefCell::new(BTreeMap::new()) };
}

#[derive(Default, Deserialize)]
struct Window {
    until_ms: u64,
    #[serde(skip)]
    fingerprints: BTreeSet<String>,
}

/// Fails if `address` is rate limited. Otherwise counts the hash of its code, if that was wrong.
pub(super) async fn attempt(
    env: &Env,
    address: &str,
    wrong_code: Option<&str>,
) -> Result<(), Problem> {
    let counter = counter_of(address);
    let fingerprint = wrong_code.and_then(|hash| hash.get(..FINGERPRINT_LENGTH));
    let until_ms = attempt_in_d1(env, counter, fingerprint).await.unwrap_or_else(|error| {
        console_warn!("could not count an access code in D1: {error}");
        FALLBACK.with_borrow_mut(|windows| {
            windows.entry(counter).or_default().attempt(fingerprint, now_ms())
        })
    });
    until_ms.map_or(Ok(()), |until_ms| Err(Problem::TooManyWrongCodes { until_ms }))
}

/// Returns the end of the window if it was already full. A batch is one transaction, so concurrent
/// guesses cannot exceed the limit.
async fn attempt_in_d1(
    env: &Env,
    counter: u64,
    fingerprint: Option<&str>,
) -> worker::Result<Option<u64>> {
    let (tables, now_ms) = (env.d1(TABLES)?, now_ms());
    let number = |number: u64| JsValue::from(number as f64);
    let values = [
        number(counter),
        number(now_ms),
        number((WRONG_CODES_MAX * FINGERPRINT_LENGTH) as u64),
        number(now_ms + WINDOW_MS),
        fingerprint.map_or(JsValue::NULL, JsValue::from),
    ];
    let select = tables.prepare(SELECT_IF_FULL).bind(&values[..3])?;
    let record = tables.prepare(RECORD).bind(&values)?;
    let results = tables.batch(vec![tables.prepare(CREATE), select, record]).await?;
    let rows = results.get(1).map(|rows| rows.results::<Window>()).transpose()?;
    Ok(rows.unwrap_or_default().pop().map(|window| window.until_ms))
}

impl Window {
    /// The in-memory equivalent of [`attempt_in_d1`].
    fn attempt(&mut self, fingerprint: Option<&str>, now_ms: u64) -> Option<u64> {
        if self.until_ms <= now_ms || self.fingerprints.is_empty() {
            *self = Self { until_ms: now_ms + WINDOW_MS, ..Self::default() };
        }
        if self.fingerprints.len() >= WRONG_CODES_MAX {
            return Some(self.until_ms);
        }
        self.fingerprints.extend(fingerprint.map(str::to_owned));
        None
    }
}

/// An IPv6 address counts as its /48 network, because one customer may have all of it.
fn counter_of(address: &str) -> u64 {
    let mut hasher = DefaultHasher::new();
    match address.parse().map(|address: IpAddr| address.to_canonical()) {
        Ok(IpAddr::V4(address)) => address.octets().hash(&mut hasher),
        Ok(IpAddr::V6(address)) => address.octets()[..6].hash(&mut hasher),
        Err(_) => {}
    }
    hasher.finish() % COUNTERS
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_window_counts_different_wrong_codes_and_then_expires() {
        let mut window = Window::default();
        assert_eq!(window.attempt(None, 1), None);
        for n in 0..WRONG_CODES_MAX {
            for fingerprint in [None, Some("0"), Some(n.to_string().as_str())] {
                assert_eq!(window.attempt(fingerprint, 5), None);
            }
        }
        for fingerprint in [None, Some("0"), Some("new")] {
            assert_eq!(window.attempt(fingerprint, 4 + WINDOW_MS), Some(5 + WINDOW_MS));
        }
        assert_eq!(window.attempt(Some("new"), 5 + WINDOW_MS), None);
    }

    #[test]
    fn an_ipv6_network_shares_one_counter() {
        assert_eq!(counter_of("2001:db8:1::1"), counter_of("2001:db8:1:ffff::2"));
        assert_ne!(counter_of("2001:db8:1::1"), counter_of("2001:db8:2::1"));
        assert_eq!(counter_of("::ffff:192.0.2.1"), counter_of("192.0.2.1"));
        assert_ne!(counter_of("192.0.2.1"), counter_of("192.0.2.2"));
    }
}
