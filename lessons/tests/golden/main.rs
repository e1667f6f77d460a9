//! Runs every script in the simulator and checks its assertions and golden transcript. The
//! assertions must also pass with long pauses, random latency and reloads between steps.
//!
//! `UPDATE_GOLDEN=1 cargo test -p lessons` rewrites each `golden.txt`. Review the diff before you
//! commit it.

mod transcript;

use std::cell::Cell;
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::rc::Rc;

use protocol::rules::Preset;
use protocol::trace::{DeltaEncoder, Records, TraceEvent};
use script::driver::Driver;
use script::runner::{Runner, StepReport};
use script::sim_driver::{SimDriver, block_on};
use script::{Command, Script, parse};
use test_support::{script_folders, sweep};

const START_MS: u64 = 1_700_000_000_000;

fn script_in(folder: &Path) -> Script {
    let read = |name: &str| fs::read_to_string(folder.join(name)).ok();
    let text =
        script::with_model_files(&read("script.txt").unwrap(), |it| read(&format!("models/{it}")));
    parse(&text).unwrap_or_else(|error| panic!("{}: {error}", folder.display()))
}

fn scripts() -> Vec<(String, Script)> {
    script_folders().map(|(name, folder)| (name, script_in(&folder))).collect()
}

fn variants(script: &Script) -> Vec<String> {
    script.variants.iter().map(|variant| variant.id.clone()).collect()
}

fn failed_assertions(name: &str, variant: &str, reports: &[StepReport]) -> Vec<String> {
    let unmet = reports.iter().flat_map(StepReport::checks).filter(|check| !check.met);
    unmet.map(|check| format!("{name} [{variant}] {check}")).collect()
}

/// Runs a script with a pause of `pause_ms` after each step, to simulate a reader.
fn play(
    script: &Script,
    variant: &str,
    pause_ms: u64,
) -> Result<(Vec<StepReport>, Rc<SimDriver>), String> {
    let driver = Rc::new(SimDriver::new(START_MS, script.preset(variant)));
    let mut runner = Runner::new(script.clone(), variant, Rc::clone(&driver));
    let run = async {
        let mut reports = Vec::new();
        while let Some(report) = runner.run_step().await.map_err(|error| error.to_string())? {
            reports.push(report);
            runner.idle(pause_ms).await.map_err(|error| error.to_string())?;
        }
        Ok(reports)
    };
    block_on(run).map(|reports| (reports, driver))
}

/// An object logs its full record once, and only the changes after that.
#[test]
fn delta_encoded_records_round_trip() {
    let mut n_changes = 0;
    for (name, script) in scripts() {
        for variant in variants(&script) {
            let (_, driver) = play(&script, &variant, 0).unwrap();
            let (mut encoders, mut records) =
                (BTreeMap::<_, DeltaEncoder>::new(), Records::default());
            for event in driver.world().log().to_vec() {
                let encoded = encoders.entry(event.node.clone()).or_default().write(&event);
                n_changes += usize::from(encoded.changes.is_some());
                let json = serde_json::to_string(&encoded).unwrap();
                let mut decoded: TraceEvent = serde_json::from_str(&json).unwrap();
                records.read(&mut decoded);
                assert_eq!(decoded, event, "{name} [{variant}]: {json}");
            }
        }
    }
    assert!(n_changes > 500, "{n_changes}");
}

/// The simulator passes events in memory, but the Worker sends them as JSON. There, an event's
/// fields and its kind's fields are flattened into one object, so their names must not collide.
#[test]
fn every_event_round_trips_through_json() {
    for (name, script) in scripts() {
        for variant in variants(&script) {
            let (_, driver) = play(&script, &variant, 0).unwrap();
            for sent in driver.world().log().to_vec() {
                let json = serde_json::to_string(&sent).unwrap();
                let received = serde_json::from_str(&json);
                let received = received.unwrap_or_else(|error| panic!("{name}: {error} in {json}"));
                assert_eq!(sent, received, "{name} [{variant}]: {json}");
            }
        }
    }
}

