//! Authenticates `POST /{kind}/{name}/{method}`, and calls that method on the named Durable Object.

mod account;
mod coordinator;
mod error;
mod idempotency;
mod lease;
mod legs;
mod resource;
mod rpc;
mod shard;
mod storage;
mod validate;

use futures_util::TryStreamExt;
use serde_json::{Map, Value};
use subtle::ConstantTimeEq;
use worker::{Context, Env, Method, Request, Response, event};

use crate::error::{Error, Result};
use crate::validate::Id;

const MAX_BODY_BYTES: usize = 65_536;

#[event(fetch)]
async fn fetch(request: Request, env: Env, _context: Context) -> worker::Result<Response> {
    route(request, &env).await.or_else(Error::into_response)
}

async fn route(mut request: Request, env: &Env) -> Result<Response> {
    authorize(&request, env)?;
    if request.method() != Method::Post {
        return Err(Error::NotPost);
    }
    let path = request.path();
    let ["", kind, name, method] = path.split('/').collect::<Vec<_>>()[..] else {
        return Err(Error::UnknownRoute);
    };
    let binding = match kind {
        "shards" => "SHARD",
        "leases" => "LEASE",
        "resources" => "RESOURCE",
        "accounts" => "ACCOUNT",
        "transactions" => "COORDINATOR",
        _ => return Err(Error::UnknownRoute),
    };
    Id::try_from(name.to_owned()).map_err(|rule| Error::InvalidInput(format!("name {rule}")))?;
    // Canonical names: "7" and "07" are different Durable Objects, so one shard would have two
    // writers.
    if kind == "shards" && !is_canonical_number(name) {
        return Err(Error::InvalidInput(
            "name must be a shard number without leading zeros.".into(),
        ));
    }

    let mut body = read_body(&mut request).await?;
    if kind == "transactions" {
        body.insert("txnId".into(), name.into());
    }
    let stub = env.durable_object(binding)?.get_by_name(name)?;
    Ok(rpc::call(&stub, method, &body).await?)
}

fn authorize(request: &Request, env: &Env) -> Result<()> {
    let token = env.secret("API_TOKEN").map(|secret| secret.to_string()).unwrap_or_default();
    if token.is_empty() {
        return Err(Error::MissingToken);
    }
    let given = request.headers().get("Authorization")?.unwrap_or_default();
    // Constant-time comparison: response times must not reveal how much of a guess is right.
    let matches = given.as_bytes().ct_eq(format!("Bearer {token}").as_bytes());
    if matches.into() { Ok(()) } else { Err(Error::Unauthorized) }
}

fn is_canonical_number(name: &str) -> bool {
    name.bytes().all(|byte| byte.is_ascii_digit()) && (name == "0" || !name.starts_with('0'))
}

async fn read_body(request: &mut Request) -> Result<Map<String, Value>> {
    let mut bytes = Vec::new();
    if request.inner().body().is_some() {
        let mut stream = request.stream()?;
        while let Some(chunk) = stream.try_next().await? {
            bytes.extend(chunk);
            if bytes.len() > MAX_BODY_BYTES {
                let message = format!("body must be at most {MAX_BODY_BYTES} bytes.");
                return Err(Error::InvalidInput(message));
            }
        }
    }
    if bytes.is_empty() {
        return Ok(Map::new());
    }
    serde_json::from_slice(&bytes)
        .map_err(|error| Error::InvalidInput(format!("body must be a JSON object: {error}")))
}
