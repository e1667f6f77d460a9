//! Exports the diagram as an SVG or PNG with the scenario embedded. Dropping the image on the
//! sandbox opens that scenario. A lab that no script drives embeds its recording instead.
//!
//! Invariant: computed styles are inlined as attributes, since the file has no stylesheet.

use base64ct::{Base64, Encoding as _};
use crc::{CRC_32_ISO_HDLC, Crc, NoTable};
use leptos::prelude::document;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    CanvasRenderingContext2d, CssStyleDeclaration, Element, HtmlCanvasElement, HtmlImageElement,
    XmlSerializer,
};

use crate::client::api;

/// Identifies the embedded scenario: an element id in an SVG, or a `tEXt` keyword in a PNG.
const SCENARIO_KEY: &str = "fencepost-scene";
pub(super) const PNG_SIGNATURE: &[u8] = b"\x89PNG\r\n\x1a\n";
/// The length of the signature and the `IHDR` chunk, which must come first.
const PNG_HEADER_LEN: usize = 33;
/// A lookup table would add a kilobyte to the wasm, for one short chunk.
const CHUNK_CRC: Crc<u32, NoTable> = Crc::<u32, NoTable>::new(&CRC_32_ISO_HDLC);

const SVG_NAMESPACE: &str = "http://www.w3.org/2000/svg";
/// The spacing between the parts of the image, in pixels.
const GAP: f64 = 12.0;
const CAPTION_HEIGHT: f64 = 28.0;
/// A generous estimate of a caption character's average width, in pixels.
const CHAR_WIDTH: f64 = 9.0;
/// PNG pixels per CSS pixel.
const SCALE: f64 = 2.0;

pub(crate) struct Font {
    /// A part of the font's URL.
    file: &'static str,
    family: &'static str,
}

pub(crate) const LABEL_FONT: Font = Font { file: "inter", family: "Inter Variable" };
const CAPTION_FONT: Font = Font { file: "source-serif", family: "Source Serif 4 Variable" };

/// CSS properties that an element inherits from its parent.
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
/// CSS properties that are not compared with the parent's, with their default values.
const NON_INHERITED: [(&str, &str); 3] =
    [("opacity", "1"), ("transform", "none"), ("dominant-baseline", "auto")];

/// Renders the diagram and its caption as an SVG.
pub(crate) async fn svg(title: &str, fragment: Option<&str>) -> Option<String> {
    let (text, _) = render(title, fragment).ok()?;
    Some(with_fonts(&text).await)
}

/// Like [`svg`], rasterized to a PNG.
pub(crate) async fn png(title: &str, fragment: Option<&str>) -> Option<Vec<u8>> {
    let (text, (width, height)) = render(title, None).ok()?;
    let text = with_fonts(&text).await;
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
    let url = canvas.to_data_url().ok()?;
    let mut png = Base64::decode_vec(url.split_once(',')?.1).ok()?;
    if let Some(fragment) = fragment {
        png.splice(PNG_HEADER_LEN..PNG_HEADER_LEN, text_chunk(fragment));
    }
    Some(png)
}

/// A copy of a diagram's drawing, for an HTML file that has no stylesheet.
pub(crate) fn standalone(drawing: &Element) -> Option<Element> {
    let copy = with_styles(drawing).ok()?;
    let background = property(&drawing.closest(".stage").ok()??, "background-color");
    copy.set_attribute("style", &format!("background:{background}")).ok()?;
    copy.set_attribute("role", "img").ok()?;
    copy.set_attribute("aria-label", &drawing.get_attribute("aria-label")?).ok()?;
    Some(copy)
}

async fn with_fonts(svg: &str) -> String {
    let styles = font_faces(&[LABEL_FONT, CAPTION_FONT]).await;
    svg.replacen("<rect", &format!("<style>{styles}</style><rect"), 1)
}

/// CSS that embeds preloaded fonts as data URLs. An exported file cannot fetch them, and in another
/// font a label would not fit its outline.
pub(crate) async fn font_faces(fonts: &[Font]) -> String {
    let mut styles = String::new();
    for Font { file, family } in fonts {
        let link =
            document().query_selector(&format!("link[as=font][href*='{file}']")).ok().flatten();
        let Some(url) = link.and_then(|link| link.get_attribute("href")) else { continue };
        let Ok(bytes) = api::bytes(&url).await else { continue };
        let encoded = Base64::encode_string(&bytes);
        styles += &format!(
            "@font-face{{font-family:'{family}';font-weight:200 900;src:url(data:font/woff2;base64,{encoded})}}"
        );
    }
    styles
}

