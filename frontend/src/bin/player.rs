//! What Node does with the page's own program: plays lessons' scripts, see [`frontend::play`], and
//! judges programs on trial, see [`protocol::trial`].

use protocol::trace::TraceEvent;
use protocol::trial;
use wasm_bindgen::prelude::*;

fn main() {}

/// What was not as the script expects, a line for each.
#[wasm_bindgen]
pub async fn play(script: String, variant: String) -> Result<Vec<String>, JsError> {
    frontend::play(&script, &variant).await.map_err(|error| JsError::new(&error))
}

/// The verdict on a log, both as JSON.
#[wasm_bindgen]
pub fn judge(log: &str) -> Result<String, JsError> {
    let events: Vec<TraceEvent> = serde_json::from_str(log)?;
    let verdict =
        trial::judge(&events).ok_or_else(|| JsError::new("the log has no finished trial"))?;
    Ok(serde_json::to_string(&verdict)?)
}
