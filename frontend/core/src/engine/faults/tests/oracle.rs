//! Compares what the page says after chains of faults with books that the test keeps itself.

use std::collections::BTreeMap;

use lessons::lesson::{Lesson, StepFocus};
use protocol::ids::{NodeId, ObjectKind};
use protocol::invariant::Invariant;
use protocol::rules::{Preset, RuleValue};
use protocol::sim::World;
use protocol::trace::{TraceEvent, TraceKind};
use script::Script;
use test_support::sweep;

use super::books::{Books, stores_money};
use super::captions;
use super::outcomes::is_transfer;
use super::run::{Run, Screen};
use crate::diagram::layout::grid::tests::all_rows;
use crate::engine::faults::Experiment;
use crate::playback::Tone;
use crate::testing::test_logs::{COURSE, random, scenarios_on_both_times};

const CHAIN_LENGTH: usize = 6;
const CHAINS_PER_SCENARIO: u64 = 24;
const CHAINS_PER_VARIANT: u64 = 10;
/// Random chains rarely make a transfer lose money, so these begin with entries that do. Each has a
/// lesson, a variant, a number of steps and the entries' titles.
const DIRECTED: [(&str, &str, usize, &[&str]); 2] = [
    ("overdraft-by-two-honest-votes", "typed", 2, &["Partition Carol", "Heal"]),
    ("overdraft-by-two-honest-votes", "unread", 2, &["Partition Carol", "Heal"]),
];

/// Where a chain starts.
struct Start<'a> {
    name: String,
    script: &'a Script,
    variant: &'a str,
    lesson: &'a Lesson,
    n_steps: usize,
}

/// The problems by kind, and how often the chains met each case.
#[derive(Default)]
struct Report {
    problems: BTreeMap<String, Vec<String>>,
    cases: BTreeMap<&'static str, usize>,
}

/// One entry that has run.
struct Turn<'a> {
    entry: &'a Experiment,
    screen: &'a Screen,
    world: &'a World,
    books: &'a Books,
    before: &'a Totals,
    problems: Vec<&'static str>,
    cases: Vec<&'static str>,
}

/// The books before an entry.
struct Totals {
    ledgers: BTreeMap<NodeId, i64>,
    erased_duplicates: i64,
    restored: i64,
    accounts: i64,
    n_unbalanced: usize,
    n_blind_writes: usize,
    n_violations: usize,
}

impl Totals {
    fn of(run: &Run) -> Self {
        let world = run.driver.world();
        let books = Books::of(world.log());
        let surplus = |ledger: &NodeId| (ledger.clone(), books.surplus_at(ledger, &world));
        Self {
            ledgers: books.ledgers.keys().map(surplus).filter(|(_, sum)| *sum != 0).collect(),
            erased_duplicates: books.erased_duplicates,
            restored: books.restored,
            accounts: books.surplus_in_accounts(&world),
            n_unbalanced: books.unbalanced_transfers().len(),
            n_blind_writes: books.n_blind_writes,
            n_violations: run.log.violations().len(),
        }
    }
}

/// The money that a label calls created, or lost if negative.
fn claimed_surplus(label: &str) -> Option<i64> {
    let amount: i64 = label.split_once('$')?.1.split(' ').next()?.parse().ok()?;
    let says = |phrases: &[&str]| phrases.iter().any(|phrase| label.contains(phrase));
    if says(&["debit is lost", "never debited", "created", "+$"]) {
        return Some(amount);
    }
    says(&["lost", "never credited", "-$"]).then_some(-amount)
}

