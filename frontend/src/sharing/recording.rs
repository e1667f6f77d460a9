//! The recording file format: a lab's event log, which any deployment can replay without a lab.
//!
//! Failed lock client trials write the same format.

use std::collections::BTreeMap;
use std::sync::Arc;

use frontend_core::playback::Playback;
use protocol::trace::{DeltaEncoder, Records, TraceEvent};
use serde::Deserialize;
use serde_json::value::RawValue;

use super::deflate;
use crate::browser::long_run::Canceled;

/// Distinguishes a recording in an image from a scenario's link.
const EMBEDDED_PREFIX: &str = "recording=";
/// The newest format version that this release can read.
const FORMAT: u32 = 1;
/// A record can be a hundred times larger than its change, so a file that has reached this size
/// continues with changes only.
const FULL_RECORDS_BYTES_MAX: usize = 2_000_000;
const INCOMPLETE: &str = "This recording is incomplete: events are missing. Export it again.";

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
struct Body<'a> {
    /// Parsed one at a time, because a whole file's JSON values take ten times its size.
    #[serde(default, borrow)]
    events: Vec<&'a RawValue>,
}

/// Called before each event with the number done so far, so that the page can draw.
pub(crate) trait Pause: AsyncFn(usize) -> Result<(), Canceled> {}
impl<F: AsyncFn(usize) -> Result<(), Canceled>> Pause for F {}

/// Parses and validates a recording. The error is a message for the user.
pub(super) async fn read(text: &str, pause: &impl Pause) -> Result<Recording, String> {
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
    let body: Body<'_> = serde_json::from_str(text)
        .map_err(|error| format!("This recording is damaged: {error}."))?;
    let (mut events, mut records) = (Vec::new(), Records::default());
    for (json, seq) in body.events.iter().zip(1..) {
        pause(events.len()).await.map_err(|Canceled| "You canceled the import.")?;
        let mut event = parse_event(json)
            .map_err(|error| format!("This recording is damaged at event {seq}: {error}."))?;
        if event.seq != seq {
            return Err(INCOMPLETE.to_owned());
        }
        records.read(&mut event);
        events.push(Arc::new(event));
    }
    if events.is_empty() {
        return Err(INCOMPLETE.to_owned());
    }
    Ok(Recording { title: header.title, events })
}

fn parse_event(json: &RawValue) -> serde_json::Result<TraceEvent> {
    protocol::json::from_value(&serde_json::from_str(json.get())?)
}

/// Serializes a log as a recording, with one event per line, so that recordings can be diffed.
pub(crate) async fn write(
    title: &str,
    log: &Playback,
    pause: &impl Pause,
) -> Result<String, Canceled> {
    write_within(FULL_RECORDS_BYTES_MAX, title, log, pause).await
}

/// Compresses a recording for an image. `None` if the browser lacks support.
pub(crate) async fn embed(recording: &str) -> Option<String> {
    Some(format!("{EMBEDDED_PREFIX}{}", deflate::compress(recording).await?))
}

/// Reverses [`embed`]. `None` if the image has a scenario's link instead.
pub(super) async fn extract(
    embedded: &str,
    bytes_max: usize,
    pause: &impl Pause,
) -> Option<Result<Recording, String>> {
    let text = deflate::decompress(embedded.strip_prefix(EMBEDDED_PREFIX)?, bytes_max).await;
    let problem = "The recording in this image is damaged or too large. Export it again.";
    Some(match text {
        Ok(text) => read(&text, pause).await,
        Err(_) => Err(problem.to_owned()),
    })
}

