//! The running system's tabs.

use protocol::trace::TraceEvent;
use strum::{EnumIter, IntoEnumIterator as _};

use super::{Design, Guard, Record};
use crate::playback::Playback;

#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumIter)]
pub enum Topic {
    Lease,
    Fencing,
    TwoPhaseCommit,
}

impl Topic {
    pub fn of(design: Design) -> Self {
        match design {
            Design::Deposits { guard: Guard::Fencing, .. } => Self::Fencing,
            Design::Deposits { .. } => Self::Lease,
            Design::Transfers => Self::TwoPhaseCommit,
        }
    }

    /// The run that the tab opens with.
    pub fn start(self) -> Record {
        Record::new(match self {
            Self::Lease => Design::LOCK,
            Self::Fencing => Design::Deposits { guard: Guard::Fencing, has_keys: false },
            Self::TwoPhaseCommit => Design::Transfers,
        })
    }

    pub fn title(self) -> &'static str {
        match self {
            Self::Lease => "Lease",
            Self::Fencing => "Fencing token",
            Self::TwoPhaseCommit => "Two-phase commit",
        }
    }

    pub fn description(self) -> &'static str {
        match self {
            Self::Lease => {
                "Two clients update one balance, each under a lease: a lock with a TTL, as in Redis. \
                 Break it on Cloudflare Durable Objects, or select Edit to check your own code."
            }
            Self::Fencing => {
                "Each lease now has a higher number, its fencing token. The ledger rejects a token \
                 once it has seen a higher one."
            }
            Self::TwoPhaseCommit => {
                "Alice and Bob take turns paying $30 by two-phase commit: both vote, and a \
                 coordinator decides. In a live run, all three are Cloudflare Durable Objects."
            }
        }
    }

    pub(super) fn prompt_choices(self) -> &'static str {
        match self {
            Self::Lease => "Can you make a deposit disappear?",
            Self::Fencing => "Can you sneak in a stale token?",
            Self::TwoPhaseCommit => "Can you freeze the money?",
        }
    }

    /// The label of the button that injects the tab's obvious fault.
    pub(super) fn fault(self) -> &'static str {
        match self {
            Self::Lease | Self::Fencing => "Pause a client",
            Self::TwoPhaseCommit => "Crash the coordinator mid-transfer",
        }
    }

    /// The healthy round, if a tab opens with `record`. It is prerendered, so that the tabs work before
    /// the simulator has loaded.
    pub fn sample_round(record: &Record) -> Option<Playback> {
        let events = match Self::iter().find(|topic| topic.start() == *record)? {
            Self::Lease => include_str!("samples/lock.jsonl"),
            Self::Fencing => include_str!("samples/fencing.jsonl"),
            Self::TwoPhaseCommit => include_str!("samples/transfer.jsonl"),
        };
        let mut log = record.design.playback();
        for line in events.lines() {
            log.push(
                protocol::json::from_str::<TraceEvent>(line).expect("a test writes the samples"),
            );
        }
        Some(log)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::running::Run;
    use crate::testing::golden;

    #[test]
    fn each_sample_is_the_simulators_healthy_round() {
        for start in Topic::iter().map(Topic::start) {
            let log = Run::healthy_round(&start).playback();
            let lines = log.events().map(|event| serde_json::to_string(event).unwrap() + "\n");
            let file = format!("src/engine/running/samples/{}.jsonl", start.design.id());
            golden::assert_current(&file, &lines.collect::<String>());
        }
    }
}
