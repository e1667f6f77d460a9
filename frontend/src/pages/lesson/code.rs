//! The code beside the diagram, with each node's current line marked from the log.

use frontend_core::program::markers::current_lines;
use frontend_core::session::outline::Part;
use frontend_core::wording::capitalize;
use leptos::prelude::*;
use lessons::focus::Focus;
use lessons::listing::{Listing, ListingLine};
use protocol::ids::{NodeId, ObjectKind};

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
        let is_start = |step: &usize| {
            focus.step(&variant, *step).is_some_and(|it| it.starts_scenario || it.is_slide)
        };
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

/// A listing that has yet to run.
pub(super) fn unmarked(session: Session, listing: Listing) -> AnyView {
    card(session, listing, Memo::new(move |_| session.cursor.get()))
}

fn card(session: Session, Listing { title, lines, .. }: Listing, start: Memo<usize>) -> AnyView {
    let code = lines.clone();
    let current = Memo::new(move |_| {
        let (start, cursor) = (start.get(), session.cursor.get());
        current_lines(&code, session.playback.read().events().take(cursor).skip(start))
    });
    let line = |(index, line): (usize, ListingLine)| {
        let nodes = Memo::new(move |_| {
            let here = current.get().into_iter().filter(|(_, own)| *own == index);
            here.map(|(node, _)| node).collect::<Vec<_>>()
        });
        let badge =
            move |node: &NodeId| session.playback.read_untracked().names().badge(node.name());
        let color = move || Some(badge(nodes.read().first()?)?.color);
        let is_account = |node: &NodeId| node.object_kind() == Some(ObjectKind::Account);
        let marker = move |node: &NodeId| {
            let text = match badge(node) {
                Some(badge) => badge.letter.to_string(),
                None if is_account(node) => capitalize(node.name()),
                None => "›".to_owned(),
            };
            view! { <b data-client=badge(node).map(|it| it.color)>{text}</b> }
        };
        let markers = move || {
            let nodes = nodes.read();
            let has_names = is_account(nodes.first()?);
            Some(
                view! { <span class="code-client" class:names=has_names>{nodes.iter().map(marker).collect_view()}</span> },
            )
        };
        view! {
            <li class:fix=line.is_fix class:runs=line.operation.is_some() || line.activity.is_some() aria-current=move || nodes.read().first().map(|_| "step") data-client=color>
                <span class="code" inner_html=line.html></span>
                {markers}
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