impl Turn<'_> {
    fn require(&mut self, condition: bool, problem: &'static str) {
        self.problems.extend((!condition).then_some(problem));
    }

    fn check_ledger(&mut self, ledger: &NodeId, expected: i64) {
        let (snapshot, caption) = (&self.screen.snapshot, &self.screen.caption);
        if snapshot.object(ledger).is_none() || snapshot.emphasis.upcoming.contains(ledger) {
            return;
        }
        let surplus = self.books.surplus_at(ledger, self.world);
        // Erasing the second copy of a deposit loses nothing.
        let erased = self.books.erased_duplicates - self.before.erased_duplicates;
        // A lost deposit that comes back reduces the earlier damage, not the new one.
        let restored = self.books.restored - self.before.restored;
        let change = surplus + erased - restored - self.before.ledgers.get(ledger).unwrap_or(&0);
        let shown = snapshot.emphasis.consequence(ledger);
        let is_red = shown.is_some_and(|shown| shown.tone == Tone::Harm || shown.lost.is_some());
        let claim = shown.and_then(|shown| claimed_surplus(&shown.label));
        let is_violated = |invariant| self.screen.violated.contains(&invariant);
        let has_lost_update = is_violated(Invariant::NoLostUpdate);
        let has_duplicate = is_violated(Invariant::OneEffectPerWriteId);
        if change != 0 {
            self.cases.push("a ledger is damaged");
            self.require(is_red && claim == Some(change), "the label misstates the damage");
            self.require(has_lost_update || has_duplicate, "the invariants deny the damage");
            let states_balance = match surplus {
                0 => caption.contains("cancel out"),
                _ if expected < 0 => caption.contains(&format!("should be -${}", -expected)),
                _ => caption.contains(&format!("should be ${expected}")),
            };
            self.require(states_balance, "the caption misstates the damage");
            return;
        }
        self.require(!is_red, "a ledger that the fault did not damage is red");
        self.require(!has_lost_update, "an update that was not lost is called lost");
        if surplus == 0 {
            self.cases.push("a ledger is correct");
            let is_silent = claim.is_none() && !caption.contains("should be");
            return self.require(is_silent, "a correct balance is called wrong");
        }
        self.cases.push("a ledger was damaged earlier");
        let verb = if surplus < 0 { "went missing" } else { "was created" };
        let earlier = format!("${} {verb} earlier", surplus.abs());
        self.require(self.screen.text().contains(&earlier), "earlier damage is not marked");
    }

    fn check_accounts(&mut self) {
        let snapshot = &self.screen.snapshot;
        let Some(money) = snapshot.money() else { return };
        let surplus = self.books.surplus_in_accounts(self.world);
        self.require(money.surplus() == surplus, "the stake misstates the total");
        if surplus != 0 && surplus == self.before.accounts && money.pending == 0 {
            let is_new = self.books.unbalanced_transfers().len() > self.before.n_unbalanced;
            self.cases.push("accounts were damaged earlier");
            self.require(money.is_earlier || is_new, "an earlier loss is not marked");
        }
        let unbalanced = self.books.unbalanced_transfers();
        let is_new = unbalanced.len() > self.before.n_unbalanced;
        self.cases.extend(is_new.then_some("a transfer loses or creates money"));
        let is_violated = self.screen.violated.contains(&Invariant::MoneyConserved);
        self.require(is_violated == is_new, "money conserved disagrees with the books");
        let red = snapshot.emphasis.consequences.iter().filter(|shown| {
            shown.tone == Tone::Harm && shown.node.object_kind() == Some(ObjectKind::Account)
        });
        // A script's own rule takes the place of the amount.
        let has_rule = red.clone().any(|shown| shown.label.starts_with("rule broken"));
        let claims: Vec<_> = red.filter_map(|shown| claimed_surplus(&shown.label)).collect();
        let is_true = |claim: &i64| unbalanced.values().any(|sum| sum == claim);
        let are_true = claims.iter().all(is_true) && (claims.is_empty() != is_new || has_rule);
        self.require(are_true, "an account's label misstates the damage");
    }

    /// The damage that `step` names stays in view. Returns the caption without that damage.
    fn check_lesson_damage(&mut self, step: Option<&StepFocus>) -> String {
        let (text, caption) = (self.screen.text(), &self.screen.caption);
        // The books check the amount of a duplicate in a ledger.
        let is_counted = |(node, label): &&(NodeId, String)| {
            self.books.ledgers.contains_key(node) && label.ends_with("twice")
        };
        let labels = step
            .into_iter()
            .flat_map(|it| &it.damage)
            .filter(|it| !is_counted(it))
            .map(|it| it.1.as_str());
        let hidden: Vec<_> =
            labels.filter(|it| !text.contains(&format!("earlier: {it}"))).collect();
        let rest = caption.strip_suffix(&format!(" Earlier damage: {}.", hidden.join(", ")));
        self.require(hidden.is_empty() || rest.is_some(), "the lesson's damage is forgotten");
        rest.unwrap_or(caption).to_owned()
    }

    /// The caption is about the entry, and not about its setup or an earlier fault.
    fn check_subject(&mut self, run: &Run) {
        let (title, caption) = (&self.entry.title, &self.screen.caption);
        let is_new = run.log.violations().len() > self.before.n_violations;
        let is_red = self.screen.snapshot.emphasis.has_harm() || !self.screen.violated.is_empty();
        self.require(is_new || !is_red, "an earlier violation looks new");
        let may_be_rejected = ["stale token", "Lose a", "Resume", "Try to", "votes no", "Deliver"];
        // A job runs "until it is done, or has to wait for a lock".
        let last = self.world.log().iter().rfind(|event| event.node.object_kind().is_some());
        let waits_for_lock = title.starts_with("Run the rest")
            && last.is_some_and(|event| matches!(event.kind, TraceKind::LockRefused { .. }))
            && caption.contains("lock request is rejected");
        if !waits_for_lock && !may_be_rejected.iter().any(|words| title.contains(words)) {
            let is_rejection = caption.contains("is rejected") || caption.contains("votes no");
            self.require(!is_rejection, "an incidental rejection is the headline");
        }
        let crashed = self.world.log().iter().rfind(|event| event.kind.tag() == "crashed");
        if let Some(crashed) = crashed.filter(|_| title.starts_with("Crash")) {
            let name = self.screen.snapshot.emphasis.names.phrase(&crashed.node);
            let is_named = caption.to_lowercase().contains(&name.to_lowercase());
            self.require(is_named, "the caption leaves out the crash");
        }
        let is_election = |event: &&TraceEvent| matches!(event.kind, TraceKind::ElectionStored { version, since, .. } if version == since);
        let rows = all_rows(&run.log, &run.log.snapshot_at(run.log.len()));
        let n_elected = rows.iter().filter(|row| row.text.contains("elected")).count();
        self.require(
            n_elected == run.log.events().filter(is_election).count(),
            "a renewal is called an election",
        );
    }
}

