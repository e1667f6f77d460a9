//! Checks a report against the stored state, and against books that are kept from the log alone.
//!
//! The oracle writes the sentences that are true, and a report may contain no others.

use std::collections::{BTreeMap, BTreeSet};

use protocol::sim::World;
use protocol::trace::TraceKind;

use super::Page;
use crate::engine::running::Design;

/// Adds checks of the form `"sentence with {values}" if condition;`. A clause of a cause starts with `…`.
macro_rules! allow {
    ($checks:expr; $($sentence:literal if $is_true:expr;)+) => {
        $($checks.push(($sentence, $is_true.then(|| format!($sentence))));)+
    };
}

mod deposits;
mod transfers;

/// Each check's template, with its sentence if that is true.
type Checks = Vec<(&'static str, Option<String>)>;

/// Whether each check has confirmed a sentence.
#[derive(Default)]
pub(super) struct Coverage(BTreeMap<&'static str, bool>);

impl Coverage {
    pub(super) fn check(&mut self, page: &Page) {
        let (report, system) = (page.report(), page.run.system());
        let record = &system.record;
        assert!(!system.has_diverged, "{record}");
        let mut checks = match record.design {
            Design::Deposits { guard, has_keys } => deposits::checks(
                &page.driver.world(),
                record,
                &deposits::Spec::of(guard, has_keys),
                report.tone,
            ),
            Design::Transfers => transfers::checks(&page.driver.world(), record, report.tone),
        };
        allow!(checks; "Watch the diagram: this run injects its own faults" if page.player.is_replaying(););
        for gap in &system.view().gaps {
            let label = &gap.label;
            allow!(checks; "Coming up: {label}" if page.player.is_pending(&gap.press););
        }
        // The templates put a negative balance's sign after the `$`.
        let text = [report.headline.clone(), report.text(), report.details()]
            .join(" ")
            .replace("-$", "$-");
        let unconfirmed = self.confirm(&checks, &text);
        assert!(unconfirmed.is_empty(), "false or unchecked in {record}: {unconfirmed:?}");
    }

    /// Returns the sentences that no check confirms.
    fn confirm<'a>(&mut self, checks: &Checks, text: &'a str) -> BTreeSet<&'a str> {
        let mut sentences: BTreeSet<_> =
            text.trim().split_terminator(['.', '?']).map(str::trim).collect();
        for chain in sentences.clone() {
            // A cause is true if each of its clauses is.
            let check_of = |clause: &String| {
                checks.iter().find(|(_, it)| it.as_deref() == Some(&format!("…{clause}")))
            };
            if let Some(all) = clauses(chain).iter().map(check_of).collect::<Option<Vec<_>>>() {
                self.0.extend(all.into_iter().map(|(template, _)| (*template, true)));
                sentences.remove(chain);
            }
        }
        for (template, sentence) in checks {
            *self.0.entry(template).or_default() |=
                sentence.as_deref().is_some_and(|it| sentences.remove(it));
        }
        sentences
    }

    pub(super) fn unused(&self) -> Vec<&'static str> {
        self.0.iter().filter(|(_, is_used)| !**is_used).map(|(template, _)| *template).collect()
    }
}

/// The parts of a cause, each as it would stand alone in the middle of a sentence.
fn clauses(chain: &str) -> Vec<String> {
    let chain = chain.replace(", and ", ", ").replace("The ", "the ").replace("An ", "an ");
    let mut subject = "";
    let clauses = chain.split(", ").map(|clause| {
        let own = clause.strip_prefix("its ").map(|rest| format!("{subject}'s {rest}"));
        subject = clause.split(' ').next().unwrap();
        own.unwrap_or(clause.to_owned())
    });
    clauses.collect()
}

/// Whether the last object whose name starts with `name` to crash has yet to restart.
fn is_down(world: &World, name: &str) -> bool {
    let events = world.log().iter().filter(|event| event.node.name().starts_with(name));
    events.fold(false, |is_down, event| match event.kind {
        TraceKind::Crashed { .. } => true,
        TraceKind::Restarted { .. } => false,
        _ => is_down,
    })
}

#[test]
fn false_sentences_unchecked_sentences_and_unused_checks_are_all_found() {
    let (mut checks, mut coverage) = (Checks::new(), Coverage::default());
    for client in ["A", "B"] {
        allow!(checks; "{client} wrote" if client == "A"; "{client} read" if true;);
    }
    let unconfirmed = coverage.confirm(&checks, "A wrote. B wrote. B won.");
    assert_eq!(unconfirmed, ["B won", "B wrote"].into());
    assert_eq!(coverage.unused(), ["{client} read"]);
}
