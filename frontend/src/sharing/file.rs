//! Files: saved from the page, and given to it.

use js_sys::{Array, Uint8Array};
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Blob, BlobPropertyBag, Event, File, HtmlElement, HtmlInputElement, Url};

use super::recording::Recording;
use super::{image, recording};
use lessons::script;

/// What a file has in it that the workbench can open.
pub(crate) enum Opened {
    /// A script.
    Script(String),
    /// The fragment of a link, out of a picture.
    Fragment(String),
    /// What once happened.
    Recording(Recording),
}

/// A log of 20,000 events, with whole records, takes less.
const SIZE_MAX: f64 = 64e6;

/// Lets the browser save a file of this name.
pub(crate) fn save(name: &str, kind: &str, bytes: &[u8]) {
    let options = BlobPropertyBag::new();
    options.set_type(kind);
    let parts = Array::of1(&Uint8Array::from(bytes));
    let blob = Blob::new_with_u8_array_sequence_and_options(&parts, &options);
    let address = blob.and_then(|blob| Url::create_object_url_with_blob(&blob));
    let document = web_sys::window().and_then(|window| window.document());
    let (Ok(address), Some(document)) = (address, document) else { return };
    let link = document.create_element("a").ok().and_then(|one| one.dyn_into::<HtmlElement>().ok());
    if let Some(link) = link {
        let _ = link.set_attribute("href", &address);
        let _ = link.set_attribute("download", name);
        link.click();
    }
    // The browser has begun to read it by then.
    let end = move || drop(Url::revoke_object_url(&address));
    gloo_timers::callback::Timeout::new(60_000, end).forget();
}

/// What somebody has chosen in a field for files. The field is empty then, so that the same name can be
/// chosen again.
pub(crate) fn chosen(event: &Event) -> Option<File> {
    let field: HtmlInputElement = event.target()?.dyn_into().ok()?;
    let file = field.files()?.get(0);
    field.set_value("");
    file
}

/// A name for a file out of a title: `a-paused-holder`.
pub(crate) fn name_of(title: &str) -> String {
    let letters =
        title.chars().map(|c| if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { '-' });
    let name: String = letters.take(60).collect();
    let words: Vec<_> = name.split('-').filter(|word| !word.is_empty()).collect();
    if words.is_empty() { "scenario".to_owned() } else { words.join("-") }
}

/// Reads what somebody has chosen or dropped. The error says what it is, and what to do.
pub(crate) async fn open(file: File) -> Result<Opened, String> {
    if file.size() > SIZE_MAX {
        return Err(
            "This file exceeds the 64 MB limit. Choose a file exported from Fencepost.".to_owned()
        );
    }
    let unreadable = |_| "The file could not be read. Try choosing it again.".to_owned();
    let buffer = JsFuture::from(file.array_buffer()).await.map_err(unreadable)?;
    read(&Uint8Array::new(&buffer).to_vec())
}

fn read(bytes: &[u8]) -> Result<Opened, String> {
    if let Some(found) = image::scene_in(bytes) {
        return found.map(Opened::Fragment);
    }
    let text = script::decode(bytes).map_err(|problem| {
        format!(
            "{problem} The sandbox opens scripts, recordings and images exported from Fencepost."
        )
    })?;
    if text.trim_start().starts_with('{') {
        return recording::read(&text).map(Opened::Recording);
    }
    // Without anybody in it, it is a transcript, a diagram, or a text of another kind.
    let has_clients = |line: &str| line.trim_start().to_lowercase().starts_with("clients");
    if !text.lines().any(has_clients) {
        return Err(
            "This file is not a script: it has no `clients` line, such as `clients A B`. The \
             sandbox opens scripts, recordings and images exported from Fencepost."
                .to_owned(),
        );
    }
    Ok(Opened::Script(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_known_by_what_is_in_it() {
        assert!(
            matches!(read(b"\xef\xbb\xbfclients A"), Ok(Opened::Script(text)) if text == "clients A")
        );
        assert!(
            read(b"{\"recording\":1,\"events\":[]}")
                .is_err_and(|why| why.contains("events are missing"))
        );
        assert!(read(b"The fence\n\n 0.000 s").is_err_and(|why| why.contains("not a script")));
        assert!(read(b"GIF89a\0\0").is_err_and(|why| why.contains("opens scripts")));
        assert!(read(b"<svg xmlns='x'></svg>").is_err_and(|why| why.contains("no scenario")));
        assert_eq!(name_of("Two at once, \"late\""), "two-at-once-late");
        assert_eq!(name_of("…"), "scenario");
    }
}