/// Whether the rules, the clients and the storage are those with which no money can be lost.
fn is_protected(run: &Run) -> bool {
    let state = run.log.snapshot_at(run.log.len());
    let is_repaired = state.objects.iter().all(|object| {
        protocol::object::rules(object.kind, Preset::Repaired).iter().all(|(rule, value)| {
            // The sandbox's ledgers need neither: their clients read after they claim or write.
            let is_enough = *rule == "fence_reads"
                || object.host.rule(rule) == Some(&RuleValue::Choice("at_least".to_owned()));
            is_enough || object.host.rule(rule) == Some(value)
        })
    });
    // These leaders derive their tokens wrongly, which is what their lesson is about.
    let has_wrong_tokens = matches!(run.runner.variant(), "transitions" | "newest");
    let is_beyond_rules = run.log.events().any(|event| match event.kind {
        TraceKind::Crashed { storage: Some(_), .. } => stores_money(&event.node),
        // A heuristic decision, and a timeout in three-phase commit, which assumes no partitions.
        TraceKind::HoldResolved { .. } | TraceKind::DecidedAlone { .. } => true,
        // No rule can recognize the retry of a write that has no idempotency key.
        TraceKind::ReplyDropped { .. } => run.log.events().any(|write| {
            write.request == event.request
                && matches!(write.kind, TraceKind::WriteApplied { write_id: None, .. })
        }),
        _ => false,
    });
    is_repaired && !has_wrong_tokens && !is_beyond_rules
}

