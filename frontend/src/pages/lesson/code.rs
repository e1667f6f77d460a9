//! The code beside the diagram, with each client's current line marked from the log.

use frontend_core::playback::Badge;
use frontend_core::session::outline::Part;
use leptos::prelude::*;
use lessons::focus::Focus;
use lessons::listing::{Listing, ListingLine};
use protocol::ids::NodeId;
use protocol::trace::{TraceEvent, TraceKind};

use crate::components::code_card::code_card;
use crate::session::Session;

/// Mirrors `site/templates/partials/listings.html`.
pub(super) fn code(session: Session, focus: Focus) -> AnyView {
    let focus = StoredValue::new(focus);
    let listings = Memo::new(move |_| {
        let focus = focus.read_value();
        let shown = focus.listings_at(&session.variant.read(), session.step.get());
        shown.into_iter().cloned().collect::<Vec<_>>()
    });
    // The setup and earlier scenarios ran other code.
    let start = Memo::new(move |_| {
        let (focus, variant) = (focus.read_value(), session.variant.get());
        let is_start =
            |step: &usize| focus.step(&variant, *step).is_some_and(|it| it.starts_scenario);
        session.end_of_step((1..=session.step.get()).rfind(is_start).unwrap_or(1) - 1)
    });
    let is_new = move || {
        let (focus, variant, step) =
            (focus.read_value(), session.variant.get(), session.step.get());
        let part_two = session.outline().filter(|_| session.part() == Some(Part::Two));
        // On a phone, the introduction's Start button is above the code.
        step <= 1
            || part_two.is_some_and(|outline| step == outline.n_shared + 1)
            || focus.listings_at(&variant, step) != focus.listings_at(&variant, step - 1)
    };
    let cards = move || {
        let cards = listings.get().into_iter().map(|listing| card(session, listing, start));
        let cards: Vec<_> = cards.collect();
        (!cards.is_empty()).then(|| {
            view! { <section class="lesson-code" class:new=is_new aria-label="Code" tabindex="0">{cards}</section> }
        })
    };
    cards.into_any()
}

fn card(session: Session, Listing { title, lines, .. }: Listing, start: Memo<usize>) -> AnyView {
    let code = lines.clone();
    let current = Memo::new(move |_| {
        let (start, cursor) = (start.get(), session.cursor.get());
        current_lines(&code, session.playback.read().events().take(cursor).skip(start))
    });
    let line = |(index, line): (usize, ListingLine)| {
        let clients = Memo::new(move |_| {
            let current = current.read();
            let here = current.iter().filter(|(_, own)| *own == index);
            let log = session.playback.read_untracked();
            here.filter_map(|(client, _)| log.names().badge(client.name())).collect::<Vec<_>>()
        });
        let color = move || clients.read().first().map(|badge| badge.color);
        let marker = |it: Badge| view! { <b data-client=it.color>{it.letter.to_string()}</b> };
        let is_current = move || !clients.read().is_empty();
        view! {
            <li class:fix=line.is_fix aria-current=move || is_current().then_some("step") data-client=color>
                <span class="code" inner_html=line.html></span>
                {move || is_current().then(|| view! { <span class="code-client">{clients.get().into_iter().map(marker).collect_view()}</span> })}
            </li>
        }
    };
    code_card(
        title,
        None,
        ().into_any(),
        lines.into_iter().enumerate().map(line).collect_view().into_any(),
    )
}

/// The line of each client that is inside the function: that of its open request, or else the next
/// line that sends one. A client whose last request is not in the listing has no line.
fn current_lines<'a>(
    lines: &[ListingLine],
    events: impl Iterator<Item = &'a TraceEvent>,
) -> Vec<(NodeId, usize)> {
    let mut current = Vec::<(NodeId, usize)>::new();
    for event in events.filter(|event| event.node.is_client()) {
        let at = current.iter().find(|(client, _)| *client == event.node).map(|(_, at)| *at);
        let mut requests = (0..lines.len()).filter(|index| lines[*index].operation.is_some());
        let line = match &event.kind {
            TraceKind::RequestSent { operation, .. } => {
                let sends = |index: &usize| lines[*index].operation.as_ref() == Some(operation);
                at.filter(sends).or_else(|| requests.find(sends))
            }
            TraceKind::ReplyReceived { .. }
            | TraceKind::ReplyDropped { .. }
            | TraceKind::ReplyFailed { .. }
            | TraceKind::RequestDropped { .. } => {
                requests.find(|index| at.is_some_and(|at| *index > at))
            }
            // A client that pauses before its first request is about to send it.
            TraceKind::ClientPaused => at.or_else(|| requests.next()),
            _ => continue,
        };
        current.retain(|(client, _)| *client != event.node);
        current.extend(line.map(|line| (event.node.clone(), line)));
    }
    current
}

#[cfg(test)]
mod tests {
    use frontend_core::test_logs::{COURSE, lesson};

    use super::*;

    /// Each position that a client takes in a lesson's function, as the line's operation.
    fn trail(slug: &str, variant: &str, client: &str) -> String {
        let index = COURSE.lessons.iter().position(|it| it.entry.slug == slug).unwrap();
        let lines = &COURSE.focus[index].listings_at(variant, 1)[0].lines;
        let log = lesson(slug, variant);
        let mut trail: Vec<_> = (0..=log.len())
            .map(|cursor| {
                let current = current_lines(lines, log.events().take(cursor));
                let own = current.into_iter().find(|(node, _)| node.name() == client);
                own.map_or("-", |(_, line)| lines[line].operation.as_deref().unwrap())
            })
            .collect();
        trail.dedup();
        trail.join(" ")
    }

    #[test]
    fn clients_move_through_the_function_as_the_log_advances() {
        let turn = "acquire read write release -";
        assert_eq!(trail("the-paused-holder", "unguarded", "B"), format!("- {turn} {turn}"));
        assert_eq!(trail("the-paused-holder", "strict", "A"), "- acquire read write release");
    }

    #[test]
    fn a_paused_client_stays_on_the_line_that_it_runs_next() {
        let lines = &COURSE.focus[2].listings_at("unguarded", 1)[0].lines;
        let log = lesson("the-paused-holder", "unguarded");
        let resume = log.events().position(|it| matches!(it.kind, TraceKind::ClientResumed { .. }));
        let current = current_lines(lines, log.events().take(resume.unwrap()));
        let [(client, line)] = current.as_slice() else { panic!("{current:?}") };
        assert_eq!((client.name(), lines[*line].operation.as_deref()), ("A", Some("write")));
    }
}
