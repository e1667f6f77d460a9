//! The picture of a page as a file, with its scene inside: whoever drops it on the workbench has it
//! running.
//!
//! Invariant: what the styles of the page say of a line is written at the line, since a file has no
//! page around it.

use leptos::prelude::document;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    CanvasRenderingContext2d, CssStyleDeclaration, Element, HtmlCanvasElement, HtmlImageElement,
    SvgGraphicsElement, XmlSerializer,
};

use super::deflate::{bytes, letters};
use crate::client::api;

/// Where the scene is: the id of an element in an SVG, the keyword of a text in a PNG.
const PLACE: &str = "fencepost-scene";
const PNG: &[u8] = b"\x89PNG\r\n\x1a\n";
/// Its signature and its first chunk, which has the size.
const PNG_HEAD: usize = 33;

const SVG: &str = "http://www.w3.org/2000/svg";
/// Between the parts of the picture, in pixels.
const GAP: f64 = 12.0;
const CAPTION_HEIGHT: f64 = 28.0;
/// Of the sentence below the picture, on average and with some room.
const LETTER_WIDTH: f64 = 9.0;
const NAMES_WIDTH: f64 = 130.0;
/// Pixels of a PNG for each pixel of the page.
const SCALE: f64 = 2.0;

/// Properties that an element has from the one around it.
const INHERITED: [&str; 15] = [
    "fill",
    "fill-opacity",
    "stroke",
    "stroke-width",
    "stroke-opacity",
    "stroke-dasharray",
    "stroke-linecap",
    "stroke-linejoin",
    "font-family",
    "font-size",
    "font-weight",
    "letter-spacing",
    "text-anchor",
    "visibility",
    "paint-order",
];
/// Properties of its own, with what they are if nobody says anything.
const OWN: [(&str, &str); 3] =
    [("opacity", "1"), ("transform", "none"), ("dominant-baseline", "auto")];

/// What is shown of a lab, as an SVG: the stage, its sentence, and the lanes if they are open.
pub(crate) fn svg(title: &str, fragment: Option<&str>) -> Option<String> {
    drawn(title, fragment).ok().map(|(text, _)| text)
}

/// The same as a PNG.
pub(crate) async fn png(title: &str, fragment: Option<&str>) -> Option<Vec<u8>> {
    let (text, (width, height)) = drawn(title, None).ok()?;
    // An image loads nothing, not even the typefaces of its page.
    let text = text.replacen("<rect", &format!("<style>{}</style><rect", typefaces().await), 1);
    let image = HtmlImageElement::new().ok()?;
    image.set_src(&format!("data:image/svg+xml,{}", js_sys::encode_uri_component(&text)));
    JsFuture::from(image.decode()).await.ok()?;
    let canvas: HtmlCanvasElement = document().create_element("canvas").ok()?.dyn_into().ok()?;
    canvas.set_width((width * SCALE) as u32);
    canvas.set_height((height * SCALE) as u32);
    let context = canvas.get_context("2d").ok()??.dyn_into::<CanvasRenderingContext2d>().ok()?;
    let (width, height) = (width * SCALE, height * SCALE);
    context
        .draw_image_with_html_image_element_and_dw_and_dh(&image, 0.0, 0.0, width, height)
        .ok()?;
    let address = canvas.to_data_url().ok()?;
    let mut png = bytes(address.split_once(',')?.1)?;
    if let Some(fragment) = fragment {
        png.splice(PNG_HEAD..PNG_HEAD, text_chunk(fragment));
    }
    Some(png)
}

/// Typefaces with the letters in them, of those that the page names in its head.
async fn typefaces() -> String {
    let mut styles = String::new();
    for (file, family) in [("inter", "Inter Variable"), ("source-serif", "Source Serif 4 Variable")]
    {
        let link =
            document().query_selector(&format!("link[as=font][href*='{file}']")).ok().flatten();
        let Some(address) = link.and_then(|link| link.get_attribute("href")) else { continue };
        let Ok(bytes) = api::bytes(&address).await else { continue };
        let letters = letters(&bytes).unwrap_or_default();
        styles += &format!(
            "@font-face{{font-family:'{family}';font-weight:200 900;src:url(data:font/woff2;base64,{letters})}}"
        );
    }
    styles
}

