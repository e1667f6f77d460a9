//! What is wrong, in calm words, with the one thing to do about it.

use leptos::prelude::*;

use super::icon::Icon;
use crate::client::socket::Link;
use crate::client::watch::{Mode, Trouble, Watch};

/// The banners of a lab: the connection, and trouble with what is done in it.
#[component]
pub(crate) fn Notices(
    /// The lab.
    #[prop(into)]
    watch: Watch,
    /// Begin again in a fresh lab with so many steps; with nothing, up to where it stopped.
    #[prop(into)]
    on_again: Callback<Option<usize>>,
) -> impl IntoView {
    let is_lost =
        move || matches!(watch.mode.get(), Mode::Live(_)) && watch.link.get() == Link::Lost;
    // A socket that comes back within a moment is not worth a word.
    let shown = RwSignal::new(false);
    Effect::new(move |_| {
        if is_lost() {
            let later = move || {
                let still = watch.link.try_get_untracked() == Some(Link::Lost);
                shown.try_set(still);
            };
            gloo_timers::callback::Timeout::new(900, later).forget();
        } else {
            shown.set(false);
        }
    });
    view! {
        <div class="notices">
            {move || shown.get().then(|| connection_lost(watch))}
            {move || watch.trouble.get().map(|trouble| trouble_notice(watch, on_again, trouble))}
        </div>
    }
}

fn connection_lost(watch: Watch) -> AnyView {
    view! {
        <div class="notice" data-kind="amber" role="alert" data-testid="connection-lost">
            <p>
                <b>"Connection lost."</b>
                " Everything up to here is kept, and the lab keeps what you did. Trying again…"
            </p>
            <button class="button small" type="button" on:click=move |_| watch.retry_now()>
                "Try now"
            </button>
        </div>
    }
    .into_any()
}

fn trouble_notice(watch: Watch, on_again: Callback<Option<usize>>, trouble: Trouble) -> AnyView {
    // Somebody has to decide which tab goes on.
    let needs_decision = trouble == Trouble::Elsewhere;
    let (kind, head, text, button) = match trouble {
        Trouble::Expired => (
            "amber",
            "This lab has expired.",
            "Labs delete themselves after a day without use. Your progress is kept.".to_owned(),
            Some(("Start in a fresh lab", Some(0))),
        ),
        Trouble::Elsewhere => (
            "amber",
            "This lesson goes on in another tab.",
            "Both tabs have the same lab, so only one of them can go on.".to_owned(),
            Some(("Go on here", None)),
        ),
        Trouble::CutOff(step) => (
            "amber",
            "The reload cut this step off in the middle.",
            "Run it again in a fresh lab, up to and with this step.".to_owned(),
            Some(("Run again live", Some(step))),
        ),
        Trouble::Failed(problem) => {
            ("red", "The run stopped.", problem, Some(("Run again up to here", None)))
        }
        Trouble::Unexpected(check) => (
            "amber",
            "This run went another way.",
            format!("Expected was {check}. What comes next may not fit."),
            Some(("Start in a fresh lab", Some(0))),
        ),
        Trouble::NoStore => (
            "amber",
            "The store did not answer.",
            "If this copy of Fencepost has no bucket, its README says how to add one. The rest of \
             the lesson works without it."
                .to_owned(),
            None,
        ),
        Trouble::Refused(problem) => ("amber", "Not possible now.", problem, None),
        Trouble::Unreadable(problem) => ("amber", "This cannot be opened.", problem, None),
        Trouble::UsedUp(problem) => (
            "amber",
            "The objects rest until tomorrow.",
            format!("{problem} Until then the same machines run in this page."),
            None,
        ),
        Trouble::Outdated => (
            "amber",
            "There is a newer release.",
            "This page is from before it, and cannot read what it sends. Reload the page: the \
             lesson goes on where it is."
                .to_owned(),
            None,
        ),
    };
    // A run that stopped cannot go on, and what says so stays.
    let can_dismiss = kind != "red" && !needs_decision;
    let role = if kind == "red" { "alert" } else { "status" };
    view! {
        <div class="notice" data-kind=kind role=role data-testid="trouble">
            <p>
                <b>{head}</b>
                " "
                {text}
            </p>
            {button
                .map(|(label, up_to)| {
                    view! {
                        <button
                            class="button small"
                            type="button"
                            on:click=move |_| on_again.run(up_to)
                        >
                            {label}
                        </button>
                    }
                })}
            {can_dismiss
                .then(|| {
                    view! {
                        <button
                            class="icon-button"
                            type="button"
                            aria-label="Dismiss"
                            on:click=move |_| watch.trouble.set(None)
                        >
                            <Icon name="close" />
                        </button>
                    }
                })}
        </div>
    }
    .into_any()
}
