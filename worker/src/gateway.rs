//! HTTP from outside: finds the object that a request is for, and hands it over as it is.

use protocol::control::{ControlReply, ControlWord};
use protocol::host::Unavailable;
use serde_json::json;
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::JsFuture;
use worker::worker_sys::web_sys::{Request, Response};
use worker::{Env, Headers, ResponseBuilder};

use crate::answer::Answer;
use crate::bindings;
use crate::call_error::{CallError, may_go_through};
use crate::calls::{TRIES, ask, object, pause};
use crate::external_stores;
use crate::incoming::{Incoming, respond};
use crate::kubernetes::{self, Call};
use crate::problem::Problem;
use crate::random;
use crate::routes::{
    EntryAction, LabAction, ObjectAction, RoomAction, Route, is_view, local_part, path_and_query,
    route,
};
use crate::usage;

/// The binding with the addresses of a copy that runs on somebody's machine (worker/npm/serve.mjs).
const ADDRESSES: &str = "ADDRESSES";

/// One code in 148 million is hardly ever taken twice.
const ROOM_CODES_TRIED: usize = 5;

/// Answers a request.
pub(crate) async fn serve(request: Request, env: &Env) -> worker::Result<Response> {
    let (method, url) = (request.method(), request.url());
    let local = local_part(&url);
    let (path, query) = path_and_query(local);
    let route = route(&method, path);
    let socket = match route {
        Ok(Route::Lab { lab, action: LabAction::Socket }) => Some((bindings::LABS, lab)),
        Ok(Route::Room { code, action: RoomAction::Socket }) => Some((bindings::ROOMS, code)),
        _ => None,
    };
    if let Some(object) = socket
        && is_upgrade(&request)?
    {
        return open_socket(&request, env, object).await;
    }
    if let Ok(Route::Kubernetes { lab, path }) = route {
        let call = Call { request: &request, env, lab, method: &method, url: &url, path, query };
        return Ok(kubernetes::serve(&call).await?.into());
    }
    let answer = match (route, Incoming::read(&request, &method, local).await) {
        (Ok(Route::Entry(EntryAction::Preflight)), _) => return Ok(preflight()?.into()),
        (Err(problem), _) | (_, Err(problem)) => Err(problem),
        (Ok(Route::Lab { lab, .. }), Ok(incoming)) => {
            hand_over(&incoming, env, (bindings::LABS, lab), false).await
        }
        (Ok(Route::Room { action: RoomAction::Socket, .. }), _) => Err(Problem::UpgradeRequired),
        (Ok(Route::Room { code, .. }), Ok(incoming)) => {
            hand_over(&incoming, env, (bindings::ROOMS, code), false).await
        }
        (Ok(Route::Object { lab, kind, name, action }), Ok(incoming)) => {
            let object =
                (bindings::binding(kind), &*bindings::object_name(lab, kind, name.as_str()));
            hand_over(&incoming, env, object, is_crash(action)).await
        }
        (Ok(Route::Kubernetes { .. }), Ok(_)) => Err(Problem::UnknownRoute),
        (Ok(Route::Entry(EntryAction::CreateLab)), Ok(incoming)) => {
            create_lab(&incoming, env).await
        }
        (Ok(Route::Entry(EntryAction::OpenRoom)), Ok(_)) => open_room(env).await,
        (Ok(Route::Entry(EntryAction::OpenApi)), _) => openapi(env).await,
        (Ok(Route::Entry(EntryAction::Usage)), _) => usage::read(env).await,
        (Ok(Route::Entry(EntryAction::Health)), _) => Ok(health(env)),
    };
    Ok(respond(answer)?.into())
}

fn health(env: &Env) -> Answer {
    let (version, has_bucket) = (env!("CARGO_PKG_VERSION"), external_stores::has_bucket(env));
    // Only who serves it on a laptop knows by which names that is reached.
    let addresses = env.var(ADDRESSES).map(|text| text.to_string()).unwrap_or_default();
    let addresses: Vec<&str> = addresses.split_whitespace().collect();
    let health =
        json!({ "ok": true, "version": version, "has_bucket": has_bucket, "addresses": addresses });
    Answer::ok(health.to_string())
}

/// Whether somebody wants a socket.
fn is_upgrade(request: &Request) -> worker::Result<bool> {
    let to = request.headers().get("upgrade")?;
    Ok(to.is_some_and(|to| to.eq_ignore_ascii_case("websocket")))
}

/// Whether the object is asked to crash, and so may not get to answer.
fn is_crash(action: ObjectAction) -> bool {
    action == ObjectAction::Control(ControlWord::Crash)
}

/// Whether somebody knows a lab by the name for those who look on, and there is none.
fn is_unknown_view(env: &Env, lab: &str) -> worker::Result<bool> {
    Ok(is_view(lab) && env.durable_object(bindings::LABS)?.id_from_string(lab).is_err())
}

/// A socket is between a lab or a room and the browser: it is handed through.
async fn open_socket(
    request: &Request,
    env: &Env,
    (binding, name): (&str, &str),
) -> worker::Result<Response> {
    if is_unknown_view(env, name)? {
        return Ok(respond(Err(Problem::UnknownLab))?.into());
    }
    let mut n_tries = 0;
    loop {
        let object = object(env, binding, name)?;
        let opened = JsFuture::from(object.fetch_with_request(&request.clone()?)?).await;
        n_tries += 1;
        match opened.map_err(worker::Error::from) {
            Ok(response) => return Ok(response.unchecked_into()),
            Err(error) if n_tries < TRIES && may_go_through(&error) => pause(n_tries).await,
            Err(error) => return Ok(respond(without_answer(&error, false))?.into()),
        }
    }
}

