//! Opens the sandbox links of earlier releases. A link keeps its sliders only while
//! [`Ready::recognize`] knows its script.

use std::collections::BTreeSet;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use lessons::script::{TimedScript, parse_timed};
use miniz_oxide::inflate::decompress_to_vec_zlib;
use protocol::ids::NodeId;
use protocol::trace::ObjectRecord;

use crate::playback::Playback;
use crate::sweep;
use crate::what_if::lock::LockScenario;
use crate::what_if::lock::released::FINGERPRINTS;
use crate::what_if::{Ready, rules, simulate};

/// Decodes a link's payload, which the page leaves to the browser's Compression Streams API.
fn script_in(link: &str) -> TimedScript {
    let (_, payload) = link.rsplit_once('.').expect("a payload");
    let bytes = decompress_to_vec_zlib(&URL_SAFE_NO_PAD.decode(payload).unwrap()).unwrap();
    parse_timed(str::from_utf8(&bytes).unwrap()).unwrap()
}

fn controls(ready: Ready) -> String {
    let sliders: Vec<_> = ready.sliders().into_iter().map(|slider| slider.value).collect();
    let faults = ready.faults().into_iter().enumerate().filter(|(_, fault)| fault.is_on);
    let faults: Vec<_> = faults.map(|(index, _)| index).collect();
    format!("sliders [{}], faults {faults:?}", sliders.join(", "))
}

fn balances(script: &TimedScript, log: &Playback) -> Vec<i64> {
    let balance = |node: &NodeId| {
        let events = log.events().rev().filter(|event| event.node == *node);
        match events.filter_map(|event| event.record.as_ref()).next()? {
            ObjectRecord::Resource(record) => Some(record.values.get("balance")?.value),
            ObjectRecord::Shard(record) => record.state.get("balance").copied(),
            ObjectRecord::Account(record) => record.balance,
            _ => None,
        }
    };
    script.cast.objects.iter().filter_map(balance).collect()
}

/// What a script opens as, in the fixture's format.
fn summary(script: &TimedScript) -> String {
    let log = simulate(script).unwrap_or_else(|| panic!("an assertion fails:\n{script}"));
    let ready = Ready::recognize(script);
    let outcome = ready.map_or_else(|| rules::outcome(&log), |ready| ready.outcome(&log));
    format!(
        "{}: {}, balances {:?}, {}",
        script.title,
        ready.map_or("own script".to_owned(), controls),
        balances(script, &log),
        if outcome.is_damaged { "damaged" } else { "intact" },
    )
}

/// Each pinned summary, with its link.
fn entries() -> impl Iterator<Item = (&'static str, &'static str)> {
    let entries = include_str!("../released_links.txt").split("\n\n").skip(1);
    entries.map(|entry| entry.trim().split_once('\n').expect("a summary and a link"))
}

fn lock_scripts() -> impl Iterator<Item = (LockScenario, TimedScript)> {
    let scripts = entries().map(|(_, link)| script_in(link));
    scripts.filter_map(|script| Some((LockScenario::guess(&script)?, script)))
}

#[test]
fn a_released_link_opens_with_the_same_controls_and_outcome() {
    for (expected, link) in entries() {
        assert_eq!(summary(&script_in(link)), expected, "{link}");
    }
}

#[test]
fn sweep_a_released_links_settings_still_generate_its_outcome() {
    for (lock, released) in sweep::cases(lock_scripts()) {
        let [old, new] = [&released, &lock.script().unwrap()].map(|it| simulate(it).unwrap());
        // In some released scripts, B gives up after its retry is rejected.
        if !lock.caption(&old).contains("rejects B's last write") {
            assert_eq!(lock.outcome(&new), lock.outcome(&old), "{released}");
        }
    }
}

#[test]
fn the_fingerprints_are_those_of_the_pinned_links() {
    let pinned: BTreeSet<_> = lock_scripts().map(|(lock, it)| lock.fingerprint(&it)).collect();
    assert_eq!(Vec::from_iter(pinned), FINGERPRINTS);
}

#[test]
fn a_released_script_keeps_its_sliders_with_other_numbers() {
    for (_, script) in lock_scripts().filter(|(_, it)| it.to_string().contains("ttl=30s")) {
        let edits =
            [("=30s", "=1min"), ("40s", "61s"), ("+20", "+7"), ("+=20", "+=7"), ("-5", "-50")];
        let text = edits.iter().fold(script.to_string(), |text, (old, new)| text.replace(old, new));
        let ready = Ready::recognize(&parse_timed(&text).unwrap()).expect(&text);
        assert_eq!(ready.sliders()[0].value, "60 s");
    }
}

#[test]
fn sweep_an_edited_released_script_is_the_users_own() {
    for (_, script) in sweep::cases(lock_scripts()) {
        for (position, line) in script.steps[0].lines.iter().enumerate() {
            let (mut shorter, mut longer) = (script.clone(), script.clone());
            shorter.steps[0].lines.remove(position);
            longer.steps[0].lines.insert(position, line.clone());
            for edited in [shorter, longer] {
                assert_eq!(Ready::recognize(&edited), None, "{edited}");
            }
        }
    }
}
