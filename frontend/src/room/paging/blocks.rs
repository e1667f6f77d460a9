//! Names a page by its first block, so that a phone can find it in its own layout of the text.

use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use web_sys::Element;

use super::{SCROLLED_TEXT, query};
use crate::browser::screen::watch_size;
use crate::browser::scroll::{after_paint, align_top, scroll_up};
use crate::room::connection::RoomConnection;

/// An experiment's contents are left out, because each device runs its own.
const BLOCKS: &str = ":is(h1, h2, h3, p:not(.slide-lines), .slide-lines > span, li, pre, tr, .experiment):not(.experiment *)";

fn blocks(text: &Element) -> Vec<Element> {
    let Ok(nodes) = text.query_selector_all(BLOCKS) else { return Vec::new() };
    (0..nodes.length()).filter_map(|index| nodes.get(index)?.dyn_into().ok()).collect()
}

/// The viewport coordinate of each block's bottom edge.
pub(super) fn bottoms(text: &Element) -> impl Iterator<Item = f64> {
    blocks(text).into_iter().map(|block| block.get_bounding_client_rect().bottom())
}

/// Scrolls an attendee's text whenever the presenter turns a page. In between, they scroll freely.
pub(crate) fn follow_presenter(connection: RoomConnection) {
    let block = Memo::new(move |_| connection.presentation.read().projection.block as usize);
    let (wanted, text) = (StoredValue::new(None), RwSignal::new_local(None::<Element>));
    let scroll = move || {
        let Some(Some(index)) = wanted.try_get_value() else { return };
        if let Some(block) =
            query(SCROLLED_TEXT).and_then(|text| blocks(&text).into_iter().nth(index))
        {
            wanted.set_value(None);
            align_top(&block);
        }
    };
    Effect::new(move |ran_before: Option<()>| {
        wanted.set_value(Some(block.get()).filter(|index| *index > 0));
        match block.get() {
            0 => ran_before.into_iter().for_each(|()| scroll_up()),
            _ => after_paint(move || _ = text.try_set(query(SCROLLED_TEXT))),
        }
    });
    // This scrolls at once, and retries as the text loads.
    Effect::new(move |_| text.get().map(|text| watch_size(&text, move |_, _| scroll())));
}
