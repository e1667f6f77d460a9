use std::rc::Rc;

use protocol::rules::Preset;
use script::parse;
use script::runner::Runner;
use script::sim_driver::{SimDriver, block_on};

use super::*;
use crate::testing::test_logs::{COURSE, START_MS, play};

/// Each command, with what a one-way latency of 100 ms makes of it.
const COMMANDS: [(&str, &str); 6] = [
    ("A lock cron ttl=120ms", "a TTL of 0.12 s to 2.4 s"),
    ("A redlock ttl=120ms", "a TTL of 0.12 s to 2.4 s"),
    ("A acquire job ttl=2.3s", "a TTL of 2.3 s to 2.4 s"),
    ("A acquire job ttl=3s\nwait 2s\nA renew job ttl=120ms", "a TTL of 0.12 s to 2.4 s"),
    ("A elect kube ttl=1s", "a TTL of 1 s to 3 s"),
    ("A run tx alice-1 bob+1 within=120ms", "a vote timeout of 0.12 s to 2.4 s"),
];

fn script(commands: &str) -> Script {
    let head = "clients A\nlease job\nserver cron\napiserver kube\naccount alice bob\ntransaction tx\n\
                step s \"S\"\nA open alice balance=9\nA open bob balance=9";
    parse(&format!("{head}\n{commands}")).unwrap()
}

#[test]
fn every_kind_of_lengthened_duration_gets_a_notice() {
    for (commands, expected) in COMMANDS {
        let driver = Rc::new(SimDriver::new(START_MS, Preset::Repaired).with_latency_ms(100));
        block_on(Runner::new(script(commands), "", Rc::clone(&driver)).run_to_end()).unwrap();
        let log = Playback::from_events(Preset::Repaired, driver.world().log().to_vec());
        let text = notice(&script(commands), "", &log, 0..log.len()).expect(commands);
        assert!(text.contains(&format!("lengthened {expected}.")), "{text}");
    }
}

#[test]
fn the_simulator_uses_every_duration_as_typed() {
    let log = play(script(COMMANDS[0].0), "");
    assert!(log.events().any(|event| matches!(event.kind, TraceKind::Locked { ttl_ms: 120, .. })));
    let assert_no_notice = |script: &Script, variant: &str| {
        let log = play(script.clone(), variant);
        assert_eq!(notice(script, variant, &log, 0..log.len()), None, "{script}");
    };
    COMMANDS.iter().for_each(|(commands, _)| assert_no_notice(&script(commands), ""));
    for script in COURSE.lessons.iter().map(|lesson| lesson.parse_script().unwrap()) {
        script.variants.iter().for_each(|variant| assert_no_notice(&script, &variant.id));
    }
}
