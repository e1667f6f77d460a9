//! No verdict depends on a name, or on how a duration is spelled.

use std::collections::BTreeMap;

use test_support::sweep;

use super::generated::picker;
use super::*;
use crate::{ClientCommand, Command, Script};

/// Few enough that keys of different objects often get the same name, and in no particular order.
const KEYS: [&str; 6] = ["total", "n", "zone", "amount_due", "a", "item"];
const NODES: [&str; 9] = ["zulu", "b2", "a", "mid-1", "x", "store", "c", "node-10", "node-9"];

/// Each word of `text` that `names` has is replaced. A key is looked up as `object.key`.
fn replace(text: &str, names: &BTreeMap<String, String>) -> String {
    let is_word = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let mut renamed = String::new();
    for line in text.lines().filter(|line| !line.starts_with('#')) {
        let (mut object, mut is_quoted) = (String::new(), false);
        let mut previous = ' ';
        for piece in line.split_inclusive(|c| !is_word(c)) {
            let word = piece.trim_end_matches(|c| !is_word(c));
            let is_key = previous == '.' || previous == ' ' && !object.is_empty();
            let key = names.get(&format!("{object}.{word}")).filter(|_| is_key);
            let name = key.or(names.get(word)).filter(|_| !is_quoted);
            renamed += name.map_or(word, String::as_str);
            renamed += &piece[word.len()..];
            object = if names.contains_key(word) { word.to_owned() } else { String::new() };
            previous = piece.chars().next_back().unwrap();
            is_quoted ^= previous == '"';
        }
        renamed.push('\n');
    }
    renamed
}

/// Gives each `read` its variable by name, so that its key can change alone.
fn with_named_variables(text: &str) -> String {
    let named = |line: &str| match Vec::from_iter(line.split_whitespace())[..] {
        ["read", _, key, ..] => format!("{key} = {}\n", line.trim()),
        _ => format!("{line}\n"),
    };
    text.lines().map(named).collect()
}

fn new_names(script: &Script, pick: &mut impl FnMut(usize) -> usize) -> BTreeMap<String, String> {
    let mut free = NODES.to_vec();
    let mut names = BTreeMap::from_iter(
        (script.declarations.nodes())
            .map(|node| (node.name().to_owned(), free.swap_remove(pick(free.len())).to_owned())),
    );
    let setup = Vec::from_iter(script.setup.iter().filter_map(|line| match &line.command {
        Command::Client { action, .. } => Some(action),
        _ => None,
    }));
    for object in &script.declarations.objects {
        let mut free = KEYS.to_vec();
        for command in script.job_requests("").map(|it| &it.command).chain(setup.iter().copied()) {
            let (ClientCommand::Read { resource: own, key, .. }
            | ClientCommand::Write { resource: own, key, .. }
            | ClientCommand::Apply { object: own, key, .. }) = command
            else {
                continue;
            };
            // A `values` line belongs to a key's name.
            if own.as_str() == object.name() && script.declarations.names_of(key.as_str()).is_none()
            {
                let name = || free.remove(pick(free.len().min(2))).to_owned();
                names.entry(format!("{own}.{key}")).or_insert_with(name);
            }
        }
    }
    names
}

fn summary(text: &str) -> (Status, u8, Vec<Caveat>) {
    let found = verdict_within(text, generated::BYTES_MAX);
    let is_about_line = |it: &Caveat| !matches!(it, Caveat::EndsIdle(_) | Caveat::NeverEnds(_));
    (found.status, found.n_faults, found.caveats.into_iter().filter(is_about_line).collect())
}

fn assert_same_after_renaming(text: &str, seed: u64) {
    let original = replace(&with_named_variables(text), &BTreeMap::new());
    let renamed = replace(&original, &new_names(&parse(&original).unwrap(), &mut picker(seed)));
    assert_ne!(renamed, original);
    assert_eq!(summary(&renamed), summary(&original), "seed {seed}:\n{original}\n{renamed}");
}

#[test]
fn the_modeled_reports_keep_their_verdicts() {
    // `tests/naive` renames what is in TypeScript.
    let has_job_lines = |(_, text): &(String, String)| !text.contains("from \"fencepost\"");
    for ((_, text), seed) in verdicts::scripts().filter(has_job_lines).zip(0..) {
        assert_same_after_renaming(&text, seed);
    }
}

#[test]
fn sweep_generated_jobs_keep_their_verdicts() {
    for seed in sweep::cases(1_000..1_260) {
        assert_same_after_renaming(&generated::searchable(&mut picker(seed)), seed);
    }
}

#[test]
fn every_spelling_of_a_deadline_gives_the_same_run() {
    let text = |stored: &str, condition: &str| {
        let job = format!(
            "read db until; stop if {condition}; write db until={stored} if=read or stop; \
             read db paid; stop if paid=1; charge stripe amount=49; write db paid=1"
        );
        with_job("pause", &job)
    };
    let waits = |text: &str| {
        let found = verdict(text);
        assert_eq!((found.status, found.n_faults), (Status::Broken, 1), "{text}");
        Vec::from_iter(found.steps.lines().filter(|it| it.contains("wait")).map(str::to_owned))
    };
    for (stored, condition) in [
        ("now+5min", "until>now"),
        ("now+300s", "until>now"),
        ("now+300", "until>now"),
        ("100+now+200", "now<until"),
        ("now+299", "until>=now"),
        ("now+1000", "until-now>700"),
        ("now-1+1000", "now+699-until<0"),
    ] {
        assert_eq!(waits(&text(stored, condition)), ["  wait 5min"], "{stored}, {condition}");
    }
}
