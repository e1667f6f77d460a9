//! The ready scenario in which two clients update one balance, and one of them pauses.

mod advice;
mod amounts;
mod caption;
mod clients;
mod facts;
pub(super) mod released;

use lessons::focus::StepFocus;
use lessons::script::{ClientCommand, Command, MessageFault, ObjectCommand, TimedScript};
use protocol::ids::ObjectKind;
use protocol::object::Request;
use protocol::rules::RuleValue;

use super::{LIVE_WAIT_MAX_MS, Ready, Slider, Toggle, commands, first_wait_s};
use crate::wording::dollars;
use amounts::Amounts;

const TTL_MAX_S: u64 = 60;
const PAUSE_MAX_S: u64 = 120;
/// In a live run, a lock that must survive the pause outlasts it by this much, for the requests.
const LIVE_MARGIN_S: u64 = 7;
/// The pause of a run that is scaled down. A lock that must expire gets a second less.
const LIVE_PAUSE_S: u64 = 3;

/// What keeps the two updates apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Design {
    /// A lock without a token, and a database that checks nothing.
    RedisLock,
    Fencing,
    /// The Redis-style lock, with conditional writes.
    CompareAndSwap,
    OneObject,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LockScenario {
    design: Design,
    amounts: Amounts,
    /// Whether the store remembers idempotency keys.
    has_keys: bool,
    ttl_s: u64,
    pause_s: u64,
    /// B pauses between its read and its write, until A has written.
    pauses_b: bool,
    /// The response to B's write is lost.
    loses_response: bool,
    /// The lock server loses its storage when A's pause begins.
    crashes_lock: bool,
}

impl LockScenario {
    pub(super) const REDIS: Self = Self {
        design: Design::RedisLock,
        amounts: Amounts::DEFAULT,
        has_keys: false,
        ttl_s: 30,
        pause_s: 40,
        pauses_b: false,
        loses_response: false,
        crashes_lock: false,
    };

    /// Reads the settings from a script. The caller checks that they generate it.
    pub(super) fn guess(script: &TimedScript) -> Option<Self> {
        let (pause_s, amounts) = (first_wait_s(script)?, Amounts::guess(script)?);
        let mut scenario = Self { amounts, pause_s, ..Self::REDIS };
        match script.cast.objects.first()?.object_kind()? {
            ObjectKind::Server => {}
            ObjectKind::Lease => scenario.design = Design::Fencing,
            ObjectKind::Shard => scenario.design = Design::OneObject,
            _ => return None,
        }
        for command in commands(script) {
            match command {
                Command::Act { act, .. } => match act {
                    ClientCommand::Acquire { ttl_ms, .. } => scenario.ttl_s = ttl_ms.get() / 1_000,
                    ClientCommand::Ask { request: Request::Lock(lock), .. } => {
                        scenario.ttl_s = lock.ttl_ms.get() / 1_000;
                    }
                    ClientCommand::Write { is_conditional: true, .. } => {
                        scenario.design = Design::CompareAndSwap;
                    }
                    _ => {}
                },
                Command::Pause(client) => scenario.pauses_b |= client.as_str() == "B",
                Command::Message(_, MessageFault::DropReply) => scenario.loses_response = true,
                Command::Object(_, ObjectCommand::Crash(_)) => scenario.crashes_lock = true,
                Command::Object(_, ObjectCommand::Rules(update)) => {
                    let rule = update.set.get(scenario.keys_rule());
                    scenario.has_keys |= rule == Some(&RuleValue::Switch(true));
                }
                _ => {}
            }
        }
        Some(scenario)
    }

