//! What has happened in a lab, as a file: any copy plays it, with no lab behind it. Trials that fail
//! leave such files, too.

use protocol::trace::{Records, TraceEvent};
use serde::Deserialize;

/// The newest form of such a file that this page reads.
const FORMAT: u32 = 1;

/// What once happened.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Recording {
    /// In a few words; nothing for a trial of an earlier release.
    pub(crate) title: String,
    /// Every event, with whole records.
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

/// What a file has recorded, or what is wrong with it.
pub(crate) fn read(text: &str) -> Result<Recording, String> {
    let file: File = serde_json::from_str(text.trim_start_matches('\u{feff}')).map_err(|_| {
        "This file is not a recording, or it is incomplete. Export it again. For a lock client \
         test, choose the .json file next to the report."
            .to_owned()
    })?;
    if file.recording > FORMAT {
        return Err(
            "This recording is from a later release. Open it on a newer deployment.".to_owned()
        );
    }
    let events: Result<Vec<TraceEvent>, _> = serde_json::from_value(file.events);
    let mut events = events.map_err(|error| format!("This recording is damaged: {error}."))?;
    if events.is_empty() || !events.iter().zip(1..).all(|(event, seq)| event.seq == seq) {
        return Err("This recording is incomplete: events are missing. Export it again.".to_owned());
    }
    let mut records = Records::default();
    events.iter_mut().for_each(|event| records.read(event));
    Ok(Recording { title: file.title, events })
}

/// The file of a log.
pub(crate) fn write<'a>(title: &str, events: impl Iterator<Item = &'a TraceEvent>) -> String {
    let lines: Vec<_> = events.filter_map(|event| serde_json::to_string(event).ok()).collect();
    // One line for each event, so that two of them can be compared.
    format!(
        "{{\"recording\":{FORMAT},\"title\":{},\"events\":[\n{}\n]}}\n",
        serde_json::Value::from(title),
        lines.join(",\n")
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    const EVENT: &str =
        r#"{"seq":1,"at_ms":1,"node":"lab","lamport":1,"local_seq":1,"kind":"lab_created"}"#;

    #[test]
    fn a_file_is_played_or_says_what_is_wrong() {
        let file =
            |format: u32, events: &str| format!(r#"{{"recording":{format},"events":[{events}]}}"#);
        let events = read(&file(1, EVENT)).expect("a recording").events;
        let title = "a \"title\"".to_owned();
        assert_eq!(read(&write(&title, events.iter())), Ok(Recording { title, events }));
        let says = |text: &str, what: &str| {
            let why = read(text).expect_err(text);
            assert!(why.contains(what), "{why}");
        };
        says("", "not a recording");
        says(r#"{"title":"else"}"#, "not a recording");
        says(&file(2, EVENT), "a newer deployment");
        says(&file(1, "{}"), "damaged");
        says(&file(1, ""), "events are missing");
        says(&file(1, &EVENT.replace(r#""seq":1,"at"#, r#""seq":2,"at"#)), "events are missing");
    }
}
