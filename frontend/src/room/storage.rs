//! What this browser remembers about its rooms.
//!
//! If Web Storage is blocked or full, room pages use the history entry's state, which survives a reload.

pub(crate) mod upgrade;

use js_sys::{Object, Reflect};
use leptos::prelude::window;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// A tab stores this in place of a key that the browser has saved, so [`forget`] leaves no copy.
const SAVED_KEY: &str = "saved";

/// Who shares a stored value.
#[derive(Clone, Copy)]
pub(crate) enum Scope {
    Tab,
    Browser,
}

impl Scope {
    fn storage(self) -> Option<web_sys::Storage> {
        match self {
            Self::Tab => window().session_storage().ok()?,
            Self::Browser => window().local_storage().ok()?,
        }
    }

    pub(crate) fn get(self, name: &str) -> Option<String> {
        let key = format!("fencepost.{name}");
        get_in_history(&key).or_else(|| self.storage()?.get_item(&key).ok()?)
    }

    pub(crate) fn set(self, name: &str, value: &str) {
        let key = format!("fencepost.{name}");
        let is_stored = self.storage().is_some_and(|storage| storage.set_item(&key, value).is_ok());
        if !is_stored || get_in_history(&key).is_some() {
            set_in_history(&key, (!is_stored).then_some(value));
        }
    }

    pub(crate) fn remove(self, name: &str) {
        let key = format!("fencepost.{name}");
        _ = self.storage().map(|storage| storage.remove_item(&key));
        if get_in_history(&key).is_some() {
            set_in_history(&key, None);
        }
    }

    pub(crate) fn load<T: DeserializeOwned>(self, name: &str) -> Option<T> {
        protocol::json::from_str(&self.get(name)?).ok()
    }

    pub(crate) fn save(self, name: &str, value: &impl Serialize) {
        if let Ok(json) = serde_json::to_string(value) {
            self.set(name, &json);
        }
    }
}

fn get_in_history(key: &str) -> Option<String> {
    Reflect::get(&window().history().ok()?.state().ok()?, &key.into()).ok()?.as_string()
}

fn set_in_history(key: &str, value: Option<&str>) -> Option<()> {
    // Other pages have their own use for the state.
    window().location().pathname().ok().filter(|path| path.starts_with("/room/"))?;
    let history = window().history().ok()?;
    let state = history.state().ok().filter(|state| state.is_object());
    let state = state.unwrap_or_else(|| Object::new().into());
    Reflect::set(&state, &key.into(), &value.into()).ok()?;
    history.replace_state(&state, "").ok()
}

/// A browser has one identity per purpose, so a second tab replaces the first and can't vote twice.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Identity {
    Attendee,
    Presenter,
    Remote,
}

impl Identity {
    /// The name under which this identity's secret is stored.
    pub(super) fn slot(self, code: &str) -> String {
        match self {
            Self::Attendee => format!("room.{code}"),
            Self::Presenter => format!("presenter.{code}"),
            Self::Remote => format!("remote.{code}"),
        }
    }
}

/// A room whose key this browser has.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct HostedRoom {
    pub(crate) code: String,
    pub(crate) key: String,
    /// The title of its plan.
    pub(crate) title: String,
}

/// Most recently used first.
pub(crate) fn hosted_rooms() -> Vec<HostedRoom> {
    Scope::Browser.load("rooms").unwrap_or_default()
}

pub(crate) fn saved_key(code: &str) -> Option<String> {
    hosted_rooms().into_iter().find(|room| room.code == code).map(|room| room.key)
}

/// Whether the key outlives this tab.
pub(crate) fn is_key_stored(code: &str) -> bool {
    saved_key(code).is_some() && get_in_history("fencepost.rooms").is_none()
}

fn key_slot(code: &str) -> String {
    format!("key.{code}")
}

/// The key that this tab joins with after a reload.
pub(crate) fn tab_key(code: &str) -> Option<String> {
    let stored = Scope::Tab.get(&key_slot(code))?;
    if stored == SAVED_KEY { saved_key(code) } else { Some(stored) }
}

pub(crate) fn set_tab_key(code: &str, key: &str) {
    let is_saved = saved_key(code).as_deref() == Some(key);
    Scope::Tab.set(&key_slot(code), if is_saved { SAVED_KEY } else { key });
}

pub(crate) fn remember(room: HostedRoom) {
    let mut rooms = hosted_rooms();
    rooms.retain(|other| other.code != room.code);
    rooms.insert(0, room);
    Scope::Browser.save("rooms", &rooms);
}

/// Deletes the room's key, and the secrets that have the same power.
pub(crate) fn forget(code: &str) {
    let mut rooms = hosted_rooms();
    rooms.retain(|room| room.code != code);
    Scope::Browser.save("rooms", &rooms);
    Scope::Tab.remove(&key_slot(code));
    for identity in [Identity::Presenter, Identity::Remote] {
        Scope::Browser.remove(&identity.slot(code));
    }
}
