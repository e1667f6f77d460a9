//! Errors and their HTTP responses. A rejection such as `fenced` is a result, not an error.

use serde_json::json;
use worker::js_sys::Reflect;
use worker::{Response, console_error};

const UNSURE: &str = "The request may or may not have been applied.";

pub type Result<T> = std::result::Result<T, Error>;

pub enum Error {
    InvalidInput(String),
    Unauthorized,
    UnknownRoute,
    NotPost,
    UnsupportedEncoding(String),
    /// What is wrong with `API_TOKEN`. Unauthenticated clients see it, so it never quotes the secret.
    InvalidSecret(&'static str),
    Runtime(worker::Error),
}

impl From<worker::Error> for Error {
    fn from(error: worker::Error) -> Self {
        Self::Runtime(error)
    }
}

impl Error {
    pub fn into_response(self) -> worker::Result<Response> {
        match self {
            Self::InvalidInput(message) => failure(400, &message, &[]),
            Self::Unauthorized => {
                let message = "Send the API token as `Authorization: Bearer TOKEN`.";
                failure(401, message, &[("WWW-Authenticate", "Bearer")])
            }
            Self::UnknownRoute => failure(404, "Unknown route. API.md lists the routes.", &[]),
            Self::NotPost => failure(405, "Use POST.", &[("Allow", "POST")]),
            Self::UnsupportedEncoding(encoding) => {
                let message = format!(
                    "Content-Encoding `{encoding}` is not supported. Send uncompressed JSON."
                );
                failure(415, &message, &[("Accept-Encoding", "identity")])
            }
            Self::InvalidSecret(problem) => {
                let message =
                    format!("API_TOKEN {problem}. Run `npx wrangler secret put API_TOKEN`.");
                failure(500, &message, &[])
            }
            Self::Runtime(error) => runtime_failure(&error),
        }
    }
}

// Retry only transient errors: retries make an overload worse, and never fix a bug.
fn runtime_failure(error: &worker::Error) -> worker::Result<Response> {
    console_error!("{error}");
    // The runtime sets these flags on the errors of calls to a Durable Object.
    let thrown = error.to_js_value();
    let has = |flag: &str| Reflect::get(&thrown, &flag.into()).is_ok_and(|value| value.is_truthy());
    if has("overloaded") {
        let message = format!("The Durable Object is overloaded. {UNSURE} Send fewer requests.");
        failure(429, &message, &[("Retry-After", "30")])
    } else if has("retryable") || has("durableObjectReset") {
        let message = format!("{UNSURE} Retry it with the same body, and back off.");
        failure(503, &message, &[("Retry-After", "1")])
    } else {
        let message = format!("Internal error. {UNSURE} Check the Worker's logs before you retry.");
        failure(500, &message, &[])
    }
}

fn failure(status: u16, message: &str, headers: &[(&str, &str)]) -> worker::Result<Response> {
    let mut response = Response::builder().with_status(status);
    for (name, value) in headers {
        response = response.with_header(name, value)?;
    }
    response.from_json(&json!({ "error": message }))
}
