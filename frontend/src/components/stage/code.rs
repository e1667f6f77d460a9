//! Listings, with each actor's marker and the controls in their gaps.
//!
//! `site/templates/partials/listings.html` has the same markup.

use frontend_core::stage::{Change, Line, Listing, Marker, Place};
use leptos::prelude::*;

use super::Stage;
use super::button::buttons;

/// Shows the listing that the scene is about. If there are others, each title opens its own.
pub(crate) fn code(listings: Memo<Vec<Listing>>, stage: Stage) -> AnyView {
    let titles = Memo::new(move |_| {
        listings.read().iter().map(|it| (it.title.clone(), it.has_changes())).collect::<Vec<_>>()
    });
    let featured = Memo::new(move |_| listings.read().iter().position(|it| it.is_open));
    let open = RwSignal::new(featured.get_untracked());
    Effect::watch(
        move || (featured.get(), titles.get()),
        move |(now, _), _, _| open.set(*now),
        false,
    );
    let title = move |(index, (title, has_changes)): (usize, (String, bool))| {
        if titles.read().len() == 1 && featured.get().is_some() {
            return view! { <b>{title}</b> }.into_any();
        }
        let is_open = move || open.get() == Some(index);
        let toggle = move |_| open.set((!untrack(is_open)).then_some(index));
        view! { <button type="button" class:changed=has_changes aria-expanded=move || is_open().to_string() on:click=toggle>{title}</button> }.into_any()
    };
    let shown = Memo::new(move |_| {
        open.get().and_then(|index| listings.read().get(index).cloned()).unwrap_or_default()
    });
    let gaps = Gaps::new(stage, open);
    let item = move |index: usize| {
        let own = Memo::new(move |_| shown.read().lines.get(index).cloned().unwrap_or_default());
        view! { <li>{gaps.before(index)} {move || line(own.get())}</li> }
    };
    let n_lines = Memo::new(move |_| shown.read().lines.len());
    view! {
        <section class="code-card" aria-label="Code" class:failed=move || shown.read().has_failed hidden=move || titles.read().is_empty()>
            <div class="code-card-head">
                {move || titles.get().into_iter().enumerate().map(title).collect_view()}
                {move || shown.read().has_failed.then(failure)}
                {gaps.legend()}
                {move || shown.get().edit_url.map(|url| view! { <a href=url>"Edit"</a> })}
            </div>
            <ol class="code-card-lines mono"><For each=move || 0..n_lines.get() key=|index| *index children=item /></ol>
            {move || gaps.before(n_lines.get())}
            {move || Some(shown.get().footnote).filter(|it| !it.is_empty()).map(|it| view! { <p class="code-card-foot">{it}</p> })}
        </section>
    }
    .into_any()
}

/// Every listing at once, for paper and for an audience, which cannot open another.
pub(crate) fn all(listings: impl IntoIterator<Item = Listing>) -> AnyView {
    listings.into_iter().map(still).collect_view().into_any()
}

pub(crate) fn still(Listing { title, lines, is_optional, has_failed, .. }: Listing) -> AnyView {
    let lines = lines.into_iter().map(|own| view! { <li>{line(own)}</li> });
    view! {
        <div class="code-card" class:optional=is_optional class:failed=has_failed role="group" aria-label=title.clone()>
            <div class="code-card-head"><b>{title.clone()}</b>{has_failed.then(failure)}</div>
            <ol class="code-card-lines mono">{lines.collect_view()}</ol>
        </div>
    }
    .into_any()
}

/// Says that a fix has failed, wherever a photograph could show it without its run.
pub(crate) fn failure() -> AnyView {
    view! { " " <strong class="failure">"✕ Fails"</strong> }.into_any()
}

fn line(Line { html, change, markers, result, gap_note }: Line) -> AnyView {
    let class = match change {
        Some(Change::Added) => "listing-line fix",
        Some(Change::Removed) => "listing-line removed",
        None => "listing-line",
    };
    let (current, color) = markers.first().map(|it| ("step", it.client)).unzip();
    let marker = |Marker { text, client }| {
        let is_named = text.chars().count() > 1;
        view! { <b class="code-client" class:named=is_named data-client=client>{text}</b> }
    };
    view! {
        <div class=class aria-current=current data-client=color.flatten()>
            <span class="code" inner_html=html></span>
            {result.map(|text| view! { <small>{format!(" // {text}")}</small> })}
            {gap_note.map(|(tone, text)| view! { <em data-tone=tone.class()>{text}</em> })}
            {markers.into_iter().map(marker).collect_view()}
        </div>
    }
    .into_any()
}

/// A gap has one button, for the actor that the legend has selected.
#[derive(Clone, Copy)]
struct Gaps {
    stage: Stage,
    /// Each actor that has gaps in the open listing, with the verb of its act.
    actors: Memo<Vec<(String, String)>>,
    selected: RwSignal<usize>,
}

impl Gaps {
    fn new(stage: Stage, open: RwSignal<Option<usize>>) -> Self {
        let actors = Memo::new(move |_| {
            let controls = stage.controls_at(|_| open.get() == Some(0)).into_iter();
            let mut actors: Vec<_> = controls
                .filter_map(|it| match it.place {
                    Place::Gap { actor, .. } => {
                        Some((actor, it.act?.to_string().to_ascii_lowercase()))
                    }
                    _ => None,
                })
                .collect();
            actors.dedup();
            actors
        });
        let selected = RwSignal::new(0);
        Effect::watch(move || actors.get(), move |_, _, _| selected.set(0), false);
        Self { stage, actors, selected }
    }

    fn before(self, before: usize) -> AnyView {
        let own = Memo::new(move |_| {
            let selected = self.actors.read().get(self.selected.get()).cloned();
            let gap = selected.map(|(actor, _)| Place::Gap { actor, before });
            self.stage.controls_at(|place| Some(place) == gap.as_ref())
        });
        view! { <div class="code-gap plays">{buttons(self.stage, own)}</div> }.into_any()
    }

    /// It is needed only to choose among several actors.
    fn legend(self) -> AnyView {
        let choice = move |(index, (actor, _)): (usize, (String, String))| {
            let is_selected = move || (self.selected.get() == index).to_string();
            view! { <button type="button" aria-pressed=is_selected on:click=move |_| self.selected.set(index)>{actor}</button> }
        };
        let content = move || {
            let actors = self.actors.get();
            let prompt = format!("Where to {}", actors.get(1)?.1);
            Some(view! {
                <div class="code-legend plays" role="group" aria-label=prompt.clone()>
                    {prompt.clone()} {actors.into_iter().enumerate().map(choice).collect_view()}
                </div>
            })
        };
        content.into_any()
    }
}
