//! Workshop pages: `/room` creates a room and `/room/{code}` joins one.
//!
//! The presenter runs a normal lesson page. Attendees see the same page, attached read-only to the
//! presenter's lab.

mod lead;
mod notes;
mod schedule;

use leptos::prelude::*;
use lessons::catalogue::{Entry, Part};
use protocol::room::{Said, Shown, name_of};
use wasm_bindgen_futures::spawn_local;

use crate::arrival::arrival;
use crate::browser::storage;
use crate::browser::tab_title::set_title;
use crate::client::api;
use crate::components::header::Header;
use crate::pages::go_to;
use crate::pages::lesson::{self, Opened};
use crate::pages::replace_address;
use crate::room::context::{InRoom, Role};
use crate::room::invitation::Invitation;
use crate::room::menu::{RoomMenu, people};
use crate::room::seat::{CloseReason, RoomConnection};

pub(crate) use lead::LeadPage;
pub(crate) use notes::NotesPage;

/// `/room`
#[component]
pub(crate) fn RoomsPage() -> impl IntoView {
    set_title("Workshop room");
    let problem = RwSignal::new(None::<String>);
    let is_busy = RwSignal::new(false);
    let code = NodeRef::<leptos::html::Input>::new();
    let open = move |_| {
        is_busy.set(true);
        spawn_local(async move {
            match api::open_room().await {
                Ok(opened) => go_to(&format!("/room/{}#{}", opened.code, opened.key)),
                Err(error) => {
                    problem.set(Some(error.to_string()));
                    is_busy.set(false);
                }
            }
        });
    };
    let come_in = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        let typed = code.get_untracked().map(|input| input.value()).unwrap_or_default();
        let typed: String = typed.chars().filter(|c| c.is_ascii_alphabetic()).collect();
        let typed = typed.to_lowercase();
        spawn_local(async move {
            match api::room(&typed).await {
                Ok(_) => go_to(&format!("/room/{typed}")),
                Err(error) => {
                    problem.try_set(Some(error.to_string()));
                }
            }
        });
    };
    view! {
        <Header />
        <main id="main" class="lone" tabindex="-1">
            <p class="eyebrow">"Workshop room"</p>
            <h1 class="serif">"Take a lesson together"</h1>
            <p class="serif">
                "A presenter runs the lesson. Attendees follow on their own screens, vote on \
                 what will happen, and can try any step in their own lab."
            </p>
            <form class="come-in" on:submit=come_in>
                <label for="room-code">"Six-letter room code"</label>
                <input
                    id="room-code"
                    node_ref=code
                    class="mono"
                    maxlength="12"
                    autocomplete="off"
                    autocapitalize="none"
                    spellcheck="false"
                    required
                />
                <button class="button" type="submit">"Join"</button>
            </form>
            <button
                class="button primary large"
                type="button"
                data-testid="open-room"
                aria-disabled=move || is_busy.get().to_string()
                on:click=open
            >
                {move || if is_busy.get() { "Creating…" } else { "Create a room" }}
            </button>
            {move || problem.get().map(|text| view! { <p role="alert">{text}</p> })}
            <p class="soft">
                "No account is needed. Each attendee is assigned a name. A room expires after a \
                 day of inactivity."
            </p>
        </main>
    }
}

/// Moves the host's key from the URL to session storage, because the URL may be projected.
fn take_key(code: &str) -> Option<String> {
    let location = web_sys::window()?.location();
    let hash = location.hash().unwrap_or_default();
    if let Some(key) = hash.strip_prefix('#').filter(|key| !key.is_empty() && *key != "main") {
        storage::set_room_key(code, key);
        let path = location.pathname().ok()?;
        replace_address(&path);
    }
    storage::room_key(code)
}

