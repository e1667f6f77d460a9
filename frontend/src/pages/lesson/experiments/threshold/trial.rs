//! One trial: A pauses, or its clock jumps back, by a chosen duration. B then takes over if the
//! lease authority allows it.
//!
//! Invariant: the threshold is not hard-coded. The objects, simulated or live, decide which client
//! gets the lease and which write is stored.

use lessons::client::Outcome;
use lessons::driver::Driver;
use lessons::runner::Runner;
use lessons::script::{self, TimedScript};
use protocol::lease::LeaseReply;
use protocol::object::Reply;

/// The fault whose duration the learner chooses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TimingFault {
    /// A pauses.
    Pause,
    /// A's clock is set back.
    ClockJump,
}

/// The result of a trial.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TrialResult {
    /// The TTL granted to A, which is longer than scripted on a slow connection.
    pub(crate) ttl_ms: u64,
    /// Whether B acquired the lease and wrote.
    pub(crate) b_wrote: bool,
    /// The ledger's response to A's last write. `None` if A saw its lease expire and did not write.
    pub(crate) a_response: Option<String>,
    /// The ledger's final balance.
    pub(crate) balance: i64,
}

impl TrialResult {
    /// Whether A's stale write overwrote B's update.
    pub(crate) fn is_lost(&self) -> bool {
        self.b_wrote && self.a_response.as_deref() == Some("applied")
    }
}

/// A script that declares the clients and objects, and has no steps.
pub(crate) fn setup_script(has_fence: bool) -> TimedScript {
    let guard = if has_fence { "at_least" } else { "none" };
    let text = format!(
        "clients A B\nlease orders\nresource ledger\nrules orders repaired\n\
         rules ledger published guard={guard} atomic_write=on\n"
    );
    script::parse_timed(&text).expect("a test parses this script")
}

/// Runs a trial in which `fault` has a duration of `ms` milliseconds.
pub(crate) async fn run<D: Driver + 'static>(
    runner: &mut Runner<D>,
    fault: TimingFault,
    ms: u64,
) -> Result<TrialResult, String> {
    let granted = perform(runner, "A acquire orders ttl=2s").await?;
    let Some(Outcome::Reply(Reply::Lease(LeaseReply::Granted { ttl_ms, .. }))) = granted else {
        return Err("A was not granted the lease".to_owned());
    };
    perform(runner, "A write ledger balance=100").await?;
    perform(runner, "A read ledger balance").await?;
    match fault {
        TimingFault::Pause => {
            perform(runner, "pause A").await?;
            perform(runner, &format!("wait {ms}ms")).await?;
        }
        TimingFault::ClockJump => {
            perform(runner, &format!("clock A -{ms}ms")).await?;
            // Wait 1.5 times the TTL, so that the lease has expired by every clock except A's.
            perform(runner, &format!("wait {}ms", ttl_ms * 3 / 2)).await?;
        }
    }
    let b_wrote = outcome_name(perform(runner, "B acquire orders ttl=1h").await?) == "granted";
    if b_wrote {
        perform(runner, "B read ledger balance").await?;
        perform(runner, "B write ledger balance=B.balance+20").await?;
    }
    let a_writes = match fault {
        TimingFault::Pause => {
            perform(runner, "resume A").await?;
            true
        }
        TimingFault::ClockJump => outcome_name(perform(runner, "A check orders").await?) == "valid",
    };
    let a_response = match a_writes {
        true => Some(
            outcome_name(perform(runner, "A write ledger balance=A.balance-5").await?).to_owned(),
        ),
        false => None,
    };
    perform(runner, "B read ledger balance token=none").await?;
    let client_b = runner.clients().find(|client| client.name().as_str() == "B");
    let balance = client_b.and_then(|b| b.term_value(&script::Term::Read(b.name().clone(), key())));
    Ok(TrialResult {
        ttl_ms,
        b_wrote,
        a_response,
        balance: balance.ok_or("the ledger returned no balance")?,
    })
}

fn key() -> protocol::ids::Label {
    "balance".try_into().expect("a key")
}

fn outcome_name(outcome: Option<Outcome>) -> &'static str {
    outcome.as_ref().map_or("silence", Outcome::word)
}

async fn perform<D: Driver + 'static>(
    runner: &mut Runner<D>,
    line: &str,
) -> Result<Option<Outcome>, String> {
    let cast = &runner.script().cast;
    let command = script::parse_command(cast, line).map_err(|error| error.to_string())?;
    let done = runner.perform(command).await.map_err(|error| error.problem)?;
    Ok(done.outcome)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pages::lesson::experiments::threshold::simulate;

    /// The shortest duration at which B's update is lost, or would be without fencing.
    fn threshold(fault: TimingFault, has_fence: bool) -> u64 {
        let has_stale_write = |ms: &u64| {
            let result = simulate(fault, *ms, has_fence).expect("the trial completes");
            let is_stale = result.b_wrote && result.a_response.is_some();
            assert_eq!(result.is_lost(), is_stale && !has_fence, "{result:?}");
            let expected = match (result.b_wrote, result.is_lost()) {
                (true, false) => 120,
                _ => 95,
            };
            assert_eq!(result.balance, expected, "{result:?}");
            is_stale
        };
        let durations: Vec<u64> = (1..=50).map(|tenth| tenth * 100).collect();
        let first = *durations.iter().find(|ms| has_stale_write(ms)).expect("a stale write");
        assert!(
            durations.iter().filter(|ms| **ms >= first).all(has_stale_write),
            "every longer duration also causes a stale write"
        );
        first
    }

    #[test]
    fn pause_longer_than_the_ttl_loses_an_update_unless_fenced() {
        assert_eq!(threshold(TimingFault::Pause, false), threshold(TimingFault::Pause, true));
        assert!((1_900..=2_000).contains(&threshold(TimingFault::Pause, false)));
    }

    #[test]
    fn clock_jump_that_hides_expiry_loses_an_update_unless_fenced() {
        assert_eq!(
            threshold(TimingFault::ClockJump, false),
            threshold(TimingFault::ClockJump, true)
        );
        assert!((1_000..=1_200).contains(&threshold(TimingFault::ClockJump, false)));
    }
}
