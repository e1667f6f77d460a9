//! The figure's diagram and message tray.
//!
//! A lab with only leases and resources needs a fraction of the drawing code. The rest is in the
//! `topics` chunk, which loads when the lab first has another kind of object or a held message.

use leptos::prelude::*;
use lessons::runner::delivery::{self, HeldMessage};
use lessons::script::Command;
use protocol::ids::ObjectKind;
use protocol::trace::DeliveryMode;

use super::staging::Staged;
use super::{actions, anatomy};
use crate::chunks::lazy_view;
use crate::client::lab_view::clock::diagram_clock;
use crate::components::diagram::context::DrawObject;
use crate::components::diagram::selection::Selection;
use crate::components::diagram::{Diagram, menu, objects};
use crate::components::message_tray::MessageTray;
use crate::playback::Snapshot;
use crate::room::context::{InRoom, Role};
use crate::session::Session;

#[derive(Clone, Copy)]
struct Stage {
    session: Session,
    staged: Staged,
    now_ms: Signal<f64>,
    selection: Selection,
    held: Memo<Vec<HeldMessage>>,
    /// Workshop attendees get a read-only diagram.
    is_attendee: bool,
}

pub(super) fn stage(session: Session, staged: Staged, newest: Memo<Snapshot>) -> AnyView {
    let snapshot = staged.snapshot;
    if anatomy::is_selected() {
        return lazy_view!(topics, |session: Session| anatomy::diagram(session));
    }
    let held =
        Memo::new(move |_| session.playback.with(|log| delivery::held_messages(log.events())));
    let is_attendee = use_context::<InRoom>().is_some_and(|room| room.role == Role::Attendee);
    let has_manual_delivery = session
        .script()
        .steps
        .iter()
        .flat_map(|step| &step.lines)
        .any(|line| matches!(line.command, Command::Delivery(DeliveryMode::Manual)));
    let stage = Stage {
        session,
        staged,
        now_ms: diagram_clock(*session, snapshot, staged.is_frozen.into()),
        selection: match is_attendee {
            true => Selection::disabled(),
            false => actions::selection(session, newest, held),
        },
        held,
        is_attendee,
    };
    let needs_topics = Memo::new(move |needed_before: Option<&bool>| {
        let is_basic = |kind| matches!(kind, ObjectKind::Lease | ObjectKind::Resource);
        needed_before == Some(&true)
            || has_manual_delivery
            || !held.read().is_empty()
            || snapshot.read().objects.iter().any(|object| !is_basic(object.kind))
    });
    let content = move || match needs_topics.get() {
        true => lazy_view!(topics, |stage: Stage| with_topics(stage)),
        false => diagram(stage, objects::draw_lease_or_resource),
    };
    content.into_any()
}

fn diagram(stage: Stage, draw_object: DrawObject) -> AnyView {
    let Stage { session, staged, now_ms, selection, is_attendee, .. } = stage;
    let Staged { snapshot, caption, mut resting, .. } = staged;
    if !is_attendee {
        resting = resting.with_seek(move |cursor| session.show_event(cursor));
    }
    view! { <Diagram snapshot now_ms selection caption_override=caption resting draw_object /> }
        .into_any()
}

fn with_topics(stage: Stage) -> impl IntoView {
    let Stage { session, held, is_attendee, .. } = stage;
    let selection = menu::with_message_buttons(stage.selection);
    let on_command = Callback::new(move |text: String| session.run_command(&text));
    view! {
        {diagram(Stage { selection, ..stage }, objects::draw)}
        {(!is_attendee).then(|| view! { <MessageTray held on_command /> })}
    }
}
