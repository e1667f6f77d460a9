//! What the papers claim, and what became of it: each row leads to the step that shows it. Below, the
//! cases that lessons and rules speak of.

use leptos::prelude::*;
use lessons::case::Case;
use lessons::claim::{Claim, Findings, PAPERS, Verdict};

use crate::arrival::{arrival, await_into};
use crate::browser::tab_title::set_title;
use crate::client::api;
use crate::components::header::Header;
use crate::components::with_code::with_code;

/// `/claims`
#[component]
pub(crate) fn ClaimsPage() -> impl IntoView {
    set_title("What the papers claim");
    let fetch = || api::json_file::<Findings>("/findings.json");
    let findings = arrival(fetch());
    let wanted = RwSignal::new(None::<Verdict>);
    let body = move || {
        match findings.get() {
        None => view! { <p class="soft" aria-busy="true">"Loading the claims…"</p> }.into_any(),
        Some(Err(error)) => view! {
            <div class="notice inline" data-kind="amber" role="alert">
                <p><b>"The claims did not load."</b> " " {error.to_string()}</p>
                <button class="button small" type="button" on:click=move |_| await_into(findings, fetch())>
                    "Try again"
                </button>
            </div>
        }
        .into_any(),
        Some(Ok(Findings { claims, cases })) => {
            view! {
                <Choice claims=claims.clone() wanted=wanted />
                {PAPERS.map(|paper| paper_view(paper, &claims, wanted)).into_iter().collect_view()}
                {cases_view(&cases)}
            }
            .into_any()
        }
    }
    };
    view! {
        <Header />
        <main id="main" class="reading claims" tabindex="-1">
            <h1 class="serif">"What the papers claim"</h1>
            <p class="text">
                "The course follows two papers by Dima Doronin of July 2026. Here is every claim of \
                 theirs, in order, with what became of it on real objects. A link opens the lesson \
                 at the step that shows it, in a fresh lab."
            </p>
            {body}
            <p class="soft"><a href="/">"All lessons"</a></p>
        </main>
    }
}

/// Shows all claims, or those with one verdict.
#[component]
fn Choice(claims: Vec<Claim>, wanted: RwSignal<Option<Verdict>>) -> impl IntoView {
    let button = move |verdict: Option<Verdict>| {
        let n = claims.iter().filter(|one| verdict.is_none_or(|only| one.verdict == only)).count();
        let name = verdict.map_or("All", Verdict::word);
        view! {
            <button
                class="button small"
                type="button"
                aria-pressed=move || (wanted.get() == verdict).to_string()
                on:click=move |_| wanted.set(verdict)
            >
                {name} " " {n}
            </button>
        }
    };
    let all = [None].into_iter().chain(Verdict::ALL.map(Some));
    view! {
        <div class="choice" role="group" aria-label="Which claims">{all.map(button).collect_view()}</div>
    }
}

fn paper_view(
    (letter, title): (char, &'static str),
    claims: &[Claim],
    wanted: RwSignal<Option<Verdict>>,
) -> AnyView {
    let rows = claims.iter().filter(|claim| claim.id.starts_with(letter)).map(|claim| {
        let verdict = claim.verdict;
        let is_hidden = move || wanted.get().is_some_and(|only| only != verdict);
        view! {
            <li class="claim" id=claim.id.clone() data-verdict=verdict.class() hidden=is_hidden>
                <span class="mono">{claim.section.clone()}</span>
                <div>
                    <p class="claim-says serif">{with_code(&claim.says)}</p>
                    <p><b>{verdict.word()}"."</b> " " {with_code(&claim.shown)}</p>
                </div>
                {claim.at.as_ref().map(|at| view! { <a class="button small" href=at.address()>"Try it"</a> })}
            </li>
        }
    });
    view! {
        <section aria-label=title>
            <h2 class="serif">{letter} ": " <cite>{title}</cite></h2>
            <ol>{rows.collect_view()}</ol>
        </section>
    }
    .into_any()
}

fn cases_view(cases: &[Case]) -> AnyView {
    let rows = cases.iter().map(|Case { number, source, says }| {
        view! {
            <li class="claim" id=number.clone()>
                <span class="mono">{number.clone()}</span>
                <div>
                    <p class="claim-says serif">{with_code(says)}</p>
                    <p class="soft">{source.clone()}</p>
                </div>
            </li>
        }
    });
    view! {
        <section aria-labelledby="cases">
            <h2 class="serif" id="cases">"What goes wrong, case by case"</h2>
            <p class="text">
                "Each rule of the lab answers a case. Most are holes in the code that the papers print, \
                 and those that begin with N only look like one. Those that begin with FC come from \
                 public reports about other systems."
            </p>
            <ol>{rows.collect_view()}</ol>
        </section>
    }
    .into_any()
}
