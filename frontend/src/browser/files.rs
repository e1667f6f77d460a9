//! Reads a file that the user chose or dropped. Errors are messages for the user.

use js_sys::{Array, Promise, Uint8Array};
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Blob, FileReader};

const UNREADABLE: &str = "The file could not be read. Try choosing it again.";
const NOT_UTF_8: &str = "This file is not UTF-8 text. If it is a text file, save it as UTF-8.";

pub(crate) async fn bytes(file: &Blob) -> Result<Vec<u8>, String> {
    let buffer = JsFuture::from(file.array_buffer()).await.map_err(|_| UNREADABLE)?;
    Ok(Uint8Array::new(&buffer).to_vec())
}

/// Decodes a file as UTF-8, or in the encoding that its byte-order mark names, and drops the mark.
pub(crate) async fn text(file: &Blob) -> Result<String, String> {
    let decoded = to_utf_8(file).await.map_err(|_| UNREADABLE)?;
    let text = String::from_utf8(bytes(&decoded).await?).map_err(|_| UNREADABLE)?;
    // The decoder replaces invalid bytes with U+FFFD, which a valid file can also contain.
    let is_invalid = text.contains('\u{fffd}') && str::from_utf8(&bytes(file).await?).is_err();
    // Binary data, and UTF-16 without a mark, can be valid UTF-8.
    if is_invalid || text.contains('\0') {
        return Err(NOT_UTF_8.to_owned());
    }
    Ok(text)
}

/// Unlike `Blob.text()`, `FileReader` honors a UTF-16 byte-order mark. The result is a blob,
/// because copying a JavaScript string into wasm reserves up to three times its size.
async fn to_utf_8(file: &Blob) -> Result<Blob, JsValue> {
    let reader = FileReader::new()?;
    reader.read_as_text(file)?;
    JsFuture::from(Promise::new(&mut |resolve, _| reader.set_onloadend(Some(&resolve)))).await?;
    if let Some(error) = reader.error() {
        return Err(error.into());
    }
    Blob::new_with_str_sequence(&Array::of1(&reader.result()?))
}
