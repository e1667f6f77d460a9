//! Says what to change after a run of the lock scenario.

use super::facts::Facts;
use super::{Design, LockScenario, PAUSE_MAX_S, TTL_MAX_S};
use crate::playback::Playback;
use crate::recipe::Guarantee;
use crate::what_if::{Advice, Ready, simulate};

/// The pause that is offered against a TTL is this much longer.
const OVERSHOOT_S: u64 = 5;

fn offer(label: impl Into<String>, scenario: LockScenario) -> (String, Ready) {
    (label.into(), Ready::Lock(scenario))
}

impl LockScenario {
    pub(in crate::what_if) fn advice(self, log: &Playback) -> Advice<Ready> {
        let facts = Facts::of(log);
        let with = |design| Self { design, ..self };
        if facts.lost.is_some() {
            let longer = Self { ttl_s: TTL_MAX_S, ..self };
            let sound = [
                offer("Fencing tokens", with(Design::Fencing)),
                offer("Compare-and-swap", with(Design::CompareAndSwap)),
                offer("One Durable Object, no lock", with(Design::OneObject)),
            ];
            let longer = (longer != self).then(|| offer("A longer TTL", longer));
            return Advice::fixes(longer.into_iter().chain(sound).collect());
        }
        if facts.duplicate.is_some() {
            let keys = Self { has_keys: true, ..self };
            return Advice::fixes(vec![offer("Store idempotency keys", keys)]);
        }
        let mut advice = self.guarantee();
        if self.crashes_lock && self.design == Design::Fencing {
            advice.text += " After its crash, this lock service skips to a far higher token. Redis's \
                            INCR can repeat an old one instead.";
        }
        let safeguard = match self.design {
            Design::Fencing => "fencing tokens",
            _ => "compare-and-swap",
        };
        if !facts.rejections.is_empty() {
            advice
                .offers
                .push(offer(format!("Replay without {safeguard}"), with(Design::RedisLock)));
        }
        if facts.recognized_retry.is_some() {
            advice.text += " A retry is applied once, provided that its key is stored atomically \
                            with the write.";
            let without = Self { has_keys: false, ..self };
            advice.offers.push(offer("Replay without stored keys", without));
        }
        advice
    }

    /// What this design guarantees beyond this run. It is recommended only if it survives a retry too.
    fn guarantee(self) -> Advice<Ready> {
        let Some(Guarantee { choice, condition, recipe }) = Guarantee::of(&self.program()) else {
            return self.longer_pause();
        };
        let guarantee = format!("no pause can lose a write, provided that {condition}.");
        let advice = match self.unsafe_retry() {
            Some(retry) => Advice {
                warning: Some("Retries are still unsafe."),
                offers: vec![offer("Lose a successful write's response", retry)],
                ..Advice::new(format!(
                    "Use this fix together with idempotency keys. Even without them, {guarantee}"
                ))
            },
            None => Advice::new(format!("{choice} One run is no proof, but {guarantee}")),
        };
        Advice { recipe: Some(recipe.url()), ..advice }
    }

    /// The closest run of this design in which a retry is applied twice.
    fn unsafe_retry(self) -> Option<Self> {
        let lost = Self { loses_response: true, ..self };
        // If B pauses, the response that it loses may be a rejection, which is safe to retry.
        let unpaused = self.pauses_b.then_some(Self { pauses_b: false, ..lost });
        [lost].into_iter().chain(unpaused).find(|run| run.shows(|facts| facts.duplicate.is_some()))
    }

    /// Whether a simulated run has this damage.
    fn shows(self, damage: fn(&Facts<'_>) -> bool) -> bool {
        let log = self.script().ok().and_then(|script| simulate(&script));
        log.is_some_and(|log| damage(&Facts::of(&log)))
    }

    fn longer_pause(self) -> Advice<Ready> {
        let pause_s = (self.ttl_s + OVERSHOOT_S).min(PAUSE_MAX_S);
        let longer = Self { pause_s, ..self };
        let loses = longer.shows(|facts| facts.lost.is_some());
        let offers = loses.then(|| offer(format!("Pause A for {pause_s} s"), longer));
        let text = "A's pause happened to be shorter than the TTL, and nothing limits how long a \
                    process can pause.";
        let warning = Some("This lock is still unsafe.");
        Advice { warning, offers: offers.into_iter().collect(), ..Advice::new(text) }
    }
}