/// Returns the SVG source and its width and height.
fn render(title: &str, fragment: Option<&str>) -> Result<(String, (f64, f64)), JsValue> {
    let find = |selector: &str| document().query_selector(selector).ok().flatten();
    // Lesson 0 has no rows, and so only one drawing.
    let diagram = find(".stage-whole > svg").or_else(|| find(".stage-drawing"));
    let diagram = diagram.ok_or("nothing is drawn")?;
    let root = element("svg", &[("xmlns", SVG_NAMESPACE)])?;
    let (width, mut height) = size(&diagram);
    height += GAP;
    let name = element("title", &[])?;
    name.set_text_content(Some(title));
    root.append_child(&name)?;
    if let Some(fragment) = fragment {
        let scenario = element("metadata", &[("id", SCENARIO_KEY)])?;
        scenario.set_text_content(Some(fragment));
        root.append_child(&scenario)?;
    }
    let background = element("rect", &[("width", "100%"), ("height", "100%")])?;
    let color = diagram.closest(".figure")?.map(|figure| property(&figure, "background-color"));
    background.set_attribute("fill", &color.unwrap_or("white".to_owned()))?;
    root.append_child(&background)?;
    let diagram = with_styles(&diagram)?;
    diagram.set_attribute("width", &format!("{width:.0}"))?;
    diagram.set_attribute("height", &format!("{:.0}", height - GAP))?;
    root.append_child(&diagram)?;
    for source in [find(".stage-caption > span"), find(".stakes > .stake")].into_iter().flatten() {
        let text = source.text_content();
        for line in wrap(text.unwrap_or_default().trim(), (width - 2.0 * GAP) / CHAR_WIDTH) {
            let caption = text_element(&source, (GAP, height + CAPTION_HEIGHT / 2.0), &line)?;
            root.append_child(&caption)?;
            height += CAPTION_HEIGHT;
        }
    }
    root.set_attribute("width", &format!("{width:.0}"))?;
    root.set_attribute("height", &format!("{height:.0}"))?;
    let text = XmlSerializer::new()?.serialize_to_string(&root)?;
    Ok((text.replace(is_invalid_in_xml, "\u{fffd}"), (width, height)))
}

/// XML 1.0 has no way to write these, and the browser's serializer passes them through.
fn is_invalid_in_xml(c: char) -> bool {
    matches!(c, '\0'..='\u{8}' | '\u{b}' | '\u{c}' | '\u{e}'..='\u{1f}' | '\u{fffe}' | '\u{ffff}')
}

fn element(name: &str, attributes: &[(&str, &str)]) -> Result<Element, JsValue> {
    let element = document().create_element_ns(Some(SVG_NAMESPACE), name)?;
    for (name, value) in attributes.iter().filter(|(name, _)| *name != "xmlns") {
        element.set_attribute(name, value)?;
    }
    Ok(element)
}

fn size(element: &Element) -> (f64, f64) {
    let rect = element.get_bounding_client_rect();
    (rect.width(), rect.height())
}

/// Creates an SVG `<text>` element with the font and color of `source`.
fn text_element(source: &Element, (x, y): (f64, f64), content: &str) -> Result<Element, JsValue> {
    let (x, y) = (format!("{x:.1}"), format!("{y:.1}"));
    let text = element("text", &[("x", &x), ("y", &y), ("dominant-baseline", "central")])?;
    text.set_attribute("fill", &property(source, "color"))?;
    for name in ["font-family", "font-size", "font-weight"] {
        text.set_attribute(name, &property(source, name))?;
    }
    text.set_text_content(Some(content));
    Ok(text)
}

