//! Finds a comparison that parses, but doesn't mean what it seems to, and so would hold in error.
//!
//! The parser accepts these, so that a saved recording with one still opens. A new run rejects them.

use protocol::ids::{Label, ObjectKind};
use protocol::invariant::{Condition, Field, RuleTerm, StatedRule};
use protocol::provider::{CHARGED, CHARGES};

use super::{ClientCommand, Command, Job, JobLine, ProviderOperation, Script, ScriptError, Term};

impl Script {
    /// The first such comparison in `variant`. A rule has the line number 0.
    pub(crate) fn ambiguity(&self, variant: &str) -> Option<ScriptError> {
        let of_rule = |rule: &StatedRule| {
            let problem =
                (rule.comparisons().iter().find_map(count_against_dollars)).or_else(|| {
                    rule.fields().into_iter().find_map(|it| self.hidden_key(variant, it))
                })?;
            let problem = format!("the rule “{}” {problem}", rule.title);
            Some(ScriptError { line: 0, text: "rule".to_owned(), problem })
        };
        let of_job = |job: &Job| {
            job.lines.iter().find_map(|line| {
                let problem = match count_in_dollars(job, line) {
                    Some(name) => format!("`{name}` is a count, not an amount: remove the $"),
                    None => job.missing_read(line)?,
                };
                Some(ScriptError { line: line.number, text: line.text.clone(), problem })
            })
        };
        self.rules.iter().find_map(of_rule).or_else(|| self.jobs_of(variant).find_map(of_job))
    }

    /// The problem if a built-in field hides a key or an action that the script updates.
    fn hidden_key(&self, variant: &str, (object, field): &Field) -> Option<String> {
        let (built_in, noun): (&[&str], _) = match object.object_kind()? {
            ObjectKind::Resource => (&["mark"], "key"),
            ObjectKind::Shard => (&["number", "sealed"], "key"),
            ObjectKind::Provider => (&[CHARGED, CHARGES], "action"),
            _ => return None,
        };
        let steps = self.lines_of(variant).filter_map(|line| match &line.command {
            Command::Client { action, .. } => Some(action),
            _ => None,
        });
        let commands = steps.chain(self.job_requests(variant).map(|it| &it.command));
        let is_updated = (commands.filter_map(ClientCommand::update))
            .any(|(own, key, _)| own.as_str() == object.name() && key == field);
        (is_updated && built_in.contains(&field.as_str())).then(|| {
            let name = object.name();
            format!(
                "reads the built-in field `{name}.{field}`, and not the script's {noun} `{field}`: \
                 rename the {noun}"
            )
        })
    }
}

/// A count that a price multiplies is an amount.
fn count_against_dollars(comparison: &Condition) -> Option<String> {
    let terms = || comparison.left.iter().chain(&comparison.right);
    let at_provider = |term: &RuleTerm| {
        term.field.clone().filter(|(object, _)| object.object_kind() == Some(ObjectKind::Provider))
    };
    let has_dollars =
        comparison.is_money || terms().filter_map(at_provider).any(|it| it.1.as_str() == CHARGED);
    let mut single = terms().filter(|term| term.factor.abs() == 1).filter_map(at_provider);
    let (object, field) = single.find(|(_, field)| has_dollars && field.as_str() != CHARGED)?;
    let name = object.name();
    Some(format!(
        "compares the count `{name}.{field}` with dollars: use `{name}.{CHARGED}` for the amount, or \
         a plain number for the count"
    ))
}

/// The variable in the line's condition that only `count` sets, if the condition is in dollars.
fn count_in_dollars<'a>(job: &Job, line: &'a JobLine) -> Option<&'a Label> {
    let condition = line.condition.as_ref().filter(|it| it.text.contains('$'))?;
    let is_count = |name: &Label| {
        let mut setters = job.requests().filter(|it| it.variable.as_ref() == Some(name)).peekable();
        setters.peek().is_some()
            && setters.all(|it| {
                matches!(
                    it.command,
                    ClientCommand::Provider { operation: ProviderOperation::Count, .. }
                )
            })
    };
    let mut terms = condition.left.terms.iter().chain(&condition.right.terms);
    terms.find_map(|(_, term)| match term {
        Term::Variable(name) if is_count(name) => Some(name),
        _ => None,
    })
}
