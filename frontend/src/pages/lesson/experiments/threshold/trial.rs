//! One trial: A is stopped, or misled by its clock, for a length that the reader chooses, and B
//! takes over where the authority lets it.
//!
//! Invariant: nothing here knows where the edge lies. Who is granted the lease and whose write is
//! stored is asked of the objects, which are the machines in the page or real ones.

use lessons::client::Outcome;
use lessons::driver::Driver;
use lessons::runner::Runner;
use lessons::script::{self, Script};
use protocol::lease::LeaseReply;
use protocol::object::Reply;

/// What the length is of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Length {
    /// A's pause.
    Pause,
    /// The jump by which A's clock is set back.
    Jump,
}

/// How a trial ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Ending {
    /// For how long A was granted the lease, in ms: a slow line makes it longer.
    pub(crate) ttl_ms: u64,
    /// B was granted the lease, and has written.
    pub(crate) b_wrote: bool,
    /// What the ledger answered to A; nothing when A saw by its clock that its time was over.
    pub(crate) answer: Option<String>,
    /// What is in the ledger.
    pub(crate) balance: i64,
}

impl Ending {
    /// What B wrote has been overwritten by somebody who had not seen it.
    pub(crate) fn is_lost(&self) -> bool {
        self.b_wrote && self.answer.as_deref() == Some("applied")
    }
}

/// Who takes part.
pub(crate) fn cast(has_fence: bool) -> Script {
    let guard = if has_fence { "at_least" } else { "none" };
    let text = format!(
        "clients A B\nlease orders\nresource ledger\nrules orders repaired\n\
         rules ledger published guard={guard} atomic_write=on\n"
    );
    script::parse(&text).expect("a test has read it")
}

/// Lets it happen.
pub(crate) async fn run<D: Driver + 'static>(
    runner: &mut Runner<D>,
    length: Length,
    ms: u64,
) -> Result<Ending, String> {
    let granted = perform(runner, "A acquire orders ttl=2s").await?;
    let Some(Outcome::Reply(Reply::Lease(LeaseReply::Granted { ttl_ms, .. }))) = granted else {
        return Err("A was not granted the lease".to_owned());
    };
    perform(runner, "A write ledger balance=100").await?;
    perform(runner, "A read ledger balance").await?;
    match length {
        Length::Pause => {
            perform(runner, "pause A").await?;
            perform(runner, &format!("wait {ms}ms")).await?;
        }
        Length::Jump => {
            perform(runner, &format!("clock A -{ms}ms")).await?;
            // Half as long again as the lease: by every other clock A's time is over.
            perform(runner, &format!("wait {}ms", ttl_ms * 3 / 2)).await?;
        }
    }
    let b_wrote = word(perform(runner, "B acquire orders ttl=1h").await?) == "granted";
    if b_wrote {
        perform(runner, "B read ledger balance").await?;
        perform(runner, "B write ledger balance=B.balance+20").await?;
    }
    let writes = match length {
        Length::Pause => {
            perform(runner, "resume A").await?;
            true
        }
        Length::Jump => word(perform(runner, "A check orders").await?) == "valid",
    };
    let answer = match writes {
        true => Some(word(perform(runner, "A write ledger balance=A.balance-5").await?).to_owned()),
        false => None,
    };
    perform(runner, "B read ledger balance token=none").await?;
    let balance = runner.clients().find(|client| client.name().as_str() == "B");
    let balance = balance.and_then(|b| b.known(&script::Term::Read(b.name().clone(), key())));
    Ok(Ending {
        ttl_ms,
        b_wrote,
        answer,
        balance: balance.ok_or("the ledger returned no balance")?,
    })
}

fn key() -> protocol::ids::Label {
    "balance".try_into().expect("a key")
}

fn word(outcome: Option<Outcome>) -> &'static str {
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
    use crate::pages::lesson::experiments::threshold::in_page;

    /// The shortest length at which B's work is lost, or would be if there were no fence.
    fn edge(length: Length, has_fence: bool) -> u64 {
        let breaks = |ms: &u64| {
            let ending = in_page(length, *ms, has_fence).expect("it runs");
            let is_late = ending.b_wrote && ending.answer.is_some();
            assert_eq!(ending.is_lost(), is_late && !has_fence, "{ending:?}");
            let left = match (ending.b_wrote, ending.is_lost()) {
                (true, false) => 120,
                _ => 95,
            };
            assert_eq!(ending.balance, left, "{ending:?}");
            is_late
        };
        let lengths: Vec<u64> = (1..=50).map(|tenth| tenth * 100).collect();
        let first = *lengths.iter().find(|ms| breaks(ms)).expect("one that is too long");
        assert!(lengths.iter().filter(|ms| **ms >= first).all(breaks), "it breaks from there on");
        first
    }

    #[test]
    fn a_pause_breaks_it_from_the_end_of_the_lease_on_and_a_fence_mends_it() {
        assert_eq!(edge(Length::Pause, false), edge(Length::Pause, true));
        assert!((1_900..=2_000).contains(&edge(Length::Pause, false)));
    }

    #[test]
    fn a_jump_breaks_it_as_soon_as_it_hides_the_time_that_has_passed() {
        assert_eq!(edge(Length::Jump, false), edge(Length::Jump, true));
        assert!((1_000..=1_200).contains(&edge(Length::Jump, false)));
    }
}
