//! Checks that a design doesn't look good because its run is kinder: it meets the same faults as the
//! designs beside it, and an object that plays a database has no safeguard that the database lacks.

use std::collections::{BTreeMap, BTreeSet};

use lessons::lesson::Attempts;
use protocol::ids::{Label, NodeId, ObjectKind};
use protocol::rules::RuleValue;
use protocol::trace::{TraceEvent, TraceKind, Verb};
use script::parse;

use super::exemptions::{self, assert_exempt};
use super::run::{Story, attempts, lessons};
use crate::testing::test_logs::COURSE;

/// The names under which a resource plays a SQL database, where each row has its own token.
const DATABASES: [&str; 2] = ["PostgreSQL", "the database"];

/// A node's part in a story, whichever kind of object plays it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Role {
    /// A client, or a transaction's coordinator.
    Driver,
    Lock,
    Store,
}

impl Role {
    fn of(node: &NodeId) -> Self {
        match node.object_kind() {
            None | Some(ObjectKind::Transaction) => Self::Driver,
            Some(
                ObjectKind::Resource
                | ObjectKind::Shard
                | ObjectKind::Account
                | ObjectKind::Provider,
            ) => Self::Store,
            Some(_) => Self::Lock,
        }
    }
}

#[derive(Debug, PartialEq)]
enum Fault {
    /// A crash or a pause.
    Stop(Role),
    /// A stop before the step's first request, which has nothing to interrupt.
    EarlyStop(Role),
    LostResponse,
    ClockJump,
}

/// What a run is up against.
#[derive(Default)]
struct Conditions {
    faults: Vec<Fault>,
    /// The clients that write each key after the setup, ordered by their first writes.
    writers: BTreeMap<Label, Vec<NodeId>>,
    /// The objects that get requests.
    objects: BTreeSet<NodeId>,
    rules: BTreeMap<NodeId, Vec<(String, RuleValue)>>,
    /// The keys that each resource has stored.
    rows: BTreeMap<NodeId, BTreeSet<Label>>,
}

impl Conditions {
    fn of(story: &Story) -> Self {
        let (mut found, mut is_setup, mut is_early) = (Self::default(), true, false);
        let log = story.run_to_end().log();
        // Such a client has no later gap to stop in.
        let sends_once = |client: &NodeId| {
            let own = log
                .events()
                .skip_while(|it| it.kind.step().is_none())
                .filter(|it| it.node == *client);
            own.filter(|it| matches!(it.kind, TraceKind::RequestSent { .. })).count() == 1
        };
        for TraceEvent { node, kind, .. } in log.events() {
            if kind.step().is_some() {
                (is_setup, is_early) = (false, true);
            }
            match kind {
                TraceKind::RequestSent { to, operation, params, .. } => {
                    is_early = false;
                    found.objects.insert(to.clone());
                    if let Some(key) = params.key.clone()
                        && operation == Verb::Write
                        && !is_setup
                    {
                        let writers = found.writers.entry(key).or_default();
                        writers.extend((!writers.contains(node)).then(|| node.clone()));
                    }
                }
                TraceKind::Crashed { .. } | TraceKind::ClientPaused => {
                    let stop =
                        if is_early && !sends_once(node) { Fault::EarlyStop } else { Fault::Stop };
                    found.faults.push(stop(Role::of(node)));
                }
                TraceKind::ReplyDropped { .. } => found.faults.push(Fault::LostResponse),
                TraceKind::ClockSet { .. } => found.faults.push(Fault::ClockJump),
                TraceKind::RulesChanged { rules, .. } => {
                    found.rules.insert(node.clone(), rules.clone());
                }
                TraceKind::WriteApplied { key, .. } => {
                    found.rows.entry(node.clone()).or_default().insert(key.clone());
                }
                _ => {}
            }
        }
        found
    }

    fn first_difference(&self, other: &Self) -> Option<&'static str> {
        let mut shared = self.objects.intersection(&other.objects);
        let differences = [
            ("faults", self.faults != other.faults),
            (
                "order",
                self.writers.iter().any(|(key, order)| other.writers.get(key) != Some(order)),
            ),
            ("rules", shared.any(|object| self.rules.get(object) != other.rules.get(object))),
        ];
        differences.into_iter().find_map(|(name, differs)| differs.then_some(name))
    }

    fn stopped_roles(&self) -> BTreeSet<Role> {
        let role = |fault: &Fault| match fault {
            Fault::Stop(role) | Fault::EarlyStop(role) => Some(*role),
            Fault::LostResponse | Fault::ClockJump => None,
        };
        self.faults.iter().filter_map(role).collect()
    }

    fn shares_a_fence_between_rows(&self, resource: &NodeId) -> bool {
        let shared = ("fence_per_lease".to_owned(), RuleValue::Switch(true));
        self.rules.get(resource).is_none_or(|rules| rules.contains(&shared))
            && self.rows.get(resource).is_some_and(|rows| rows.len() > 1)
    }
}

