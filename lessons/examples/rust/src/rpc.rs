//! Calls a Durable Object's methods over `fetch`, as `POST /{method}` with a JSON body.

use std::pin::pin;
use std::time::Duration;

use futures_util::future::{Either, select};
use serde::Serialize;
use serde::de::DeserializeOwned;
use worker::{Delay, Method, Request, RequestInit, Response, Stub};

use crate::error::{Error, Result};

pub async fn call(stub: &Stub, method: &str, body: &impl Serialize) -> worker::Result<Response> {
    let mut init = RequestInit::new();
    init.with_method(Method::Post).with_body(Some(serde_json::to_string(body)?.into()));
    let request = Request::new_with_init(&format!("https://object/{method}"), &init)?;
    stub.fetch_with_request(request).await
}

/// Like [`call`], but parses the result, and turns any other response into an error.
pub async fn call_for_result<T: DeserializeOwned>(
    stub: &Stub,
    method: &str,
    body: &impl Serialize,
) -> worker::Result<T> {
    let mut response = call(stub, method, body).await?;
    match response.status_code() {
        200 => response.json().await,
        _ => Err(response.text().await?.into()),
    }
}

/// Stops waiting after `limit`. The call may still take effect.
pub async fn with_timeout<T>(
    limit: Duration,
    call: impl Future<Output = worker::Result<T>>,
) -> worker::Result<T> {
    match select(pin!(call), pin!(Delay::from(limit))).await {
        Either::Left((result, _)) => result,
        Either::Right(_) => Err(format!("No response in {limit:?}.").into()),
    }
}

/// Reads the whole body before it calls `dispatch`, because that await opens the input gate.
pub async fn serve(
    mut request: Request,
    dispatch: impl AsyncFnOnce(&str, &str) -> Result<Response>,
) -> worker::Result<Response> {
    let body = request.text().await?;
    dispatch(request.path().trim_start_matches('/'), &body).await.or_else(Error::into_response)
}

pub fn parse<T: DeserializeOwned>(body: &str) -> Result<T> {
    let json: serde_json::Value = serde_json::from_str(body).map_err(worker::Error::from)?;
    serde_path_to_error::deserialize(json).map_err(|error| Error::InvalidInput(error.to_string()))
}

pub fn reply(result: worker::Result<impl Serialize>) -> Result<Response> {
    Ok(Response::from_json(&result?)?)
}
