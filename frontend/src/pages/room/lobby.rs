//! The join screen. The presenter also chooses a plan or a lesson here.

use leptos::prelude::*;
use lessons::catalog::{self, Entry};

use super::course::{Course, with_course};
use super::frame::frame;
use super::plan_editor::{BuiltInPlans, Editor};
use super::schedule::{agenda, summary};
use super::{script, speaker_window, stop};
use crate::room::connection::{Panel, RoomConnection};
use crate::room::context::{InRoom, Role};
use crate::room::invitation::Invitation;
use crate::room::storage::is_key_stored;
use crate::room::widgets::button;

pub(super) fn screen(room: InRoom) -> AnyView {
    let body = if room.role == Role::Presenter {
        choices(room.connection)
    } else if room.is_projector {
        view! { <div class="lobby-title"><h1 class="serif">"Your workshop is open"</h1> <Invitation connection=room.connection /></div> }.into_any()
    } else {
        waiting(room.connection)
    };
    frame(room, "lobby", body)
}

fn waiting(connection: RoomConnection) -> AnyView {
    let name = connection.session.get_untracked().map(|session| session.name);
    view! {
        <h1 class="serif">"You have joined"</h1>
        <p class="slide-text" data-testid="waiting">"You are " <b>{name}</b> ". Waiting for the presenter to start."</p>
        <Invitation connection />
    }
    .into_any()
}

fn choices(connection: RoomConnection) -> AnyView {
    let title = move || match connection.plan.read().title.as_str() {
        "" if connection.has_devices => "Your workshop is open".to_owned(),
        "" => "Give a talk".to_owned(),
        title => title.to_owned(),
    };
    let opening = match connection.has_devices {
        true => view! { <Invitation connection /> }.into_any(),
        false => title_slide(connection),
    };
    let is_host = connection.is_host();
    let setup = with_course(move |course| {
        view! {
            {is_host.then(|| plan_choice(Editor::new(course)))}
            {move || match connection.plan.read().stops.is_empty() {
                true => view! {
                    <h2 class="serif room-heading">"Choose a lesson"</h2>
                    <p class="soft">"A single lesson needs no plan, and starts at once."</p>
                    {lesson_list(connection, course)}
                }.into_any(),
                false => view! { <h3 class="eyebrow">"Agenda"</h3> {agenda(&connection.plan.read())} }.into_any(),
            }}
        }
        .into_any()
    });
    view! {
        <div class="lobby-title">
            {connection.has_devices.then(|| view! { <p class="eyebrow">{move || format!("{} here", connection.head_count())}</p> })}
            <h1 class="serif">{title}</h1>
            {opening}
            <Show when=move || !connection.has_devices && connection.plan.read().stops.is_empty()>
                <p class="slide-text">"Choose a plan, and share this window. The right arrow key then takes you through every slide, lesson and vote."</p>
            </Show>
            <Show when=move || !connection.has_speaker_window.get()>{speaker_window::offer(connection)}</Show>
        </div>
        <div class="room-setup" data-ready=move || (connection.workshop.read().n_stops > 0).then_some("")>{setup}</div>
    }
    .into_any()
}

/// The text below the title of a built-in talk.
pub(super) fn title_slide(connection: RoomConnection) -> AnyView {
    with_course(move |course| {
        (move || {
            Some(stop::slide(course.guide.read_value().slides.get(&connection.plan.read().title)?))
        })
        .into_any()
    })
}

/// Summarizes the room's plan, or offers the built-in ones.
pub(super) fn plan_choice(editor: Editor) -> AnyView {
    let connection = editor.kept.connection;
    let has_plan = move || !connection.plan.read().stops.is_empty();
    let edit = move || {
        let label = if has_plan() { "Edit plan" } else { "Create or load a plan" };
        button(label, move || connection.panel.set(Some(Panel::Plan)))
    };
    let status = move || match has_plan() {
        true => {
            let summary = summary(&connection.plan.read());
            format!("{summary}, with votes and discussion. After Start, Next continues the plan.")
        }
        false if !connection.has_devices => "Each question is put to a show of hands.".to_owned(),
        false => {
            "A plan leads you from stop to stop, with notes. A room with a plan or votes is kept \
             until you delete it."
                .to_owned()
        }
    };
    view! {
        <h2 class="serif room-heading">"Follow a plan"</h2>
        <p class="soft" role="status">{status}</p>
        {editor.kept.alert()}
        {(connection.has_devices && connection.key.read_value().is_some()).then(|| key_warning(connection))}
        <Show when=move || !has_plan()><BuiltInPlans editor /></Show>
        <div class="room-actions">
            {edit}
            {script_link(connection)}
        </div>
    }
    .into_any()
}

fn key_warning(connection: RoomConnection) -> AnyView {
    let text = "This browser's storage is full or disabled, so only this tab has the room's key. Copy the \
                presenter link from the Room menu.";
    // The key is saved when the plan arrives.
    let is_lost = move || {
        connection.plan_version.get().is_some() && !is_key_stored(&connection.code.read_value())
    };
    (move || is_lost().then(|| view! { <p class="room-error" role="alert">{text}</p> })).into_any()
}

/// Opens a new tab, so that this one stays in the room.
pub(super) fn script_link(connection: RoomConnection) -> AnyView {
    let link = move || {
        let plan = connection.plan.read();
        let url = script::url(&plan, connection.has_devices);
        (!plan.stops.is_empty())
            .then(|| view! { <a class="button" href=url target="_blank">"Read the script"</a> })
    };
    link.into_any()
}

/// A button for each lesson, grouped by track.
pub(super) fn lesson_list(connection: RoomConnection, course: Course) -> AnyView {
    course.entries.with_value(|course| {
        let groups = catalog::groups(course).into_iter();
        groups
            .map(|(title, entries)| lesson_choice(connection, title, &entries))
            .collect_view()
            .into_any()
    })
}

fn lesson_choice(connection: RoomConnection, title: String, entries: &[&Entry]) -> AnyView {
    let lessons = entries.iter().map(|entry| {
        let slug = entry.slug.clone();
        let open = move |_| {
            connection.open_lesson(&slug);
            connection.panel.set(None);
        };
        let length = || format!("{} min", entry.minutes);
        view! {
            <button class="card-button" type="button" aria-description=length() on:click=open>
                {entry.title.clone()} <span aria-hidden="true">{length()}</span>
            </button>
        }
    });
    view! { <h3 class="eyebrow">{title}</h3> <div class="card-buttons lesson-choice">{lessons.collect_view()}</div> }.into_any()
}
