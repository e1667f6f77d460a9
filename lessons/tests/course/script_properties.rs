//! Property tests of the script parser, which reads text from links, files and the sandbox.
#![cfg(feature = "publish")]

use lessons::publish::Source;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::RngSeed;
use script::parse;

/// A lesson's script with one word replaced, extended or given a new value.
fn mutated_script() -> impl Strategy<Value = String> {
    let word =
        prop_oneof!["[-+]?[0-9]{1,21}(ms|s|min|h)?", "[a-cA=.|>#\\[\\]\"“”é+ -]{0,5}", "\\PC{0,4}"];
    (select(Source::all().unwrap()), any::<Index>(), word, 0..3_usize).prop_map(
        |(source, index, new, mode)| {
            let mut words: Vec<_> =
                source.script.split_inclusive([' ', '\n']).map(String::from).collect();
            let word = index.get_mut(&mut words);
            let end = word.trim_end().len();
            let start = [0, end, word.find('=').map_or(0, |at| at + 1)][mode];
            word.replace_range(start..end, &new);
            words.concat()
        },
    )
}

#[test]
fn ids_that_need_quotes_survive_printing() {
    for id in ["", "two words", "#1", "“"] {
        let text = format!("variant \"{id}\" \"V\"\n\nstep \"{id}\" \"S\"\n  predict \"{id}\"\n");
        assert_eq!(parse(&text).unwrap().to_string(), text);
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 3_000,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_script_is_rejected_or_survives_printing(text in mutated_script()) {
        match parse(&text) {
            Ok(script) => {
                let printed = script.to_string();
                prop_assert_eq!(parse(&printed).map(|reparsed| reparsed.to_string()), Ok(printed));
            }
            Err(error) => prop_assert!(error.line <= text.lines().count(), "{error}"),
        }
    }
}
