//! Prerenders the still diagrams in the pages' HTML: each lesson's initial state and key moment.
//!
//! The stills are checked in under `frontend/stills/`, because rendering them during the site build
//! would compile the whole front end a second time, for the host. Regenerate them with
//! `UPDATE_GOLDEN=1 cargo test -p frontend stills`.

use std::fs;
use std::path::Path;

use any_spawner::Executor;
use frontend_core::playback::{Playback, Snapshot};
use frontend_core::test_logs::{COURSE, play};
use leptos::prelude::*;
use lessons::catalog::FIRST_LESSON;
use lessons::lesson::Lesson;
use script::{Command, Line};

use crate::components::anatomy::{Anatomy, AnatomyDiagram};
use crate::components::diagram::Diagram;
use crate::components::diagram::observe::StillSize;
use crate::components::picture;

/// The size of the rows on a wide screen and on a phone. The page shows the one that fits.
type Sizes = [StillSize; 2];

const FRAMED: Sizes = [StillSize(860.0, Some(410.0)), StillSize(390.0, Some(48.0))];
const ANATOMY: Sizes = [StillSize(860.0, Some(440.0)), StillSize(356.0, Some(340.0))];
const RUNNING: Sizes = [StillSize(828.0, Some(388.0)), StillSize(390.0, Some(144.0))];
/// A diagram in the text cannot scroll, and is printed, so it has every row.
const WHOLE: Sizes = [StillSize(860.0, None), StillSize(356.0, None)];

#[test]
fn stills_match_the_rendered_diagram() {
    // Leptos requires an executor, although nothing here awaits a task.
    _ = Executor::init_futures_executor();
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut stills = vec![("index".to_owned(), home_page())];
    for published in &COURSE.lessons {
        let (name, [beginning, answer]) = (published.entry.slug.clone(), lesson(published));
        stills.push((format!("{name}-begins"), beginning));
        stills.push((name, answer));
    }
    for (name, still) in stills {
        let file = root.join("stills").join(format!("{name}.html"));
        if std::env::var_os("UPDATE_GOLDEN").is_some() {
            fs::write(&file, &still).expect("a file that can be written");
        }
        let stored = fs::read_to_string(&file).unwrap_or_default();
        assert!(stored == still, "{name} looks different now: run it with UPDATE_GOLDEN=1");
    }
}

/// The running system, with its controls.
fn home_page() -> String {
    let still = || crate::running::still(|diagram| in_each_size(RUNNING, diagram));
    without_markers(&Owner::new().with(still)) + "\n"
}

/// Two stills: the lesson's initial state, and the event that answers its first question.
fn lesson(lesson: &Lesson) -> [String; 2] {
    let (slug, mut script) = (&lesson.entry.slug, lesson.parse_script().expect("a script"));
    let variant = script.default_variant().to_owned();
    let steps: Vec<_> = script.steps_of(&variant).cloned().collect();
    let lines = script.setup.iter().chain(steps.iter().flat_map(|step| &step.lines));
    let actor = |line: &Line| match &line.command {
        Command::Client { client, .. } | Command::Job(client, _) => {
            line.only.includes(&variant).then(|| client.clone())
        }
        _ => None,
    };
    let actors: Vec<_> = lines.filter_map(actor).collect();
    // The other variants' clients would get empty lanes.
    script.declarations.clients.retain(|client| actors.contains(client));
    let focus = lesson.focus_of(&variant);
    let names: Vec<_> = focus.iter().flat_map(|step| step.names.clone()).collect();
    let still = |log: &Playback, n_events: usize, sizes: Sizes| {
        let mut snapshot = log.snapshot_at(n_events);
        let n_begun = log.steps().iter().filter(|step| step.start < n_events).count();
        snapshot.emphasis.draw_as(&focus[n_begun.saturating_sub(1)]);
        // A still also draws the objects that later steps introduce.
        snapshot.emphasis.names.set_story(&names);
        if slug == FIRST_LESSON {
            anatomy_still(log, n_events)
        } else {
            still(log, &snapshot, sizes)
        }
    };
    let beginning = still(&Playback::for_script(&script, &variant), 0, FRAMED);
    let log = play(script, &variant);
    let first_question = steps.iter().position(|step| step.prediction(&variant).is_some());
    let next = first_question.and_then(|index| steps.get(index + 1));
    let end = next.and_then(|next| {
        log.events().position(|event| event.kind.step() == Some(next.id.as_str()))
    });
    [beginning, still(&log, log.pause_position(end.unwrap_or(log.len())), WHOLE)]
}

/// Renders the diagram once for each size.
fn still(log: &Playback, snapshot: &Snapshot, sizes: Sizes) -> String {
    in_each_size(sizes, || diagram(log, snapshot))
}

fn diagram(log: &Playback, snapshot: &Snapshot) -> String {
    let (playback, snapshot) = (Signal::stored(log.clone()), Signal::stored(snapshot.clone()));
    view! { <Diagram playback snapshot picture=picture::plain() /> }.to_html()
}

/// Like [`still`], for the first lesson's diagram. Without its controls, it is an image.
fn anatomy_still(log: &Playback, n_events: usize) -> String {
    in_each_size(ANATOMY, || {
        let anatomy = Signal::stored(Anatomy::of(log.events().take(n_events)));
        view! { <AnatomyDiagram anatomy /> }.to_html().replace("role=\"group\"", "role=\"img\"")
    })
}

fn in_each_size(sizes: Sizes, render: impl Fn() -> String) -> String {
    let draw = |(class, size): (&str, StillSize)| {
        format!("<div class=\"still {class}\">{}</div>\n", in_size(size, &render))
    };
    ["wide", "narrow"].into_iter().zip(sizes).map(draw).collect()
}

fn in_size(size: StillSize, render: impl Fn() -> String) -> String {
    without_markers(&Owner::new().with(|| {
        provide_context(size);
        render()
    }))
}

/// Removes Leptos' hydration markers.
fn without_markers(figure: &str) -> String {
    figure.replace("<!>", "").replace("<!--<() />-->", "")
}
