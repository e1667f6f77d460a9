//! Compression with the browser's Compression Streams API. The zlib checksum detects corruption.

use js_sys::{Array, Uint8Array};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Blob, ReadableWritablePair, Response};

#[wasm_bindgen]
extern "C" {
    type CompressionStream;
    #[wasm_bindgen(constructor, catch)]
    fn new(format: &str) -> Result<CompressionStream, JsValue>;

    type DecompressionStream;
    #[wasm_bindgen(constructor, catch)]
    fn new(format: &str) -> Result<DecompressionStream, JsValue>;
}

const FORMAT: &str = "deflate";

/// Compresses text and encodes it as unpadded base64url. `None` if the browser lacks support.
pub(super) async fn compress(text: &str) -> Option<String> {
    let stream = CompressionStream::new(FORMAT).ok()?;
    let compressed = pipe_through(text.as_bytes(), stream.unchecked_ref()).await.ok()?;
    let encoded = encode_base64(&compressed)?;
    Some(encoded.replace('+', "-").replace('/', "_").trim_end_matches('=').to_owned())
}

/// Reverses [`compress`]. `None` if the data is corrupt or the browser lacks support.
pub(super) async fn decompress(encoded: &str) -> Option<String> {
    let compressed = decode_base64(&encoded.replace('-', "+").replace('_', "/"))?;
    let stream = DecompressionStream::new(FORMAT).ok()?;
    String::from_utf8(pipe_through(&compressed, stream.unchecked_ref()).await.ok()?).ok()
}

pub(super) fn encode_base64(bytes: &[u8]) -> Option<String> {
    let text: String = bytes.iter().copied().map(char::from).collect();
    web_sys::window()?.btoa(&text).ok()
}

pub(super) fn decode_base64(encoded: &str) -> Option<Vec<u8>> {
    let text = web_sys::window()?.atob(encoded).ok()?;
    text.chars().map(|c| u8::try_from(u32::from(c)).ok()).collect()
}

async fn pipe_through(bytes: &[u8], stream: &ReadableWritablePair) -> Result<Vec<u8>, JsValue> {
    let blob = Blob::new_with_u8_array_sequence(&Array::of1(&Uint8Array::from(bytes)))?;
    let response =
        Response::new_with_opt_readable_stream(Some(&blob.stream().pipe_through(stream)))?;
    Ok(Uint8Array::new(&JsFuture::from(response.array_buffer()?).await?).to_vec())
}