impl Report {
    fn run_chain(&mut self, start: &Start<'_>, first_titles: &[&str], seed: u64) {
        let mut run = Run::at(start.script, start.variant, start.n_steps, seed);
        let step = start.script.steps_of(start.variant).take(start.n_steps).last();
        let step = step.map(|step| step.id.as_str());
        let (next, mut place) = (random(seed), format!("{} (seed {seed})", start.name));
        for position in 0..CHAIN_LENGTH {
            let entries = run.entries(start.lesson, step);
            let titled =
                |title| entries.iter().find(|entry| entry.title.starts_with(title)).expect(title);
            let sampled = entries.get(next() as usize % entries.len().max(1));
            let Some(entry) = first_titles.get(position).copied().map(titled).or(sampled) else {
                return;
            };
            place += &format!(" > {}", entry.title);
            let (mut before, start_index) = (Totals::of(&run), run.log.len());
            *self.cases.entry("an entry runs").or_default() += 1;
            if let Err(problem) = run.try_entry(entry) {
                let kind = problem.rsplit(": ").next().unwrap().to_owned();
                self.problems.entry(kind).or_default().push(place.clone());
            }
            let Some(screen) = run.screen(start.lesson, step) else { return };
            let (world, after) = (run.driver.world(), Totals::of(&run));
            // A new transfer's setup can let older ones finish. What those lose is earlier damage.
            if let Some(index) =
                (start_index..run.log.len()).rfind(|at| is_transfer(&world.log()[*at]))
            {
                before.n_unbalanced = Books::of(&world.log()[..index]).unbalanced_transfers().len();
            }
            let (books, before) = (&Books::of(world.log()), &before);
            let (problems, cases) = (Vec::new(), Vec::new());
            let mut turn =
                Turn { entry, screen: &screen, world: &world, books, before, problems, cases };
            turn.require(after.n_blind_writes == before.n_blind_writes, "a write follows no read");
            for (ledger, expected) in &books.ledgers {
                turn.check_ledger(ledger, *expected);
            }
            turn.check_accounts();
            turn.check_subject(&run);
            if is_protected(&run) {
                turn.cases.push("the rules are repaired");
                let is_kept = (after.ledgers, after.accounts) == (BTreeMap::new(), 0);
                turn.require(is_kept, "repaired rules lose or create money");
            }
            let caption =
                turn.check_lesson_damage(start.lesson.focus_at(start.variant, start.n_steps));
            let claims = captions::problems(&caption, &world, books, start_index);
            for problem in turn.problems.into_iter().map(str::to_owned).chain(claims) {
                let example = format!("{place}\n      {}", screen.text());
                self.problems.entry(problem).or_default().push(example);
            }
            turn.cases.into_iter().for_each(|case| *self.cases.entry(case).or_default() += 1);
        }
    }
}

#[test]
fn sweep_every_verdict_agrees_with_the_books() {
    let (mut report, next) = (Report::default(), random(81));
    for script in scenarios_on_both_times() {
        let (name, n_steps) = (format!("{:?}", script.title), script.steps.len());
        let start =
            Start { name, script: &script, variant: "", lesson: &Lesson::default(), n_steps };
        sweep::cases(0..CHAINS_PER_SCENARIO).for_each(|_| report.run_chain(&start, &[], next()));
    }
    for lesson in sweep::cases(COURSE.lessons.iter()) {
        let script = lesson.parse_script().unwrap();
        for variant in script.variants.iter().map(|variant| variant.id.as_str()) {
            let (slug, n_all) = (&lesson.entry.slug, script.steps_of(variant).count());
            let after = |n_steps| {
                let name = format!("{slug} {variant} after {n_steps} steps");
                Start { name, script: &script, variant, lesson, n_steps }
            };
            for chain in 0..CHAINS_PER_VARIANT {
                // A lesson's damage is usually in its last step.
                let n_steps = if chain == 0 { n_all } else { next() as usize % (n_all + 1) };
                report.run_chain(&after(n_steps), &[], next());
            }
            for (.., n_steps, titles) in
                DIRECTED.iter().filter(|one| one.0 == slug && one.1 == variant)
            {
                report.run_chain(&after(*n_steps), titles, next());
            }
        }
    }
    let problems = report.problems.iter().map(|(kind, examples)| {
        let shortest = examples.iter().min_by_key(|example| example.matches(" > ").count());
        format!("{} × {kind}\n    {}\n", examples.len(), shortest.unwrap())
    });
    assert!(report.problems.is_empty(), "{:?}\n{}", report.cases, problems.collect::<String>());
    // The chains must reach every case, or the checks above prove nothing.
    if sweep::is_full() {
        assert_eq!(report.cases.len(), 7, "{:?}", report.cases);
        assert!(report.cases["a transfer loses or creates money"] >= DIRECTED.len());
    }
}
