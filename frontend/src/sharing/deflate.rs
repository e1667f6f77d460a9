//! Compression with the browser's Compression Streams API. The zlib checksum detects corruption.

use base64ct::{Base64UrlUnpadded, Encoding as _};
use js_sys::{Array, Promise, Uint8Array};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Blob, ReadableWritablePair};

#[wasm_bindgen]
extern "C" {
    type CompressionStream;
    #[wasm_bindgen(constructor, catch)]
    fn new(format: &str) -> Result<CompressionStream, JsValue>;

    type DecompressionStream;
    #[wasm_bindgen(constructor, catch)]
    fn new(format: &str) -> Result<DecompressionStream, JsValue>;

    type Stream;
    #[wasm_bindgen(method, js_name = getReader)]
    fn reader(this: &Stream) -> Reader;

    type Reader;
    #[wasm_bindgen(method)]
    fn read(this: &Reader) -> Promise;

    type ReadResult;
    /// `None` at the end of the stream.
    #[wasm_bindgen(method, getter)]
    fn value(this: &ReadResult) -> Option<Uint8Array>;
}

const FORMAT: &str = "deflate";

/// Compresses text and encodes it as unpadded base64url. `None` if the browser lacks support.
pub(super) async fn compress(text: &str) -> Option<String> {
    let stream = CompressionStream::new(FORMAT).ok()?;
    let compressed =
        pipe_through(text.as_bytes(), stream.unchecked_ref(), usize::MAX).await.ok()?;
    Some(Base64UrlUnpadded::encode_string(&compressed))
}

pub(super) enum DecompressError {
    /// The data is corrupt, or the browser lacks support.
    Unreadable,
    TooLong,
}

/// Reverses [`compress`]. Stops as soon as the text exceeds `max_len` bytes.
pub(super) async fn decompress(encoded: &str, max_len: usize) -> Result<String, DecompressError> {
    use DecompressError::{TooLong, Unreadable};
    let compressed = Base64UrlUnpadded::decode_vec(encoded).map_err(|_| Unreadable)?;
    let stream = DecompressionStream::new(FORMAT).map_err(|_| Unreadable)?;
    let bytes = pipe_through(&compressed, stream.unchecked_ref(), max_len).await;
    let bytes = bytes.map_err(|_| Unreadable)?;
    if bytes.len() > max_len {
        return Err(TooLong);
    }
    String::from_utf8(bytes).map_err(|_| Unreadable)
}

/// Reads the stream's output until it ends or exceeds `max_len` bytes.
async fn pipe_through(
    bytes: &[u8],
    stream: &ReadableWritablePair,
    max_len: usize,
) -> Result<Vec<u8>, JsValue> {
    let blob = Blob::new_with_u8_array_sequence(&Array::of1(&Uint8Array::from(bytes)))?;
    let reader = blob.stream().pipe_through(stream).unchecked_into::<Stream>().reader();
    let mut output = Vec::new();
    while output.len() <= max_len {
        let result: ReadResult = JsFuture::from(reader.read()).await?.unchecked_into();
        let Some(chunk) = result.value() else { break };
        output.extend(chunk.to_vec());
    }
    Ok(output)
}
