//! People who take a lesson together: `/room` opens a room, `/room/{code}` is a seat in it.
//!
//! Whoever drives takes the lesson as anybody does, and the room is told where. All others have the
//! same page without a run of their own, on the driver's lab.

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
use crate::room::menu::{RoomPill, people};
use crate::room::seat::{Over, RoomSeat};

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

/// Takes the leader's key out of the address, which may be on a wall.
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
    let seat = RoomSeat::enter(&code, take_key(&code));
    let (apart, driven) = (RwSignal::new(None::<Shown>), RwSignal::new(None::<String>));
    let shown = Memo::new(move |_| {
        seat.state.with(|state| Some(state.as_ref()?.shown.as_ref()?.lesson.to_string()))
    });
    let clients = RwSignal::new(Vec::new());
    let drives = Memo::new(move |_| seat.drives());
    // Whoever takes over goes on where the room is.
    Effect::new(move |_| {
        if drives.get() {
            apart.set(None);
            driven.set(shown.get_untracked());
        }
    });
    Effect::new(move |before: Option<u32>| {
        let n_calls = seat.state.with(|state| state.as_ref().map_or(0, |state| state.n_calls));
        if before.is_some_and(|before| n_calls > before) {
            apart.set(None);
        }
        n_calls
    });
    Effect::new(move |was_apart: Option<bool>| {
        let is_apart = apart.with(Option::is_some);
        if was_apart == Some(true) && !is_apart {
            seat.say(&Said::StepOut(None));
        }
        is_apart
    });
    let place = Memo::new(move |_| {
        let is_apart = apart.with(|apart| apart.as_ref().map(|at| at.lesson.to_string()));
        match (drives.get(), is_apart) {
            (true, _) => (Role::Drives, driven.get()),
            (false, Some(lesson)) => (Role::IsApart, Some(lesson)),
            (false, None) => (Role::Follows, shown.get()),
        }
    });
    let is_seated = Memo::new(move |_| seat.seated.read().is_some() && seat.state.read().is_some());
    move || match (seat.over.get(), is_seated.get(), place.get()) {
        (Some(over), ..) => no_seat(seat, over),
        (None, false, _) => alone("Joining…", ().into_any()),
        (None, true, (Role::Drives, None)) => view! { <Choice seat driven /> }.into_any(),
        (None, true, (_, None)) => waits(seat),
        (None, true, (role, Some(slug))) => {
            provide_context(InRoom { seat, role, apart, driven, clients });
            let lesson = arrival(lesson::load(slug.clone()));
            // A follower keeps no place and no progress, or it would lose its own.
            let slug = if role == Role::Drives { slug } else { String::new() };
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

fn no_seat(seat: RoomSeat, over: Over) -> AnyView {
    match over {
        Over::Ended => alone(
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
        Over::Full => alone(
            "The room is full",
            view! { <p class="serif">"You can still take the lesson on your own: see " <a href="/">"all lessons"</a> "."</p> }
                .into_any(),
        ),
        Over::Replaced => alone(
            "You joined this room in another tab",
            view! {
                <p class="serif">
                    "The room accepts messages only from your newest connection, so this tab is \
                     disconnected."
                </p>
                <button class="button primary" type="button" on:click=move |_| seat.come_back()>
                    "Continue in this tab"
                </button>
            }
            .into_any(),
        ),
    }
}

/// Before the first lesson.
fn waits(seat: RoomSeat) -> AnyView {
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

/// The driver chooses where to go.
#[component]
fn Choice(seat: RoomSeat, driven: RwSignal<Option<String>>) -> impl IntoView {
    let index = arrival(api::json_file::<Vec<Entry>>("/lessons/index.json"));
    let part = move |part: Part, course: &[Entry]| {
        let lessons = part.lessons(course).map(|entry| {
            let slug = entry.slug.clone();
            let mark = entry.in_an_hour.then(|| view! { <b class="short-way">" ●"</b> });
            view! {
                <li>
                    <button class="link-button" type="button" on:click=move |_| driven.set(Some(slug.clone()))>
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
        <Header><RoomPill seat /></Header>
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
