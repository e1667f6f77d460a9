//! The links below the takeaways, the first of which Continue opens.

use leptos::prelude::*;
use lessons::catalog::path;
use lessons::catalog::track;
use lessons::catalog::{self, Entry};
use lessons::challenge::ChallengeSummary;

use super::offers::{self, Offer};
use crate::browser::storage;
use crate::client::api::{self, ApiError};
use crate::components::icon::Icon;
use crate::loading::start_loading;
use crate::pages::lesson::next::CONTINUE_BUTTON;
use crate::room::context::{InRoom, Role};

/// The lists of lessons and of challenges.
async fn load_indexes() -> Result<(Vec<Entry>, Vec<ChallengeSummary>), ApiError> {
    Ok((
        api::json_file("/lessons/index.json").await?,
        api::json_file("/challenges/index.json").await?,
    ))
}

#[component]
pub(super) fn NextLesson(slug: String) -> impl IntoView {
    let room = use_context::<InRoom>();
    if room.is_some_and(|room| room.role != Role::Presenter) {
        // Only the presenter chooses the lesson; a link would leave the room.
        return ().into_any();
    }
    let index = start_loading(load_indexes());
    let links = move || {
        let (index, done) = (index.get()?, finished(&slug, room));
        let is_done = |slug: &str| done.iter().any(|other| other == slug);
        let links = match index {
            Ok((course, challenges)) => links(&course, &challenges, &slug, is_done, room),
            Err(_) => page_link("/#course", "The lesson list failed to load", "Course", room),
        };
        Some(view! { <div class="next-lesson">{links}</div> })
    };
    links.into_any()
}

/// The slugs of the finished lessons and challenges. A room saves no progress, so every lesson
/// before the open one counts.
fn finished(open: &str, room: Option<InRoom>) -> Vec<String> {
    if room.is_some() {
        let all = path::lessons().chain(track::all().flat_map(|track| track.lessons).copied());
        return all.take_while(|slug| *slug != open).map(str::to_owned).collect();
    }
    let saved = storage::all_progress().into_iter();
    saved.filter(|(_, progress)| progress.is_done()).map(|(slug, _)| slug).collect()
}

/// Answers a track's question, after its last lesson.
pub(super) fn track_end(slug: &str) -> Option<AnyView> {
    let track = track::of(slug).filter(|track| track.lessons.last() == Some(&slug))?;
    // A room need not have taken the track.
    let done = use_context::<InRoom>().is_none().then(|| finished(slug, None))?;
    let is_finished =
        track.first_unfinished(|it| it == slug || done.iter().any(|other| other == it)).is_none();
    let status = if is_finished { "You finished the" } else { "End of the" };
    let kind = if track.is_appendix() { "appendix" } else { "track" };
    let view = view! {
        <div class="track-end" class:finished=is_finished>
            {is_finished.then(|| view! { <Icon name="check" /> })}
            <p><b>{format!("{status} {kind}: {}", track.question)}</b> " " {track.answer} " " <a href="/#lessons">"All tracks"</a></p>
        </div>
    };
    Some(view.into_any())
}

fn links(
    course: &[Entry],
    challenges: &[ChallengeSummary],
    slug: &str,
    is_done: impl Fn(&str) -> bool,
    room: Option<InRoom>,
) -> AnyView {
    let with_entry = |offer: Offer| Some((offer, catalog::find(course, offer.lesson())?));
    let offers: Vec<_> = offers::after(slug, &is_done).into_iter().filter_map(with_entry).collect();
    let Some((_, primary)) = offers.first() else {
        let (url, title) = match room {
            Some(_) => ("/in-our-system", "Production recipes"),
            None => ("/progress", "Your results and next steps"),
        };
        let ends_path = room.is_none() && path::number(slug).is_some();
        let tracks = if ends_path { offers::after_path(&is_done) } else { Vec::new() };
        let tracks = tracks.into_iter().filter_map(with_entry).map(|(offer, entry)| {
            view! { <a href=format!("/lessons/{}", entry.slug)>{offer_content(offer, entry)}</a> }
        });
        let results = page_link(url, "After the last lesson", title, room);
        return view! { {results} {tracks.collect_view()} }.into_any();
    };
    if room.is_none() && !is_done(&primary.slug) {
        storage::set_current_lesson(&primary.slug);
    }
    // A room's plan has its own challenges.
    let challenge = path::challenge_after(slug).filter(|slug| room.is_none() && !is_done(slug));
    if let Some(challenge) = challenges.iter().find(|it| Some(it.slug.as_str()) == challenge) {
        let play = link_content("Next on the one-hour path: a challenge", challenge.title.clone());
        return view! {
            <a id=CONTINUE_BUTTON href=format!("/challenges/{}", challenge.slug)>{play}</a>
            <a href=format!("/lessons/{}", primary.slug)>
                {link_content("Or skip the challenge", primary.label())}
            </a>
        }
        .into_any();
    }
    let links = offers.iter().enumerate().map(|(index, (offer, entry))| {
        let id = (index == 0).then_some(CONTINUE_BUTTON);
        let content = offer_content(*offer, entry);
        let slug = entry.slug.clone();
        let Some(room) = room else {
            return view! { <a id=id href=format!("/lessons/{slug}")>{content}</a> }.into_any();
        };
        let open = move |_| (room.hooks.open_lesson)(room, &slug);
        view! { <button id=id type="button" on:click=open>{content}</button> }.into_any()
    });
    links.collect_view().into_any()
}

fn offer_content(offer: Offer, entry: &Entry) -> AnyView {
    let label = match (offer, entry.track()) {
        (Offer::Track(track, _), _) => {
            return link_content(&format!("Track: {}", track.name), track.question.to_owned());
        }
        (Offer::Next(_), None) => "Next on the one-hour path",
        (Offer::Next(_), Some(track)) if track.is_appendix() => "Next in the appendix",
        (Offer::Next(_), Some(_)) => "Next in this track",
        (Offer::Skipped(_), _) => "Still to do in this track",
        (Offer::Path(_), _) => "Still to do on the one-hour path",
    };
    link_content(label, entry.label())
}

/// In a room, the link opens a new tab so that the room stays open.
fn page_link(url: &'static str, label: &'static str, title: &str, room: Option<InRoom>) -> AnyView {
    let content = link_content(label, title.to_owned());
    view! { <a id=CONTINUE_BUTTON href=url target=room.map(|_| "_blank")>{content}</a> }.into_any()
}

fn link_content(label: &str, title: String) -> AnyView {
    view! { <span class="eyebrow">{label.to_owned()}</span> <b>{title}</b> <Icon name="arrow" /> }
        .into_any()
}
