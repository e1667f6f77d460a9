//! Opens the sandbox links of earlier releases.

use base64ct::{Base64UrlUnpadded, Encoding as _};
use miniz_oxide::inflate::decompress_to_vec_zlib;
use protocol::ids::NodeId;
use protocol::trace::ObjectRecord;
use script::{Script, parse};

use crate::analysis::what_if::{outcome, simulate};
use crate::links::upgrade;
use crate::playback::{Playback, Tone};

/// Decodes a link's payload, which the page leaves to the browser's Compression Streams API.
fn script_in(link: &str) -> Script {
    let (_, payload) = link.rsplit_once('.').expect("a payload");
    let bytes = decompress_to_vec_zlib(&Base64UrlUnpadded::decode_vec(payload).unwrap()).unwrap();
    parse(str::from_utf8(&bytes).unwrap()).unwrap()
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
    script.declarations.objects.iter().filter_map(balance).collect()
}

#[test]
fn a_released_link_keeps_its_title_its_balances_and_its_damage() {
    for entry in include_str!("../released_links.txt").split("\n\n").skip(1) {
        let (summary, link) = entry.trim().split_once('\n').unwrap();
        let script = upgrade::script(script_in(link));
        let log = simulate(&script).unwrap_or_else(|| panic!("an assertion fails:\n{script}"));
        let state = if outcome(&log).tone == Tone::Harm { "damaged" } else { "intact" };
        let ending = format!(", balances {:?}, {state}", balances(&script, &log));
        assert!(summary.starts_with(&format!("{}: ", script.title)), "{summary}");
        assert!(summary.ends_with(&ending), "{summary}{ending}");
        let is_lock = summary.contains("sliders") && !summary.starts_with("A transfer");
        assert_eq!(script.holds_time, is_lock, "{summary}");
    }
}
