//! What an object answers, how it comes to whoever has asked, and the response that is made of it.

use wasm_bindgen::JsValue;
use worker::js_sys::Array;
use worker::{Headers, Response, ResponseBuilder};

/// What an object answers.
#[derive(Debug)]
pub(crate) struct Answer {
    pub(crate) status: u16,
    /// JSON, or nothing.
    pub(crate) body: String,
    /// The object's Lamport clock, if there is a log.
    pub(crate) lamport: Option<u64>,
    /// How far the lab's log had come when its object last heard from it.
    pub(crate) log_seq: Option<u64>,
    /// For a path that knows other methods.
    pub(crate) allow: Option<&'static str>,
}

impl Answer {
    /// A success.
    pub(crate) fn ok(body: impl Into<String>) -> Self {
        Self::with_status(200, body)
    }

    pub(crate) fn with_status(status: u16, body: impl Into<String>) -> Self {
        Self { status, body: body.into(), lamport: None, log_seq: None, allow: None }
    }

    /// As an object says it.
    pub(crate) fn say(self) -> JsValue {
        let number = |number: Option<u64>| JsValue::from(number.map(|number| number as f64));
        let (lamport, log_seq) = (number(self.lamport), number(self.log_seq));
        Array::of4(&self.status.into(), &self.body.into(), &lamport, &log_seq).into()
    }

    /// As whoever has asked hears it.
    pub(crate) fn heard(said: &JsValue) -> worker::Result<Self> {
        let said = Array::from(said);
        let number = |at: u32| said.get(at).as_f64().map(|number| number as u64);
        let (Some(status), Some(body)) = (number(0), said.get(1).as_string()) else {
            return Err("an object said something else than an answer".into());
        };
        let status = u16::try_from(status).unwrap_or(500);
        Ok(Self { lamport: number(2), log_seq: number(3), ..Self::with_status(status, body) })
    }
}

thread_local! {
    /// What every answer says. Made once, since each word is carried over to JavaScript.
    static EVERY_ANSWER: Headers = Headers::from_iter([
        ("access-control-allow-origin", "*"),
        ("access-control-expose-headers", "fencepost-lamport, fencepost-seq, allow"),
        ("cache-control", "no-store"),
        ("x-content-type-options", "nosniff"),
    ]);
}

impl TryFrom<Answer> for Response {
    type Error = worker::Error;

    fn try_from(answer: Answer) -> worker::Result<Self> {
        let headers = EVERY_ANSWER.with(Headers::clone);
        let is_problem = answer.status >= 400;
        let json = if is_problem { "application/problem+json" } else { "application/json" };
        headers.set("content-type", json)?;
        if let Some(lamport) = answer.lamport {
            headers.set("fencepost-lamport", &lamport.to_string())?;
        }
        if let Some(log_seq) = answer.log_seq {
            headers.set("fencepost-seq", &log_seq.to_string())?;
        }
        if let Some(allow) = answer.allow {
            headers.set("allow", allow)?;
        }
        let response = ResponseBuilder::new().with_status(answer.status).with_headers(headers);
        // A response with this status may not have a body.
        let is_empty = answer.status == 204;
        Ok(if is_empty { response.empty() } else { response.fixed(answer.body.into_bytes()) })
    }
}
