//! Checks that each stop of a built-in plan tells one story, across its screens and its what-ifs, and
//! that its votes are open questions.

use std::collections::{BTreeMap, BTreeSet};

use lessons::lesson::{Comparison, Lesson, Picture, Prediction, RunEnd, StepFocus};
use lessons::plan::Plan;
use protocol::trace::{TraceEvent, TraceKind, sender_of};

use super::talks::{amounts, cards};
use crate::analysis::explain::stake::result_tone;
use crate::diagram::layout::grid::{Grid, View};
use crate::diagram::map::MapState;
use crate::playback::Tone;
use crate::testing::test_logs::{COURSE, ScriptedLesson, scripted_talks};

struct Stop {
    lesson: &'static Lesson,
    /// Its parts, and then its what-ifs.
    runs: Vec<ScriptedLesson>,
}

fn version(slug: &str) -> Option<&'static Lesson> {
    COURSE.short_versions.iter().find(|lesson| lesson.entry.slug == slug)
}

fn slugs(plan: &Plan) -> impl Iterator<Item = &str> {
    plan.stops.iter().filter_map(|stop| stop.lesson.as_deref())
}

/// The stops that are lessons. Each code review is a story of its own.
fn stops() -> Vec<Stop> {
    let mut runs = scripted_talks();
    let slugs = BTreeSet::from_iter(COURSE.plans.iter().flat_map(slugs));
    let stories = slugs.into_iter().filter_map(version).filter(|it| !it.focus[0].is_review);
    let stop = |lesson: &'static Lesson| {
        let is_own =
            |run: &mut ScriptedLesson| run.name.split(' ').next() == Some(&lesson.entry.slug);
        Stop { lesson, runs: runs.extract_if(.., is_own).collect() }
    };
    let stops: Vec<_> = stories.map(stop).collect();
    assert_eq!(stops.len(), 9);
    stops
}

impl Stop {
    fn run(&self, variant: &str) -> &ScriptedLesson {
        self.runs.iter().find(|run| run.steps[0].variant == variant).unwrap()
    }

    /// Fails unless `facts` gives each subject the same value in every run.
    fn assert_constant(&self, facts: impl Fn(&ScriptedLesson) -> Vec<(String, i64)>) {
        let mut known = BTreeMap::new();
        for run in &self.runs {
            for (subject, value) in facts(run) {
                let (first, place) = known.entry(subject.clone()).or_insert((value, &run.name));
                assert_eq!(value, *first, "{subject} in {} and in {place}", run.name);
            }
        }
    }

    /// Fails if two screens have the same two items in different orders.
    fn assert_ordered(&self, screens: impl Fn(&ScriptedLesson) -> Vec<Vec<String>>) {
        let mut before = BTreeSet::new();
        for run in &self.runs {
            for items in screens(run) {
                for (index, left) in items.iter().enumerate() {
                    for right in &items[index + 1..] {
                        let is_swapped = before.contains(&(right.clone(), left.clone()));
                        assert!(!is_swapped, "{left} and {right} swap places in {}", run.name);
                        before.insert((left.clone(), right.clone()));
                    }
                }
            }
        }
    }
}

fn lanes(run: &ScriptedLesson) -> Vec<Vec<String>> {
    let view = View { width: 820.0, height: 520.0, ..View::default() };
    let snapshots = run.snapshots().into_iter().filter(|it| it.emphasis.picture.is_none());
    let grids = snapshots.map(|snapshot| Grid::new(&run.log, &snapshot, view.clone()));
    grids.map(|grid| grid.columns.iter().map(|it| it.title.clone()).collect()).collect()
}

#[test]
fn every_screen_has_the_stops_clients_and_keeps_its_lanes_in_order() {
    for stop in stops() {
        stop.assert_ordered(lanes);
        let first = stop.runs[0].snapshots().remove(0);
        for run in stop.runs.iter().filter(|_| first.emphasis.picture.is_none()) {
            for snapshot in run.snapshots() {
                let is_drawn = |node| snapshot.clients.iter().any(|it| it.node == node);
                assert!(first.clients.iter().all(|it| is_drawn(it.node.clone())), "{}", run.name);
            }
        }
    }
}

