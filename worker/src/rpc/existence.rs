//! Rejects a request for an unknown lab, room or object before it opens a Durable Object.
//!
//! The local runtime creates a database file for every Durable Object that it opens, even one that
//! stores nothing, so requests for made-up IDs could fill the disk. A local server therefore binds
//! a service that says which files exist. On Cloudflare there is no such binding, and no check.

use core::cell::RefCell;
use std::collections::BTreeSet;

use protocol::ids::NodeId;
use worker::{Env, Fetcher};

use crate::http::routes::is_read_only_id;
use crate::problem::Problem;
use crate::rpc::lab::{LabCall, LabReply};
use crate::runtime::bindings::{DATABASES, LABS, ROOMS, binding, object_name};

thread_local! {
    /// The labs that are known to exist. A local server runs them all in this isolate.
    static KNOWN_LABS: RefCell<BTreeSet<String>> = const { RefCell::new(BTreeSet::new()) };
    /// The IDs and object names that are known to have a file. No file is deleted while the runtime runs.
    static KNOWN_FILES: RefCell<BTreeSet<String>> = const { RefCell::new(BTreeSet::new()) };
}

pub(crate) fn remember_lab(env: &Env, lab: &str) {
    if env.service(DATABASES).is_ok() {
        KNOWN_LABS.with_borrow_mut(|labs| labs.insert(lab.to_owned()));
    }
}

pub(crate) fn forget_lab(lab: &str) {
    KNOWN_LABS.with_borrow_mut(|labs| labs.remove(lab));
}

fn is_known(lab: &str) -> bool {
    KNOWN_LABS.with_borrow(|labs| labs.contains(lab))
}

/// Call this before a request to the lab itself. `lab` may be a read-only ID.
pub(crate) async fn check_lab(env: &Env, lab: &str) -> Result<(), Problem> {
    if is_known(lab) {
        return Ok(());
    }
    let labs = env.durable_object(LABS)?;
    let id = match is_read_only_id(lab) {
        true => labs.id_from_string(lab).map_err(|_| Problem::UnknownLab)?,
        false => labs.id_from_name(lab)?,
    };
    let Ok(files) = env.service(DATABASES) else { return Ok(()) };
    has_database(&files, "Lab", id.to_string()).await?.then_some(()).ok_or(Problem::UnknownLab)
}

/// Call this before a request to one of the lab's objects.
pub(crate) async fn check_objects(env: &Env, lab: &str) -> Result<(), Problem> {
    if is_known(lab) || env.service(DATABASES).is_err() {
        return Ok(());
    }
    check_lab(env, lab).await?;
    // A deleted lab leaves an empty file.
    match LabCall::Exists.send(env, lab).await {
        Ok(LabReply::Gone) => return Err(Problem::UnknownLab),
        Ok(_) => remember_lab(env, lab),
        // An object keeps working while its lab is unreachable.
        Err(_) => {}
    }
    Ok(())
}

pub(crate) async fn check_room(env: &Env, code: &str) -> Result<(), Problem> {
    let Ok(files) = env.service(DATABASES) else { return Ok(()) };
    let id = env.durable_object(ROOMS)?.id_from_name(code)?.to_string();
    has_database(&files, "Room", id).await?.then_some(()).ok_or(Problem::UnknownRoom)
}

/// Whether opening this object would create a file, which only happens on a local server.
pub(crate) async fn is_unopened(env: &Env, lab: &str, node: &NodeId) -> Result<bool, Problem> {
    let NodeId::Object(kind, name) = node else { return Ok(false) };
    let name = object_name(lab, *kind, name.as_str());
    if KNOWN_FILES.with_borrow(|known| known.contains(&name)) {
        return Ok(false);
    }
    let Ok(files) = env.service(DATABASES) else { return Ok(false) };
    let id = env.durable_object(binding(*kind))?.id_from_name(&name)?.to_string();
    let exists = has_database(&files, kind.class_name(), id).await?;
    if exists {
        KNOWN_FILES.with_borrow_mut(|known| known.insert(name));
    }
    Ok(!exists)
}

/// The error for a request to an object that does not exist. It says whether the lab is missing too.
pub(crate) async fn missing_object(env: &Env, lab: &str, node: &NodeId) -> Problem {
    match LabCall::Exists.send(env, lab).await.map(LabReply::admitted) {
        Ok(Ok(_)) => Problem::UnknownObject(node.to_string()),
        Ok(Err(problem)) => problem,
        Err(error) => error.into(),
    }
}

/// Has the lab count a request that created no object. Fails if the lab is gone or over its limit.
pub(crate) async fn count_rejection(env: &Env, lab: &str) -> Result<(), Problem> {
    LabCall::Exists.send(env, lab).await.map_or(Ok(()), |reply| reply.admitted().map(drop))
}

async fn has_database(files: &Fetcher, class: &str, id: String) -> Result<bool, Problem> {
    if KNOWN_FILES.with_borrow(|known| known.contains(&id)) {
        return Ok(true);
    }
    let file = files.fetch(format!("http://databases/fencepost-{class}/{id}.sqlite"), None).await?;
    let exists = file.status_code() != 404;
    if exists {
        KNOWN_FILES.with_borrow_mut(|known| known.insert(id));
    }
    Ok(exists)
}
