//! Banners for connection problems and lab errors, with a recovery action where one exists.

use frontend_core::session::machine::Runtime;
use frontend_core::wording::{count, literal};
use leptos::prelude::*;

use super::access::access_code_button;
use super::icon::Icon;
use super::inline_code::with_code;
use super::polling_notice::PollingNotice;
use crate::browser::focus::focus_in_place;
use crate::browser::long_run::{Activity, long_runs};
use crate::browser::storage;
use crate::client::lab_view::open::SIMULATOR_FAILED;
use crate::client::lab_view::{LabError, LabView, Mode};
use crate::client::retry;
use crate::client::socket::ConnectionState;
use crate::session::Session;

/// Shows a lab's connection banner and its current error, if any.
#[component]
pub(crate) fn Notices(
    #[prop(into)] lab_view: LabView,
    /// Continues after an error.
    #[prop(into)]
    on_retry: Callback<()>,
    /// Continues in the simulator, on a page that can.
    #[prop(optional)]
    on_simulate: Option<Callback<()>>,
    /// Whether an action waits for the commands before it.
    #[prop(optional)]
    is_queued: Signal<bool>,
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
    let is_stopped = Memo::new(move |_| lab_view.connection.get() == ConnectionState::Stopped);
    let is_retrying = Memo::new(move |_| retry::n_retrying().get() > 0);
    let connection_notice = move || match (is_stopped.get(), show_lost_banner.get()) {
        (true, _) => {
            let on_retry = Callback::new(move |()| lab_view.retry_now());
            unavailable("The server did not respond.", on_retry, on_simulate)
        }
        (_, true) => connection_lost(lab_view),
        _ if is_retrying.get() => retrying(),
        _ => PollingNotice().into_any(),
    };
    let error = move || {
        lab_view.lab_error.get().map(|error| error_notice(lab_view, error, on_retry, on_simulate))
    };
    let queued = move || is_queued.get().then(queued);
    view! { <div class="notices">{connection_notice} {error} {long_run_notice()} {queued}</div> }
}

/// [`Notices`] for a page that runs a script.
pub(crate) fn session_notices(session: Session) -> AnyView {
    let on_simulate = Callback::new(move |()| session.set_runtime(Runtime::Simulator));
    let is_queued = Signal::derive(move || session.has_queued_action());
    view! { <Notices lab_view=session on_retry=move |()| session.retry() on_simulate is_queued /> }
        .into_any()
}

fn action_button(label: &'static str, action: Callback<()>) -> AnyView {
    let on_click = move |_| {
        // The button is about to go away.
        focus_in_place("main");
        action.run(());
    };
    view! { <button class="button small" type="button" on:click=on_click>{label}</button> }
        .into_any()
}

fn connection_lost(lab_view: LabView) -> AnyView {
    view! {
        <div class="notice" data-kind="amber" role="alert" data-testid="connection-lost">
            <p><b>"Connection lost."</b>" Reconnecting…"</p>
            {action_button("Retry now", Callback::new(move |()| lab_view.retry_now()))}
        </div>
    }
    .into_any()
}

fn queued() -> AnyView {
    view! {
        <div class="notice" data-kind="amber" role="status">
            <p><b>"Your action is queued."</b>" It runs when the current step has finished."</p>
        </div>
    }
    .into_any()
}

/// The progress of the page's newest long run, if it has one.
pub(crate) fn long_run_notice() -> AnyView {
    let newest = || long_runs().read().last().copied();
    let activity = Memo::new(move |_| newest().map(|run| run.activity));
    let notice = move |activity| {
        let title = match activity {
            Activity::Simulating => "Simulating…",
            Activity::Importing => "Importing…",
            Activity::Exporting => "Exporting…",
        };
        let n_events = move || newest().map(|run| count(run.n_events, "event"));
        let cancel = |()| {
            if let Some(run) = long_runs().write().last_mut() {
                run.is_canceled = true;
            }
        };
        view! {
            <div class="notice" data-kind="amber" data-long-run="">
                // The count changes too often for a screen reader, so it is outside the status.
                <p><b role="status">{title}</b>" "{n_events}" so far."</p>
                {action_button("Cancel", Callback::new(cancel))}
            </div>
        }
    };
    (move || activity.get().map(notice)).into_any()
}

fn retrying() -> AnyView {
    view! {
        <div class="notice" data-kind="amber" role="status" data-testid="retrying">
            <p><b>"A request failed."</b>" Retrying with backoff, for up to 30 seconds…"</p>
        </div>
    }
    .into_any()
}

/// Nothing happens until the user chooses, so this notice cannot be dismissed.
fn unavailable(cause: &str, on_retry: Callback<()>, on_simulate: Option<Callback<()>>) -> AnyView {
    view! {
        <div class="notice" data-kind="red" role="alert" data-testid="trouble">
            <p><b>"The lab is unavailable. "</b>{cause.to_owned()}</p>
            <div class="notice-actions">
                {action_button("Retry", on_retry)}
                {on_simulate.map(|action| action_button("Use the simulator", action))}
            </div>
        </div>
    }
    .into_any()
}

fn error_notice(
    lab_view: LabView,
    lab_error: LabError,
    on_retry: Callback<()>,
    on_simulate: Option<Callback<()>>,
) -> AnyView {
    let is_private = lab_error == LabError::AccessRequired;
    let needs_code = is_private
        || lab_error == LabError::OutdatedCode
        || matches!(&lab_error, LabError::Simulated(error) if error.needs_access_code());
    let dismiss = move |_| {
        if is_private {
            storage::dismiss_access_notice();
        }
        lab_view.lab_error.set(None);
    };
    let (kind, heading, text, button) = match lab_error {
        LabError::Unavailable(cause) => return unavailable(&cause, on_retry, on_simulate),
        LabError::NoSimulator => return unavailable(SIMULATOR_FAILED, on_retry, None),
        LabError::Expired => (
            "amber",
            "This lab has expired.",
            "Labs are deleted after a day of inactivity.".to_owned(),
            Some("Start in a new lab"),
        ),
        LabError::Failed(message) => ("red", "The run stopped.", message, Some("Rerun up to here")),
        LabError::Unexpected(check) => (
            "amber",
            "This run diverged from the script.",
            format!("{check} Later steps may also differ."),
            Some("Rerun in a new lab"),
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
            ("amber", "Could not open this file or link.", literal(&message), None)
        }
        LabError::Simulated(error) => (
            "amber",
            "Live labs are unavailable.",
            match error.is_over_quota() {
                true => format!("{error} Until then, labs are simulated in your browser."),
                false => format!("{error} This run is simulated in your browser."),
            },
            None,
        ),
        LabError::OutdatedCode => (
            "amber",
            "Your access code is out of date.",
            "This browser has removed it, and you are continuing as a guest.".to_owned(),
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
    let can_dismiss = kind != "red";
    let role = if kind == "red" { "alert" } else { "status" };
    view! {
        <div class="notice" data-kind=kind role=role data-testid="trouble">
            <p>
                <b>{heading}</b>
                " "
                {with_code(&text)}
            </p>
            {button.map(|label| action_button(label, on_retry))}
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
