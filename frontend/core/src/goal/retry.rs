//! The learner loses one message of a job, so that the ledger receives its refund twice. Without an
//! idempotency key, it also pays twice.

use protocol::trace::TraceKind;

use super::lab::{Lab, call};
use super::{Board, Choice, Control, step};
use crate::program::{Call, Line, Program};

/// More than the rest of a failed attempt and a whole retry.
const LINES_MAX: usize = 10;

pub(super) struct Retry {
    call: Call,
    /// The line that has timed out.
    lost: Option<Line>,
    /// How often the ledger has paid the refund and recognized a duplicate, once the job is done.
    writes: Option<(usize, usize)>,
}

impl Retry {
    pub(super) fn new(sends_key: bool) -> Self {
        let program =
            Program { sends_key, fails_with_release: true, ..Program::locking().fenced() };
        Self { call: call(program, "A", 20), lost: None, writes: None }
    }

    pub(super) fn board(&self) -> Board {
        let next = self.call.line().map_or("", Line::name);
        let wanted = if self.call.program().sends_key { (1, 1) } else { (2, 0) };
        let (caption, run, fault) = match (self.writes, self.lost) {
            (Some(writes), _) if writes == wanted => return Board::won(),
            (Some(_), None) => return Board::missed("no-loss"),
            (Some(_), Some(Line::Write)) => return Board::missed("lost-write"),
            (Some(_), Some(_)) => return Board::missed("before-write"),
            (None, Some(line)) => {
                (format!("A's {} times out, so the job fails.", line.name()), "retry the job", "")
            }
            (None, None) => {
                (format!("A's next line is its {next}. Step A, or drop a message."), next, next)
            }
        };
        let drop = |label, choice| {
            Control::new(label, choice).with_detail(fault).enabled_if(self.lost.is_none())
        };
        let controls = vec![
            step(0, "A", run),
            drop("Drop the next request", Choice::LoseRequest),
            drop("Drop the next response", Choice::LoseReply),
        ];
        Board::open(caption, controls)
    }

    pub(super) async fn play(&mut self, choice: &Choice, lab: &mut impl Lab) -> Result<(), String> {
        if matches!(choice, Choice::LoseRequest | Choice::LoseReply) {
            let is_reply = *choice == Choice::LoseReply;
            lab.run(if is_reply { "drop reply to A" } else { "drop request from A" }).await?;
            self.lost = self.call.line();
            return lab.run_line(&mut self.call).await.map(drop);
        }
        for _ in 0..if self.lost.is_some() { LINES_MAX } else { 1 } {
            lab.run_line(&mut self.call).await?;
        }
        if self.call.line().is_none() {
            let events = lab.own_events().await?;
            let paid = events.iter().filter(|it| matches!(it.kind, TraceKind::WriteApplied { .. }));
            let repeated =
                events.iter().filter(|it| matches!(it.kind, TraceKind::WriteRepeated { .. }));
            self.writes = Some((paid.count(), repeated.count()));
        }
        Ok(())
    }
}
