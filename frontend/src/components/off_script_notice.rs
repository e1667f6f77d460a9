//! Tells the learner that an experiment has changed the lab, and offers the way back.

use leptos::prelude::*;

use super::playback_bar::NEXT_BUTTON;
use crate::browser::focus::focus;
use crate::session::Session;

pub(crate) fn off_script_notice(session: Session, is_attendee: bool) -> AnyView {
    let is_shown = Memo::new(move |_| {
        session.n_steps() > 0 && session.playback.read().off_script_start().is_some()
    });
    let label = move || match session.latest_page() {
        0 => "Back to the start".to_owned(),
        step if step > session.n_steps() => "Back to the lesson".to_owned(),
        step => format!("Back to step {}", session.numbering(step).0),
    };
    let go_back = move |_| {
        focus(NEXT_BUTTON);
        session.return_to_script();
    };
    let (heading, text) = match is_attendee {
        true => ("The presenter is off the script. ", "The diagram shows an experiment."),
        false => ("You are off the script. ", "Going back keeps your answers."),
    };
    let notice = move || {
        view! {
            <div class="notice off-script" role="status" data-testid="off-script">
                <p><b>{heading}</b>{text}</p>
                {(!is_attendee).then(|| view! {
                    <button class="button small primary" type="button" on:click=go_back>{label}</button>
                })}
            </div>
        }
    };
    (move || is_shown.get().then(notice)).into_any()
}
