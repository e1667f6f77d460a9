//! A scenario embedded in another site's page, with only Back and Next controls.
//!
//! Invariant: it is always simulated in the browser, so readers of a popular page create no
//! Durable Objects on the deployment.

use frontend_core::session::machine::{Intent, Role, Runtime};
use frontend_core::session::record::Record;
use leptos::prelude::*;

use crate::browser::history;
use crate::browser::tab_title::set_title;
use crate::client::lab_view::clock::diagram_clock;
use crate::components::diagram::Diagram;
use crate::components::icon::Icon;
use crate::components::keys::{self, KeyAction};
use crate::components::transcript::LiveSentence;
use crate::loading::start_loading;
use crate::session::Session;
use crate::session::staging::{Staged, staged};
use crate::sharing::initial_scenario::{self, InitialScenario};

/// `/embed`
#[component]
pub(crate) fn EmbedPage() -> impl IntoView {
    let loaded = start_loading(async {
        let opening = initial_scenario::from_url().await?;
        initial_scenario::parse(&opening.text).map(|_| opening).map_err(initial_scenario::invalid)
    });
    move || match loaded.get() {
        None => view! { <main id="main" class="embedded" aria-busy="true"></main> }.into_any(),
        Some(Err(problem)) => {
            view! { <main id="main" class="embedded"><p role="alert">{problem}</p></main> }
                .into_any()
        }
        Some(Ok(opening)) => view! { <Embedded opening=opening /> }.into_any(),
    }
}

#[component]
fn Embedded(opening: InitialScenario) -> impl IntoView {
    let InitialScenario { script, variant, step, .. } = opening;
    let title =
        if script.title.is_empty() { "Untitled scenario".to_owned() } else { script.title.clone() };
    set_title(&title);
    let heading = title.clone();
    let steps: Vec<String> = script.steps_of(&variant).map(|step| step.title.clone()).collect();
    let session = Session::new(Role::Learner, script);
    session.open(Record::after(&variant, step), Runtime::Simulator, Intent::Look);
    let Staged { snapshot, caption, is_frozen, .. } =
        staged(session, session.step.into(), session.cursor.into());
    let n_steps = steps.len();
    let is_last = move || session.step.get() >= n_steps;
    let advance = move || {
        if !untrack(is_last) {
            session.next();
        }
    };
    keys::listen(move |action| match action {
        KeyAction::Next => advance(),
        KeyAction::Back => session.back(),
        _ => {}
    });
    let step_label = move || match session.step.get() {
        0 => title.clone(),
        step => {
            format!("{step} of {n_steps}: {}", steps.get(step - 1).cloned().unwrap_or_default())
        }
    };
    // The sandbox opens the same scenario with all its controls.
    let sandbox_url = format!("/lab{}", history::fragment());
    view! {
        <main id="main" class="embedded" tabindex="-1">
            <h1 class="sr-only">{heading}</h1>
            <Diagram playback=session.playback snapshot clock=diagram_clock(*session, snapshot, is_frozen.into()) caption />
            <footer>
                <button
                    class="button small"
                    type="button"
                    aria-label="Back"
                    disabled=move || session.step.get() == 0
                    on:click=move |_| session.back()
                >
                    <Icon name="back" />
                </button>
                <button
                    class="button small primary"
                    type="button"
                    data-testid="next"
                    disabled=move || is_last() || session.stepping.get()
                    on:click=move |_| advance()
                >
                    "Next"
                    <Icon name="next" />
                </button>
                <p data-testid="step">{step_label}</p>
                <a href=sandbox_url target="_blank" rel="noopener">"Open in the sandbox"</a>
            </footer>
            <LiveSentence playback=session.playback cursor=session.cursor />
        </main>
    }
}
