//! The code that runs, with each actor's marker and the buttons in its gaps.

use frontend_core::running::scene::{CodeLine, Control, Listing, Rating};
use frontend_core::running::{Actor, Design};
use leptos::prelude::*;

use super::Running;
use crate::components::icon::Icon;

/// What the learner has found out, by design and line. The latest entry counts.
type Ratings = Memo<Vec<(Design, usize, Rating)>>;

pub(super) fn listing(running: Running) -> AnyView {
    let scene = running.scene;
    let ratings: Ratings = Memo::new(move |earlier: Option<&Vec<_>>| {
        let (scene, mut all) = (scene.read(), earlier.cloned().unwrap_or_default());
        let rating = scene.verdict.as_ref().and_then(|verdict| verdict.rating);
        let found = rating.map(|(before, rating)| (scene.design, before, rating));
        all.retain(|known| Some(*known) != found);
        all.extend(found);
        all
    });
    let listing = Memo::new(move |_| scene.read().listing.clone());
    let content = move || {
        let Listing { title, action, lines, footnote } = listing.get();
        let lines = lines.into_iter().enumerate();
        view! {
            <p class="running-code-head"><b>{title}</b><span class="plays">{action}</span></p>
            <ol>{lines.map(|(index, own)| line(running, ratings, index, own)).collect_view()}</ol>
            <p>{footnote}</p>
        }
    };
    view! { <section class="running-code" aria-label="Code">{content}</section> }.into_any()
}

fn line(running: Running, ratings: Ratings, index: usize, line: CodeLine) -> AnyView {
    let markers = move || {
        let scene = running.scene.read();
        let here = scene.markers.iter().filter(|(_, at)| *at == index);
        here.map(|(actor, _)| marker(*actor)).collect_view()
    };
    let rating = move || {
        let place = (running.scene.read().design, index);
        let (tone, text) = match ratings.read().iter().rfind(|it| (it.0, it.1) == place)?.2 {
            Rating::Safe => ("protection", "safe"),
            Rating::Lucky => ("warning", "lucky"),
            Rating::Harmful => ("harm", "loses money"),
        };
        Some(view! { <em data-tone=tone>{text}</em> })
    };
    let buttons = line.gaps.into_iter().map(|(actor, control)| button(running, actor, control));
    view! {
        <li class:fix=line.is_fix>
            <span class="running-gap plays">{rating} {buttons.collect_view()}</span>
            <span class="running-markers">{markers}</span>
            <code>{line.code}</code>
        </li>
    }
    .into_any()
}

/// A client has the color that the diagram gives it.
fn color(actor: Actor) -> Option<usize> {
    actor.is_client().then(|| actor.index())
}

fn marker(actor: Actor) -> AnyView {
    let letter = if actor.is_client() { actor.id() } else { "›" };
    view! { <b role="img" aria-label=format!("Next for {actor}") data-client=color(actor)>{letter}</b> }
        .into_any()
}

fn button(running: Running, actor: Actor, Control { label, press }: Control) -> AnyView {
    let press = StoredValue::new(press);
    let is_selected = move || running.player.read().is_pending(&press.read_value()).to_string();
    let name =
        if actor == Actor::Coordinator { "Coordinator".to_owned() } else { actor.to_string() };
    view! {
        <button
            type="button"
            aria-label=label.clone()
            title=label
            aria-pressed=is_selected
            data-client=color(actor)
            data-single-press=""
            on:click=move |_| running.press(press.get_value())
        >
            {actor.is_client().then(|| view! { <Icon name="pause" /> })}
            {name}
        </button>
    }
    .into_any()
}
