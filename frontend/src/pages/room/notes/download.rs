//! Saves an attendee's notes as one HTML file, with absolute links and without a stylesheet.

use leptos::prelude::*;
use lessons::html::escape_text;
use wasm_bindgen::JsCast as _;
use web_sys::Element;

use crate::sharing::{file, image};

/// The parts of a lesson's text that need this page's code.
const CONTROLS: &str = ".copying, .experiment, .two-runs-shade, .sr-only, button";
const DRAWING: &str = ".stage-drawing";

pub(super) async fn download(notes: Element, title: String) -> Option<()> {
    let copy: Element = notes.clone_node_with_deep(true).ok()?.dyn_into().ok()?;
    copy.first_element_child()?.remove();
    let (drawings, copies) =
        (notes.query_selector_all(DRAWING).ok()?, copy.query_selector_all(DRAWING).ok()?);
    for index in 0..drawings.length() {
        let standalone = image::standalone(drawings.get(index)?.dyn_ref()?)?;
        copies.get(index)?.dyn_ref::<Element>()?.replace_with_with_node_1(&standalone).ok()?;
    }
    while let Some(control) = copy.query_selector(CONTROLS).ok()? {
        control.remove();
    }
    // These links open a panel of the lesson's page.
    while let Some(link) = copy.query_selector("a[href^='#']").ok()? {
        link.remove_attribute("href").ok()?;
    }
    let origin = window().location().origin().ok()?;
    while let Some(link) = copy.query_selector("a[href^='/']").ok()? {
        link.set_attribute("href", &format!("{origin}{}", link.get_attribute("href")?)).ok()?;
    }
    let title = escape_text(&title);
    let font = image::font_faces(&[image::LABEL_FONT]).await;
    let html = format!(
        "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\">\
         <meta name=\"viewport\" content=\"width=device-width\"><title>{title}</title>\
         <style>{font}body{{max-width:42rem;margin:2rem auto;padding:0 1rem;font:1rem/1.5 system-ui}}\
         pre,.code-card-lines{{white-space:pre-wrap;font:.875rem/1.5 monospace;list-style:none}}\
         figure{{margin:1rem 0}}svg{{max-width:100%;height:auto}}p,h1{{unicode-bidi:plaintext}}\
         dfn{{font-style:inherit}}.soft{{color:#555}}.slide-text{{white-space:pre-line}}.punchline{{font-weight:700}}\
         .taken{{margin:1.5rem 0;padding-left:1rem;border-left:3px solid #ccc}}</style>\
         <h1>{title}</h1>{}</html>",
        copy.inner_html()
    );
    file::save("fencepost.html", "text/html", html.as_bytes());
    Some(())
}