#[test]
fn listings_keep_their_places() {
    for stop in stops() {
        let titles =
            |step| stop.lesson.listings_of(step).iter().map(|it| it.title.clone()).collect();
        let all: Vec<Vec<String>> =
            stop.runs.iter().flat_map(|run| &run.steps).map(titles).collect();
        stop.assert_ordered(|_| all.clone());
    }
}

#[test]
fn each_client_starts_every_run_with_the_same_token() {
    for stop in stops() {
        stop.assert_constant(|run| {
            let mut seen = BTreeSet::new();
            let grants = run.log.events().filter_map(|event| match &event.kind {
                TraceKind::LeaseGranted { holder, token, .. } => seen
                    .insert((event.node.clone(), holder.clone()))
                    .then(|| (format!("{holder}'s token"), token.get().cast_signed())),
                _ => None,
            });
            grants.filter(|_| run.steps.iter().any(|step| !step.hides_tokens)).collect()
        });
    }
}

/// Each client's amount, and each balance at the start.
fn money(run: &ScriptedLesson) -> Vec<(String, i64)> {
    let (mut facts, mut reads, mut stores) = (Vec::new(), BTreeMap::new(), BTreeSet::new());
    for event in run.log.events() {
        let client = event.request.as_ref().and_then(sender_of);
        match &event.kind {
            TraceKind::ValueRead { value: Some(value), .. } => {
                reads.insert((client, &event.node), *value);
                facts.extend(stores.insert(&event.node).then(|| ("a balance".to_owned(), *value)));
            }
            TraceKind::WriteApplied { value, .. } => {
                let read = reads.get(&(client.clone(), &event.node));
                facts.extend(read.map(|read| (format!("the amount of {client:?}"), value - read)));
            }
            TraceKind::AccountOpened { balance, .. } => {
                facts.push(("a balance".to_owned(), *balance))
            }
            TraceKind::Prepared { delta, .. } => {
                facts.push(("the transfer".to_owned(), delta.abs()))
            }
            _ => {}
        }
    }
    facts
}

#[test]
fn amounts_stay_the_same_unless_a_what_ifs_caption_states_another_balance() {
    for stop in stops() {
        stop.assert_constant(|run| {
            let what_if = stop.lesson.what_if(&run.steps[0].variant);
            let caption = what_if.and(run.steps[0].caption.as_deref()).unwrap_or_default();
            let is_premise = |(subject, value): &(String, i64)| {
                subject == "a balance" && amounts(caption).contains(&value.to_string().as_str())
            };
            money(run).into_iter().filter(|fact| !is_premise(fact)).collect()
        });
    }
}

/// The faults of the scenario that ends at `end`, and the clients in the order of their first writes.
fn conditions(stop: &Stop, end: &RunEnd) -> (Vec<&'static str>, Vec<String>) {
    let run = stop.run(&end.variant);
    let spans = run.log.steps();
    let start = spans[StepFocus::scenario_start(&run.steps, end.step - 1)].start;
    let events = || run.log.slice(start..spans.get(end.step).map_or(run.log.len(), |it| it.start));
    let faults = events().map(|event| event.kind.tag());
    let mut faults: Vec<_> =
        faults.filter(|tag| ["client_paused", "crashed", "reply_dropped"].contains(tag)).collect();
    // A crash of one node is a crash of each object on it.
    faults.dedup();
    let mut writers = Vec::new();
    for TraceEvent { node, kind, .. } in events() {
        let is_write = matches!(kind, TraceKind::RequestSent { operation, .. } if ["write", "apply", "run"].contains(&operation.as_str()));
        writers
            .extend((is_write && !writers.contains(&node.to_string())).then(|| node.to_string()));
    }
    (faults, writers)
}

