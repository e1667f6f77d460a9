//! The course: what there is, how far you got, and what is still to come.

use std::collections::BTreeMap;

use leptos::prelude::*;
use lessons::catalogue::{Entry, Part, minutes_of_the_hour};

use crate::arrival::{arrival, await_into};
use crate::browser::storage::{self, Progress};
use crate::client::api;
use crate::components::with_code::with_code;

/// A page that is listed after the lessons.
struct Tool {
    href: &'static str,
    title: &'static str,
    summary: &'static str,
    kind: &'static str,
}

const TOOLS: [Tool; 6] = [
    Tool {
        href: "/in-our-system",
        title: "Production recipes",
        summary: "What to use in your own system for a nightly job, queue workers, a payment or \
                  leader election.",
        kind: "guide",
    },
    Tool {
        href: "/break",
        title: "Model checker",
        summary: "Disable rules of a lease or of two-phase commit. Find the shortest schedule \
                  that violates an invariant, then replay it on Durable Objects.",
        kind: "tool",
    },
    Tool {
        href: "/lab",
        title: "Sandbox",
        summary: "Model your own system with clients, leases, stores, transfers and faults. Your \
                  actions become a script that you can share as a link.",
        kind: "tool",
    },
    Tool {
        href: "/labs",
        title: "Connect your client",
        summary: "Acquire a lease from your own code. Watch its requests in a diagram, drop its \
                  messages, and see where it goes wrong.",
        kind: "API",
    },
    Tool {
        href: "/trial",
        title: "Test your lock client",
        summary: "One command runs your lock client through lost responses and takeovers, and \
                  reports the first invariant that it violates.",
        kind: "CLI",
    },
    Tool {
        href: "/room",
        title: "Workshop room",
        summary: "Take a lesson as a group. A presenter runs it while attendees follow along, \
                  vote on what will happen, and try it themselves.",
        kind: "workshop",
    },
];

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
                    <b>"Could not load the lessons."</b>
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
                "Each lesson tests a claim from a paper, or a flaw in its published code, on \
                 real Durable Objects. The papers are "
                <cite>"The Leader You Never Elected"</cite>
                " (the Leader paper) and "
                <cite>"Coordinator Failure Domains in Durable-Object 2PC"</cite>
                " (the 2PC paper), both by Dima Doronin, July 2026. For a verdict on each claim, \
                 see "
                <a href="/claims">"What the papers claim"</a>
                "."
            </p>
            <section id="one-hour-path" class="hour-path" aria-label="The one-hour path">
                <h3>"The one-hour path" <b class="short-way" aria-hidden="true">" ●"</b></h3>
                {move || Some(one_hour_path(&index.get()?.ok()?))}
            </section>
            {body}
            <section class="part" aria-label="Tools and guides">
                <h3>"Tools and guides"</h3>
                <ol>{TOOLS.iter().map(tool_row).collect_view()}</ol>
            </section>
        </section>
    }
}

fn one_hour_path(entries: &[Entry]) -> AnyView {
    let minutes = minutes_of_the_hour(entries);
    let links = entries.iter().filter(|entry| entry.in_an_hour).map(|entry| {
        let href = format!("/lessons/{}", entry.slug);
        view! { <li><a href=href>{entry.heading()}</a></li> }.into_any()
    });
    let links = links.collect_view();
    view! {
        <p class="soft">
            {format!("Short on time? Take these lessons in order (about {minutes} minutes). Then see ")}
            <a href="/in-our-system">"Production recipes"</a>
            " for the SQL that protects your own tables."
        </p>
        <ol>{links}</ol>
    }
    .into_any()
}

fn tool_row(tool: &Tool) -> AnyView {
    view! {
        <li class="entry">
            <span class="entry-number mono" aria-hidden="true">"*"</span>
            <div>
                <p class="entry-title"><a href=tool.href>{tool.title}</a></p>
                <p class="entry-summary">{tool.summary}</p>
            </div>
            <span class="entry-note">{tool.kind}</span>
        </li>
    }
    .into_any()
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
                        <b class="short-way" title="In the one-hour path">" ●"</b>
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
