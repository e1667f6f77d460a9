//! The still pictures in the pages' HTML: how a lesson begins, and the moment on which it turns, as
//! the stage draws them.
//!
//! They are kept as files, in `frontend/stills/`. To draw them while the site is built, the whole
//! page would have to be compiled a second time, for the machine that builds it.
//! `UPDATE_GOLDEN=1 cargo test -p frontend stills` draws them anew.

use std::fs;
use std::path::Path;

use any_spawner::Executor;
use leptos::prelude::*;
use lessons::script;
use protocol::trace::TraceEvent;

use crate::client::lab_view::PRESET;
use crate::components::diagram::Diagram;
use crate::components::diagram::objects;
use crate::components::diagram::observe::FirstSize;
use crate::playback::Playback;
use crate::session;
use crate::test_logs::{label, play};

/// The room on a wide screen and on a phone. The page shows the one that fits.
const ROOMS: [(&str, FirstSize); 2] =
    [("wide", FirstSize(760.0, 520.0)), ("narrow", FirstSize(356.0, 460.0))];

#[test]
fn the_stills_are_what_the_stage_draws() {
    // Leptos asks for one, and nothing here waits for it.
    _ = Executor::init_futures_executor();
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut stills = vec![("index".to_owned(), first_page())];
    for file in fs::read_dir(root.join("../lessons/scripts")).expect("scripts") {
        let path = file.expect("a script").path();
        let name = path.file_stem().and_then(|name| name.to_str()).expect("a name").to_owned();
        let [beginning, answer] = lesson(&fs::read_to_string(&path).expect("a script"));
        stills.push((format!("{name}-begins"), beginning));
        stills.push((name, answer));
    }
    for (name, still) in stills {
        let file = root.join("stills").join(format!("{name}.html"));
        if std::env::var_os("UPDATE_GOLDEN").is_some() {
            fs::write(&file, &still).expect("a file that can be written");
        }
        let kept = fs::read_to_string(&file).unwrap_or_default();
        assert!(kept == still, "{name} looks different now: run it with UPDATE_GOLDEN=1");
    }
}

/// How the first page begins: A holds the lease.
fn first_page() -> String {
    let events = serde_json::from_str(include_str!("pages/home/recording.json"));
    let mut events: Vec<TraceEvent> = events.expect("a recording");
    // It switches the fence on.
    events.pop();
    let mut log = Playback::of_the_stage(PRESET).with_clients(&["A", "B"].map(label));
    events.into_iter().for_each(|event| log.push(event));
    still(&log, log.len())
}

/// The stage as a lesson begins, and where it comes to rest after the first question: on what
/// answers it.
fn lesson(text: &str) -> [String; 2] {
    let script = script::parse(text).expect("a script");
    let variant = script.default_variant().to_owned();
    let steps: Vec<_> = script.steps_of(&variant).cloned().collect();
    let beginning = still(&session::log(&script, &variant), 0);
    let log = play(script, &variant);
    let asked = steps.iter().position(|step| step.prediction(&variant).is_some());
    let next = asked.and_then(|index| steps.get(index + 1));
    let end = next.and_then(|next| {
        log.events().position(|event| event.kind.step() == Some(next.id.as_str()))
    });
    [beginning, still(&log, log.rest(end.unwrap_or(log.len())))]
}

/// The stage after so many events, for each room.
fn still(log: &Playback, n_events: usize) -> String {
    let draw = |(class, size): (&str, FirstSize)| {
        let figure = Owner::new().with(|| {
            provide_context(size);
            let snapshot = log.snapshot_at(n_events);
            let now_ms = Signal::stored(snapshot.at_ms as f64);
            let snapshot = Signal::stored(snapshot);
            view! { <Diagram snapshot now_ms draw_object=objects::draw /> }.to_html()
        });
        format!("<div class=\"still {class}\">{}</div>\n", without_controls(&figure))
    };
    ROOMS.map(draw).concat()
}

/// A picture that nobody can take hold of, without the marks by which Leptos would find its places.
fn without_controls(figure: &str) -> String {
    const END: &str = "</rect>";
    let mut picture = figure.replace("<!>", "").replace("<!--<() />-->", "");
    while let Some(at) = picture.find("class=\"hit\"") {
        let start = picture[..at].rfind("<rect").expect("its element");
        let end = at + picture[at..].find(END).expect("its end") + END.len();
        picture.replace_range(start..end, "");
    }
    picture.replace("role=\"group\"", "role=\"img\"")
}
