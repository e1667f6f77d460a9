//! Keyboard shortcuts, the dialog that lists them, and the shared modal [`Dialog`].

use leptos::prelude::*;
use wasm_bindgen::JsCast as _;

use super::icon::Icon;
use crate::chunks::lazy_view;

/// The action bound to a shortcut.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum KeyAction {
    Next,
    Back,
    NextEvent,
    PreviousEvent,
    Play,
    First,
    Last,
    Chapter(usize),
    FocusDiagram,
    Compare,
    InjectFaults,
    Present,
    Blank,
    SpeakerWindow,
    ShowShortcuts,
    Close,
}

/// The rows of the shortcuts dialog: keys and a description.
const SHORTCUTS: [(&[&str], &str); 13] = [
    (&["→", "Page Down"], "Run or replay the next step"),
    (&["←", "Page Up"], "Go back one step"),
    (&["Shift →", "Shift ←"], "Next or previous event"),
    (&["Space"], "Play or pause"),
    (&["Home", "End"], "Jump to the first or latest event"),
    (&["1 – 9"], "Jump to a step, or select an answer"),
    (&["A"], "Focus the diagram: Tab moves between nodes, Enter opens a menu"),
    (&["I"], "Inject faults and send requests"),
    (&["C"], "Compare two variants"),
    (&["P"], "Presentation mode: diagram, caption and question only"),
    (&["B", "."], "While presenting: blank the screen"),
    (&["Ctrl K", "Cmd K"], "Search lessons, glossary and docs"),
    (&["?", "Esc"], "Show these shortcuts; close the open panel"),
];

/// A pane counts as scrolled to the end when it is within this many pixels of it.
const SCROLL_SLACK: i32 = 4;

/// Maps a key press to an action. Returns `None` if the key is unbound or the focused control
/// should handle it.
pub(crate) fn action_for(event: &web_sys::KeyboardEvent) -> Option<KeyAction> {
    let action = bound_action(event)?;
    // Nothing happens behind a black screen.
    Some(if query(".blank-screen").is_some() { KeyAction::Blank } else { action })
}

fn bound_action(event: &web_sys::KeyboardEvent) -> Option<KeyAction> {
    if event.ctrl_key() || event.meta_key() || event.alt_key() || event.default_prevented() {
        return None;
    }
    let target = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    let is_inside = |selector: &str| {
        target.as_ref().is_some_and(|element| element.closest(selector).ok().flatten().is_some())
    };
    let key = latin_key(&event.key(), &event.code(), event.shift_key()).to_owned();
    let is_in_overlay = is_inside("dialog, [popover]");
    let is_presenting = query("[data-presents]").is_some()
        || (!is_in_overlay && query("[data-role=drives], [data-window=speaker]").is_some());
    if let Some(action) = clicker_action(&key, is_inside).filter(|_| !event.shift_key())
        && is_presenting
    {
        close_overlay();
        // A button that is held down would run through a vote.
        if event.repeat() {
            event.prevent_default();
        }
        return (!event.repeat()).then_some(action);
    }
    // A dialog or menu handles Escape natively, and the panels behind it must stay open.
    if is_in_overlay {
        return None;
    }
    if key == "Escape" {
        return Some(KeyAction::Close);
    }
    let name = target.as_ref().map(|element| element.tag_name().to_ascii_lowercase());
    let name = name.as_deref().unwrap_or("");
    let kind = target.as_ref().and_then(|element| element.get_attribute("type"));
    let is_field = matches!(name, "select" | "textarea")
        || is_inside("[contenteditable]")
        || (name == "input" && !matches!(kind.as_deref(), Some("radio" | "checkbox" | "range")));
    // Page Up and Page Down still navigate from a radio button or slider, for presentation remotes.
    let moves_input =
        name == "input" && (key.starts_with("Arrow") || key == "Home" || key == "End");
    if is_field || moves_input {
        return None;
    }
    // In a scrollable pane, the scrolling keys keep their default behavior. At the end of the pane,
    // Page Down advances to the next step.
    let closest = |selector| target.as_ref()?.closest(selector).ok()?;
    let pane = ["main:has(.debrief)", ".prose"].into_iter().find_map(closest);
    let pane = closest(".pane, .tray").or(pane);
    let scrolls = pane.is_some();
    let is_at_end = pane.is_none_or(|pane| {
        pane.scroll_top() + pane.client_height() >= pane.scroll_height() - SCROLL_SLACK
    });
    let is_control = matches!(name, "button" | "a" | "summary" | "input");
    Some(match key.as_str() {
        "ArrowRight" if event.shift_key() => KeyAction::NextEvent,
        "ArrowLeft" if event.shift_key() => KeyAction::PreviousEvent,
        "ArrowRight" => KeyAction::Next,
        "ArrowLeft" => KeyAction::Back,
        "PageDown" if is_at_end => KeyAction::Next,
        "PageUp" if !scrolls => KeyAction::Back,
        " " if !is_control => KeyAction::Play,
        "." => KeyAction::Play,
        "Home" if !scrolls => KeyAction::First,
        "End" if !scrolls => KeyAction::Last,
        "a" | "A" => KeyAction::FocusDiagram,
        "c" | "C" => KeyAction::Compare,
        "i" | "I" | "b" | "B" => KeyAction::InjectFaults,
        "s" | "S" => KeyAction::SpeakerWindow,
        "p" | "P" => KeyAction::Present,
        "?" => KeyAction::ShowShortcuts,
        digit => KeyAction::Chapter(digit.parse().ok().filter(|n| (1..=9).contains(n))?),
    })
}