#[test]
fn a_comparisons_halves_meet_the_same_faults_in_the_same_order_and_end_on_the_latest_result() {
    for stop in stops() {
        let slug = &stop.lesson.entry.slug;
        let Comparison::Steps([left, right]) = &stop.lesson.takeaway.as_ref().unwrap().runs else {
            continue;
        };
        assert_eq!(conditions(&stop, left), conditions(&stop, right), "{slug}");
        let latest = stop.lesson.focus.iter().rev().find_map(|step| step.result.as_ref());
        let shown = stop.lesson.focus_at(&right.variant, right.step).unwrap();
        assert_eq!(shown.result.as_ref(), latest, "{slug}");
    }
}

#[test]
fn a_maps_total_is_the_money_that_its_payers_cant_spend() {
    for run in stops().iter().flat_map(|stop| &stop.runs) {
        for snapshot in run.snapshots() {
            let Some(Picture::Map(map)) = &snapshot.emphasis.picture else { continue };
            let accounts = map.places.iter().filter_map(|place| snapshot.account(&place.node));
            let reserved: i64 =
                accounts.flat_map(|it| it.in_doubt()).map(|(_, hold)| (-hold.delta).max(0)).sum();
            let total = MapState::new(map, &run.log, &snapshot).tally.detail;
            assert_eq!(amounts(&total), [reserved.to_string()], "{}", run.name);
        }
    }
}

#[test]
fn a_stop_ends_on_no_damage() {
    for stop in stops() {
        let last = stop.lesson.focus.last().unwrap();
        let snapshot = stop.run(&last.variant).snapshots().pop().unwrap();
        assert_ne!(result_tone(&snapshot), Tone::Harm, "{}", stop.lesson.entry.slug);
    }
}

/// Each vote of a short version, with its step's variant and index.
fn votes(lesson: &'static Lesson) -> Vec<(String, usize, &'static Prediction)> {
    let (script, mut all) = (lesson.parse_script().unwrap(), Vec::new());
    for variant in &script.variants {
        for (index, step) in script.steps_of(&variant.id).enumerate() {
            let asked = step.prediction(&variant.id);
            let question = asked.and_then(|it| lesson.step(&step.id)?.prediction(&it.id));
            all.extend(question.map(|it| (variant.id.clone(), index, it)));
        }
    }
    all
}

#[test]
fn no_card_shows_the_amount_that_a_vote_asks_for() {
    for stop in stops() {
        for (variant, index, question) in votes(stop.lesson) {
            let run = stop.run(&variant);
            let mut snapshot = run.snapshots().remove(index - 1);
            snapshot.emphasis.seen_by = run.steps[index].seen_by.clone().map(|(node, _)| node);
            let answer = question.options.iter().find(|option| option.right).unwrap();
            assert!(!amounts(&cards(&snapshot)).contains(&&*answer.outcome), "{}", question.id);
        }
    }
}

/// The right answer's position in each vote of a stop, and the number of answers.
fn right_positions(slug: &str) -> Vec<(usize, usize)> {
    let position = |(.., question): (_, _, &Prediction)| {
        let order = question.shown_order();
        (order.iter().position(|it| question.options[*it].right).unwrap(), order.len())
    };
    match COURSE.challenges.iter().find(|it| it.summary.slug == slug) {
        Some(it) => vec![(it.fix_index(&it.right_fix).unwrap(), it.fixes.len())],
        None => votes(version(slug).unwrap()).into_iter().map(position).collect(),
    }
}

#[test]
fn no_position_has_the_right_answer_in_most_votes_of_a_plan() {
    for plan in &COURSE.plans {
        let all: Vec<_> = slugs(plan).flat_map(right_positions).collect();
        let n_last = all.iter().filter(|(position, n)| position + 1 == *n).count();
        let counts = (0..4).map(|wanted| all.iter().filter(|it| it.0 == wanted).count());
        let most = counts.chain([n_last]).max().unwrap();
        assert!(2 * most <= all.len(), "{} minutes: {all:?}", plan.minutes);
    }
}
