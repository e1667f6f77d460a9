//! Authenticates `POST /{kind}/{name}/{method}`, and calls that method on the named Durable Object.

mod account;
mod body;
mod coordinator;
mod error;
mod idempotency;
mod lease;
mod legs;
mod resource;
mod rpc;
mod shard;
mod storage;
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
    let token = env.secret("API_TOKEN").map(|secret| secret.to_string()).unwrap_or_default();
    if token.is_empty() {
        return Err(Error::MissingToken);
    }
    let given = request.headers().get("Authorization")?.unwrap_or_default();
    // Constant-time comparison: response times must not reveal how much of a guess is right.
    // Digests all have the same length, so the comparison does not reveal the token's length either.
    let matches = Sha256::digest(given).ct_eq(&Sha256::digest(format!("Bearer {token}")));
    if matches.into() { Ok(()) } else { Err(Error::Unauthorized) }
}

fn is_canonical_number(name: &str) -> bool {
    name.bytes().all(|byte| byte.is_ascii_digit()) && (name == "0" || !name.starts_with('0'))
}