/// `/room/{code}`
#[component]
pub(crate) fn RoomPage(code: String) -> impl IntoView {
    set_title(&format!("Room {}", code.to_uppercase()));
    let seat = RoomConnection::join(&code, take_key(&code));
    let (solo, presented) = (RwSignal::new(None::<Shown>), RwSignal::new(None::<String>));
    let shown = Memo::new(move |_| {
        seat.state.with(|state| Some(state.as_ref()?.shown.as_ref()?.lesson.to_string()))
    });
    let clients = RwSignal::new(Vec::new());
    let is_presenter = Memo::new(move |_| seat.is_presenter());
    // A new presenter continues from the room's position.
    Effect::new(move |_| {
        if is_presenter.get() {
            solo.set(None);
            presented.set(shown.get_untracked());
        }
    });
    Effect::new(move |before: Option<u32>| {
        let n_calls = seat.state.with(|state| state.as_ref().map_or(0, |state| state.n_calls));
        if before.is_some_and(|before| n_calls > before) {
            solo.set(None);
        }
        n_calls
    });
    Effect::new(move |was_solo: Option<bool>| {
        let is_solo = solo.with(Option::is_some);
        if was_solo == Some(true) && !is_solo {
            seat.send(&Said::StepOut(None));
        }
        is_solo
    });
    let place = Memo::new(move |_| {
        let is_solo = solo.with(|solo| solo.as_ref().map(|at| at.lesson.to_string()));
        match (is_presenter.get(), is_solo) {
            (true, _) => (Role::Presenter, presented.get()),
            (false, Some(lesson)) => (Role::Solo, Some(lesson)),
            (false, None) => (Role::Attendee, shown.get()),
        }
    });
    let is_seated = Memo::new(move |_| seat.seated.read().is_some() && seat.state.read().is_some());
    move || match (seat.closed.get(), is_seated.get(), place.get()) {
        (Some(over), ..) => no_seat(seat, over),
        (None, false, _) => alone("Joining…", ().into_any()),
        (None, true, (Role::Presenter, None)) => view! { <Choice seat presented /> }.into_any(),
        (None, true, (_, None)) => waits(seat),
        (None, true, (role, Some(slug))) => {
            provide_context(InRoom { seat, role, solo, presented, clients });
            let lesson = arrival(lesson::load(slug.clone()));
            // Save no progress for attendees: it would overwrite their own.
            let slug = if role == Role::Presenter { slug } else { String::new() };
            (move || match lesson.get() {
                None => alone("Loading the lesson…", ().into_any()),
                Some(Err(problem)) => lesson::missing(&problem),
                Some(Ok(lesson)) => view! { <Opened lesson=lesson slug=slug.clone() /> }.into_any(),
            })
            .into_any()
        }
    }
}

fn alone(title: &'static str, more: AnyView) -> AnyView {
    view! {
        <Header />
        <main id="main" class="lone" tabindex="-1">
            <h1 class="serif">{title}</h1>
            {more}
        </main>
    }
    .into_any()
}

fn no_seat(seat: RoomConnection, over: CloseReason) -> AnyView {
    match over {
        CloseReason::Ended => alone(
            "Room not found",
            view! {
                <p class="serif">
                    "This room does not exist, or it expired after a day of inactivity. Check \
                     the code, or "
                    <a href="/room">"create a room"</a>
                    ". Your own progress is still saved: see "
                    <a href="/">"all lessons"</a>
                    "."
                </p>
            }
            .into_any(),
        ),
        CloseReason::Full => alone(
            "The room is full",
            view! { <p class="serif">"You can still take the lesson on your own: see " <a href="/">"all lessons"</a> "."</p> }
                .into_any(),
        ),
        CloseReason::Replaced => alone(
            "You joined this room in another tab",
            view! {
                <p class="serif">
                    "The room accepts messages only from your newest connection, so this tab is \
                     disconnected."
                </p>
                <button class="button primary" type="button" on:click=move |_| seat.reconnect()>
                    "Continue in this tab"
                </button>
            }
            .into_any(),
        ),
    }
}

/// Before the first lesson.
fn waits(seat: RoomConnection) -> AnyView {
    let name = seat.seated.with_untracked(|seated| seated.as_ref().map(|one| one.name.clone()));
    let driver = move || seat.state.with(|state| state.as_ref()?.driver).map(name_of);
    alone(
        "You have joined",
        view! {
            <p class="serif" data-testid="waiting">
                "You are " <b>{name}</b> ". "
                {move || match driver() {
                    Some(driver) => format!("Waiting for {driver} to choose a lesson."),
                    None => "Waiting for a presenter.".to_owned(),
                }}
            </p>
            <p class="soft">{move || format!("{} here", people(seat.n_present()))}</p>
            <Invitation seat />
        }
        .into_any(),
    )
}

/// The presenter's lesson picker.
#[component]
fn Choice(seat: RoomConnection, presented: RwSignal<Option<String>>) -> impl IntoView {
    let index = arrival(api::json_file::<Vec<Entry>>("/lessons/index.json"));
    let part = move |part: Part, course: &[Entry]| {
        let lessons = part.lessons(course).map(|entry| {
            let slug = entry.slug.clone();
            let mark = entry.in_an_hour.then(|| view! { <b class="short-way">" ●"</b> });
            view! {
                <li>
                    <button class="link-button" type="button" on:click=move |_| presented.set(Some(slug.clone()))>
                        {entry.heading()}
                    </button>
                    {mark}
                    <span class="soft">{format!(" {} min", entry.minutes)}</span>
                </li>
            }
        });
        view! { <h2 class="eyebrow">{part.title()}</h2> <ol class="lesson-choice">{lessons.collect_view()}</ol> }
    };
    view! {
        <Header><RoomMenu seat /></Header>
        <main id="main" class="lone" tabindex="-1">
            <p class="eyebrow">{move || format!("You are presenting · {} here", people(seat.n_present()))}</p>
            <h1 class="serif">"Choose a lesson"</h1>
            <Invitation seat />
            {move || match index.get() {
                None => view! { <p class="soft" aria-busy="true">"Loading the lessons…"</p> }.into_any(),
                Some(Err(error)) => view! { <p role="alert">{error.to_string()}</p> }.into_any(),
                Some(Ok(course)) => {
                    Part::ALL.map(|one| part(one, &course)).into_iter().collect_view().into_any()
                }
            }}
        </main>
    }
}