#[test]
fn scripts_pass_and_match_their_golden_transcripts() {
    let update = std::env::var_os("UPDATE_GOLDEN").is_some();
    let mut problems = Vec::new();
    for (name, folder) in script_folders() {
        let (script, mut text) = (script_in(&folder), String::new());
        for variant in variants(&script) {
            match play(&script, &variant, 0) {
                Ok((reports, driver)) => {
                    problems.extend(failed_assertions(&name, &variant, &reports));
                    let events = driver.world().log().to_vec();
                    text += &transcript::section(&variant, &events, START_MS);
                }
                Err(error) => problems.push(format!("{name} [{variant}] {error}")),
            }
        }
        let path = folder.join("golden.txt");
        if update {
            fs::write(&path, &text).unwrap();
        } else if fs::read_to_string(&path).unwrap_or_default() != text {
            problems.push(format!(
                "{name}: the transcript differs from its golden.txt: run with UPDATE_GOLDEN=1 and review the diff"
            ));
        }
    }
    assert!(problems.is_empty(), "\n{}", problems.join("\n"));
}

#[test]
fn scripts_pass_with_long_pauses_between_steps() {
    for (name, script) in scripts() {
        for variant in variants(&script) {
            let (reports, _) = play(&script, &variant, 180_000).unwrap();
            let problems = failed_assertions(&name, &variant, &reports);
            assert!(problems.is_empty(), "\n{}", problems.join("\n"));
        }
    }
}

/// A user can open a lesson in the sandbox, and remove `time held`.
#[test]
fn held_scripts_also_pass_on_real_time() {
    for (name, held) in scripts().into_iter().filter(|(_, script)| script.holds_time) {
        for variant in variants(&held) {
            let (reports, _) =
                play(&Script { holds_time: false, ..held.clone() }, &variant, 0).unwrap();
            assert_eq!(failed_assertions(&name, &variant, &reports), [""; 0]);
        }
    }
}

/// Returns a seeded sequence of latencies from 1 to `max_ms`.
fn jitter(seed: u64, max_ms: u64) -> impl Fn() -> u64 {
    let state = Cell::new(seed);
    move || {
        state.set(state.get().wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1));
        1 + (state.get() >> 33) % max_ms
    }
}

