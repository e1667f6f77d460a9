//! The event log as sentences: a complete text alternative to the diagram, with the same cursor.
//!
//! A long log renders only a window around the cursor, with buttons for earlier and later events.

use frontend_core::narration;
use frontend_core::playback::Playback;
use frontend_core::wording::title;
use leptos::html::Ol;
use leptos::prelude::*;
use protocol::trace::TraceKind;

use crate::browser::scroll;
use crate::components::inline_code::with_code;

/// The maximum number of events rendered at once.
const WINDOW_LEN: usize = 240;

/// One event in the transcript.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Line {
    index: usize,
    time: String,
    node: String,
    sentence: String,
    class: &'static str,
}

/// Lists the events as sentences. Clicking one moves the cursor to it.
#[component]
pub fn Transcript(
    /// The event log.
    #[prop(into)]
    playback: Signal<Playback>,
    /// The number of events played so far.
    #[prop(into)]
    cursor: Signal<usize>,
    /// Called with the cursor position that the user selects.
    #[prop(into)]
    on_seek: Callback<usize>,
) -> impl IntoView {
    let list = NodeRef::<Ol>::new();
    // The window moves a quarter of its length at a time, so most cursor moves do not change it.
    let range = Memo::new(move |_| {
        let middle = cursor.get() / (WINDOW_LEN / 4) * (WINDOW_LEN / 4);
        let from = middle.saturating_sub(WINDOW_LEN / 2);
        let len = playback.with(Playback::len);
        (from, (from + WINDOW_LEN).min(len))
    });
    let lines = Memo::new(move |_| {
        let (from, to) = range.get();
        playback.with(|log| (from..to).filter_map(|index| line(log, index)).collect::<Vec<_>>())
    });
    Effect::new(move |_| {
        let position = cursor.get();
        lines.track();
        if let Some(list) = list.get() {
            request_animation_frame(move || {
                if position == 0 {
                    scroll::to_top(&list);
                } else {
                    scroll::into_view(&list, "[aria-current=step]");
                }
            });
        }
    });
    let len = move || playback.with(Playback::len);
    let has_earlier = move || range.get().0 > 0;
    let has_later = move || range.get().1 < len();
    view! {
        <div class="transcript">
            <Show when=has_earlier>
                <button type="button" class="transcript-more" on:click=move |_| on_seek.run(range.get_untracked().0)>
                    {move || format!("{} earlier events", range.get().0)}
                </button>
            </Show>
            <ol node_ref=list start=move || range.get().0 + 1>
                <For each=move || lines.get() key=Line::clone let:line>
                    <Entry line cursor on_seek />
                </For>
            </ol>
            <Show when=has_later>
                <button type="button" class="transcript-more" on:click=move |_| on_seek.run(range.get_untracked().1 + 1)>
                    {move || format!("{} later events", len() - range.get().1)}
                </button>
            </Show>
            <Show when=move || len() == 0>
                <p class="panel-empty">"No events yet."</p>
            </Show>
        </div>
    }
}

#[component]
fn Entry(line: Line, cursor: Signal<usize>, on_seek: Callback<usize>) -> impl IntoView {
    let Line { index, time, node, sentence, class } = line;
    let is_current = Memo::new(move |_| cursor.get() == index + 1);
    let is_future = Memo::new(move |_| cursor.get() <= index);
    view! {
        <li class=class class:future=move || is_future.get()>
            <button
                type="button"
                aria-current=move || is_current.get().then_some("step")
                on:click=move |_| on_seek.run(index + 1)
            >
                <span class="transcript-number mono">{index + 1}</span>
                <span class="transcript-text">
                    {with_code(&sentence)}
                    <span class="transcript-where">{format!("{node} · {time}")}</span>
                </span>
            </button>
        </li>
    }
}

fn line(log: &Playback, index: usize) -> Option<Line> {
    let event = log.event(index)?;
    let is_broken = log.has_violation_at(event.seq);
    Some(Line {
        index,
        time: format!("{:.3} s", log.elapsed_ms(index) as f64 / 1000.0),
        node: title(&event.node),
        sentence: narration::sentence_in_log(log, &log.names().with_ids(), index),
        class: if is_broken { "broken" } else { class(&event.kind) },
    })
}

/// The CSS class that colors an event's line.
fn class(kind: &TraceKind) -> &'static str {
    use TraceKind::*;
    match kind {
        _ if kind.rejection().is_some() => "rejected",
        LeaseGranted { .. }
        | LeaseRenewed { .. }
        | ElectionStored { .. }
        | Prepared { .. }
        | Claimed { .. } => "holds",
        _ if kind.is_update() || matches!(kind, HoldCommitted { .. }) => "good",
        Crashed { .. }
        | RequestDropped { .. }
        | RequestDelayed { .. }
        | RequestDuplicated { .. }
        | RequestHeld { .. }
        | RequestReleased { .. }
        | ReplyDropped { .. }
        | ReplyFailed { .. }
        | MessageDropped { .. }
        | MessageDuplicated { .. }
        | MessageFailed { .. }
        | RulesChanged { .. }
        | ClockSet { .. }
        | FaultsSet { .. }
        | CrashArmed { .. }
        | AlarmSuppressed
        | AlarmResumed
        | JobMoved { turn: protocol::trace::JobTurn::Crashes, .. }
        | ClientPaused => "fault",
        _ => "plain",
    }
}

/// A visually hidden ARIA live region that announces the current event. Mount it once per page,
/// outside any hidden element.
#[component]
pub fn LiveSentence(
    /// The event log.
    #[prop(into)]
    playback: Signal<Playback>,
    /// The number of events played so far.
    #[prop(into)]
    cursor: Signal<usize>,
) -> impl IntoView {
    let sentence = Memo::new(move |_| {
        let index = cursor.get().checked_sub(1);
        playback.with(|log| {
            index.and_then(|index| log.event(index)).map(|it| narration::sentence(it, log.names()))
        })
    });
    view! { <p class="sr-only" aria-live="polite" aria-atomic="true">{move || sentence.get()}</p> }
}
