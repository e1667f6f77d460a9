//! The learner loses one message of a job, so that the ledger receives its refund twice. Without an
//! idempotency key, it also pays twice.

use lessons::driver::Driver;
use protocol::trace::TraceKind;

use super::lab::{Lab, call};
use super::{Board, Choice, Control};
use crate::program::{Call, Line, Program};

/// More than the rest of a failed attempt and a whole retry.
const LINES_MAX: usize = 10;

pub(super) struct Retry {
    pub(super) call: Call,
    /// The line that has timed out.
    lost: Option<Line>,
    /// How often the ledger has received the refund, once the job is done.
    n_received: Option<usize>,
}

impl Retry {
    pub(super) fn new(sends_key: bool) -> Self {
        let program = Program { sends_key, ..Program::locking().fenced() };
        Self { call: call(program, "A", 20), lost: None, n_received: None }
    }

    pub(super) fn board(&self) -> Board {
        let next = self.call.line().map_or("", Line::name);
        let (caption, run, fault) = match (self.n_received, self.lost) {
            (Some(2), _) => return Board::won(),
            (Some(_), lost) => return Board::missed(reason(lost)),
            (None, Some(line)) => {
                (format!("A's {} times out, so the job fails.", line.name()), "retry the job", "")
            }
            (None, None) => (
                format!("A's next line is its {next}. Let it through, or lose a message."),
                next,
                next,
            ),
        };
        let controls = vec![
            Control::new(Choice::Run(0), "Run A", run, true),
            Control::new(Choice::LoseRequest, "Lose request", fault, self.lost.is_none()),
            Control::new(Choice::LoseReply, "Lose reply", fault, self.lost.is_none()),
        ];
        Board::open(caption, controls)
    }

    pub(super) async fn play<D: Driver + 'static>(
        &mut self,
        choice: &Choice,
        lab: &mut Lab<'_, D>,
    ) -> Result<(), String> {
        if choice.is_fault() {
            let is_reply = *choice == Choice::LoseReply;
            lab.run(if is_reply { "drop reply to A" } else { "drop request from A" }).await?;
            self.lost = self.call.line();
            lab.run_line(&mut self.call).await?;
            // A lost grant or release leaves the lease taken until it expires.
            if self.lost == Some(if is_reply { Line::Acquire } else { Line::Release }) {
                lab.run("wait until job-lock expires").await?;
            }
            return Ok(());
        }
        // In the lesson's code, a release that times out fails the job too.
        if self.lost == Some(Line::Release) {
            self.call = Self::new(self.call.program().sends_key).call;
        }
        for _ in 0..if self.lost.is_some() { LINES_MAX } else { 1 } {
            lab.run_line(&mut self.call).await?;
        }
        if self.call.line().is_none() {
            let writes = lab.own_events().await?.into_iter().filter(|event| {
                matches!(
                    event.kind,
                    TraceKind::WriteApplied { .. } | TraceKind::WriteRepeated { .. }
                )
            });
            self.n_received = Some(writes.count());
        }
        Ok(())
    }
}

fn reason(lost: Option<Line>) -> String {
    match lost {
        None => "No harm: no message was lost, so the job ran once.".to_owned(),
        Some(Line::Write) => {
            "No harm: the first write never reached the ledger, so only the retry paid.".to_owned()
        }
        Some(line) => {
            format!(
                "No harm: the job failed at its {}, before it paid. Only the retry paid.",
                line.name()
            )
        }
    }
}
