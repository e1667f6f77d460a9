//! "Fix it" for a learner on their own, who can write the fix. A change to a server stays a choice.

use frontend_core::workbench::repair::Repair;
use leptos::prelude::*;

use super::fixes;
use super::game::Game;
use super::place::Screen;
use super::widgets::action;
use crate::chunks::lazy_view;
use crate::compiler;
use crate::repair::{self, Host, Judged};

/// A room votes on the fixes instead.
pub(super) fn is_offered(game: Game) -> bool {
    game.role.is_none() && game.challenge.read_value().editor.is_some()
}

pub(super) fn card(game: Game) -> AnyView {
    let content = lazy_view!(compiler, |game: Game| editor(game));
    view! { <div class="repair-place">{content}</div> }.into_any()
}

fn editor(game: Game) -> Option<AnyView> {
    compiler::install();
    let (repair, judged) =
        (Repair::of_challenge(&game.challenge.read_value())?, use_context::<Judged>()?);
    let right = repair.question.right();
    let host = Host {
        slug: game.slug(),
        is_finished: Memo::new(move |_| game.record.has_fixed()).into(),
        on_answer: Callback::new(move |option| {
            if Some(option) == right {
                game.record.add_fix(&game.place.read_untracked().attack);
            }
        }),
        on_server_fix: Some(Callback::new(move |option: usize| {
            game.show(Screen::Verdict(game.fixes()[option].id.clone()));
        })),
    };
    let is_won = Memo::new(move |_| judged.verdict.read().as_ref().is_some_and(|it| it.is_won()));
    let replay = move || game.show(Screen::Verdict(game.challenge.read_value().right_fix.clone()));
    let onward = move || {
        let replay = action("Replay your attack on our fix", "link-button", replay);
        is_won
            .get()
            .then(|| view! { <div class="repair-onward">{fixes::onward(game)} {replay}</div> })
    };
    Some(view! { {repair::card(repair, host)} {onward} }.into_any())
}

pub(super) fn figure() -> AnyView {
    let content = lazy_view!(compiler, || repair::figure());
    view! { <section class="figure judged" id="stage" aria-label="Simulated run of the fix">{content}</section> }
        .into_any()
}
