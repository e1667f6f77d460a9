//! Says what to change after a run of the lock scenario.

use super::facts::Facts;
use super::{Design, LockScenario, PAUSE_MAX_S, TTL_MAX_S};
use crate::playback::Playback;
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

    /// When to choose this design, and what it guarantees beyond this run.
    fn guarantee(self) -> Advice<Ready> {
        let (choice, condition, recipe) = match self.design {
            Design::RedisLock => return self.longer_pause(),
            Design::Fencing => (
                "Choose this if clients should take turns at slow work on one row.",
                "tokens only rise, each holder claims before it reads, and every write checks its token",
                "/in-our-system#you-use-a-redis-lock",
            ),
            Design::CompareAndSwap => (
                "For one row, this is the smallest change.",
                "versions never repeat, and every write checks its version",
                "/in-our-system#two-clients-update-one-row",
            ),
            Design::OneObject => (
                "Choose this if the data can move into the object.",
                "the object awaits no other service between its read and its write",
                "/in-our-system#send-the-operation-to-one-durable-object",
            ),
        };
        let text = format!(
            "{choice} One run is no proof, but no pause can lose a write, provided that {condition}."
        );
        Advice { recipe: Some(recipe), ..Advice::new(text) }
    }

    fn longer_pause(self) -> Advice<Ready> {
        let pause_s = (self.ttl_s + OVERSHOOT_S).min(PAUSE_MAX_S);
        let longer = Self { pause_s, ..self };
        let log = longer.script().ok().and_then(|script| simulate(&script));
        let loses = log.is_some_and(|log| Facts::of(&log).lost.is_some());
        let offers = loses.then(|| offer(format!("Pause A for {pause_s} s"), longer));
        let text = "A's pause happened to be shorter than the TTL, and nothing limits how long a \
                    process can pause.";
        let warning = Some("This lock is still unsafe.");
        Advice { warning, offers: offers.into_iter().collect(), ..Advice::new(text) }
    }
}
