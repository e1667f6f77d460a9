//! Runs each client alone and without faults, to find a function that meets the rules without doing its job.

use protocol::fence::Column;
use protocol::ids::Label;
use protocol::trace::TraceKind;
use protocol::trace::field::stored_column;

use super::{Repair, Verdict};
use crate::engine::stage::Report;
use crate::playback::{Playback, Tone};
use crate::wording::dollars;
use crate::workbench::findings::Subject;
use crate::workbench::printout;

const BALANCE: &str = "balance";
/// No lesson opens with it.
const OTHER_OPENING: i64 = 73;

impl Repair {
    /// `None` if the function does its job.
    pub(super) fn verdict_alone(&self, subject: &Subject) -> Option<Verdict> {
        let mut clients = self.original.interpreters("").into_iter().map(|it| it.client);
        clients.find_map(|it| {
            self.keeps_lease(subject, it).or_else(|| self.ignores_balance(subject, it))
        })
    }

    /// The lease expires, so the rules can hold. But every other client waits for the whole TTL.
    fn keeps_lease(&self, subject: &Subject, client: &Label) -> Option<Verdict> {
        let text = "The rules hold, but even without a fault, the next client has to wait until that lease \
                    expires. Release it in a `finally` block.";
        let report = Report::new(Tone::Harm, format!("{client} never releases its lease."), text);
        let verdict = self.with_run(report, subject, &steps(client, ""));
        verdict.run.as_ref().is_some_and(|run| is_lease_held(&run.log)).then_some(verdict)
    }

    /// The rules name one total, which a function could write as a constant. Without faults, the starter
    /// is right, so it says what another opening balance must become.
    fn ignores_balance(&self, subject: &Subject, client: &Label) -> Option<Verdict> {
        let code = self.original.code("")?;
        let mut objects = code.model.objects.iter().zip(&code.nodes);
        let (_, ledger) = objects.find(|(object, _)| object.initial.contains_key(BALANCE))?;
        let opening =
            format!("  {client} write {} {BALANCE}={OTHER_OPENING} token=0\n", ledger.name());
        let balance = |subject: &Subject| {
            let log = printout::preview(&subject.with_run(&steps(client, &opening)), "")?.log;
            let mut own = log.events().rev().filter(|event| event.node == *ledger);
            match stored_column(own.find_map(|event| event.record.as_ref())?, BALANCE)? {
                Column::Number(balance) => Some(balance),
                _ => None,
            }
        };
        let (expected, found) =
            (balance(&self.subject(&self.editor.starter).ok()?)?, balance(subject)?);
        let text = format!(
            "From {}, {client}'s call should leave {}, but it leaves {}.",
            dollars(OTHER_OPENING),
            dollars(expected),
            dollars(found)
        );
        let report =
            Report::new(Tone::Harm, "This function works for only one opening balance.", text);
        (found != expected).then(|| Verdict::without_run(report))
    }
}

fn steps(client: &Label, opening: &str) -> String {
    format!("step alone \"{client} runs alone\"\n{opening}  {client} continue\n")
}

fn is_lease_held(log: &Playback) -> bool {
    let change = |kind: &TraceKind| match kind {
        TraceKind::LeaseGranted { .. } => 1,
        TraceKind::LeaseReleased { .. } | TraceKind::LeaseExpired { .. } => -1,
        _ => 0,
    };
    log.events().map(|event| change(&event.kind)).sum::<i32>() > 0
}