/// What a clicker's key does in front of an audience. The presenter cannot move the focus with it,
/// so only a field that is being edited keeps the key.
fn clicker_action(key: &str, is_inside: impl Fn(&str) -> bool) -> Option<KeyAction> {
    match key {
        _ if is_inside("textarea, [contenteditable]") => None,
        "b" | "B" | "." if !is_inside("input:not([type=radio]), select") => Some(KeyAction::Blank),
        // Outside a room, Next does not page through a text, so these keys scroll it.
        _ if is_inside(".prose, main:has(.debrief)") && !is_inside("[data-role=drives]") => None,
        "PageDown" => Some(KeyAction::Next),
        "PageUp" => Some(KeyAction::Back),
        _ if is_inside("input, select") => None,
        " " if !is_inside("button, a, summary") => Some(KeyAction::Next),
        "ArrowRight" => Some(KeyAction::Next),
        "ArrowLeft" => Some(KeyAction::Back),
        _ => None,
    }
}

fn close_overlay() {
    if let Some(dialog) = query("dialog[open]") {
        dialog.unchecked_ref::<web_sys::HtmlDialogElement>().close();
    }
    if let Some(menu) = query(":popover-open") {
        _ = menu.unchecked_ref::<web_sys::HtmlElement>().hide_popover();
    }
}

fn query(selector: &str) -> Option<web_sys::Element> {
    document().query_selector(selector).ok()?
}

/// Returns `key` or, if it is in a non-Latin script, what the physical key `code` types on a US
/// layout. Latin layouts such as Dvorak and AZERTY move the letters, so they go by character.
fn latin_key<'a>(key: &'a str, code: &'a str, has_shift: bool) -> &'a str {
    // Greek is the first non-Latin Unicode block. The gap has more Latin letters, and punctuation.
    // Keep these ranges in sync with search.js.
    if !matches!(key.chars().next(), Some('\u{370}'..='\u{1dff}' | '\u{2d00}'..)) {
        return key;
    }
    match (code, has_shift) {
        ("Period", false) => ".",
        ("Slash", true) => "?",
        _ => code
            .strip_prefix("Key")
            .or(code.strip_prefix("Digit").filter(|_| !has_shift))
            .unwrap_or(key),
    }
}

/// Calls `on_action` for each shortcut until the calling component is unmounted. It leaves out those
/// that belong to the whole window, which have [their own listeners](listen_for).
pub(crate) fn listen(on_action: impl Fn(KeyAction) + 'static) {
    listen_if(|action| !matches!(action, KeyAction::Blank | KeyAction::SpeakerWindow), on_action);
}

/// Like [`listen`], for one shortcut.
pub(crate) fn listen_for(wanted: KeyAction, on_action: impl Fn() + 'static) {
    listen_if(move |action| action == wanted, move |_| on_action());
}

