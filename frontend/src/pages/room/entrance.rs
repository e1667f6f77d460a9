//! `/room`: starts the demo, joins a room, creates one, or returns to one that this browser hosts.

use leptos::prelude::*;
use lessons::plan::DEMO_MINUTES;
use protocol::api::RoomCreated;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::spawn_local;

use super::credentials::PRESENT;
use super::delete_button::delete_button;
use super::{DEMO, TALK, script, talk};
use crate::browser::focus::focus_in_place;
use crate::browser::history::go_to;
use crate::browser::prerendered;
use crate::browser::scroll::{self, after_paint};
use crate::browser::tab_title::set_title;
use crate::client::api::{self, ApiError};
use crate::components::access::error_alert;
use crate::components::create_button::create_button;
use crate::loading::start_loading;
use crate::room::present_mode::enter_full_screen;
use crate::room::storage::{self, HostedRoom, Scope};
use crate::room::talk::slot;
use crate::room::widgets::{alert, button};

const CODE_LENGTH: usize = 6;

/// `/room` and `/room/demo` are one document, because loading another would end full screen.
#[component]
pub(crate) fn RoomsPage() -> impl IntoView {
    let is_at_demo = || window().location().pathname().is_ok_and(|path| path.contains(DEMO));
    let is_demo = RwSignal::new(is_at_demo());
    let listener = window_event_listener(leptos::ev::popstate, move |_| {
        if is_at_demo() != is_demo.get_untracked() {
            _ = window().location().reload();
        }
    });
    on_cleanup(move || listener.remove());
    let start_demo = Callback::new(move |()| {
        enter_full_screen();
        if let Ok(history) = window().history() {
            _ = history.push_state_with_url(&JsValue::NULL, "", Some(&format!("/room/{DEMO}")));
        }
        Scope::Tab.remove(&slot(DEMO));
        is_demo.set(true);
    });
    move || match is_demo.get() {
        true => talk::demo_page(),
        false => view! { <Entrance start_demo /> }.into_any(),
    }
}

#[component]
fn Entrance(start_demo: Callback<()>) -> impl IntoView {
    set_title("Workshop");
    let failure = RwSignal::new(None::<ApiError>);
    // On a phone, the error is below the window.
    let error_box = NodeRef::<leptos::html::Div>::new();
    Effect::new(move |_| {
        if let (Some(_), Some(element)) = (failure.get(), error_box.get()) {
            after_paint(move || scroll::reveal_now(&element));
        }
    });
    view! {
        <main id="main" class="reading workshop" tabindex="-1">
            <header>
                <div inner_html=prerendered::part("lead")></div>
                <JoinForm />
            </header>
            <ul class="cards sketched">
                <li>
                    <div inner_html=prerendered::part("talk")></div>
                    <div class="room-actions">
                        <button class="button primary" type="button" on:click=move |_| start_demo.run(())>
                            "Start the 10-minute demo"
                        </button>
                        <a href=script::built_in_url(DEMO_MINUTES)>"Read its script"</a>
                        <a href=format!("/room/{TALK}")>"Present another plan"</a>
                    </div>
                </li>
                <li>
                    <div inner_html=prerendered::part("room")></div>
                    <div class="room-actions">
                        {create_button("Create a room", "button", failure, create_room)}
                        <a href=script::built_in_url(60)>"Read the 60-minute script"</a>
                    </div>
                </li>
            </ul>
            <div node_ref=error_box>{move || failure.get().map(error_alert)}</div>
            <HostedRooms />
        </main>
    }
}

/// Returns the presenter's URL.
async fn create_room() -> Result<String, ApiError> {
    let RoomCreated { code, key } = api::open_room().await?;
    storage::remember(HostedRoom { code: code.clone(), key: key.clone(), title: String::new() });
    // The key passes through the URL only if storage is blocked or full.
    let fragment = if storage::saved_key(&code).is_some() { PRESENT } else { &key };
    Ok(format!("/room/{code}#{fragment}"))
}

#[component]
fn JoinForm() -> impl IntoView {
    let problem = RwSignal::new(None::<String>);
    let field = NodeRef::<leptos::html::Input>::new();
    let join = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        let Some(code) = field.get_untracked().and_then(|field| parse_code(&field.value())) else {
            return problem
                .set(Some("Enter the room's six letters, or paste its link.".to_owned()));
        };
        spawn_local(async move {
            problem.set(Some(match api::room(&code).await {
                Ok(_) => return go_to(&format!("/room/{code}")),
                Err(error) if error.is_gone() => {
                    format!(
                        "There is no room {}. Check the code with your presenter.",
                        code.to_uppercase()
                    )
                }
                Err(error) => error.to_string(),
            }));
        });
    };
    view! {
        <form class="join-form" on:submit=join>
            <h2 class="eyebrow">"Attending? Join your room"</h2>
            <label for="room-code">"Six-letter room code, or link"</label>
            <input id="room-code" node_ref=field class="mono" autocomplete="off" autocapitalize="none" spellcheck="false" required />
            <button class="button" type="submit">"Join"</button>
            {alert(problem)}
        </form>
    }
}

fn parse_code(typed: &str) -> Option<String> {
    let typed = typed.to_lowercase();
    let code = typed.rsplit("/room/").next()?.split(['/', '#', '?']).next()?;
    let code: String = code.chars().filter(char::is_ascii_alphabetic).collect();
    (code.len() == CODE_LENGTH).then_some(code)
}

#[component]
fn HostedRooms() -> impl IntoView {
    let rooms = RwSignal::new(storage::hosted_rooms());
    let problem = RwSignal::new(None::<String>);
    let refresh = move || {
        rooms.try_set(storage::hosted_rooms());
        focus_in_place("main");
    };
    let row = move |HostedRoom { code, key, title }| {
        let credentials = (code.clone(), key);
        let (name, href) = (code.to_uppercase(), format!("/room/{code}#{PRESENT}"));
        let room_code = code.clone();
        let is_gone = start_loading(async move {
            api::room(&room_code).await.is_err_and(|error| error.is_gone())
        });
        let forget = move || {
            let warning = "Remove this room's key from this browser? You will need the presenter link to get back in.";
            if is_gone.get_untracked() == Some(true)
                || window().confirm_with_message(warning) == Ok(true)
            {
                storage::forget(&code);
                refresh();
            }
        };
        view! {
            <li>
                <span><b class="mono">{name}</b> " " <bdi>{title}</bdi></span>
                {move || match is_gone.get() {
                    Some(true) => "Expired or deleted".into_any(),
                    _ => view! {
                        <a class="button" href=href.clone()>"Present"</a>
                        {delete_button("Delete", credentials.clone(), problem, refresh)}
                    }.into_any(),
                }}
                {button("Forget", forget)}
            </li>
        }
    };
    view! {
        <Show when=move || !rooms.read().is_empty()>
            <h2 class="eyebrow room-heading">"Your rooms"</h2>
            {alert(problem)}
            <ul class="room-list">{move || rooms.get().into_iter().map(row).collect_view()}</ul>
        </Show>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_can_be_typed_or_pasted_as_a_link() {
        for typed in ["ABC-def ", "https://a.example/room/abcdef#key", "/room/abcdef/notes"] {
            assert_eq!(parse_code(typed).as_deref(), Some("abcdef"));
        }
        assert_eq!(parse_code("123"), None);
    }
}
