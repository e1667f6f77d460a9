//! The papers' claims with their verdicts, followed by the cases that lessons and rules cite.

use leptos::prelude::*;
use lessons::case::Case;
use lessons::citation::{PAPERS, Paper};
use lessons::claim::{Claim, Findings, Verdict};

use crate::arrival::{arrival, await_into};
use crate::browser::tab_title::set_title;
use crate::client::api;
use crate::components::case_link::citation;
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
    let contents = PAPERS.map(|Paper { id, name, topic, .. }| {
        view! { <li><a href=format!("#paper-{id}")>{format!("{name}: {topic}")}</a></li> }
    });
    view! {
        <Header />
        <main id="main" class="reading claims" tabindex="-1">
            <h1 class="serif">"What the papers claim"</h1>
            <p class="text">
                "The course follows two papers by Dima Doronin (July 2026). This page lists their \
                 claims in order, each with its verdict from experiments on real Durable Objects. \
                 “Try it” opens the lesson step that tests the claim, in a new lab."
            </p>
            <nav aria-label="On this page">
                <ul>{contents} <li><a href="#cases">"Bugs and incidents"</a></li></ul>
            </nav>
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
        <div class="choice" role="group" aria-label="Filter by verdict">{all.map(button).collect_view()}</div>
    }
}

fn paper_view(
    Paper { id, name, title, .. }: Paper,
    claims: &[Claim],
    wanted: RwSignal<Option<Verdict>>,
) -> AnyView {
    let rows = claims.iter().filter(|claim| claim.id.starts_with(id)).map(|claim| {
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
            <h2 class="serif" id=format!("paper-{id}")>{citation(name)} ": " <cite>{title}</cite></h2>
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
                    <p class="soft">{citation(source)}</p>
                </div>
            </li>
        }
    });
    view! {
        <section aria-labelledby="cases">
            <h2 class="serif" id="cases">"Bugs and incidents"</h2>
            <p class="text">
                "Each safety rule in the lab addresses one of these cases. Most are bugs in the \
                 code that the papers print. Cases that start with N look like bugs but are not. \
                 Cases that start with FC come from public reports about other systems."
            </p>
            <ol>{rows.collect_view()}</ol>
        </section>
    }
    .into_any()
}
