//! Banners for connection problems and lab errors, with a recovery action where one exists.

use leptos::prelude::*;

use super::access::access_code_button;
use super::icon::Icon;
use super::inline_code::with_code;
use super::polling_notice::PollingNotice;
use crate::browser::storage;
use crate::client::lab_view::{LabError, LabView, Mode};
use crate::client::socket::ConnectionState;

/// Shows a lab's connection banner and its current error, if any.
#[component]
pub(crate) fn Notices(
    #[prop(into)] lab_view: LabView,
    /// Restarts in a new lab and reruns this many steps. `None` reruns up to where the run stopped.
    #[prop(into)]
    on_restart: Callback<Option<usize>>,
) -> impl IntoView {
    let is_lost = move || {
        matches!(lab_view.mode.get(), Mode::Live(_))
            && lab_view.connection.get() == ConnectionState::Lost
    };
    // Delay the banner so that it does not flash during a quick reconnect.
    let show_lost_banner = RwSignal::new(false);
    Effect::new(move |_| {
        if is_lost() {
            let show_if_still_lost = move || {
                let is_still_lost =
                    lab_view.connection.try_get_untracked() == Some(ConnectionState::Lost);
                show_lost_banner.try_set(is_still_lost);
            };
            gloo_timers::callback::Timeout::new(900, show_if_still_lost).forget();
        } else {
            show_lost_banner.set(false);
        }
    });
    view! {
        <div class="notices">
            {move || if show_lost_banner.get() { connection_lost(lab_view) } else { PollingNotice().into_any() }}
            {move || lab_view.lab_error.get().map(|lab_error| error_notice(lab_view, on_restart, lab_error))}
        </div>
    }
}

fn connection_lost(lab_view: LabView) -> AnyView {
    view! {
        <div class="notice" data-kind="amber" role="alert" data-testid="connection-lost">
            <p>
                <b>"Connection lost."</b>
                " Your run so far is saved in the lab. Reconnecting…"
            </p>
            <button class="button small" type="button" on:click=move |_| lab_view.retry_now()>
                "Retry now"
            </button>
        </div>
    }
    .into_any()
}

fn error_notice(
    lab_view: LabView,
    on_restart: Callback<Option<usize>>,
    lab_error: LabError,
) -> AnyView {
    // The user must choose which tab continues.
    let needs_decision = lab_error == LabError::OtherTab;
    let needs_code = lab_error == LabError::AccessRequired;
    let dismiss = move |_| {
        if needs_code {
            storage::dismiss_access_notice();
        }
        lab_view.lab_error.set(None);
    };
    let (kind, heading, text, button) = match lab_error {
        LabError::Expired => (
            "amber",
            "This lab has expired.",
            "Labs are deleted after a day of inactivity. Your progress is saved.".to_owned(),
            Some(("Start in a new lab", Some(0))),
        ),
        LabError::OtherTab => (
            "amber",
            "This lesson is running in another tab.",
            "Both tabs share one lab, so only one of them can continue.".to_owned(),
            Some(("Continue here", None)),
        ),
        LabError::Interrupted(step) => (
            "amber",
            "The reload interrupted this step.",
            "Rerun the lesson through this step in a new lab.".to_owned(),
            Some(("Rerun", Some(step))),
        ),
        LabError::Failed(message) => {
            ("red", "The run stopped.", message, Some(("Rerun up to here", None)))
        }
        LabError::Unexpected(check) => (
            "amber",
            "This run diverged from the script.",
            format!("{check} Later steps may also differ."),
            Some(("Start in a new lab", Some(0))),
        ),
        LabError::NoStore => (
            "amber",
            "The external store did not respond.",
            "If this deployment has no R2 bucket, see the deployment docs to add one. The rest \
             of the lesson works without it."
                .to_owned(),
            None,
        ),
        LabError::Rejected(message) => ("amber", "That action failed.", message, None),
        LabError::Unreadable(message) => {
            ("amber", "Could not open this file or link.", message, None)
        }
        LabError::QuotaExceeded(message) => (
            "amber",
            "Live labs are unavailable.",
            format!("{message} Until then, labs are simulated in your browser."),
            None,
        ),
        LabError::AccessRequired => (
            "amber",
            "Live labs need an access code.",
            "Without it, the whole course is simulated in your browser.".to_owned(),
            None,
        ),
        LabError::Outdated => (
            "amber",
            "Fencepost has been updated.",
            "This page cannot read events from the new release. Reload to continue where you \
             left off."
                .to_owned(),
            None,
        ),
    };
    // A failed run cannot continue, so its notice cannot be dismissed.
    let can_dismiss = kind != "red" && !needs_decision;
    let role = if kind == "red" { "alert" } else { "status" };
    view! {
        <div class="notice" data-kind=kind role=role data-testid="trouble">
            <p>
                <b>{heading}</b>
                " "
                {with_code(&text)}
            </p>
            {button
                .map(|(label, up_to)| {
                    view! {
                        <button
                            class="button small"
                            type="button"
                            on:click=move |_| on_restart.run(up_to)
                        >
                            {label}
                        </button>
                    }
                })}
            {needs_code.then(access_code_button)}
            {can_dismiss
                .then(|| {
                    view! {
                        <button
                            class="icon-button"
                            type="button"
                            aria-label="Dismiss"
                            on:click=dismiss
                        >
                            <Icon name="close" />
                        </button>
                    }
                })}
        </div>
    }
    .into_any()
}