/// Wraps text at word boundaries to about `max_chars` per line.
fn wrap(text: &str, max_chars: f64) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if ((line.len() + word.len()) as f64) < max_chars => {
                line.push(' ');
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

/// Clones a drawing with its computed styles inlined.
fn with_styles(drawing: &Element) -> Result<Element, JsValue> {
    let copy: Element = drawing.clone_node_with_deep(true)?.dyn_into()?;
    let (all, copies) = (drawing.query_selector_all("*")?, copy.query_selector_all("*")?);
    inline_styles(drawing, &copy, None)?;
    for index in 0..all.length() {
        let pair = (all.get(index), copies.get(index));
        let (Some(original), Some(copy)) = pair else { continue };
        let (original, copy) = (original.dyn_into::<Element>()?, copy.dyn_into::<Element>()?);
        if property(&original, "display") == "none" {
            copy.remove();
            continue;
        }
        inline_styles(&original, &copy, original.parent_element().as_ref())?;
    }
    Ok(copy)
}

fn inline_styles(
    original: &Element,
    copy: &Element,
    parent: Option<&Element>,
) -> Result<(), JsValue> {
    let (Some(own), parent) = (styles(original), parent.and_then(styles)) else { return Ok(()) };
    for name in ["class", "style", "role", "tabindex", "aria-label", "aria-hidden"] {
        copy.remove_attribute(name)?;
    }
    for name in INHERITED {
        let value = own.get_property_value(name)?;
        let is_same = match &parent {
            Some(parent) => parent.get_property_value(name)? == value,
            None => false,
        };
        if !is_same {
            copy.set_attribute(name, &portable(value))?;
        }
    }
    let has_pattern_transform = copy.has_attribute("patternTransform");
    for (name, default) in
        NON_INHERITED.into_iter().filter(|(name, _)| !has_pattern_transform || *name != "transform")
    {
        let value = own.get_property_value(name)?;
        if value != default {
            copy.set_attribute(name, &value)?;
        }
    }
    Ok(())
}

fn styles(element: &Element) -> Option<CssStyleDeclaration> {
    web_sys::window()?.get_computed_style(element).ok().flatten()
}

fn property(element: &Element, name: &str) -> String {
    let value = styles(element).and_then(|styles| styles.get_property_value(name).ok());
    portable(value.unwrap_or_default())
}

/// Rewrites `color(srgb …)`, which a browser computes for a mixed color, and which librsvg paints
/// black. Any other value is returned unchanged.
fn portable(value: String) -> String {
    let Some(channels) = value.strip_prefix("color(srgb ") else { return value };
    let numbers = channels.split([' ', '/', ')']);
    let numbers: Vec<f64> = numbers.filter_map(|it| it.parse().ok()).collect();
    let Some((rgb, alpha)) = numbers.split_first_chunk::<3>() else { return value };
    let [r, g, b] = rgb.map(|channel| (channel * 255.0).round() as u8);
    match alpha {
        [alpha] => format!("rgba({r}, {g}, {b}, {alpha})"),
        _ => format!("rgb({r}, {g}, {b})"),
    }
}

/// Builds a PNG `tEXt` chunk that contains `fragment`.
fn text_chunk(fragment: &str) -> Vec<u8> {
    let mut body = format!("tEXt{SCENARIO_KEY}\0{fragment}").into_bytes();
    let length = u32::try_from(body.len() - 4).unwrap_or(0);
    let sum = CHUNK_CRC.checksum(&body);
    let mut chunk = length.to_be_bytes().to_vec();
    chunk.append(&mut body);
    chunk.extend(sum.to_be_bytes());
    chunk
}

const NO_SCENARIO: &str = "This image contains no scenario. Only images exported from Fencepost \
    include one, and many chat apps strip it. Ask the sender for the original file or a link.";

/// Extracts the URL fragment embedded in a PNG.
pub(super) fn fragment_in_png(file: &[u8]) -> Result<String, String> {
    let marker = format!("tEXt{SCENARIO_KEY}\0");
    let start = file.windows(marker.len()).position(|window| window == marker.as_bytes());
    let fragment = start.and_then(|start| {
        let length = file.get(start.checked_sub(4)?..start)?.try_into().ok()?;
        let end = start + 4 + usize::try_from(u32::from_be_bytes(length)).ok()?;
        str::from_utf8(file.get(start + marker.len()..end)?).ok()
    });
    Ok(fragment.ok_or(NO_SCENARIO)?.to_owned())
}

pub(super) fn is_svg(text: &str) -> bool {
    let head: String = text.trim_start().chars().take(1_000).collect();
    head.starts_with('<') && head.contains("<svg")
}

/// Extracts the URL fragment embedded in an SVG.
pub(super) fn fragment_in_svg(text: &str) -> Result<String, String> {
    // A title can contain the key too, but its `<` is escaped.
    let mut elements = text.split("<metadata").skip(1).filter_map(|rest| rest.split_once('>'));
    let inside = elements.find(|(attributes, _)| attributes.contains(SCENARIO_KEY));
    let (fragment, _) = inside.and_then(|(_, rest)| rest.split_once('<')).ok_or(NO_SCENARIO)?;
    Ok(fragment.replace("&amp;", "&"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mixed_colors_are_written_as_rgb() {
        let values = ["color(srgb 1 0.5 0)", "color(srgb 0 0 1 / 0.25)", "none"];
        let expected = ["rgb(255, 128, 0)", "rgba(0, 0, 255, 0.25)", "none"];
        assert_eq!(values.map(|it| portable(it.to_owned())), expected);
    }

    #[test]
    fn scenario_is_extracted_from_png_and_svg() {
        // The checksum that every PNG ends with.
        assert_eq!(CHUNK_CRC.checksum(b"IEND"), 0xae42_6082);
        let mut png = PNG_SIGNATURE.to_vec();
        png.extend([0; PNG_HEADER_LEN - 8]);
        assert!(fragment_in_png(&png).is_err_and(|error| error.contains("no scenario")));
        png.extend(text_chunk("step=1&deflate=2.ab"));
        png.extend(b"\0\0\0\0IEND");
        assert_eq!(fragment_in_png(&png).as_deref(), Ok("step=1&deflate=2.ab"));
        let svg = format!(
            "<svg><title>{SCENARIO_KEY}</title><metadata id=\"{SCENARIO_KEY}\">step=1&amp;deflate=2.ab</metadata></svg>"
        );
        assert_eq!(fragment_in_svg(&svg).as_deref(), Ok("step=1&deflate=2.ab"));
        assert!(is_svg(&svg) && !is_svg("clients A"));
        assert_eq!(wrap("a write with token 1", 12.0), ["a write with", "token 1"]);
    }
}
