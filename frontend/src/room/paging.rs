//! Pages through a long text on the presenter's screen, so that Next and Back reach all of it.
//!
//! A page is a scroll position, so the mouse wheel and the Up and Down keys keep working. In Present
//! mode, the stylesheet clips the parts of the neighboring pages that would otherwise show.

mod blocks;
mod breaks;
mod measure;

use leptos::prelude::*;
use room::Press;
use wasm_bindgen::JsCast as _;
use wasm_bindgen::closure::Closure;
use web_sys::{Element, HtmlElement};

use super::context::InRoom;
use super::storage::Scope;
use crate::browser::screen::watch_size;
use crate::browser::scroll::{after_paint, by_id, scroller_of};
pub(crate) use blocks::follow_presenter;
use breaks::Layout;

/// The texts that have pages: articles, slides, takeaways, and a projected introduction.
const TEXT: &str = ".room-screen:is([data-kind=article], [data-kind=slide]) > div, \
    main[data-words]:not([data-page]) .debrief, [data-presents] [data-words]:not([data-page=part-two]) .prose > div";
/// The texts that Up and Down scroll.
const SCROLLED_TEXT: &str = ".room-screen > div, .prose > div";
/// How far Up and Down scroll, in pixels.
const ARROW_KEY_STEP: i32 = 80;

/// The open page and the number of pages, if there are several.
#[derive(Clone, Copy)]
pub(crate) struct PageNumber(RwSignal<Option<(usize, usize)>>);

impl PageNumber {
    /// The following page and the number of pages, unless the last one is open.
    pub(super) fn next(self) -> Option<(usize, usize)> {
        self.0.get().filter(|(page, n)| page < n).map(|(page, n)| (page + 1, n))
    }

    pub(crate) fn view(self) -> AnyView {
        let label = move || self.0.get().map(|(page, n)| format!("Page {page} of {n}"));
        view! { <span class="page-number soft" data-testid="page-number">{label}</span> }.into_any()
    }
}

/// Turns the page. Returns false if there is none in that direction.
pub(crate) fn turn(press: Press) -> bool {
    let Some(text) = Text::find() else { return false };
    let from = text.scroller.scroll_top();
    let to = match press {
        Press::Next => text.layout.next_page(from),
        Press::Back => text.layout.previous_page(from),
    };
    to.is_some_and(|to| text.scroll_to(to) != from)
}

/// Keeps the open page in place while the text loads or is resized. `track_text` subscribes to
/// whatever replaces the text. With a storage `slot`, the page survives a reload.
pub(crate) fn follow(
    room: InRoom,
    track_text: impl Fn() + 'static,
    slot: Option<String>,
) -> PageNumber {
    let saved = slot.as_ref().and_then(|slot| Scope::Tab.load(slot));
    // `None` while the text is scrolled to a position between two pages.
    let page = RwSignal::new(saved.or(Some(0_usize)));
    let (number, element) = (RwSignal::new(None), RwSignal::new_local(None::<Element>));
    // Measuring reads every block's position, so scrolling reuses the last result.
    let measured = StoredValue::new_local(None::<Text>);
    // While the text loads, it may have too few pages. Scrolling to its last must not change `page`.
    let restored_to = StoredValue::new(None);
    let publish = move |text: Option<&Text>| {
        let (page, block) = text.and_then(Text::open_page).unzip();
        number.set(page);
        room.projection.update(|projection| projection.block = block.unwrap_or(0) as u32);
    };
    let restore = move || {
        let Some(page) = page.try_get_untracked() else { return };
        let text = Text::find();
        if let Some(text) = &text {
            let pages = text.layout.pages();
            let start = page.and_then(|page| pages.get(page).or(pages.last()));
            let position = text.scroll_to(start.copied().unwrap_or(text.scroller.scroll_top()));
            restored_to.set_value(Some(position));
        }
        publish(text.as_ref());
        let found = text.as_ref().map(|text| text.element.clone());
        measured.set_value(text);
        if element.get_untracked() != found {
            element.set(found);
        }
    };
    on_any_scroll(move || {
        measured.update_value(|text| {
            // A taller window clamps the scroll position before `restore` runs.
            let is_resized = text.as_ref().is_some_and(Text::is_window_resized);
            *text = text.take().filter(Text::is_current).or_else(Text::find);
            let Some(text) = text else { return };
            text.clip();
            let position = text.scroller.scroll_top();
            if restored_to.write_value().take() != Some(position) && !is_resized {
                page.set(text.layout.page_at(position));
            }
            publish(Some(text));
        });
    });
    Effect::new(move |ran_before: Option<()>| {
        track_text();
        if ran_before.is_some() {
            page.set(Some(0));
        }
        after_paint(restore);
    });
    Effect::new(move |_| {
        for resized in element.get().into_iter().chain(by_id("main")) {
            watch_size(&resized, move |_, _| restore());
        }
    });
    Effect::new(move |_| {
        if let (Some(slot), Some(page)) = (&slot, page.get()) {
            Scope::Tab.save(slot, &page);
        }
    });
    PageNumber(number)
}

