//! The recording file format: a lab's event log, which any deployment can replay without a lab.
//!
//! Failed lock client trials write the same format.

use std::collections::BTreeMap;
use std::sync::Arc;

use protocol::trace::{DeltaEncoder, Records, TraceEvent};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer};

use super::deflate;

/// Distinguishes a recording in an image from a scenario's link.
const EMBEDDED_PREFIX: &str = "recording=";
/// The newest format version that this release can read.
const FORMAT: u32 = 1;
/// A record can be a hundred times larger than its change, so a file that has reached this size
/// continues with changes only.
const FULL_RECORDS_BYTES_MAX: usize = 2_000_000;

/// A parsed recording.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Recording {
    /// Empty if the file has none.
    pub(crate) title: String,
    /// Every event, with deltas expanded to full records.
    pub(crate) events: Vec<Arc<TraceEvent>>,
}

#[derive(Deserialize)]
struct Header {
    recording: u32,
    #[serde(default)]
    title: String,
}

#[derive(Deserialize)]
struct Body {
    #[serde(default)]
    events: Vec<Event>,
}

/// Is converted as soon as it is parsed, because a whole file's JSON values take ten times its size.
struct Event(Arc<TraceEvent>);

impl<'de> Deserialize<'de> for Event {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        let event = protocol::json::from_value(&serde_json::Value::deserialize(input)?);
        event.map(|event| Self(Arc::new(event))).map_err(D::Error::custom)
    }
}

/// Parses and validates a recording. The error is a message for the user.
pub(crate) fn read(text: &str) -> Result<Recording, String> {
    let header: Header = serde_json::from_str(text).map_err(|_| {
        "This file is not a recording, or it is incomplete. Export it again. For a lock client \
         test, choose the .json file next to the report. Open an exercise's schedule at /schedule."
            .to_owned()
    })?;
    if header.recording > FORMAT {
        return Err(
            "This recording is from a later release. Open it on a newer deployment.".to_owned()
        );
    }
    let body: Body = serde_json::from_str(text)
        .map_err(|error| format!("This recording is damaged: {error}."))?;
    let mut events: Vec<_> = body.events.into_iter().map(|Event(event)| event).collect();
    if events.is_empty() || !events.iter().zip(1..).all(|(event, seq)| event.seq == seq) {
        return Err("This recording is incomplete: events are missing. Export it again.".to_owned());
    }
    let mut records = Records::default();
    events.iter_mut().for_each(|event| records.read(Arc::make_mut(event)));
    Ok(Recording { title: header.title, events })
}

/// Serializes a log as a recording, with one event per line, so that recordings can be diffed.
pub(crate) fn write<'a>(title: &str, events: impl Iterator<Item = &'a TraceEvent>) -> String {
    write_within(FULL_RECORDS_BYTES_MAX, title, events)
}

/// Compresses a recording for an image. `None` if the browser lacks support.
pub(crate) async fn embed(recording: &str) -> Option<String> {
    Some(format!("{EMBEDDED_PREFIX}{}", deflate::compress(recording).await?))
}

/// Reverses [`embed`]. `None` if the image has a scenario's link instead.
pub(super) async fn extract(embedded: &str, bytes_max: usize) -> Option<Result<Recording, String>> {
    let text = deflate::decompress(embedded.strip_prefix(EMBEDDED_PREFIX)?, bytes_max).await;
    let problem = "The recording in this image is damaged or too large. Export it again.";
    Some(text.map_err(|_| problem.to_owned()).and_then(|text| read(&text)))
}

fn write_within<'a>(
    full_bytes_max: usize,
    title: &str,
    events: impl Iterator<Item = &'a TraceEvent>,
) -> String {
    let title = serde_json::Value::from(title);
    let mut text = format!("{{\"recording\":{FORMAT},\"title\":{title},\"events\":[");
    let mut encoders = BTreeMap::<_, DeltaEncoder>::new();
    for (index, event) in events.enumerate() {
        let line = match text.len() < full_bytes_max {
            true => serde_json::to_string(event),
            false => serde_json::to_string(&encoders.entry(&event.node).or_default().write(event)),
        };
        text.extend([if index == 0 { "\n" } else { ",\n" }, &line.unwrap_or_default()]);
    }
    text + "\n]}\n"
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
        assert_eq!(
            read(&write(&title, events.iter().map(Arc::as_ref))),
            Ok(Recording { title, events })
        );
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

    #[test]
    fn a_large_recording_continues_with_changes_and_reads_the_same() {
        let log = lesson("two-accounts-one-decision", "repaired");
        let full = write("", log.events());
        let compact = write_within(full.len() / 3, "", log.events());
        assert!(compact.contains(r#""changes":"#) && !full.contains(r#""changes":"#));
        assert_eq!(read(&compact).unwrap(), read(&full).unwrap());
    }

    /// A lesson's recording, with one field or table cell replaced by another JSON value.
    fn mutated_recording() -> impl Strategy<Value = String> {
        let files = [("the-paused-holder", "strict"), ("two-accounts-one-decision", "repaired")];
        let files = files.map(|(slug, variant)| {
            let file = write_within(0, slug, lesson(slug, variant).events());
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
                    let saved = write(&recording.title, recording.events.iter().map(Arc::as_ref));
                    prop_assert_eq!(&read(&saved).unwrap(), &recording);
                    let mut playback = Playback::new(PRESET);
                    recording.events.into_iter().for_each(|event| playback.push(event));
                    playback.snapshot_at(playback.len());
                }
            }
        }
    }
}