#[test]
fn sweep_no_script_depends_on_message_order_or_latency() {
    let mut problems = BTreeMap::new();
    for (name, script) in scripts() {
        for variant in variants(&script) {
            for (seed, max_ms) in sweep::cases((0..60).zip([10, 50, 150].into_iter().cycle())) {
                let driver = SimDriver::new(START_MS, script.preset(&variant));
                let driver = Rc::new(driver.with_jitter(jitter(seed, max_ms)));
                let mut runner = Runner::new(script.clone(), &variant, driver);
                let first_problem = match block_on(runner.run_to_end()) {
                    Ok(reports) => failed_assertions(&name, &variant, &reports).into_iter().next(),
                    Err(error) => Some(format!("{name} [{variant}] {error}")),
                };
                if let Some(problem) = first_problem {
                    problems.entry(problem).or_insert(format!("seed {seed}, up to {max_ms} ms"));
                }
            }
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

#[test]
fn every_variant_finishes_within_six_seconds() {
    for (name, script) in scripts() {
        for variant in variants(&script) {
            let (_, driver) = play(&script, &variant, 0).unwrap();
            let ms = driver.now_ms() - START_MS;
            assert!(ms < 6_000, "{name} [{variant}] takes {ms} ms");
        }
    }
}

#[test]
fn scripts_resume_after_a_reload_between_steps() {
    for (name, script) in scripts() {
        for variant in variants(&script) {
            let driver = Rc::new(SimDriver::new(START_MS, script.preset(&variant)));
            let mut runner = Runner::new(script.clone(), &variant, Rc::clone(&driver));
            let mut reports = Vec::new();
            while let Some(report) = block_on(runner.run_step()).unwrap() {
                reports.push(report);
                let log = driver.world().log().to_vec();
                runner = Runner::restore(script.clone(), Rc::clone(&driver), &log);
            }
            assert_eq!(reports.len(), script.steps_of(&variant).count());
            let problems = failed_assertions(&name, &variant, &reports);
            assert!(problems.is_empty(), "\n{}", problems.join("\n"));
        }
    }
}

#[test]
fn a_short_lease_still_allows_for_a_slow_connection_after_a_reload() {
    let text = "clients A\nlease orders\n\
        step one \"1\"\nA acquire orders ttl=1h\nA release orders\n\
        step two \"2\"\nA acquire orders ttl=1s\nA check orders\n-> valid\n";
    let script = parse(text).unwrap();
    let driver = Rc::new(SimDriver::new(START_MS, Preset::Repaired).with_latency_ms(600));
    block_on(Runner::new(script.clone(), "", Rc::clone(&driver)).run_step()).unwrap();
    let log = driver.world().log().to_vec();
    let report = block_on(Runner::restore(script, driver, &log).run_step()).unwrap().unwrap();
    assert_eq!((report.step.as_str(), report.is_as_expected()), ("two", true));
}

/// Reloading the page partway through setup must still open every account.
#[test]
fn interrupted_setup_is_completed_after_a_reload() {
    let text = |open_second: &str| {
        format!(
            "clients A\naccount one two\nA open one balance=5\n{open_second}step look \"Look\"\nexpect two.balance=7\n"
        )
    };
    let driver = Rc::new(SimDriver::new(START_MS, Preset::Repaired));
    let mut runner = Runner::new(parse(&text("")).unwrap(), "", Rc::clone(&driver));
    block_on(runner.perform(Command::Wait(0))).unwrap();
    let log = driver.world().log().to_vec();
    let mut runner = Runner::restore(parse(&text("A open two balance=7\n")).unwrap(), driver, &log);
    assert!(block_on(runner.run_step()).unwrap().unwrap().is_as_expected());
}

/// A lab can outlive the release that created it, so its log may name a step that has been removed.
#[test]
fn run_resumes_after_a_step_that_was_removed() {
    let text = |old: &str| {
        let (one, two) = ("A acquire orders ttl=1h", "A release orders\n-> released");
        format!("clients A\nlease orders\nstep one \"1\"\n{one}\n{old}step two \"2\"\n{two}\n")
    };
    let driver = Rc::new(SimDriver::new(START_MS, Preset::Repaired));
    let before = parse(&text("step old \"Old\"\nA check orders\n")).unwrap();
    let mut runner = Runner::new(before, "", Rc::clone(&driver));
    for step in ["one", "old"] {
        assert_eq!(block_on(runner.run_step()).unwrap().unwrap().step, step);
    }
    let log = driver.world().log().to_vec();
    let mut runner = Runner::restore(parse(&text("")).unwrap(), driver, &log);
    let report = block_on(runner.run_step()).unwrap().unwrap();
    assert_eq!((report.step.as_str(), report.is_as_expected()), ("two", true));
}

#[test]
fn failed_assertions_report_their_line_and_actual_value() {
    let text = "clients A\nlease orders\nresource ledger\nstep one \"One\"\n\
        A acquire orders ttl=1h\n  -> granted token=2\n  -> refused\n  -> granted tokens=1\n\
        expect orders.token=7\nexpect broken tokens_rise\n";
    let script = parse(text).unwrap();
    let (reports, _) = play(&script, "", 0).unwrap();
    let unmet: Vec<_> = reports[0].checks().filter(|check| !check.met).collect();
    let found: Vec<_> = unmet.iter().map(|check| (check.line, check.found.as_str())).collect();
    assert_eq!(
        found,
        [
            (6, "granted token=1"),
            (7, "granted"),
            (8, "granted without tokens"),
            (9, "orders.token=1"),
            (10, "tokens_rise holds"),
        ]
    );
    assert!(!reports[0].is_as_expected());
}
