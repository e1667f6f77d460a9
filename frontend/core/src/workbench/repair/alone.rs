//! Runs each client alone and without faults, to find a function that meets the rules without doing its job.
//!
//! The starter is right in such a run, so it says how the run must end.

use protocol::fence::Column;
use protocol::ids::{Label, NodeId};
use protocol::invariant::Field;
use protocol::trace::ObjectRecord;
use protocol::trace::field::{REVISION, stored_column};

use super::{Repair, Standing, Verdict};
use crate::engine::job::Place;
use crate::engine::stage::Report;
use crate::playback::{Names, Tone};
use crate::workbench::findings::Subject;
use crate::workbench::printout;

/// One client's run from one starting point.
struct Run<'a> {
    client: &'a Label,
    premise: &'a str,
    steps: String,
}

#[derive(Clone, Debug)]
pub(super) struct Ending {
    is_done: bool,
    holds_lease: bool,
    /// Those that the rules read. A right function can make any number of writes.
    values: Vec<(Field, Option<Column>)>,
    names: Names,
}

impl Repair {
    /// `None` if the function does its job.
    pub(super) fn verdict_alone(&self, subject: &Subject) -> Option<Verdict> {
        let runs = self.runs();
        let expected = self.expected.get_or_init(|| {
            let starter = self.subject(&self.editor.starter).ok();
            runs.iter().map(|run| self.ending(starter.as_ref()?, run)).collect()
        });
        runs.iter().zip(expected).find_map(|(run, expected)| {
            let report = difference(run, expected.as_ref()?, &self.ending(subject, run)?)?;
            Some(self.with_run(Standing::Failed, report, subject, &run.steps))
        })
    }

    fn runs(&self) -> Vec<Run<'_>> {
        let trials = self.editor.trials.iter().map(|it| (it.premise.as_str(), it.command.as_str()));
        let mut runs = Vec::new();
        for (premise, command) in [("Without any fault", "")].into_iter().chain(trials) {
            for client in self.original.interpreters("").into_iter().map(|it| it.client) {
                let steps = format!(
                    "step alone \"{client} runs alone\"\n  {command}\n  {client} continue\n"
                );
                runs.push(Run { client, premise, steps });
            }
        }
        runs
    }

    fn ending(&self, subject: &Subject, run: &Run<'_>) -> Option<Ending> {
        let preview = printout::preview(&subject.with_run(&run.steps), "")?;
        let (log, script) = (&preview.log, subject.script());
        let record = |object: &NodeId| {
            let mut own = log.events().rev().filter(|event| event.node == *object);
            own.find_map(|event| event.record.as_ref())
        };
        let value = |field @ (object, key): &Field| {
            (field.clone(), record(object).and_then(|it| stored_column(it, key.as_str())))
        };
        let is_held = |object: &NodeId| matches!(record(object), Some(ObjectRecord::Lease(lease)) if lease.holder.is_some());
        let fields = self.original.stated_rules("").flat_map(|rule| rule.fields());
        let interpreter = script.interpreter("", run.client.as_str())?;
        Some(Ending {
            is_done: Place::after(interpreter, log.events()).next.is_none(),
            holds_lease: script.declarations.objects.iter().any(is_held),
            values: fields.filter(|(_, name)| name.as_str() != REVISION).map(value).collect(),
            names: preview.snapshot.emphasis.names.clone(),
        })
    }
}

fn difference(
    Run { client, premise, .. }: &Run<'_>,
    expected: &Ending,
    found: &Ending,
) -> Option<Report> {
    let mut pairs = expected.values.iter().zip(&found.values);
    let (headline, text) = if !found.is_done && expected.is_done {
        let text = format!("{premise}, {client} keeps starting over or waiting.");
        (format!("{client} never finishes."), text)
    } else if let Some((((object, key), right), (_, own))) = pairs.find(|(right, own)| right != own)
    {
        let [right, own] = [right, own]
            .map(|it| found.names.column(object, key, it.as_ref().unwrap_or(&Column::Null)));
        let field = found.names.field(object, key);
        let text =
            format!("{premise}, {client} should leave `{field}` at {right}, but it leaves {own}.");
        ("This function breaks no rule, but doesn't do its job.".to_owned(), text)
    } else if found.holds_lease && !expected.holds_lease {
        // The lease expires, so the rules can hold.
        let text = "The rules hold, but even without a fault, the next client has to wait until that \
                    lease expires. Release it in a `finally` block.";
        (format!("{client} never releases its lease."), text.to_owned())
    } else {
        return None;
    };
    Some(Report::new(Tone::Harm, headline, text))
}
