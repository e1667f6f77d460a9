//! Downloads files from the page, and imports files into it.

use js_sys::{Array, Uint8Array};
use wasm_bindgen::JsCast as _;
use web_sys::{Blob, BlobPropertyBag, File, HtmlElement, Url};

use super::recording::{Pause, Recording};
use super::{image, recording};
use crate::browser::files;
use crate::browser::long_run::{Activity, Slices};

/// The contents of a file that the sandbox can open.
pub(crate) enum ImportedFile {
    /// A script's source text.
    Script(String),
    /// A link's URL fragment, extracted from an exported image.
    Fragment(String),
    /// A recorded event log.
    Recording(Recording),
}

/// The size limit in bytes, which the recording of any lab fits. See [`recording::write`].
const SIZE_MAX: f64 = 500e6;
pub(super) const SCRIPT_BYTES_MAX: usize = 64_000_000;

/// Starts a browser download of `bytes`.
pub(crate) fn save(name: &str, mime_type: &str, bytes: &[u8]) {
    let options = BlobPropertyBag::new();
    options.set_type(mime_type);
    let parts = Array::of1(&Uint8Array::from(bytes));
    let blob = Blob::new_with_u8_array_sequence_and_options(&parts, &options);
    let url = blob.and_then(|blob| Url::create_object_url_with_blob(&blob));
    let document = web_sys::window().and_then(|window| window.document());
    let (Ok(url), Some(document)) = (url, document) else { return };
    let link = document
        .create_element("a")
        .ok()
        .and_then(|element| element.dyn_into::<HtmlElement>().ok());
    if let Some(link) = link {
        let _ = link.set_attribute("href", &url);
        let _ = link.set_attribute("download", name);
        link.click();
    }
    // Revoke the URL after a minute, by which time the download has started.
    let revoke = move || drop(Url::revoke_object_url(&url));
    gloo_timers::callback::Timeout::new(60_000, revoke).forget();
}

/// Converts a title to a file name, such as `a-paused-holder`.
pub(crate) fn slugify(title: &str) -> String {
    let chars =
        title.chars().map(|c| if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { '-' });
    let name: String = chars.take(60).collect();
    let words: Vec<_> = name.split('-').filter(|word| !word.is_empty()).collect();
    if words.is_empty() { "scenario".to_owned() } else { words.join("-") }
}

/// Reads a selected or dropped file. The error is a message for the user.
pub(crate) async fn open(file: File) -> Result<ImportedFile, String> {
    if file.size() > SIZE_MAX {
        return Err(
            "This file exceeds the 500 MB limit. Choose a file exported from Fencepost.".to_owned()
        );
    }
    let slices = Slices::new(Activity::Importing);
    let pause = async |n_events| slices.pause(n_events).await;
    let head = file.slice_with_i32_and_i32(0, image::PNG_SIGNATURE.len() as i32);
    let imported = match files::bytes(head.as_ref().unwrap_or(&file)).await? == image::PNG_SIGNATURE
    {
        true => ImportedFile::Fragment(image::fragment_in_png(&files::bytes(&file).await?)?),
        false => {
            let advice =
                "The sandbox opens scripts, recordings and images exported from Fencepost.";
            let text = files::text(&file).await.map_err(|problem| format!("{problem} {advice}"))?;
            read(text, &pause).await?
        }
    };
    if let ImportedFile::Fragment(embedded) = &imported
        && let Some(recording) = recording::extract(embedded, SIZE_MAX as usize, &pause).await
    {
        return recording.map(ImportedFile::Recording);
    }
    Ok(imported)
}

async fn read(text: String, pause: &impl Pause) -> Result<ImportedFile, String> {
    if image::is_svg(&text) {
        return image::fragment_in_svg(&text).map(ImportedFile::Fragment);
    }
    if text.trim_start().starts_with('{') {
        return recording::read(&text, pause).await.map(ImportedFile::Recording);
    }
    if text.len() > SCRIPT_BYTES_MAX {
        return Err("This script exceeds the 64 MB limit. Choose a smaller one.".to_owned());
    }
    // An unfinished script has some valid line. A transcript or a Mermaid diagram has none.
    let is_valid = |line: &str| !line.trim().is_empty() && script::parse(line).is_ok();
    let has_clients = |line: &str| line.trim_start().to_lowercase().starts_with("clients");
    if !script::needs_compiler(&text)
        && !script::lines(&text).any(|line| has_clients(line) || is_valid(line))
    {
        return Err(
            "This file is not a script: it has no “clients” line, such as “clients A B”. The \
             sandbox opens scripts, recordings and images exported from Fencepost."
                .to_owned(),
        );
    }
    Ok(ImportedFile::Script(text))
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;

    use super::*;

    fn read(text: &str) -> Result<ImportedFile, String> {
        super::read(text.to_owned(), &async |_| Ok(())).now_or_never().unwrap()
    }

    /// The editor then shows the line with the error.
    #[test]
    fn an_invalid_script_opens_with_any_line_ends() {
        for end in ["\n", "\r\n", "\r"] {
            let text = ["# Mine", "clients A", "nonsense"].join(end);
            assert!(matches!(read(&text), Ok(ImportedFile::Script(_))), "{end:?}");
        }
    }

    #[test]
    fn a_title_never_changes_a_files_type() {
        for text in ["title \"<svg> or {json}\"\nleese orders", "# <svg\nunfinished"] {
            assert!(matches!(read(text), Ok(ImportedFile::Script(it)) if it == text));
        }
        let log = frontend_core::test_logs::lesson("the-paused-holder", "strict");
        let file = recording::write("<svg>\u{b}\0", &log, &async |_| Ok(())).now_or_never();
        let file = file.unwrap().unwrap();
        assert!(
            matches!(read(&file), Ok(ImportedFile::Recording(it)) if it.title == "<svg>\u{b}\0")
        );
    }

    #[test]
    fn file_type_is_detected_from_its_contents() {
        assert!(matches!(read("clients A"), Ok(ImportedFile::Script(text)) if text == "clients A"));
        assert!(
            read("{\"recording\":1,\"events\":[]}")
                .is_err_and(|error| error.contains("events are missing"))
        );
        assert!(read("The fence\n\n 0.000 s").is_err_and(|error| error.contains("not a script")));
        assert!(matches!(read("lease orders"), Ok(ImportedFile::Script(_))), "it has no clients");
        assert!(read("<svg xmlns='x'></svg>").is_err_and(|error| error.contains("no scenario")));
        assert_eq!(slugify("Two at once, \"late\""), "two-at-once-late");
        assert_eq!(slugify("…"), "scenario");
    }
}
