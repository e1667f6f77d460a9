//! The course: what there is, how far you got, and what is still to come.

use std::collections::BTreeMap;

use leptos::prelude::*;
use lessons::catalogue::{Entry, Part, minutes_of_the_hour};

use crate::arrival::{arrival, await_into};
use crate::browser::storage::{self, Progress};
use crate::client::api;
use crate::components::with_code::with_code;

/// All lessons, by part.
#[component]
pub(super) fn Catalogue() -> impl IntoView {
    let fetch = || api::json_file::<Vec<Entry>>("/lessons/index.json");
    let index = arrival(fetch());
    let body = move || {
        match index.get() {
        None => view! { <p class="soft" aria-busy="true">"Loading the lessons…"</p> }.into_any(),
        Some(Err(error)) => view! {
            <div class="notice inline" data-kind="amber" role="alert">
                <p>
                    <b>"The list of lessons did not load."</b>
                    " "
                    {error.to_string()}
                </p>
                <button class="button small" type="button" on:click=move |_| await_into(index, fetch())>
                    "Try again"
                </button>
            </div>
        }
        .into_any(),
        Some(Ok(entries)) if entries.is_empty() => {
            view! { <p class="soft">"There are no lessons in this build."</p> }.into_any()
        }
        Some(Ok(entries)) => {
            let progress = storage::all_progress();
            let parts = Part::ALL.map(|part| part_view(part, &entries, &progress));
            parts.into_iter().collect_view().into_any()
        }
    }
    };
    view! {
        <section class="catalogue" aria-labelledby="catalogue-title">
            <h2 id="catalogue-title" class="serif">"The course"</h2>
            <p class="soft">
                "Each lesson takes a claim of a paper, or a hole in its published code, and lets \
                 you replay it on the real objects: "
                <cite>"The Leader You Never Elected"</cite>
                ", cited as L, and "
                <cite>"Coordinator Failure Domains in Durable-Object 2PC"</cite>
                ", cited as C, both by Dima Doronin, July 2026. "
                <a href="/claims">"Every claim, and what became of it"</a>
                "."
            </p>
            {move || {
                let entries = index.get()?.ok()?;
                let minutes = minutes_of_the_hour(&entries);
                (minutes > 0).then(|| view! {
                    <p class="soft">
                        "You have an hour, a database, and a job that runs at night? Take the lessons with a "
                        <b class="short-way">"●"</b>
                        {format!(", in order: about {minutes} minutes. After them, ")}
                        <a href="/in-our-system">"And in our system?"</a>
                        " has the statements that protect a table of yours."
                    </p>
                })
            }}
            {body}
            <section class="part" aria-label="On your own">
                <h3>"On your own"</h3>
                <ol>
                    <li class="entry">
                        <span class="entry-number mono" aria-hidden="true">"*"</span>
                        <div>
                            <p class="entry-title"><a href="/in-our-system">"And in our system?"</a></p>
                            <p class="entry-summary">
                                "From what you have to what you need: a nightly job, workers at a \
                                 queue, a payment, a leader."
                            </p>
                        </div>
                        <span class="entry-note">"to read"</span>
                    </li>
                    <li class="entry">
                        <span class="entry-number mono" aria-hidden="true">"*"</span>
                        <div>
                            <p class="entry-title"><a href="/break">"Break it for me"</a></p>
                            <p class="entry-summary">
                                "Switch rules of a lease or of two-phase commit off. The page searches for the \
                                 shortest schedule that breaks it, and puts real objects through it."
                            </p>
                        </div>
                        <span class="entry-note">"search"</span>
                    </li>
                    <li class="entry">
                        <span class="entry-number mono" aria-hidden="true">"*"</span>
                        <div>
                            <p class="entry-title"><a href="/lab">"The workbench"</a></p>
                            <p class="entry-summary">
                                "Build the case of your own system: clients, leases, stores, transfers, and every \
                                 fault. What you do becomes a script, and a link to pass on."
                            </p>
                        </div>
                        <span class="entry-note">"to build"</span>
                    </li>
                    <li class="entry">
                        <span class="entry-number mono" aria-hidden="true">"*"</span>
                        <div>
                            <p class="entry-title"><a href="/labs">"Your own program"</a></p>
                            <p class="entry-summary">
                                "Let a program of yours hold a lease. The page draws what it does, \
                                 loses its messages, and says where it went wrong."
                            </p>
                        </div>
                        <span class="entry-note">"lab"</span>
                    </li>
                    <li class="entry">
                        <span class="entry-number mono" aria-hidden="true">"*"</span>
                        <div>
                            <p class="entry-title"><a href="/trial">"Your program on trial"</a></p>
                            <p class="entry-summary">
                                "One command runs the lock client that you wrote while answers get \
                                 lost and other machines take over, and shows the first promise \
                                 that it breaks."
                            </p>
                        </div>
                        <span class="entry-note">"to run"</span>
                    </li>
                    <li class="entry">
                        <span class="entry-number mono" aria-hidden="true">"*"</span>
                        <div>
                            <p class="entry-title"><a href="/room">"A room"</a></p>
                            <p class="entry-summary">
                                "Take a lesson together: one of you drives, and all others see the same \
                                 step, vote on what will happen, and try it themselves."
                            </p>
                        </div>
                        <span class="entry-note">"workshop"</span>
                    </li>
                </ol>
            </section>
        </section>
    }
}

fn part_view(part: Part, entries: &[Entry], progress: &BTreeMap<String, Progress>) -> AnyView {
    let in_part: Vec<&Entry> = part.lessons(entries).collect();
    if in_part.is_empty() {
        return ().into_any();
    }
    let rows = in_part.iter().map(|entry| row(entry, progress.get(&entry.slug).copied()));
    let rows = rows.collect_view();
    view! {
        <section class="part" aria-label=part.title()>
            <h3>{part.title()}</h3>
            <ol>{rows}</ol>
        </section>
    }
    .into_any()
}

fn row(entry: &Entry, progress: Option<Progress>) -> AnyView {
    let number = entry.number;
    let done = progress.unwrap_or_default();
    let note = match done {
        done if done.is_done() => "done".to_owned(),
        Progress { step: 0, .. } => format!("{} min", entry.minutes),
        Progress { step, of } => format!("step {step} of {}", of.saturating_sub(1)),
    };
    let (title, summary) = (entry.title.clone(), with_code(&entry.summary));
    let href = format!("/lessons/{}", entry.slug);
    let share = if done.of == 0 { 0.0 } else { done.step as f64 / done.of as f64 };
    view! {
        <li class="entry" data-done=done.is_done().then_some("")>
            <span class="entry-number mono">{number}</span>
            <div>
                <p class="entry-title">
                    <a href=href>{title}</a>
                    {entry.in_an_hour.then(|| view! {
                        <b class="short-way" title="One of the lessons for an hour">" ●"</b>
                    })}
                </p>
                <p class="entry-summary">{summary}</p>
            </div>
            <span class="entry-note">
                {note}
                {(share > 0.0 && !done.is_done())
                    .then(|| {
                        view! {
                            <i class="entry-bar" aria-hidden="true">
                                <i style:width=format!("{:.0}%", share * 100.0)></i>
                            </i>
                        }
                    })}
            </span>
        </li>
    }
    .into_any()
}