/// Lets an object answer, by its binding and its name.
async fn hand_over(
    request: &Incoming,
    env: &Env,
    (binding, name): (&str, &str),
    crashes: bool,
) -> Result<Answer, Problem> {
    if is_unknown_view(env, name)? {
        return Err(Problem::UnknownLab);
    }
    let answer = patiently(env, binding, name, request).await;
    answer.or_else(|error| without_answer(&error, crashes))
}

/// Asks an object. Looking may be done again, where the platform has lost the way to it.
async fn patiently(
    env: &Env,
    binding: &str,
    name: &str,
    request: &Incoming,
) -> worker::Result<Answer> {
    if request.method == "GET" {
        for n_tries in 1..TRIES {
            match ask(env, binding, name, request).await {
                Err(error) if may_go_through(&error) => pause(n_tries).await,
                other => return other,
            }
        }
    }
    ask(env, binding, name, request).await
}

/// What is said for an object that did not answer. That it crashed may be what was asked for.
pub(crate) fn without_answer(error: &worker::Error, crashes: bool) -> Result<Answer, Problem> {
    match CallError::from(error) {
        CallError::Crashed if crashes => Ok(Answer::ok(json!(ControlReply::Crashed).to_string())),
        CallError::Crashed => Err(Problem::Unavailable(Unavailable::Crashed)),
        CallError::Interrupted => Err(Problem::Interrupted),
        CallError::UsedUp => Err(Problem::used_up()),
        CallError::Failed => Err(Problem::Internal(format!("an object did not answer: {error}"))),
    }
}

/// Makes a lab, under a name that nobody can guess: knowing it is the permission to use it.
async fn create_lab(incoming: &Incoming, env: &Env) -> Result<Answer, Problem> {
    let (asked, lab) = (incoming.json()?, random::secret()?);
    let create = Incoming::internal(&format!("create/{lab}"), asked);
    hand_over(&create, env, (bindings::LABS, &lab), false).await
}

/// Opens a room. Whoever knows its code comes in, and whoever knows its key leads.
async fn open_room(env: &Env) -> Result<Answer, Problem> {
    let key = random::secret()?;
    let open = Incoming::internal("open", &key);
    for _ in 0..ROOM_CODES_TRIED {
        let code = random::room_code()?;
        let opened = hand_over(&open, env, (bindings::ROOMS, &code), false).await?;
        if opened.status == 201 {
            return Ok(Answer::with_status(201, json!({ "code": code, "key": key }).to_string()));
        }
    }
    Err(Problem::Internal("every code of a room was taken".to_owned()))
}

/// The description of the API, which is built with the page.
async fn openapi(env: &Env) -> Result<Answer, Problem> {
    // A copy that serves no page has no files at all.
    let Ok(files) = env.assets("ASSETS") else { return Err(Problem::UnknownRoute) };
    let mut file = files.fetch("https://assets/openapi.json", None).await?;
    let is_json = file.headers().get("content-type")?;
    let is_json = is_json.is_some_and(|kind| kind.starts_with("application/json"));
    // A missing file is answered with a page.
    if file.status_code() != 200 || !is_json {
        return Err(Problem::UnknownRoute);
    }
    Ok(Answer::ok(file.text().await?))
}

/// The answer to a browser that asks before it sends.
fn preflight() -> worker::Result<worker::Response> {
    let headers = Headers::new();
    headers.set("access-control-allow-origin", "*")?;
    headers.set("access-control-allow-methods", "GET, POST, PUT, DELETE, OPTIONS")?;
    headers.set("access-control-allow-headers", "content-type, fencepost-trace, fencepost-from")?;
    headers.set("access-control-max-age", "86400")?;
    Ok(ResponseBuilder::new().with_status(204).with_headers(headers).empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    const LAB: &str = "/api/labs/abcdefghijklmnopqrstuvwxyz";

    #[test]
    fn every_path_of_an_object_leads_to_the_same_one() {
        for (method, path) in [
            ("POST", "/leases/orders/acquire"),
            ("GET", "/leases/orders"),
            ("PUT", "/objects/lease/orders/rules"),
        ] {
            let path = format!("{LAB}{path}");
            let Ok(Route::Object { lab, kind, name, action }) = route(method, &path) else {
                panic!("{path}")
            };
            let object = (bindings::binding(kind), bindings::object_name(lab, kind, name.as_str()));
            let expected = "abcdefghijklmnopqrstuvwxyz/lease/orders".to_owned();
            assert_eq!((object, is_crash(action)), (("LEASES", expected), false), "{path}");
        }
    }

    #[test]
    fn a_crash_is_known_by_what_is_asked_and_not_by_the_end_of_its_path() {
        for (method, path, expected) in [
            ("POST", "/objects/lease/a/crash", true),
            ("PUT", "/objects/lease/a/crash?x", true),
            ("GET", "/leases/crash", false),
            ("POST", "/leases/a/acquire?/crash", false),
        ] {
            let local = format!("{LAB}{path}");
            let (local, _) = path_and_query(&local);
            let Ok(Route::Object { action, .. }) = route(method, local) else { panic!("{path}") };
            assert_eq!(is_crash(action), expected, "{method} {path}");
        }
    }

    #[test]
    fn what_is_said_after_a_panic_is_what_is_said_of_any_failure() {
        let failed = Problem::Internal(String::new()).to_json();
        assert!(include_str!("entry.js").contains(&failed), "{failed}");
    }
}
