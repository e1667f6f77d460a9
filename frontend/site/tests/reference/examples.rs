//! Checks the scripts, commands and example lesson that the manual prints.

use std::rc::Rc;

use lessons::publish::{self, Source};
use script::runner::Runner;
use script::search::{Search, Status};
use script::sim_driver::{SimDriver, block_on};
use script::{parse, parse_command};

use crate::markdown::code_block;
use crate::source::read;

/// Declares the names that the command tables use.
const DECLARATIONS: &str = "clients A B\nlease orders\nresource ledger gateway\n\
    shard stock stock-2\naccount alice bob\ntransaction rent\nserver north\nacceptor x y z\n\
    provider stripe mailer";

#[test]
fn the_example_lesson_can_be_published() {
    let page = read("docs/writing-a-lesson.md");
    let source = Source {
        slug: "late-write",
        markdown: code_block(&page, "markdown").to_owned(),
        script: code_block(&page, "text").to_owned(),
        ..Source::default()
    };
    let example = publish::lesson(&source).unwrap();
    let mut course = publish::lessons().unwrap();
    course.push(example);
    publish::claims(&course).unwrap();
}

#[test]
fn the_example_script_passes_its_assertions() {
    let script = parse(code_block(&read("docs/script-language.md"), "text")).unwrap();
    assert!(!script.variants.is_empty() && !script.steps.is_empty());
    for variant in &script.variants {
        let driver = Rc::new(SimDriver::new(1_700_000_000_000, script.preset(&variant.id)));
        let mut runner = Runner::new(script.clone(), &variant.id, driver);
        for report in block_on(runner.run_to_end()).unwrap() {
            for check in report.checks() {
                assert!(check.met, "[{}] {check}", variant.id);
            }
        }
    }
}

#[test]
fn every_example_command_parses() {
    let page = read("docs/script-language.md");
    let tables = page.split("\n\n").filter(|block| block.starts_with("| Command |"));
    let rows: Vec<_> = tables.flat_map(|table| table.lines().skip(2)).collect();
    assert!(!rows.is_empty());
    let errors = rows.iter().filter_map(|row| {
        let command = row.split('`').nth(1).unwrap();
        // An API server counts as a second lease, which would make `lease=` required everywhere.
        let extra = if command.contains("jobs") { "apiserver jobs" } else { "" };
        let declarations = parse(&format!("{DECLARATIONS}\n{extra}")).unwrap().declarations;
        parse_command(&declarations, command).err()
    });
    let errors: Vec<_> = errors.collect();
    assert!(errors.is_empty(), "{errors:#?}");
}

#[test]
fn the_example_models_fail_and_hold_as_the_manual_says() {
    let page = read("docs/jobs.md");
    let [example, fixed] =
        [1, 3].map(|nth| page.split("```").nth(nth).unwrap().trim_start_matches("ts\n"));
    let status = |text: &str| {
        Search::new(&parse(text).unwrap(), "").unwrap().advance(usize::MAX).unwrap().status
    };
    assert_eq!(status(example), Status::Broken);
    let keyed = example.replace("charge(49)", r#"charge(49, { key: "invoice-7" })"#);
    assert_eq!(status(&keyed), Status::Broken);
    let short = keyed.replace("{ SECONDS,", "{ SECONDS, faults,");
    assert_eq!(
        status(&format!(r#"{short}faults(["pause", "lost-message", "crash"])"#)),
        Status::Holds
    );
    let function = &example[example.find("async").unwrap()..example.find("\nclients(").unwrap()];
    assert_eq!(status(&example.replace(function, fixed)), Status::Holds);
}

#[test]
fn the_example_transaction_needs_for_update() {
    let page = read("docs/jobs.md");
    let example = page.split("```").nth(5).unwrap().trim_start_matches("ts\n");
    let locking = example.replacen("${sku}`", "${sku} FOR UPDATE`", 1);
    let status = |text: &str| {
        Search::new(&parse(text).unwrap(), "").unwrap().advance(usize::MAX).unwrap().status
    };
    assert_eq!([example, &locking].map(status), [Status::Broken, Status::Holds]);
}

#[test]
fn every_example_rule_compiles() {
    let page = read("docs/jobs.md");
    let example = page.split("```").nth(1).unwrap().trim_start_matches("ts\n");
    let example = example.replace("{ SECONDS,", "{ SECONDS, assert,");
    let table = page.split("\n\n").find(|it| it.starts_with("| Code | Checked |")).unwrap();
    for code in table.lines().skip(2).map(|row| row.split('`').nth(1).unwrap()) {
        let text = match code.starts_with("assert") {
            true => example.replace("await stripe", &format!("{code}; await stripe")),
            false => format!("{example}{code}"),
        };
        let script = parse(&text).unwrap_or_else(|error| panic!("{error}"));
        assert_eq!(script.stated_rules("").count(), 2, "{code}");
    }
}
