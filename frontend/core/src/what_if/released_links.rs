//! Opens the sandbox links of earlier releases. A link keeps its sliders only while
//! [`Ready::recognize`] knows its script.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use lessons::script::{Script, parse};
use miniz_oxide::inflate::decompress_to_vec_zlib;
use protocol::ids::NodeId;
use protocol::trace::ObjectRecord;

use super::{Ready, simulate};
use crate::playback::Playback;

/// Decodes a link's payload, which the page leaves to the browser's Compression Streams API.
fn script_in(link: &str) -> Script {
    let (_, payload) = link.rsplit_once('.').expect("a payload");
    let bytes = decompress_to_vec_zlib(&URL_SAFE_NO_PAD.decode(payload).unwrap()).unwrap();
    parse(str::from_utf8(&bytes).unwrap()).unwrap()
}

fn controls(ready: Ready) -> String {
    let sliders: Vec<_> = ready.sliders().into_iter().map(|slider| slider.value).collect();
    let faults = ready.faults().into_iter().enumerate().filter(|(_, fault)| fault.is_on);
    let faults: Vec<_> = faults.map(|(index, _)| index).collect();
    format!("sliders [{}], faults {faults:?}", sliders.join(", "))
}

fn balances(script: &Script, log: &Playback) -> Vec<i64> {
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
fn summary(script: &Script) -> String {
    let log = simulate(script).unwrap_or_else(|| panic!("an assertion fails:\n{script}"));
    let ready = Ready::recognize(script);
    let outcome = ready.map_or_else(|| super::rules::outcome(&log), |ready| ready.outcome(&log));
    format!(
        "{}: {}, balances {:?}, {}",
        script.title,
        ready.map_or("own script".to_owned(), controls),
        balances(script, &log),
        if outcome.is_damaged { "damaged" } else { "intact" },
    )
}

#[test]
fn a_released_link_opens_with_the_same_controls_and_outcome() {
    for entry in include_str!("released_links.txt").split("\n\n").skip(1) {
        let (expected, link) = entry.trim().split_once('\n').expect("a summary and a link");
        assert_eq!(summary(&script_in(link)), expected, "{link}");
    }
}