fn drawn(title: &str, fragment: Option<&str>) -> Result<(String, (f64, f64)), JsValue> {
    let find = |selector: &str| document().query_selector(selector).ok().flatten();
    let stage = find(".stage-drawing").ok_or("nothing is drawn")?;
    let picture = element("svg", &[("xmlns", SVG)])?;
    let (width, room) = size(&stage);
    let mut height = used(&stage).map_or(room, |used| (used * room + GAP).min(room));
    let name = element("title", &[])?;
    name.set_text_content(Some(title));
    picture.append_child(&name)?;
    if let Some(fragment) = fragment {
        let scenario = element("metadata", &[("id", PLACE)])?;
        scenario.set_text_content(Some(fragment));
        picture.append_child(&scenario)?;
    }
    let ground = element("rect", &[("width", "100%"), ("height", "100%")])?;
    let paper = stage.closest(".figure")?.map(|figure| property(&figure, "background-color"));
    ground.set_attribute("fill", &paper.unwrap_or("white".to_owned()))?;
    picture.append_child(&ground)?;
    let stage = with_styles(&stage, (0.0, 0.0))?;
    picture.append_child(&stage)?;
    for said in [find(".stage-caption > span"), find(".stage-broken")].into_iter().flatten() {
        // The first one has the other in it.
        let whole = said.first_child().and_then(|one| one.text_content());
        let is_broken = said.class_list().contains("stage-broken");
        let whole = if is_broken { said.text_content() } else { whole };
        for line in lines(whole.unwrap_or_default().trim(), (width - 2.0 * GAP) / LETTER_WIDTH) {
            let caption = words(&said, (GAP, height + CAPTION_HEIGHT / 2.0), &line)?;
            picture.append_child(&caption)?;
            height += CAPTION_HEIGHT;
        }
    }
    if let Some(lanes) = find(".lanes-drawing").filter(|lanes| size(lanes).1 > 0.0) {
        let top = lanes.get_bounding_client_rect().top();
        let drawing = with_styles(&lanes, (NAMES_WIDTH, height))?;
        picture.append_child(&drawing)?;
        let names = document().query_selector_all(".lane-name")?;
        for index in 0..names.length() {
            let Some(name) = names.get(index).and_then(|one| one.dyn_into::<Element>().ok()) else {
                continue;
            };
            let place = name.get_bounding_client_rect();
            let middle = place.top() + place.height() / 2.0 - top;
            let said = name.text_content().unwrap_or_default();
            let name = words(&name, (GAP, height + middle), said.trim())?;
            picture.append_child(&name)?;
        }
        height += size(&lanes).1 + GAP;
    }
    let lanes_width = find(".lanes-drawing").map_or(0.0, |lanes| NAMES_WIDTH + size(&lanes).0);
    let size = (width.max(lanes_width), height);
    picture.set_attribute("width", &format!("{:.0}", size.0))?;
    picture.set_attribute("height", &format!("{:.0}", size.1))?;
    Ok((XmlSerializer::new()?.serialize_to_string(&picture)?, size))
}

fn element(name: &str, attributes: &[(&str, &str)]) -> Result<Element, JsValue> {
    let element = document().create_element_ns(Some(SVG), name)?;
    for (name, value) in attributes.iter().filter(|(name, _)| *name != "xmlns") {
        element.set_attribute(name, value)?;
    }
    Ok(element)
}

/// How much of its height a drawing uses.
fn used(drawing: &Element) -> Option<f64> {
    let content = drawing.dyn_ref::<SvgGraphicsElement>()?.get_b_box().ok()?;
    let height = drawing.get_attribute("viewBox")?.split(' ').nth(3)?.parse::<f64>().ok()?;
    Some(f64::from(content.y() + content.height()) / height)
}

fn size(element: &Element) -> (f64, f64) {
    let place = element.get_bounding_client_rect();
    (place.width(), place.height())
}

/// The text of an element of the page, as it is written there.
fn words(element_of_page: &Element, (x, y): (f64, f64), said: &str) -> Result<Element, JsValue> {
    let (x, y) = (format!("{x:.1}"), format!("{y:.1}"));
    let text = element("text", &[("x", &x), ("y", &y), ("dominant-baseline", "central")])?;
    text.set_attribute("fill", &property(element_of_page, "color"))?;
    for name in ["font-family", "font-size", "font-weight"] {
        text.set_attribute(name, &property(element_of_page, name))?;
    }
    text.set_text_content(Some(said));
    Ok(text)
}

