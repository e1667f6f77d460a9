//! Draws an engine's [`Scene`]: its [`code`], its [`report`], and the controls on each [`card`].
//!
//! Invariant: when a pressed control goes, the focus moves to the next thing to press.

pub(crate) mod button;
pub(crate) mod card;
pub(crate) mod code;
mod menu;
pub(crate) mod report;
pub(crate) mod view;

use frontend_core::stage::{Control, Listing, Place, Report, Scene};
use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use web_sys::Element;

use crate::browser::focus::{is_lost, without_scrolling};
use crate::browser::scroll::after_paint;

/// Where a lost focus goes, in order of preference.
const SUCCESSORS: [&str; 7] = [
    ".held-controls[data-visible] [aria-disabled=false]",
    ":is(.running, .verdict) > .report",
    ".control.primary",
    ".control[data-act][aria-disabled=false]",
    ".report:not([data-tone=protection]) .control[aria-disabled=false]",
    "#next-button",
    "#main",
];

/// A card's button that a result points to. It is many tab stops from the report.
const SUGGESTED: &str = ".running .card-controls .control.primary";

/// A scene without its engine's types, so that the views are compiled once. Cheap to copy.
#[derive(Clone, Copy)]
pub(crate) struct Stage {
    pub(crate) listings: Memo<Vec<Listing>>,
    pub(crate) controls: Memo<Vec<Control>>,
    pub(crate) has_manual_delivery: Memo<bool>,
    pub(crate) report: Memo<Report>,
    /// Takes a control's index.
    on_press: Callback<usize>,
    /// The element that had the focus at the latest press.
    focused: StoredValue<Option<Element>, LocalStorage>,
}

impl Stage {
    pub(crate) fn new<P: Clone + PartialEq + Send + Sync + 'static>(
        scene: impl Fn() -> Scene<P> + Send + Sync + 'static,
        on_press: impl Fn(P) + Send + Sync + 'static,
    ) -> Self {
        let scene = Memo::new(move |_| scene());
        let stage = Self {
            listings: Memo::new(move |_| scene.read().listings.clone()),
            controls: Memo::new(move |_| {
                scene.read().controls.iter().map(|it| it.clone().map(drop)).collect()
            }),
            has_manual_delivery: Memo::new(move |_| scene.read().has_manual_delivery),
            report: Memo::new(move |_| scene.read().report.clone()),
            on_press: Callback::new(move |index: usize| {
                on_press(scene.with_untracked(|it| it.controls[index].press.clone()))
            }),
            focused: StoredValue::new_local(None),
        };
        stage.keep_focus();
        stage
    }

    pub(crate) fn controls_at(self, is_here: impl Fn(&Place) -> bool) -> Vec<Control> {
        self.controls.read().iter().filter(|it| is_here(&it.place)).cloned().collect()
    }

    /// A disabled control may be possible once the pending ones have run, which the engine decides.
    fn press(self, control: &Control) {
        let all = self.controls.get_untracked();
        if let Some(index) = all.iter().position(|it| it == control)
            && (control.is_enabled || all.iter().any(|it| it.is_pending))
        {
            self.focused.set_value(document().active_element());
            view::show(view::Subject::Run);
            self.on_press.run(index);
        }
    }

    fn keep_focus(self) {
        let pass_on = move || {
            if self.focused.try_get_value().flatten().is_some_and(|it| !it.is_connected()) {
                let next = SUCCESSORS.iter().find_map(|it| document().query_selector(it).ok()?);
                self.focused.set_value(
                    next.filter(|_| is_lost()).inspect(|it| without_scrolling(it.unchecked_ref())),
                );
            }
            let is_on_report =
                document().active_element().is_some_and(|it| it.id() == report::REPORT_ID);
            if let Some(next) =
                document().query_selector(SUGGESTED).ok().flatten().filter(|_| is_on_report)
            {
                without_scrolling(next.unchecked_ref());
                self.focused.try_set_value(Some(next));
            }
        };
        Effect::watch(move || self.controls.get(), move |_, _, _| after_paint(pass_on), false);
    }
}
