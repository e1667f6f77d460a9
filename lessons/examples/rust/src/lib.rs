//! Authenticates `POST /{kind}/{name}/{method}`, and calls that method on the named Durable Object.

mod account;
mod body;
mod coordinator;
mod error;
mod idempotency;
mod lease;
mod legs;
mod resource;
mod retention;
mod rpc;
mod shard;
mod storage;
mod token;
mod transaction;
mod validate;

use sha2::{Digest, Sha256};
use subtle::ConstantTimeEq;
use worker::{Context, Env, Method, Request, Response, event};

use crate::error::{Error, Result};
use crate::validate::Id;

#[event(fetch)]
async fn fetch(request: Request, env: Env, _context: Context) -> worker::Result<Response> {
    route(request, &env).await.or_else(Error::into_response)
}

async fn route(mut request: Request, env: &Env) -> Result<Response> {
    authorize(&request, env)?;
    if request.method() != Method::Post {
        return Err(Error::NotPost);
    }
    let path = decode_unreserved(&request.path());
    let ["", kind, name, method] = path.split('/').collect::<Vec<_>>()[..] else {
        return Err(Error::UnknownRoute);
    };
    let binding = match (kind, method) {
        ("shards", "apply" | "read" | "seal") => "SHARD",
        ("leases", "acquire" | "renew" | "release") => "LEASE",
        ("resources", "claim" | "read" | "write") => "RESOURCE",
        ("accounts", "open" | "read" | "prepare" | "commit" | "abort") => "ACCOUNT",
        ("transactions", "run" | "status") => "COORDINATOR",
        _ => return Err(Error::UnknownRoute),
    };

    let mut body = body::read(&mut request).await?;
    if let Some(query) = request.url()?.query().filter(|query| !query.is_empty()) {
        let message = format!("Unknown query `?{query}`. Send fields in the JSON body.");
        return Err(Error::InvalidInput(message));
    }
    Id::try_from(name.to_owned()).map_err(|rule| Error::InvalidInput(format!("name {rule}")))?;
    // Canonical names: "7" and "07" are different Durable Objects, so one shard would have two
    // writers.
    if kind == "shards" && !is_canonical_number(name) {
        return Err(Error::InvalidInput(
            "name must be a shard number without leading zeros.".into(),
        ));
    }
    if kind == "transactions" {
        if body.remove("txnId").is_some_and(|id| !id.is_null() && id != name) {
            return Err(Error::InvalidInput("txnId must match the name in the URL.".into()));
        }
        if method == "run" {
            body.insert("txnId".into(), name.into());
        }
    }

    let stub = env.durable_object(binding)?.get_by_name(name)?;
    Ok(rpc::call(&stub, method, &body).await?)
}

fn authorize(request: &Request, env: &Env) -> Result<()> {
    let token = token::configured(env)?;
    let header = request.headers().get("Authorization")?.unwrap_or_default();
    let given = token::bearer(&header).ok_or(Error::Unauthorized)?;
    // Constant-time comparison: response times must not reveal how much of a guess is right.
    // Digests all have the same length, so the comparison does not reveal the token's length either.
    let matches = Sha256::digest(given).ct_eq(&Sha256::digest(token));
    if matches.into() { Ok(()) } else { Err(Error::Unauthorized) }
}

/// `%61` and `a` name the same resource (RFC 3986, section 2.3), but `%2F` and `/` do not.
fn decode_unreserved(path: &str) -> String {
    let mut parts = path.split('%');
    let mut decoded = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.get(..2).and_then(|hex| u8::from_str_radix(hex, 16).ok()) {
            Some(byte) if byte.is_ascii_alphanumeric() || b"-._~".contains(&byte) => {
                decoded.push(byte.into());
                decoded.push_str(&part[2..]);
            }
            _ => decoded.extend(["%", part]),
        }
    }
    decoded
}

fn is_canonical_number(name: &str) -> bool {
    name.bytes().all(|byte| byte.is_ascii_digit()) && (name == "0" || !name.starts_with('0'))
}