/// Makes Up and Down scroll the text. Browsers do that only while the focus is inside it.
pub(crate) fn scroll_with_arrow_keys() {
    let listener = window_event_listener(leptos::ev::keydown, |event| {
        let step = match event.key().as_str() {
            "ArrowDown" => ARROW_KEY_STEP,
            "ArrowUp" => -ARROW_KEY_STEP,
            _ => return,
        };
        let has_own_keys = document().active_element().is_some_and(|focused| {
            matches!(focused.closest("main *, dialog, [popover], input, select"), Ok(Some(_)))
        });
        let scroller = query(SCROLLED_TEXT).and_then(|text| scroller_of(&text));
        if let Some(scroller) = scroller.filter(|_| !has_own_keys && !event.default_prevented()) {
            event.prevent_default();
            scroller.set_scroll_top(scroller.scroll_top() + step);
        }
    });
    on_cleanup(move || listener.remove());
}

/// The text on the screen, and its measured layout.
struct Text {
    element: Element,
    scroller: Element,
    layout: Layout,
    /// The scroll position at which each of the [`blocks`] leaves the screen.
    block_ends: Vec<i32>,
    /// The [`extent`] of the scroller when the text was measured.
    extent: [i32; 3],
}

impl Text {
    fn find() -> Option<Self> {
        let element = query(TEXT)?;
        let scroller = scroller_of(&element)?;
        let layout = measure::layout(&element, &scroller);
        let origin = measure::origin(&scroller);
        let block_ends = blocks::bottoms(&element).map(|bottom| (bottom - origin) as i32).collect();
        Some(Self { layout, block_ends, extent: extent(&scroller), element, scroller })
    }

    /// Whether the text has been neither replaced nor resized since it was measured.
    fn is_current(&self) -> bool {
        query(TEXT).as_ref() == Some(&self.element) && extent(&self.scroller) == self.extent
    }

    fn is_window_resized(&self) -> bool {
        extent(&self.scroller)[..2] != self.extent[..2]
    }

    /// Returns the position that the text has reached.
    fn scroll_to(&self, position: i32) -> i32 {
        // Blank space after the text lets its last page reach the top of the screen.
        let length =
            self.scroller.scroll_height() - measure::pixels(&self.element, "padding-bottom") as i32;
        let last_page = self.layout.pages().pop().filter(|start| *start > 0);
        let filler = last_page.map_or(0, |start| start + self.scroller.client_height() - length);
        set_pixels(&self.element, "--page-filler", filler.max(0));
        self.scroller.set_scroll_top(position);
        self.clip();
        self.scroller.scroll_top()
    }

    fn clip(&self) {
        let position = self.scroller.scroll_top();
        let page = self.layout.page_at(position);
        let above = if page.is_some_and(|page| page > 0) { measure::TOP_MARGIN } else { 0 };
        let end = page.and_then(|_| self.layout.break_after(position));
        let shown = end.map(|end| end - position + measure::TOP_MARGIN);
        let below = shown.map_or(0, |shown| self.scroller.client_height() - shown);
        set_pixels(&self.scroller, "--page-clip-top", above);
        set_pixels(&self.scroller, "--page-clip-bottom", below.max(0));
    }

    /// The open page's number and the number of pages, then the index of its first block.
    fn open_page(&self) -> Option<((usize, usize), usize)> {
        let (pages, position) = (self.layout.pages(), self.scroller.scroll_top());
        let n_started = pages.iter().filter(|start| **start <= position + breaks::SLACK).count();
        let start = *pages.get(n_started.saturating_sub(1))?;
        let block =
            self.block_ends.iter().position(|end| start == 0 || *end > start + breaks::SLACK);
        (pages.len() > 1).then_some(((n_started, pages.len()), block.unwrap_or(0)))
    }
}

fn extent(scroller: &Element) -> [i32; 3] {
    [scroller.client_width(), scroller.client_height(), scroller.scroll_height()]
}

/// Scroll events don't bubble, so this listens in the capture phase.
fn on_any_scroll(handle: impl Fn() + 'static) {
    let listener = StoredValue::new_local(Closure::<dyn Fn()>::new(handle));
    listener.with_value(|listener| {
        let listener = listener.as_ref().unchecked_ref();
        _ = document().add_event_listener_with_callback_and_bool("scroll", listener, true);
    });
    on_cleanup(move || {
        listener.try_with_value(|listener| {
            let listener = listener.as_ref().unchecked_ref();
            _ = document().remove_event_listener_with_callback_and_bool("scroll", listener, true);
        });
    });
}

fn query(selector: &str) -> Option<Element> {
    document().query_selector(selector).ok()?
}

fn set_pixels(element: &Element, property: &str, pixels: i32) {
    if let Some(element) = element.dyn_ref::<HtmlElement>() {
        _ = HtmlElement::style(element).set_property(property, &format!("{pixels}px"));
    }
}
