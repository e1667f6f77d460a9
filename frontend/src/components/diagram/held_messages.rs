//! Buttons over the messages that are held for manual delivery.
//!
//! Invariant: a held message keeps its button, and the button keeps its focus, across redraws. When
//! the message is released, focus moves to the next held message, or to Next if none remains.

use leptos::prelude::*;
use protocol::trace::MessageId;

use super::messages::VisibleMessages;
use super::selection::{DiagramState, Selection, Target, on_key};
use crate::browser::focus::{self, focus};
use crate::components::playback_bar::NEXT_BUTTON;
use crate::layout::frame::Frame;

/// How far a button extends beyond its label, to make a larger touch target.
const TOUCH_PADDING: f64 = 7.0;

/// The frame of a held message's label.
pub(super) fn label_frame(visible: &VisibleMessages, message_id: &MessageId) -> Option<Frame> {
    let (_, label) =
        visible.iter().find(|(path, _)| path.is_held && path.id.as_ref() == Some(message_id))?;
    label.as_ref().map(|label| label.frame)
}

/// Renders a button over each selectable held message.
pub(super) fn controls(diagram: DiagramState, selection: Selection) -> AnyView {
    let DiagramState { snapshot, visible, .. } = diagram;
    let waiting = Memo::new(move |_| {
        // The order of sending never changes. A button that moves in the DOM would lose the focus.
        let (snapshot, visible) = (snapshot.read(), visible.read());
        let ids = snapshot.messages.iter().map(|message| message.id.clone());
        let held = ids.filter(|id| label_frame(&visible, id).is_some());
        let is_selectable = |message_id: &MessageId| {
            selection.is_selectable.run(Target::Message(message_id.clone()))
        };
        held.filter(is_selectable).collect::<Vec<_>>()
    });
    let focused = StoredValue::new(None::<MessageId>);
    Effect::new(move |previous: Option<Vec<MessageId>>| {
        let current = waiting.get();
        let released = focused.get_value().filter(|message_id| !current.contains(message_id));
        if let (Some(message_id), Some(previous)) = (released, previous) {
            focused.set_value(None);
            let index = previous.iter().position(|id| *id == message_id).unwrap_or(0);
            let next = current.get(index.min(current.len().saturating_sub(1)));
            let next = next.map(|message_id| Target::Message(message_id.clone()).control_id());
            request_animation_frame(move || {
                if focus::is_lost() {
                    focus(next.as_deref().unwrap_or(NEXT_BUTTON));
                }
            });
        }
        current
    });
    view! {
        <For each=move || waiting.get() key=|message_id| message_id.clone() let:message_id>
            {control(message_id, diagram, selection, focused)}
        </For>
    }
    .into_any()
}

fn control(
    message_id: MessageId,
    diagram: DiagramState,
    selection: Selection,
    focused: StoredValue<Option<MessageId>>,
) -> AnyView {
    let DiagramState { snapshot, visible, .. } = diagram;
    let target = Target::Message(message_id.clone());
    let id = target.control_id();
    let name = {
        let message_id = message_id.clone();
        move || {
            snapshot.with(|snapshot| {
                let found = snapshot.messages.iter().find(|message| message.id == message_id);
                found.map(|message| {
                    let (from, to) = (message.from.name(), message.to.name());
                    format!("{} from {from} to {to}, held for manual delivery", message.request)
                })
            })
        }
    };
    let frame = {
        let message_id = message_id.clone();
        Memo::new(move |_| {
            let frame = visible.with(|visible| label_frame(visible, &message_id));
            frame.map(|frame| frame.grown(TOUCH_PADDING))
        })
    };
    let dimension = move |field: fn(&Frame) -> f64| move || frame.get().as_ref().map_or(0.0, field);
    let (for_aria, for_click, for_key) = (target.clone(), target.clone(), target);
    view! {
        <rect
            class="letter-hold"
            id=id
            role="button"
            tabindex="0"
            aria-label=name
            aria-expanded=move || selection.is_selected(&for_aria).to_string()
            on:click=move |_| selection.toggle(&for_click)
            on:keydown=move |event| on_key(&event, || selection.toggle(&for_key))
            on:focus=move |_| focused.set_value(Some(message_id.clone()))
            x=dimension(Frame::left)
            y=dimension(Frame::top)
            width=dimension(|frame| frame.width)
            height=dimension(|frame| frame.height)
            rx="9"
        />
    }
    .into_any()
}
