//! The things that a user can do to a client's job, as script commands.
//!
//! The sandbox's controls, the list of faults and the lessons' goals all go through this, and it shares
//! the network's faults with the search.

use script::duration_text;
use script::job::Mishap;

/// The TTL of a lock on held time, as in the lessons' models.
pub(crate) const TTL_MS: u64 = 30_000;
/// How much longer than a TTL a pause is.
const MARGIN_MS: u64 = 10_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    /// The client takes its next step.
    Step,
    /// It sends its next request, which never arrives.
    LoseRequest,
    /// It sends its next request, which takes effect, but times out.
    LoseResponse,
    /// It gives up on its next request, which can still arrive later.
    DelayRequest,
    /// Its next request, a confirmation, leaves the payment processing, and the payment fails later.
    DeclinePayment,
    /// It runs up to the line with this index.
    RunTo(usize),
    /// It runs until its job ends, or has to wait for a lock.
    Finish,
    Pause,
    Resume,
    Crash,
}

impl Action {
    pub(crate) fn commands(self, client: &str) -> Vec<String> {
        let before_step = |fault: String| vec![fault, step(client)];
        vec![match self {
            Self::LoseRequest => return before_step(Mishap::Timeout.command(client, false)),
            Self::LoseResponse => return before_step(Mishap::LostResponse.command(client, false)),
            Self::DelayRequest => return before_step(Mishap::Timeout.command(client, true)),
            Self::DeclinePayment => return before_step(format!("decline payment from {client}")),
            Self::Step => step(client),
            Self::RunTo(line) => format!("{client} continue to {}", line + 1),
            Self::Finish => format!("{client} continue"),
            Self::Pause => format!("pause {client}"),
            Self::Resume => format!("resume {client}"),
            Self::Crash => format!("crash {client}"),
        }]
    }
}

/// The one command of [`Action::Step`].
pub(crate) fn step(client: &str) -> String {
    format!("{client} next")
}

pub(crate) fn wait(ms: u64) -> String {
    format!("wait {}", duration_text(ms))
}

/// The length of a pause that outlasts a lock with this TTL.
pub(crate) const fn outlasting_ms(ttl_ms: u64) -> u64 {
    ttl_ms + MARGIN_MS
}