/// Reports each scripted right answer whose conditions no wrong answer has. An editor needs no such
/// check, because one search attacks all of its answers.
fn favored_answers(attempts: &[Story]) -> Vec<String> {
    let steps = COURSE.lessons.iter().flat_map(|lesson| &lesson.steps);
    let mut found = Vec::new();
    let has_editor = |id: &str| COURSE.lessons.iter().any(|lesson| lesson.editor(id).is_some());
    let repairs = steps.flat_map(|step| &step.predictions).filter(|it| it.is_repair());
    for question in repairs.filter(|it| !has_editor(&it.id)) {
        let runs = question.options.iter().enumerate().filter_map(|(index, option)| {
            let variant = Attempts::variant(&question.id, index);
            let story = attempts.iter().find(|story| story.variant == variant)?;
            Some((option.right, Conditions::of(story)))
        });
        let (right, wrong): (Vec<_>, Vec<_>) = runs.partition(|(is_right, _)| *is_right);
        let Some((_, right)) = right.first() else { continue };
        let differences: Option<BTreeSet<_>> =
            wrong.iter().map(|(_, wrong)| right.first_difference(wrong)).collect();
        found.extend(differences.map(|it| format!("{}: differs in {it:?}", question.id)));
    }
    found
}

/// Reports each variant that stops nodes, but none in a role that its lesson's first variant stops.
fn favored_variants(stories: &[Story]) -> Vec<String> {
    let mut found = Vec::new();
    for variants in stories.chunk_by(|a, b| a.slug == b.slug) {
        let first = Conditions::of(&variants[0]).stopped_roles();
        for story in &variants[1..] {
            let own = Conditions::of(story).stopped_roles();
            if !first.is_empty() && !own.is_empty() && own.is_disjoint(&first) {
                found.push(format!("{}: stops {own:?} instead of {first:?}", story.name()));
            }
        }
    }
    found
}

fn kinder_databases(stories: &[Story]) -> Vec<String> {
    let is_kinder = |story: &&Story| {
        let names = story.lesson.focus.iter().flat_map(|step| &step.names);
        let mut databases = names.filter(|(_, name)| DATABASES.contains(&name.as_str()));
        databases.any(|(node, _)| Conditions::of(story).shares_a_fence_between_rows(node))
    };
    stories.iter().filter(is_kinder).map(Story::name).collect()
}

#[test]
fn a_right_answer_meets_the_conditions_of_a_wrong_one() {
    assert_eq!(favored_answers(&Vec::from_iter(attempts())), [""; 0]);
}

#[test]
fn the_variants_of_a_lesson_stop_the_same_role() {
    assert_exempt(favored_variants(&Vec::from_iter(lessons())), exemptions::COMPARISONS);
}

#[test]
fn no_database_shares_a_fence_between_rows() {
    assert_eq!(kinder_databases(&Vec::from_iter(lessons().chain(attempts()))), [""; 0]);
}

/// The stories of one lesson, with an edit to their script.
fn planted(stories: impl Iterator<Item = Story>, slug: &str, old: &str, new: &str) -> Vec<Story> {
    let plant = |mut story: Story| {
        let text = story.script.to_string();
        assert!(text.contains(old), "{old}");
        story.script = parse(&text.replace(old, new)).unwrap();
        story
    };
    stories.filter(|story| story.slug == slug).map(plant).collect()
}

#[test]
fn a_crash_before_the_transfer_is_found() {
    let mut stories = Vec::from_iter(attempts().filter(|it| it.variant != "half-transfer-4"));
    let early = stories.iter_mut().find(|story| story.variant == "bob-down").unwrap();
    let text = early.script.to_string().replace("half-transfer-4", "unused");
    early.script = parse(&text.replace("bob-down", "half-transfer-4")).unwrap();
    early.variant = "half-transfer-4".to_owned();
    assert_eq!(favored_answers(&stories), [r#"half-transfer: differs in {"faults"}"#]);
}

#[test]
fn a_saga_that_keeps_its_driver_is_found() {
    let crash = "crash payee at now";
    let stories = planted(lessons(), "the-coordinator-dies", "pause App", crash);
    let expected = "the-coordinator-dies saga: stops {Store} instead of {Driver}";
    assert_eq!(favored_variants(&stories), [expected]);
}

#[test]
fn a_planted_order_rule_or_shared_fence_is_found() {
    let plant = |old, new| planted(attempts(), "before-the-first-write", old, new);
    let stale = "  A write ledger balance=A.balance-60 token=1";
    let newer_first = format!("  [token-row-3] B write ledger balance=70 token=2\n{stale}");
    assert_eq!(
        favored_answers(&plant(stale, &newer_first)),
        [r#"token-row: differs in {"order"}"#]
    );

    let start = "  A lock redis";
    let stricter = format!("  [token-row-3] rules ledger check_version=on\n{start}");
    assert_eq!(favored_answers(&plant(start, &stricter)), [r#"token-row: differs in {"rules"}"#]);

    let end = "  [token-row-2] expect ledger.balance";
    let shared = format!("  rules ledger fence_per_lease=on\n{end}");
    assert_eq!(kinder_databases(&plant(end, &shared)), ["before-the-first-write token-row-2"]);
}