    fn keys_rule(self) -> &'static str {
        if self.has_lock() { "remember_write_ids" } else { "remember_op_ids" }
    }

    fn has_lock(self) -> bool {
        self.design != Design::OneObject
    }

    fn title(self) -> &'static str {
        match self.design {
            Design::RedisLock => "A Redis-style lock",
            Design::Fencing => "A ledger with fencing tokens",
            Design::CompareAndSwap => "A lock with compare-and-swap",
            Design::OneObject => "One Durable Object, no lock",
        }
    }

    pub(super) fn description(self) -> String {
        let Amounts { opening, debit, deposit } = self.amounts;
        let [opening, debit, deposit] = [opening, debit, deposit].map(dollars);
        match self.design {
            Design::RedisLock => format!(
                "A model of a Redis lock and a plain database. A takes {debit} from {opening}, but \
                 pauses for garbage collection. B adds {deposit}."
            ),
            Design::Fencing => String::from(
                "This lock is a lease with a rising token. Its holder first claims the database, \
                 which then rejects older tokens.",
            ),
            Design::CompareAndSwap => String::from(
                "The Redis lock stays, but each write says WHERE version = the one that it read. A \
                 client that changes no row starts over.",
            ),
            Design::OneObject => format!(
                "Clients send the operation, such as “add {deposit}”, to a single-threaded server \
                 that has the balance in its own storage."
            ),
        }
    }

    pub(super) fn sliders(self) -> Vec<Slider> {
        let seconds = |label, value_s: u64, max_s: u64, with: &dyn Fn(u64) -> Self| Slider {
            label,
            stops: (1..=max_s).map(with).map(Ready::Lock).collect(),
            value: format!("{value_s} s"),
            width_percent: 100 * max_s / PAUSE_MAX_S,
        };
        let ttl = seconds("Lock TTL", self.ttl_s, TTL_MAX_S, &|ttl_s| Self { ttl_s, ..self });
        let with_pause = |pause_s| Self { pause_s, ..self };
        let pause = seconds("A pauses for", self.pause_s, PAUSE_MAX_S, &with_pause);
        self.has_lock().then_some(ttl).into_iter().chain([pause]).collect()
    }

    pub(super) fn faults(self) -> Vec<Toggle> {
        let Self { pauses_b, loses_response, crashes_lock, .. } = self;
        let toggle = |label, is_on, toggled| Toggle { label, is_on, toggled: Ready::Lock(toggled) };
        let crash = Self { crashes_lock: !crashes_lock, ..self };
        let faults = [
            toggle("Pause B too", pauses_b, Self { pauses_b: !pauses_b, ..self }),
            toggle(
                "Lose a response",
                loses_response,
                Self { loses_response: !loses_response, ..self },
            ),
        ];
        let crash = self.has_lock().then(|| toggle("Crash the lock service", crashes_lock, crash));
        faults.into_iter().chain(crash).collect()
    }

    pub(super) fn scaled_for_live(self) -> Option<(Ready, String)> {
        let Self { ttl_s, pause_s, .. } = self;
        let has_margin = (2..pause_s).contains(&ttl_s) || ttl_s >= pause_s + LIVE_MARGIN_S;
        if pause_s * 1_000 <= LIVE_WAIT_MAX_MS && (has_margin || !self.has_lock()) {
            return None;
        }
        let ttl_s = match pause_s >= ttl_s {
            true => LIVE_PAUSE_S - 1,
            false => ttl_s.max(LIVE_PAUSE_S + LIVE_MARGIN_S),
        };
        let ttl =
            if self.has_lock() { format!("the TTL is {ttl_s} s and ") } else { String::new() };
        let scaled = Ready::Lock(Self { ttl_s, pause_s: LIVE_PAUSE_S, ..self });
        Some((scaled, format!("{ttl}A pauses for {LIVE_PAUSE_S} s")))
    }

    pub(super) fn adjust_focus(self, step: &mut StepFocus) {
        step.hides_tokens = self.design != Design::Fencing;
        let wallet = step.nodes.iter().filter(|it| it.object_kind() == Some(ObjectKind::Shard));
        step.names = wallet.map(|node| (node.clone(), "the Durable Object".to_owned())).collect();
    }
}
