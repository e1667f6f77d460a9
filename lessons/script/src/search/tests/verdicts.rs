//! The scripts in `tests/verdicts`, most of which model a public bug report or its fix.
//!
//! A file's first line states its verdict. Below the job come the caveats or the failing run, which
//! the `live` stage plays on Durable Objects.

use std::fs;

use super::*;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/verdicts");
/// Separates what a person wrote from what the search has found.
const FOUND: &str = "\n# Found by the search:\n";

/// The name and the handwritten part of each file.
pub(super) fn scripts() -> impl Iterator<Item = (String, String)> {
    test_support::files(FOLDER, "txt").into_iter().map(|path| {
        let text = fs::read_to_string(&path).unwrap();
        let name = path.file_name().unwrap().to_str().unwrap().to_owned();
        (name, text.split(FOUND).next().unwrap().to_owned())
    })
}

fn headline(found: &Progress) -> String {
    let plural = if found.n_faults == 1 { "" } else { "s" };
    match found.status {
        Status::Broken | Status::Stuck => {
            format!("{:?} with {} fault{plural}", found.status, found.n_faults)
        }
        status => format!("{status:?}"),
    }
}

#[test]
fn each_script_gets_the_verdict_that_it_states() {
    let mut wrong = Vec::new();
    for (name, text) in scripts() {
        let found = verdict(&text);
        if !text.starts_with(&format!("# {}.", headline(&found))) {
            wrong.push(format!("{name}: {}\n{}", headline(&found), found.steps));
        }
        let caveats = String::from_iter(found.caveats.iter().map(|it| format!("# {it:?}\n")));
        let check =
            if found.status == Status::Broken { "  expect broken stated_rules\n" } else { "" };
        let file = format!("{text}{FOUND}# {}\n{caveats}{}{check}", headline(&found), found.steps);
        test_support::assert_current(format!("{FOLDER}/{name}"), &file);
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_failing_run_survives_a_reload_after_each_step() {
    for (name, text) in scripts() {
        let file = fs::read_to_string(format!("{FOLDER}/{name}")).unwrap();
        let script = parse(&file).unwrap();
        let driver = Rc::new(SimDriver::new(7_000_000, script.preset("")));
        for _ in &script.steps {
            let log = driver.world().log().to_vec();
            let mut runner = Runner::restore(script.clone(), Rc::clone(&driver), &log);
            let report = block_on(runner.run_step()).unwrap_or_else(|it| panic!("{name}: {it}"));
            assert!(report.unwrap().is_as_expected(), "{text}");
        }
    }
}
