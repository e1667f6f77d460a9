//! A session's diagram, with its controls and its stake.

use frontend_core::explain::stake::result_tone;
use leptos::prelude::*;

use super::{SessionStage, actions, anatomy, is_outside_steps};
use crate::chunks::lazy_view;
use crate::client::lab_view::clock::diagram_clock;
use crate::components::diagram::{Diagram, PictureInputs};
use crate::components::icon::Icon;
use crate::components::picture;
use crate::components::stage::Stage;
use crate::components::stake::{Stake, Why, punchline};
use crate::room::context::{InRoom, Role};
use crate::session::Session;
use crate::session::staging::Staged;

/// Most events change nothing in a picture, so its step plays faster.
const PICTURE_PACE: f64 = 0.3;

pub(super) fn stage(
    session: Session,
    SessionStage { stage, staged, newest, selected }: SessionStage,
    why: Why,
) -> AnyView {
    if anatomy::is_selected() {
        let prompt = staged.caption;
        let diagram = lazy_view!(panels, |session: Session, prompt: Signal<Option<String>>| {
            anatomy::diagram(session, prompt)
        });
        return view! { {diagram} <div class="figure-footer">{replay_button(session)}</div> }
            .into_any();
    }
    let Staged { snapshot, caption, result, is_frozen } = staged;
    Effect::new(move |_| {
        if snapshot.read().emphasis.picture.is_some() && session.pace.get() > PICTURE_PACE {
            session.pace.set(PICTURE_PACE);
        }
    });
    // Workshop attendees get a read-only diagram.
    let can_act = use_context::<InRoom>().is_none_or(|room| room.role != Role::Attendee);
    let picture = Callback::new(move |inputs| {
        lazy_view!(panels, |stage: Stage, inputs: PictureInputs| picture::with_controls(
            inputs, stage
        ))
    });
    view! {
        <Diagram
            playback=session.playback
            snapshot
            clock=diagram_clock(*session, snapshot, is_frozen.into())
            selection=can_act.then(|| actions::selection(session, newest, selected))
            stage
            picture
            lab_view=*session
            has_remote_clients=!can_act
            caption
        >
            {move || result.get().map(|text| punchline(result_tone(&snapshot.read()), text))}
            <Stake playback=session.playback snapshot why>{replay_button(session)}</Stake>
        </Diagram>
    }
    .into_any()
}

fn replay_button(session: Session) -> AnyView {
    let is_hidden = move || {
        let has_run = session.step.get() <= session.n_run.get();
        let has_events = has_run && !is_outside_steps(session) || session.is_off_script();
        !has_events || session.is_playing()
    };
    view! {
        <button class="link-button show-again" type="button" data-testid="show-again" hidden=is_hidden on:click=move |_| session.replay_step()>
            <Icon name="again" />
            "Replay"
        </button>
    }
    .into_any()
}
