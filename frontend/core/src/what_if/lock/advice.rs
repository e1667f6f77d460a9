//! Says what a run of the lock scenario did, and what to change next.

use protocol::invariant::Invariant;
use protocol::trace::{ObjectRecord, TraceKind};

use super::clients::CORRECT_BALANCE;
use super::{Design, LockScenario, PAUSE_MAX_S, TTL_MAX_S};
use crate::playback::Playback;
use crate::playback::verdict::Damage;
use crate::what_if::{Advice, Outcome, Ready, damage, simulate};
use crate::wording::{capitalize, dollars};

/// The pause that is offered against a TTL is this much longer.
const OVERSHOOT_S: u64 = 5;

/// What happened in a run.
struct Facts {
    balance: i64,
    /// Whether B got the lock while A was paused.
    was_taken_over: bool,
    /// What a stale write erased: `B's $20 is lost`.
    lost: Option<String>,
    was_rejected: bool,
    was_applied_twice: bool,
    was_deduplicated: bool,
}

impl Facts {
    fn of(log: &Playback) -> Self {
        use TraceKind::*;
        let kinds = || log.events().map(|event| &event.kind);
        let mut pause = kinds()
            .skip_while(|kind| **kind != ClientPaused)
            .take_while(|kind| !matches!(kind, ClientResumed { .. }));
        let stored = log.snapshot_at(log.len());
        let balance = stored.objects.iter().find_map(|object| match object.record()? {
            ObjectRecord::Resource(record) => Some(record.values.get("balance")?.value),
            ObjectRecord::Shard(record) => record.state.get("balance").copied(),
            _ => None,
        });
        let verdict = log.verdict_on(0..log.len());
        Self {
            balance: balance.unwrap_or(0),
            was_taken_over: pause.any(|kind| matches!(kind, Locked { .. } | LeaseGranted { .. })),
            lost: verdict.findings().find_map(|finding| match &finding.damage {
                Damage::Write(write) => write.lost_updates(),
                _ => None,
            }),
            was_rejected: kinds().any(|kind| matches!(kind, WriteRefused { .. })),
            was_applied_twice: verdict.findings().any(|finding| {
                use Invariant::*;
                matches!(finding.invariant, OneEffectPerWriteId | OneEffectPerOpId)
            }),
            was_deduplicated: kinds()
                .any(|kind| matches!(kind, WriteRepeated { .. } | OperationRepeated { .. })),
        }
    }
}

fn offer(label: impl Into<String>, scenario: LockScenario) -> (String, Ready) {
    (label.into(), Ready::Lock(scenario))
}

impl LockScenario {
    /// A run counts only if both updates have landed, so rejecting every write is no fix.
    pub(in crate::what_if) fn outcome(self, log: &Playback) -> Outcome {
        let Facts { balance, lost, .. } = Facts::of(log);
        let is_damaged = balance != CORRECT_BALANCE;
        let text = match lost.or_else(|| damage(log)) {
            _ if !is_damaged => format!("Both updates landed: {}", dollars(balance)),
            damage => format!(
                "{}: {} instead of {}",
                damage.map_or("An update is missing".to_owned(), |text| capitalize(&text)),
                dollars(balance),
                dollars(CORRECT_BALANCE)
            ),
        };
        Outcome { is_damaged, text }
    }

    pub(in crate::what_if) fn caption(self, log: &Playback) -> String {
        let facts = Facts::of(log);
        let cause = match (self.has_lock(), facts.was_taken_over, self.crashes_lock) {
            (false, ..) => "A has read nothing that could go stale, so its pause is harmless.",
            (_, false, _) => "A resumes before its lock expires, so B has to wait.",
            (.., true) => "The crash erases A's lock, so B gets it too.",
            _ => "A's pause outlasts its lock, so B gets it too.",
        };
        let effects = [
            (facts.lost.is_some(), "The later write erases the earlier one."),
            (facts.was_rejected, "The database rejects a write, and its client starts over."),
            (
                facts.was_applied_twice,
                "Nothing checks the key of B's retry, so it is applied again.",
            ),
            (facts.was_deduplicated, "B's retry is recognized by its key."),
        ];
        let effects = effects.into_iter().filter(|(happened, _)| *happened);
        [cause].into_iter().chain(effects.map(|(_, text)| text)).collect::<Vec<_>>().join(" ")
    }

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
        if facts.was_applied_twice {
            let keys = Self { has_keys: true, ..self };
            return Advice::fixes(vec![offer("Store idempotency keys", keys)]);
        }
        let mut advice = self.guarantee();
        if self.crashes_lock && self.design == Design::Fencing {
            advice.text += " After its crash, this lock server skips to a far higher token. Redis's \
                            INCR can repeat an old one instead.";
        }
        let safeguard = match self.design {
            Design::Fencing => "fencing tokens",
            _ => "compare-and-swap",
        };
        if facts.was_rejected {
            advice
                .offers
                .push(offer(format!("Replay without {safeguard}"), with(Design::RedisLock)));
        }
        if facts.was_deduplicated {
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
