//! Which system runs, and with which fixes. A fix edits the function and the rules.

use protocol::ids::ObjectKind;
use script::{Script, parse};
use strum::{EnumCount, EnumIter, IntoEnumIterator as _, IntoStaticStr};

use super::function::Function;
use super::moves::{object, operator};
use super::{Actor, Settings};
use crate::playback::{Playback, Snapshot};

pub(super) const TOTAL: i64 = 200;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Design {
    /// Two clients keep updating one balance.
    Deposits { guard: Guard, has_keys: bool },
    /// Two accounts keep paying each other by two-phase commit.
    Transfers,
}

/// What is meant to keep two updates apart. Shared links contain the names.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, EnumCount, EnumIter, IntoStaticStr,
)]
#[strum(serialize_all = "kebab-case")]
pub enum Guard {
    /// A lock with a TTL, as in Redis. The clients ignore the lease's token.
    Lock,
    Watchdog,
    Check,
    Fencing,
    CompareAndSwap,
    OneObject,
}

impl Guard {
    pub fn title(self) -> &'static str {
        match self {
            Self::Lock => "A Redis-style lock",
            Self::Watchdog => "A watchdog",
            Self::Check => "Check before writing",
            Self::Fencing => "Fencing tokens",
            Self::CompareAndSwap => "Compare-and-swap",
            Self::OneObject => "One Durable Object",
        }
    }

    /// The guard in a sentence.
    pub(super) fn phrase(self) -> &'static str {
        match self {
            Self::Lock => "a Redis-style lock",
            Self::Watchdog => "a watchdog",
            Self::Check => "a check before writing",
            Self::Fencing => "a fencing token",
            Self::CompareAndSwap => "compare-and-swap",
            Self::OneObject => "one Durable Object",
        }
    }

    /// The objects' rules, and the opening balance.
    fn setup(self, balance: i64) -> String {
        if self == Self::OneObject {
            return format!(
                "rules ledger repaired check_map_epoch=off\nA apply ledger balance={balance}"
            );
        }
        // A fencing token comes from a counter that restarts after a storage loss, like Redis's `INCR`.
        // Otherwise it only identifies the owner, and like a Redis lock's random value it never repeats.
        let (counter, fence) = match self {
            Self::Fencing => ("notice_lost_storage=off", "rules ledger guard=claimed"),
            _ => ("notice_lost_storage=on", ""),
        };
        format!(
            "rules lock repaired {counter}\n\
             rules ledger repaired guard=none fence_reads=off\n\
             A write ledger balance={balance} token=none\n{fence}"
        )
    }
}

impl Design {
    pub const LOCK: Self = Self::Deposits { guard: Guard::Lock, has_keys: false };

    pub(super) fn all() -> impl Iterator<Item = Self> {
        let both = |guard| [false, true].map(|has_keys| Self::Deposits { guard, has_keys });
        Guard::iter().flat_map(both).chain([Self::Transfers])
    }

    pub fn has_keys(self) -> bool {
        matches!(self, Self::Deposits { has_keys: true, .. })
    }

    pub fn has_lock(self) -> bool {
        matches!(self, Self::Deposits { guard, .. } if guard != Guard::OneObject)
    }

    /// Its name in a record.
    pub fn id(self) -> String {
        let Self::Deposits { guard, has_keys } = self else { return "transfer".to_owned() };
        format!("{}{}", <&str>::from(guard), if has_keys { "-keys" } else { "" })
    }

    pub fn title(self) -> String {
        let Self::Deposits { guard, has_keys } = self else { return "Two-phase commit".to_owned() };
        format!("{}{}", guard.title(), if has_keys { ", with keys" } else { "" })
    }

    /// The setup, and an empty step for the moves. `balance` is the ledger's, or Alice's.
    pub(super) fn script(self, balance: i64) -> Script {
        parse(&self.text(balance, "")).expect("every design has a valid setup")
    }

    /// The text of [`Self::script`], with `more` lines after its setup.
    pub(super) fn text(self, balance: i64, more: &str) -> String {
        let setup = match self {
            Self::Deposits { guard, has_keys } => {
                let source = &Function::of(guard, has_keys).code.source;
                format!("model\n{source}end model\n{}", guard.setup(balance))
            }
            Self::Transfers => accounts_setup(balance),
        };
        format!(
            "title \"{}\"\n{setup}\n{more}\nstep experiment-program-1 \"The run\"",
            self.title()
        )
    }

    /// What a search checks. It runs the calls that the model declares, and a run goes on after those.
    pub(super) fn rule(self, balance: i64) -> String {
        if self == Self::Transfers {
            return String::new();
        }
        let total = balance + Settings::COURSE.amounts.iter().sum::<i64>();
        format!("rule \"One update from each client lands once\" ledger.balance = {total} at end")
    }

    /// An empty log that knows the nodes.
    pub fn playback(self) -> Playback {
        Playback::for_script(&self.script(0), "")
    }

    /// What the diagram draws after `cursor` events.
    pub fn snapshot(self, log: &Playback, cursor: usize) -> Snapshot {
        let mut snapshot = log.snapshot_at(cursor);
        let emphasis = &mut snapshot.emphasis;
        (emphasis.is_paced, emphasis.hides_epochs) = (true, true);
        emphasis.scenario_start = log.steps_before(cursor).first().map_or(0, |step| step.start);
        match self {
            Self::Deposits { guard, .. } => {
                emphasis.names.hides_tokens = guard != Guard::Fencing;
                emphasis.renews_to_check = guard == Guard::Check;
                // The lock service rejects an acquire in every round, so that is no result to show.
                emphasis.consequences.retain(|it| Actor::of(&it.node) != Some(Actor::Lock));
                if guard == Guard::CompareAndSwap {
                    snapshot.compared.push(object(ObjectKind::Resource, "ledger"));
                }
            }
            Self::Transfers => show_latest(log, &mut snapshot),
        }
        snapshot
    }
}

fn accounts_setup(alice: i64) -> String {
    format!(
        "clients App\naccount alice bob\ntransaction tx-1\n\
         rules alice repaired\nrules tx-1 repaired\nrules bob repaired\n\
         App open alice balance={alice}\nApp open bob balance={}\n\
         alarm alice suppress\nalarm bob suppress\ndelivery manual",
        TOTAL - alice
    )
}

/// Draws only the latest transfer, so that the coordinator's card and its button stay in one place.
fn show_latest(log: &Playback, snapshot: &mut Snapshot) {
    let all = snapshot.objects.iter().filter(|object| object.kind == ObjectKind::Transaction);
    let mut earlier: Vec<_> = all.map(|object| object.node.clone()).collect();
    let Some(position) = earlier.iter().rposition(|node| Actor::of(node).is_some()) else { return };
    let shown = earlier.split_off(position);
    snapshot.objects.retain(|object| !earlier.contains(&object.node));
    let emphasis = &mut snapshot.emphasis;
    if let Some(last) = (0..snapshot.cursor).rfind(|index| earlier.contains(&log.at(*index).node)) {
        emphasis.scenario_start = last + 1;
        emphasis.consequences.retain(|shown| shown.since.is_none_or(|since| since > last));
    }
    let operator = operator();
    if (emphasis.scenario_start..snapshot.cursor).all(|index| log.at(index).node != operator) {
        snapshot.clients.retain(|client| client.node != operator);
    }
    let names = ["the coordinator", "coordinator 2"].map(String::from);
    emphasis.names.set_story(&shown.into_iter().zip(names).collect::<Vec<_>>());
}
