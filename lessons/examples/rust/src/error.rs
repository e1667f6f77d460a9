//! Errors and their HTTP responses. A rejection such as `fenced` is a result, not an error.

use serde_json::json;
use worker::{Response, console_error};

pub type Result<T> = std::result::Result<T, Error>;

pub enum Error {
    InvalidInput(String),
    Unauthorized,
    UnknownRoute,
    NotPost,
    MissingToken,
    Runtime(worker::Error),
}

impl From<worker::Error> for Error {
    fn from(error: worker::Error) -> Self {
        Self::Runtime(error)
    }
}

impl Error {
    pub fn into_response(self) -> worker::Result<Response> {
        let mut response = Response::builder();
        let (status, message) = match &self {
            Self::InvalidInput(message) => (400, message.as_str()),
            Self::Unauthorized => {
                response = response.with_header("WWW-Authenticate", "Bearer")?;
                (401, "Send the API token as `Authorization: Bearer TOKEN`.")
            }
            Self::UnknownRoute => (404, "Unknown route. API.md lists the routes."),
            Self::NotPost => {
                response = response.with_header("Allow", "POST")?;
                (405, "Use POST.")
            }
            Self::MissingToken => {
                (500, "API_TOKEN is not set. Run `npx wrangler secret put API_TOKEN`.")
            }
            Self::Runtime(error) => {
                console_error!("{error}");
                (503, "The request may or may not have been applied. Retry it with the same body.")
            }
        };
        response.with_status(status).from_json(&json!({ "error": message }))
    }
}
