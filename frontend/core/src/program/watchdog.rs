//! A timer in a client's process, which renews its lease unless `now - last < TTL / 3`.

use lessons::script::duration_text;

use super::TTL_MS;

pub(crate) const PERIOD_MS: u64 = TTL_MS / 3;

pub(crate) struct Watchdog {
    renewal: String,
    /// `now - last`, by the clock that the watchdog reads. It is negative after a jump back.
    elapsed_ms: i64,
}

impl Watchdog {
    pub(crate) fn new(client: &str, lease: &str, elapsed_ms: i64) -> Self {
        Self {
            renewal: format!("{client} renew {lease} ttl={}", duration_text(TTL_MS)),
            elapsed_ms,
        }
    }

    fn due_in_ms(&self) -> u64 {
        PERIOD_MS.saturating_add_signed(-self.elapsed_ms)
    }
}

/// The commands that skip `left_ms` of held time, and stop for each renewal on the way.
pub(crate) fn skip(mut left_ms: u64, watchdogs: &mut [Watchdog]) -> Vec<String> {
    let mut commands = Vec::new();
    while left_ms > 0 {
        let ms = watchdogs.iter().map(Watchdog::due_in_ms).fold(left_ms, u64::min);
        commands.extend((ms > 0).then(|| format!("wait {}", duration_text(ms))));
        left_ms -= ms;
        for watchdog in &mut *watchdogs {
            watchdog.elapsed_ms += ms.cast_signed();
            if watchdog.due_in_ms() == 0 {
                commands.push(watchdog.renewal.clone());
                watchdog.elapsed_ms = 0;
            }
        }
    }
    commands
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_skip_stops_whenever_a_third_of_the_ttl_seems_to_have_passed() {
        let renew = "A renew lock ttl=30s";
        let commands = |elapsed_ms| skip(15_000, &mut [Watchdog::new("A", "lock", elapsed_ms)]);
        assert_eq!(commands(6_000), ["wait 4s", renew, "wait 10s", renew, "wait 1s"]);
        assert_eq!(commands(3_600_000), [renew, "wait 10s", renew, "wait 5s"]);
        assert_eq!(commands(-3_600_000), ["wait 15s"]);
    }
}