fn listen_if(
    is_wanted: impl Fn(KeyAction) -> bool + 'static,
    on_action: impl Fn(KeyAction) + 'static,
) {
    let handle = window_event_listener(leptos::ev::keydown, move |event| {
        if let Some(action) = action_for(&event).filter(|action| is_wanted(*action)) {
            if action != KeyAction::Close {
                event.prevent_default();
            }
            on_action(action);
        }
    });
    on_cleanup(move || handle.remove());
}

/// A button that opens the shortcuts dialog.
#[component]
pub(crate) fn KeysButton(open: RwSignal<bool>) -> impl IntoView {
    view! {
        <button class="button small tool" type="button" data-testid="keys" on:click=move |_| open.set(true)>
            <Icon name="key" />
            <span>"Shortcuts"</span>
            <kbd class="key">"?"</kbd>
        </button>
    }
}

/// The dialog that lists the shortcuts.
#[component]
pub(crate) fn KeySheet(
    /// Whether the dialog is open.
    open: RwSignal<bool>,
    /// Shortcuts to omit because they do nothing on this page, each identified by its first key.
    #[prop(optional)]
    without: &'static [&'static str],
) -> impl IntoView {
    let list =
        move || lazy_view!(panels, |without: &'static [&'static str]| shortcut_list(without));
    view! {
        <Dialog title="Shortcuts" open=open>
            {move || open.get().then(list)}
        </Dialog>
    }
}

fn shortcut_list(without: &'static [&'static str]) -> impl IntoView {
    let rows = SHORTCUTS
        .into_iter()
        .filter(|(keys, _)| !without.contains(&keys[0]))
        .map(|(keys, description)| {
            let keys =
                keys.iter().map(|key| view! { <kbd class="key">{*key}</kbd> }).collect_view();
            view! {
                <div>
                    <dt>{keys}</dt>
                    <dd>{description}</dd>
                </div>
            }
        })
        .collect_view();
    view! { <dl class="key-sheet">{rows}</dl> }
}

/// A modal dialog. The browser traps focus inside it and restores focus when it closes.
#[component]
pub(crate) fn Dialog(
    /// The heading and accessible name.
    title: &'static str,
    /// Whether the dialog is open.
    open: RwSignal<bool>,
    /// Whether the dialog spans the page's width.
    #[prop(optional)]
    wide: bool,
    children: Children,
) -> impl IntoView {
    let node = NodeRef::<leptos::html::Dialog>::new();
    Effect::new(move |_| {
        let Some(dialog) = node.get() else { return };
        match (open.get(), dialog.open()) {
            (true, false) => {
                let _ = dialog.show_modal();
            }
            (false, true) => dialog.close(),
            _ => {}
        }
    });
    view! {
        <dialog
            node_ref=node
            class="dialog"
            class:wide=wide
            aria-label=title
            on:close=move |_| open.set(false)
        >
            <div class="dialog-head">
                <h2>{title}</h2>
                <button
                    class="icon-button"
                    type="button"
                    aria-label="Close"
                    on:click=move |_| open.set(false)
                >
                    <Icon name="close" />
                </button>
            </div>
            <div class="dialog-body">{children()}</div>
        </dialog>
    }
}

#[cfg(test)]
mod tests {
    use super::latin_key;

    #[test]
    fn non_latin_characters_fall_back_to_the_physical_key() {
        for (key, code, expected) in [
            ("ф", "KeyA", "A"),
            ("Π", "KeyP", "P"),
            ("لا", "KeyB", "B"),
            ("ㅊ", "KeyC", "C"),
            ("۲", "Digit2", "2"),
            ("ю", "Period", "."),
        ] {
            assert_eq!(latin_key(key, code, false), expected);
        }
        assert_eq!(latin_key("؟", "Slash", true), "?");
    }

    #[test]
    fn latin_characters_and_named_keys_ignore_the_physical_key() {
        for (key, code) in [
            ("q", "KeyA"),
            ("p", "KeyR"),
            ("ç", "KeyB"),
            ("é", "Digit2"),
            ("’", "KeyC"),
            ("Dead", "KeyP"),
            ("End", "Numpad1"),
        ] {
            assert_eq!(latin_key(key, code, false), key);
        }
    }
}
