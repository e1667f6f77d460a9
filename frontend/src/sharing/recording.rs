//! The recording file format: a lab's event log, which any deployment can replay without a lab.
//!
//! Failed lock client trials write the same format.

use protocol::trace::{Records, TraceEvent};
use serde::Deserialize;

/// The newest format version that this release can read.
const FORMAT: u32 = 1;

/// A parsed recording.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Recording {
    /// Empty in trial recordings from earlier releases.
    pub(crate) title: String,
    /// Every event, with deltas expanded to full records.
    pub(crate) events: Vec<TraceEvent>,
}

#[derive(Deserialize)]
struct File {
    recording: u32,
    #[serde(default)]
    title: String,
    #[serde(default)]
    events: serde_json::Value,
}

/// Parses and validates a recording. The error is a message for the user.
pub(crate) fn read(text: &str) -> Result<Recording, String> {
    let file: File = serde_json::from_str(text.trim_start_matches('\u{feff}')).map_err(|_| {
        "This file is not a recording, or it is incomplete. Export it again. For a lock client \
         test, choose the .json file next to the report. Open an exercise's schedule at /schedule."
            .to_owned()
    })?;
    if file.recording > FORMAT {
        return Err(
            "This recording is from a later release. Open it on a newer deployment.".to_owned()
        );
    }
    let events: Result<Vec<TraceEvent>, _> = protocol::json::from_value(&file.events);
    let mut events = events.map_err(|error| format!("This recording is damaged: {error}."))?;
    if events.is_empty() || !events.iter().zip(1..).all(|(event, seq)| event.seq == seq) {
        return Err("This recording is incomplete: events are missing. Export it again.".to_owned());
    }
    let mut records = Records::default();
    events.iter_mut().for_each(|event| records.read(event));
    Ok(Recording { title: file.title, events })
}

/// Serializes a log as a recording.
pub(crate) fn write<'a>(title: &str, events: impl Iterator<Item = &'a TraceEvent>) -> String {
    let lines: Vec<_> = events.filter_map(|event| serde_json::to_string(event).ok()).collect();
    // One event per line, so that recordings can be diffed.
    format!(
        "{{\"recording\":{FORMAT},\"title\":{},\"events\":[\n{}\n]}}\n",
        serde_json::Value::from(title),
        lines.join(",\n")
    )
}

#[cfg(test)]
mod tests {
    use frontend_core::playback::Playback;
    use frontend_core::test_logs::lesson;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;
    use crate::client::lab_view::PRESET;

    const EVENT: &str =
        r#"{"seq":1,"at_ms":1,"node":"lab","lamport":1,"local_seq":1,"kind":"lab_created"}"#;

    #[test]
    fn recording_round_trips_and_invalid_files_are_explained() {
        let file =
            |format: u32, events: &str| format!(r#"{{"recording":{format},"events":[{events}]}}"#);
        let events = read(&file(1, EVENT)).expect("a recording").events;
        let title = "a \"title\"".to_owned();
        assert_eq!(read(&write(&title, events.iter())), Ok(Recording { title, events }));
        let assert_error = |text: &str, expected: &str| {
            let error = read(text).expect_err(text);
            assert!(error.contains(expected), "{error}");
        };
        assert_error("", "not a recording");
        assert_error(r#"{"title":"else"}"#, "not a recording");
        assert_error(&file(2, EVENT), "a newer deployment");
        assert_error(&file(1, "{}"), "damaged");
        assert_error(&file(1, ""), "events are missing");
        assert_error(
            &file(1, &EVENT.replace(r#""seq":1,"at"#, r#""seq":2,"at"#)),
            "events are missing",
        );
    }

    /// A lesson's recording, with one field or table cell replaced by another JSON value.
    fn mutated_recording() -> impl Strategy<Value = String> {
        let files = [("the-paused-holder", "strict"), ("two-accounts-one-decision", "repaired")];
        let files = files.map(|(slug, variant)| {
            let mut writers = std::collections::BTreeMap::<_, protocol::trace::DeltaEncoder>::new();
            let log = lesson(slug, variant);
            let events = log
                .events()
                .map(|event| writers.entry(event.node.clone()).or_default().write(event));
            let file = write(slug, events.collect::<Vec<_>>().iter());
            serde_json::from_str::<serde_json::Value>(&file).unwrap()
        });
        let path = prop::collection::vec(any::<prop::sample::Index>(), 2..8);
        let value = r#"null|true|\[\]|\{\}|0|-?[1-9][0-9]{0,18}|"(lab|client/A|account/x|é|)""#;
        (0..files.len(), path, value).prop_map(move |(file, path, value)| {
            let mut file = files[file].clone();
            let target = path.iter().fold(&mut file["events"], |json, index| {
                let key = json
                    .as_object()
                    .and_then(|fields| fields.keys().nth(index.index(fields.len().max(1))));
                match (key.cloned(), json.as_array().map_or(0, Vec::len)) {
                    (Some(key), _) => &mut json[key],
                    (None, 0) => json,
                    (None, length) => &mut json[index.index(length)],
                }
            });
            *target = serde_json::from_str(&value).unwrap();
            file.to_string()
        })
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            cases: 500,
            rng_seed: RngSeed::Fixed(1),
            failure_persistence: None,
            ..ProptestConfig::default()
        })]

        #[test]
        fn a_damaged_recording_is_rejected_or_plays(file in mutated_recording()) {
            match read(&file) {
                Err(error) => prop_assert!(error.starts_with("This recording is"), "{error}"),
                Ok(recording) => {
                    let saved = write(&recording.title, recording.events.iter());
                    prop_assert_eq!(&read(&saved).unwrap(), &recording);
                    let mut playback = Playback::new(PRESET);
                    recording.events.into_iter().for_each(|event| playback.push(event));
                    playback.snapshot_at(playback.len());
                }
            }
        }
    }
}
