//! The card that says what the system is doing or why it has stopped, and what to try next.

use frontend_core::playback::Tone;
use frontend_core::running::Design;
use frontend_core::running::scene::{Control, Report};
use leptos::prelude::*;

use super::{BAR, FIGURE, Running, is_on_screen};
use crate::browser::focus::focus_in_place;
use crate::browser::scroll;
use crate::client::lab_view::Mode;

pub(super) const CARD: &str = "running-report";

pub(super) fn report(running: Running) -> AnyView {
    let report = Memo::new(move |_| match running.lab_view.mode.get() {
        Mode::Starting => Report { text: "Setting up a lab…".to_owned(), ..Report::default() },
        _ => running.scene.read().report(&running.player.read()),
    });
    let before = Memo::new(move |_| running.player.read().before().map(str::to_owned));
    let note = Memo::new(move |_| note(running));
    // In a small window, a long verdict ends below the screen.
    let is_moving = Memo::new(move |_| running.player.read().is_moving());
    let reveal = move |is_moving: &bool, _: Option<&bool>, _: Option<()>| {
        if let Some(card) = scroll::by_id(CARD)
            .filter(|_| !is_moving && [BAR, FIGURE].into_iter().any(is_on_screen))
        {
            scroll::reveal_bottom(card);
        }
    };
    Effect::watch(move || is_moving.get(), reveal, false);
    let status = move || {
        let Report { headline, text, link, .. } = report.get();
        let now = before.read().is_some().then(|| view! { <span>"Now "</span> });
        view! {
            {before.get().map(|before| view! { <p class="running-outcome" data-tone="harm"><span>"Before "</span>{before}</p> })}
            {(!headline.is_empty()).then(|| view! { <p class="running-outcome">{now}<b>{headline}</b></p> })}
            <p>{text} {link.map(|(text, url)| view! { " " <a href=url>{text}</a> "." })}</p>
        }
    };
    let countdown = move || {
        let seconds = running.countdown_s.get()?;
        Some(
            view! { <p class="running-countdown" role="timer">{format!("ABORT in {seconds} s")}</p> },
        )
    };
    let offers = Memo::new(move |_| report.with(|report| (report.prompt, report.offers.clone())));
    let offer = move |Control { label, press }: Control| {
        let choose = move |_| {
            // This button will not be in the next report.
            focus_in_place(CARD);
            running.press(press.clone());
        };
        view! { <button class="button" type="button" data-single-press="" on:click=choose>{label}</button> }
    };
    let offers = move || {
        let (prompt, offers) = offers.get();
        (
            (!prompt.is_empty()).then(|| view! { <span>{prompt}</span> }),
            offers.into_iter().map(offer).collect_view(),
        )
    };
    let continuation = Memo::new(move |_| report.read().continuation.clone());
    let has_survived = move || {
        before.read().is_some()
            && matches!(report.read().tone, Tone::Protection | Tone::Warning)
            // A duplicate and a split transfer each have only one fix.
            && matches!(running.scene.read().design, Design::Deposits { has_keys: false, .. })
    };
    let back_to_fixes = move |_| {
        focus_in_place(CARD);
        running.back_to_fixes();
    };
    view! {
        <section class="running-report plays" id=CARD aria-label="Outcome" tabindex="-1" data-tone=move || report.read().tone.class()>
            <div role="status">{status} {move || note.get().map(|note| view! { <p class="soft">{note}</p> })}</div>
            {countdown}
            <div class="running-offers">
                {move || continuation.get().map(offer)}
                <Show when=has_survived>
                    <button class="button" type="button" data-single-press="" on:click=back_to_fixes>"Try another fix"</button>
                </Show>
            </div>
            <div class="running-offers">{offers}</div>
        </section>
    }
    .into_any()
}

/// Explains what the page has done without being asked.
fn note(running: Running) -> Option<String> {
    let own = match running.lab_view.mode.get() {
        _ if running.player.read().is_unattended() => {
            "The run stopped by itself, so that it costs nothing while you're away. Press Run to go on."
        }
        _ if running.player.read().is_previewing() => {
            "Simulated in your browser. Press Run to repeat it live."
        }
        _ if let Some(note) = &running.scene.read().note => return Some(note.clone()),
        Mode::Ready => "Until your first press, the diagram shows a sample round.",
        Mode::Simulated if running.lab_view.driver().is_none() => {
            "Replayed in your browser. Your next move is live."
        }
        _ if running.system.read().is_over() => "Your next press starts a new run.",
        _ => return None,
    };
    Some(own.to_owned())
}
