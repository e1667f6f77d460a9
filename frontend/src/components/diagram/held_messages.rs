//! The controls over the letters that wait for a person.
//!
//! Invariant: a letter keeps its control, and the control its focus, as long as it waits, however
//! often the picture is drawn anew. When it has gone, the focus goes on to the next letter that
//! waits, and after the last one to where the reader would go on anyway.

use leptos::prelude::*;
use protocol::trace::MessageId;

use super::messages::Shown;
use super::selection::{Picture, Selection, Target, on_key};
use crate::browser::focus::{self, focus};
use crate::components::playback_bar::NEXT_BUTTON;
use crate::layout::frame::Frame;

/// So much further than its words the control of a letter reaches, for a finger.
const REACH: f64 = 7.0;

/// Where the words of a waiting letter are.
pub(super) fn place(shown: &Shown, letter: &MessageId) -> Option<Frame> {
    let (_, words) = shown.iter().find(|(drawn, _)| drawn.is_held && drawn.id == *letter)?;
    words.as_ref().map(|words| words.frame)
}

/// A control over each of them.
pub(super) fn letters(picture: Picture, hold: Selection) -> AnyView {
    let Picture { shown, .. } = picture;
    let waiting = Memo::new(move |_| {
        let held: Vec<MessageId> = shown.with(|shown| {
            let held = shown.iter().filter(|(drawn, words)| drawn.is_held && words.is_some());
            held.map(|(drawn, _)| drawn.id.clone()).collect()
        });
        let is_offered = |letter: &MessageId| hold.offers.run(Target::Letter(letter.clone()));
        held.into_iter().filter(is_offered).collect::<Vec<_>>()
    });
    let focused = StoredValue::new(None::<MessageId>);
    Effect::new(move |before: Option<Vec<MessageId>>| {
        let now = waiting.get();
        let left = focused.get_value().filter(|letter| !now.contains(letter));
        if let (Some(letter), Some(before)) = (left, before) {
            focused.set_value(None);
            let nth = before.iter().position(|one| *one == letter).unwrap_or(0);
            let next = now.get(nth.min(now.len().saturating_sub(1)));
            let next = next.map(|letter| Target::Letter(letter.clone()).control_id());
            request_animation_frame(move || {
                if focus::is_lost() {
                    focus(next.as_deref().unwrap_or(NEXT_BUTTON));
                }
            });
        }
        now
    });
    view! {
        <For each=move || waiting.get() key=|letter| letter.clone() let:letter>
            {control(letter, picture, hold, focused)}
        </For>
    }
    .into_any()
}

fn control(
    letter: MessageId,
    picture: Picture,
    hold: Selection,
    focused: StoredValue<Option<MessageId>>,
) -> AnyView {
    let Picture { snapshot, shown, .. } = picture;
    let thing = Target::Letter(letter.clone());
    let id = thing.control_id();
    let name = {
        let letter = letter.clone();
        move || {
            snapshot.with(|snapshot| {
                let found = snapshot.messages.iter().find(|one| one.id == letter);
                found.map(|one| {
                    let (from, to) = (one.from.name(), one.to.name());
                    format!("{} from {from} to {to}, held for manual delivery", one.request)
                })
            })
        }
    };
    let frame = {
        let letter = letter.clone();
        Memo::new(move |_| {
            let frame = shown.with(|shown| place(shown, &letter));
            frame.map(|frame| frame.grown(REACH))
        })
    };
    let side = move |of: fn(&Frame) -> f64| move || frame.get().as_ref().map_or(0.0, of);
    let (is_taken, by_click, by_key) = (thing.clone(), thing.clone(), thing);
    view! {
        <rect
            class="letter-hold"
            id=id
            role="button"
            tabindex="0"
            aria-label=name
            aria-expanded=move || hold.is_taken(&is_taken).to_string()
            on:click=move |_| hold.toggle(&by_click)
            on:keydown=move |event| on_key(&event, || hold.toggle(&by_key))
            on:focus=move |_| focused.set_value(Some(letter.clone()))
            x=side(Frame::left)
            y=side(Frame::top)
            width=side(|frame| frame.width)
            height=side(|frame| frame.height)
            rx="9"
        />
    }
    .into_any()
}