async fn write_within(
    full_bytes_max: usize,
    title: &str,
    log: &Playback,
    pause: &impl Pause,
) -> Result<String, Canceled> {
    let title = serde_json::Value::from(title);
    let mut text = format!("{{\"recording\":{FORMAT},\"title\":{title},\"events\":[");
    let mut encoders = BTreeMap::<_, DeltaEncoder>::new();
    for (index, event) in log.events().enumerate() {
        pause(index).await?;
        let line = match text.len() < full_bytes_max {
            true => serde_json::to_string(event),
            false => serde_json::to_string(&encoders.entry(&event.node).or_default().write(event)),
        };
        text.extend([if index == 0 { "\n" } else { ",\n" }, &line.unwrap_or_default()]);
    }
    Ok(text + "\n]}\n")
}

#[cfg(test)]
mod tests {
    use frontend_core::test_logs::lesson;
    use futures_util::FutureExt as _;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;
    use crate::client::lab_view::PRESET;

    const EVENT: &str =
        r#"{"seq":1,"at_ms":1,"node":"lab","lamport":1,"local_seq":1,"kind":"lab_created"}"#;

    fn read(text: &str) -> Result<Recording, String> {
        super::read(text, &async |_| Ok(())).now_or_never().unwrap()
    }

    fn write_within(bytes: usize, title: &str, log: &Playback) -> String {
        super::write_within(bytes, title, log, &async |_| Ok(())).now_or_never().unwrap().unwrap()
    }

    fn write(title: &str, log: &Playback) -> String {
        write_within(FULL_RECORDS_BYTES_MAX, title, log)
    }

    fn log_of(events: &[Arc<TraceEvent>]) -> Playback {
        let mut log = Playback::new(PRESET);
        events.iter().for_each(|event| log.push(Arc::clone(event)));
        log
    }

    #[test]
    fn reading_and_writing_stop_when_canceled() {
        let log = lesson("the-paused-holder", "strict");
        let pause = async |n_events| if n_events < 10 { Ok(()) } else { Err(Canceled) };
        assert_eq!(super::write("", &log, &pause).now_or_never(), Some(Err(Canceled)));
        let read = super::read(&write("", &log), &pause).now_or_never();
        assert_eq!(read, Some(Err("You canceled the import.".to_owned())));
    }

    #[test]
    fn recording_round_trips_and_invalid_files_are_explained() {
        let file =
            |format: u32, events: &str| format!(r#"{{"recording":{format},"events":[{events}]}}"#);
        let events = read(&file(1, EVENT)).expect("a recording").events;
        let title = "a \"title\"".to_owned();
        assert_eq!(read(&write(&title, &log_of(&events))), Ok(Recording { title, events }));
        let assert_error = |text: &str, expected: &str| {
            let error = read(text).expect_err(text);
            assert!(error.contains(expected), "{error}");
        };
        assert_error("", "not a recording");
        assert_error(r#"{"title":"else"}"#, "not a recording");
        assert_error(&file(2, EVENT), "a newer deployment");
        assert_error(&file(1, "{}"), "damaged at event 1");
        assert_error(&file(1, ""), "events are missing");
        assert_error(
            &file(1, &EVENT.replace(r#""seq":1,"at"#, r#""seq":2,"at"#)),
            "events are missing",
        );
    }

    #[test]
    fn a_large_recording_continues_with_changes_and_reads_the_same() {
        let log = lesson("two-accounts-one-decision", "repaired");
        let full = write("", &log);
        let compact = write_within(full.len() / 3, "", &log);
        assert!(compact.contains(r#""changes":"#) && !full.contains(r#""changes":"#));
        assert_eq!(read(&compact).unwrap(), read(&full).unwrap());
    }

    /// A lesson's recording, with one field or table cell replaced by another JSON value.
    fn mutated_recording() -> impl Strategy<Value = String> {
        let files = [("the-paused-holder", "strict"), ("two-accounts-one-decision", "repaired")];
        let files = files.map(|(slug, variant)| {
            let file = write_within(0, slug, &lesson(slug, variant));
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
                    let playback = log_of(&recording.events);
                    let saved = write(&recording.title, &playback);
                    prop_assert_eq!(&read(&saved).unwrap(), &recording);
                    playback.snapshot_at(playback.len());
                }
            }
        }
    }
}
