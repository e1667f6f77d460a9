//! Says how a script's run has ended, and what the simulator has found by changing it.

use protocol::ids::ObjectKind;
use protocol::provider::{CHARGE, CHARGES};
use protocol::trace::TraceKind;
use protocol::trace::field::{FieldValue, record_field};
use script::Script;

use super::ablation::Ablation;
use super::rules::{Baseline, without_assertions};
use super::{Advice, Outcome, simulate};
use crate::analysis::explain::caption;
use crate::analysis::explain::stake::purpose;
use crate::playback::verdict::Finding;
use crate::playback::{Playback, Tone};
use crate::wording::capitalize;

const NO_FIX: &str = "None of the fixes that the simulator tried removes this damage.";
const TRY_A_JOB: &str = "To try your own, write the clients' code as a job.";
const NO_PURPOSE: &str =
    "This script doesn't say what a right result is, so a wrong one can go unnoticed.";

/// What a variant's run shows, with the changes that were tried on it. `None` if there is nothing to
/// say. Awaits `between_runs` before each simulation, so that a long script cannot freeze a page.
pub async fn advice(
    script: &Script,
    variant: &str,
    between_runs: impl AsyncFn(),
) -> Option<Advice> {
    between_runs().await;
    let has_purpose = !purpose(script, variant).is_empty();
    let has_accounts = script.declarations.of_kind(ObjectKind::Account).next().is_some();
    let named = script.named_invariants(variant);
    let has_jobs = script.has_jobs(variant);
    let script = without_assertions(script, variant);
    let baseline = Baseline { log: simulate(&script)?.checking(&named), script };
    let log = &baseline.log;
    let mut advice = Advice::default();
    let mut sentences = Vec::new();
    let tone = outcome(log).tone;
    if has_jobs {
        // A job's fix is another job, which only the search can judge.
        sentences.extend(explanation(log).filter(|_| tone != Tone::Protection));
    } else if tone == Tone::Protection {
        between_runs().await;
        advice.offers.extend(baseline.reverse());
        let question = "A safeguard has stopped a request. What would happen without it?";
        sentences.extend((!advice.offers.is_empty()).then(|| question.to_owned()));
    } else {
        sentences.extend(explanation(log));
        if tone == Tone::Harm {
            sentences.extend(Ablation::of(&baseline.script, log, &between_runs).await.sentences());
        }
        (advice.offers, advice.recipe) = baseline.fixes(&between_runs).await;
        sentences.extend(match advice.offers.is_empty() {
            false => Some("Replay this run with a fix:".to_owned()),
            // A job can't run a transaction.
            true if tone == Tone::Harm => match has_accounts {
                true => Some(NO_FIX.to_owned()),
                false => Some(format!("{NO_FIX} {TRY_A_JOB}")),
            },
            true => None,
        });
    }
    if !has_purpose && tone != Tone::Harm {
        advice.rule = example_rule(log);
        sentences.splice(0..0, advice.rule.is_some().then(|| NO_PURPOSE.to_owned()));
    }
    advice.text = sentences.join(" ");
    (!sentences.is_empty()).then_some(advice)
}

/// Why the run's outcome is bad, unless the last step's caption says so.
fn explanation(log: &Playback) -> Option<String> {
    let Some(finding) = worst(log) else {
        return Some(
            "A client updated a value again after a lost response, without an idempotency key. If \
             that was a retry, its update has counted twice."
                .to_owned(),
        );
    };
    let text = (finding.index < log.latest_step_start(log.len()))
        .then(|| caption::of_finding(log, log.names(), finding));
    let rules =
        log.keeps_stated_rules(log.len()).then(|| "The script's own rules hold.".to_owned());
    text.into_iter().chain(rules).reduce(|text, rules| format!("{text} {rules}"))
}

/// A rule about the value that the steps changed last, for the user to edit.
fn example_rule(log: &Playback) -> Option<String> {
    let is_harmless = |index: &usize| log.damage_at(*index).iter().any(|it| it.0.is_harmless());
    let indexes = log.steps().first()?.start..log.len();
    let mut events = indexes.rev().filter(|it| !is_harmless(it)).map(|index| log.at(index));
    let (object, key) = events.find_map(|event| match &event.kind {
        TraceKind::WriteApplied { key, .. } | TraceKind::OperationApplied { key, .. } => {
            Some((&event.node, key.as_str()))
        }
        TraceKind::EffectPerformed { action, .. } => {
            Some((&event.node, if action.as_str() == CHARGE { CHARGES } else { action.as_str() }))
        }
        TraceKind::HoldCommitted { .. } => Some((&event.node, "balance")),
        _ => None,
    })?;
    let mut records =
        log.events().filter(|it| it.node == *object).filter_map(|it| it.record.as_ref());
    let value = match record_field(records.next_back()?, key) {
        FieldValue::Number(value) => log.names().literal_value(key, value),
        other => other.to_string(),
    };
    Some(format!("rule \"The result is right\" {}.{key} = {value} at end", object.name()))
}

/// The finding that decides a run. A harmless one yields to a possible duplicate.
pub(super) fn worst(log: &Playback) -> Option<&Finding> {
    let headline = log.verdict_on(0..log.len()).headline();
    headline.filter(|it| !(it.is_harmless() && log.has_possible_retry()))
}

/// How a run has ended. The tone of a run without damage is `Protection`.
pub fn outcome(log: &Playback) -> Outcome {
    let (tone, text) = match worst(log) {
        Some(finding) => {
            let mut labels = log.damage_at(finding.index).into_iter();
            let own = labels.find(|(other, _)| other.node == finding.node);
            let label = own.map(|(_, shown)| shown.label).unwrap_or_default();
            let starts_with_client =
                finding.write().is_some_and(|it| !it.lost.is_empty() && !it.is_harmless());
            let tone = if finding.is_ambiguous() { Tone::Warning } else { Tone::Harm };
            (tone, if starts_with_client { label } else { capitalize(&label) })
        }
        None if log.keeps_stated_rules(log.len()) => {
            (Tone::Protection, "The script's rules hold".to_owned())
        }
        None if log.has_possible_retry() => (Tone::Warning, "Possible duplicate".to_owned()),
        None => (Tone::Protection, "No damage in this run".to_owned()),
    };
    Outcome { tone, text }
}