/// The text in lines of so many letters at most.
fn lines(text: &str, n_letters: f64) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if ((line.len() + word.len()) as f64) < n_letters => {
                line.push(' ');
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

/// A copy of a drawing that looks the same without the page's styles.
fn with_styles(drawing: &Element, (x, y): (f64, f64)) -> Result<Element, JsValue> {
    let copy: Element = drawing.clone_node_with_deep(true)?.dyn_into()?;
    let (all, copies) = (drawing.query_selector_all("*")?, copy.query_selector_all("*")?);
    put_styles(drawing, &copy, None)?;
    for index in 0..all.length() {
        let pair = (all.get(index), copies.get(index));
        let (Some(one), Some(copy)) = pair else { continue };
        let (one, copy) = (one.dyn_into::<Element>()?, copy.dyn_into::<Element>()?);
        // What is pressed is not drawn.
        if copy.class_list().contains("hit") || property(&one, "display") == "none" {
            copy.remove();
            continue;
        }
        put_styles(&one, &copy, one.parent_element().as_ref())?;
    }
    copy.set_attribute("x", &format!("{x:.1}"))?;
    copy.set_attribute("y", &format!("{y:.1}"))?;
    Ok(copy)
}

fn put_styles(one: &Element, copy: &Element, around: Option<&Element>) -> Result<(), JsValue> {
    let (Some(own), around) = (styles(one), around.and_then(styles)) else { return Ok(()) };
    for name in ["class", "style", "role", "tabindex", "aria-label", "aria-hidden"] {
        copy.remove_attribute(name)?;
    }
    for name in INHERITED {
        let value = own.get_property_value(name)?;
        let is_same = match &around {
            Some(around) => around.get_property_value(name)? == value,
            None => false,
        };
        if !is_same {
            copy.set_attribute(name, &value)?;
        }
    }
    let has_own = copy.has_attribute("patternTransform");
    for (name, usual) in OWN.into_iter().filter(|(name, _)| !has_own || *name != "transform") {
        let value = own.get_property_value(name)?;
        if value != usual {
            copy.set_attribute(name, &value)?;
        }
    }
    Ok(())
}

fn styles(element: &Element) -> Option<CssStyleDeclaration> {
    web_sys::window()?.get_computed_style(element).ok().flatten()
}

fn property(element: &Element, name: &str) -> String {
    styles(element).and_then(|styles| styles.get_property_value(name).ok()).unwrap_or_default()
}

fn text_chunk(fragment: &str) -> Vec<u8> {
    let mut named = format!("tEXt{PLACE}\0{fragment}").into_bytes();
    let length = u32::try_from(named.len() - 4).unwrap_or(0);
    let sum = crc(&named);
    let mut chunk = length.to_be_bytes().to_vec();
    chunk.append(&mut named);
    chunk.extend(sum.to_be_bytes());
    chunk
}

/// The checksum of a chunk (PNG, annex D).
fn crc(bytes: &[u8]) -> u32 {
    !bytes.iter().fold(u32::MAX, |sum, byte| {
        (0..8).fold(sum ^ u32::from(*byte), |sum, _| {
            if sum & 1 == 1 { sum >> 1 ^ 0xedb8_8320 } else { sum >> 1 }
        })
    })
}

/// The fragment of the scene in a picture; `None` if this is no picture, and an error if it has none.
pub(super) fn scene_in(file: &[u8]) -> Option<Result<String, String>> {
    let found = if file.starts_with(PNG) {
        let mark = format!("tEXt{PLACE}\0");
        let start = file.windows(mark.len()).position(|one| one == mark.as_bytes());
        start.and_then(|start| {
            let length = file.get(start.checked_sub(4)?..start)?.try_into().ok()?;
            let end = start + 4 + usize::try_from(u32::from_be_bytes(length)).ok()?;
            core::str::from_utf8(file.get(start + mark.len()..end)?).ok().map(str::to_owned)
        })
    } else {
        let text = core::str::from_utf8(file).ok()?;
        let head: String = text.chars().take(1_000).collect();
        if !head.contains("<svg") {
            return None;
        }
        let inside = text.split_once(PLACE).and_then(|(_, rest)| rest.split_once('>'));
        let inside = inside.and_then(|(_, rest)| rest.split_once('<'));
        inside.map(|(fragment, _)| fragment.replace("&amp;", "&"))
    };
    Some(found.ok_or_else(|| {
        "This image contains no scenario. Only images exported from Fencepost include one, and \
         many chat apps strip it. Ask the sender for the original file or a link."
            .to_owned()
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_picture_has_its_scene_inside() {
        // The checksum that every PNG ends with.
        assert_eq!(crc(b"IEND"), 0xae42_6082);
        let mut png = PNG.to_vec();
        png.extend([0; PNG_HEAD - 8]);
        assert!(
            scene_in(&png).is_some_and(|found| found.is_err_and(|why| why.contains("no scenario")))
        );
        png.extend(text_chunk("step=1&deflate=2.ab"));
        png.extend(b"\0\0\0\0IEND");
        assert_eq!(scene_in(&png), Some(Ok("step=1&deflate=2.ab".to_owned())));
        let svg = format!("<svg><metadata id=\"{PLACE}\">step=1&amp;deflate=2.ab</metadata></svg>");
        assert_eq!(scene_in(svg.as_bytes()), Some(Ok("step=1&deflate=2.ab".to_owned())));
        assert_eq!(scene_in(b"clients A"), None);
        assert_eq!(lines("a write with token 1", 12.0), ["a write with", "token 1"]);
    }
}
