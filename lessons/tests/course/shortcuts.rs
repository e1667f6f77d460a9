//! Checks that a reader who understands nothing can't score well on the course's questions.
#![cfg(feature = "publish")]

use lessons::lesson::Prediction;

use crate::COURSE;

/// The most percentage points by which a shortcut may beat guessing.
const ADVANTAGE_MAX: f64 = 10.0;

/// Each entry is one shortcut: an option that has a word starting with any of these.
const KEYWORDS: &[&[&str]] = &[
    &["wait", "until", "queue"],
    &["token", "mark"],
    &["reject", "fence"],
    &["abort"],
    &["commit"],
    &["approve"],
    &["only"],
    &["still", "stays"],
    &["already"],
    &["both"],
    &["never", "always"],
    &["expire", "timeout"],
];

/// A question as the reader sees it.
struct Question {
    /// The options' lowercase text, in display order.
    options: Vec<String>,
    correct: usize,
}

impl Question {
    fn new(prediction: &Prediction) -> Self {
        let order = prediction.shown_order();
        let text = |index: &usize| {
            let html = &prediction.options[*index].text_html;
            html.split(['<', '>']).step_by(2).collect::<String>().to_lowercase()
        };
        let correct = order.iter().position(|index| prediction.options[*index].right).unwrap();
        Self { options: order.iter().map(text).collect(), correct }
    }
}

/// Whether the option at an index has some surface feature.
type Feature = Box<dyn Fn(&[String], usize) -> bool>;

fn words(text: &str) -> Vec<&str> {
    text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).collect()
}

fn features() -> Vec<(String, Feature)> {
    let mut features = Vec::new();
    let mut add = |name: &str, feature: Feature| features.push((name.to_owned(), feature));
    for position in 0..4 {
        add(&format!("position {}", position + 1), Box::new(move |_, index| index == position));
    }
    add("the last", Box::new(|all, index| index + 1 == all.len()));
    add("the longest", Box::new(|all, at| all.iter().all(|other| other.len() <= all[at].len())));
    add("the shortest", Box::new(|all, at| all.iter().all(|other| other.len() >= all[at].len())));
    add("a number", Box::new(|all, at| all[at].contains(|c: char| c.is_ascii_digit())));
    let cites_token = |all: &[String], at: usize| {
        words(&all[at]).windows(2).any(|pair| pair[0] == "token" && pair[1].parse::<u32>().is_ok())
    };
    add("a token's number", Box::new(cites_token));
    let repeats_outcome = |all: &[String], at: usize| {
        let outcome = |text: &String| text.split([',', '.']).next().map(str::to_owned);
        all.iter().filter(|other| outcome(other) == outcome(&all[at])).count() > 1
    };
    add("an outcome that is offered twice", Box::new(repeats_outcome));
    for stems in KEYWORDS {
        let is_keyword = move |word: &&str| stems.iter().any(|stem| word.starts_with(stem));
        add(&stems.join("/"), Box::new(move |all, at| words(&all[at]).iter().any(is_keyword)));
    }
    features
}

/// The expected percentage for guessing among the `preferred` options, or among all if none is.
fn score(questions: &[Question], preferred: impl Fn(&[String], usize) -> bool) -> f64 {
    let count = |n: usize| f64::from(u32::try_from(n).unwrap());
    let chance = |Question { options, correct }: &Question| match (0..options.len())
        .filter(|index| preferred(options, *index))
        .count()
    {
        0 => 1.0 / count(options.len()),
        n if preferred(options, *correct) => 1.0 / count(n),
        _ => 0.0,
    };
    100.0 * questions.iter().map(chance).sum::<f64>() / count(questions.len())
}

/// The shortcuts that beat guessing by more than `points`, by picking or by avoiding a feature.
fn shortcuts(questions: &[Question], points: f64) -> Vec<String> {
    let guessing = score(questions, |_, _| true);
    let mut found = Vec::new();
    for (name, feature) in features() {
        for (verb, wanted) in [("pick", true), ("avoid", false)] {
            let advantage = score(questions, |all, index| feature(all, index) == wanted) - guessing;
            if advantage > points {
                found.push(format!("{verb} {name}: +{advantage:.1}"));
            }
        }
    }
    found
}

#[test]
fn no_shortcut_beats_guessing_by_more_than_ten_points() {
    let steps = COURSE.lessons.iter().flat_map(|lesson| &lesson.steps);
    let questions: Vec<_> = steps.flat_map(|step| &step.predictions).map(Question::new).collect();
    assert!(questions.len() > 90, "{}", questions.len());
    assert_eq!(shortcuts(&questions, ADVANTAGE_MAX), Vec::<String>::new());
}

#[test]
fn planted_shortcuts_are_found() {
    let options = ["it waits", "token 2 is too low", "it is stored"].map(str::to_owned).to_vec();
    let found = shortcuts(&[Question { options, correct: 1 }], ADVANTAGE_MAX);
    for expected in [
        "pick position 2: +66.7",
        "pick the longest: +66.7",
        "pick a token's number: +66.7",
        "avoid wait/until/queue: +16.7",
    ] {
        assert!(found.iter().any(|line| line == expected), "{expected} is not in {found:#?}");
    }
}

#[test]
fn the_paths_right_answers_are_spread_over_the_positions() {
    let mut questions = Vec::new();
    for lesson in COURSE.lessons.iter().filter(|lesson| lesson.entry.in_an_hour) {
        let script = lesson.parse_script().unwrap();
        let part_two = lesson.then.as_ref().map(|then| then.variant.as_str());
        for variant in [script.default_variant()].into_iter().chain(part_two) {
            let asked = script.steps_of(variant).filter_map(|step| {
                lesson.step(&step.id)?.prediction(&step.prediction(variant)?.id)
            });
            questions.extend(asked.map(Question::new));
        }
    }
    let counts = [0, 1, 2, 3].map(|at| questions.iter().filter(|it| it.correct == at).count());
    assert!(counts.iter().all(|n| (2..=2 * questions.len() / 5).contains(n)), "{counts:?}");
}

#[test]
fn rewording_an_answer_does_not_move_it() {
    let steps = COURSE.lessons.iter().flat_map(|lesson| &lesson.steps);
    for mut question in steps.flat_map(|step| step.predictions.clone()) {
        let order = question.shown_order();
        question.options[0].text_html.clear();
        assert_eq!(question.shown_order(), order);
    }
}
