//! Turns a Kubernetes write into a state machine request, and the reply into a response.
//!
//! This runs inside the `ApiServer` object, so a patch or a precondition sees the very Lease that
//! the write replaces.

use protocol::apiserver::{ApiServer, ApiserverReply, DeleteLease, GetLease, Lease};
use protocol::ids::Count;
use protocol::machine::{Effect, Machine as _};
use protocol::object::{ObjectType as _, Request};
use serde::{Deserialize, Serialize};
use serde_json::{Value as Json, json};

use super::json::text;
use super::lease_object::{API_VERSION, KIND, based_on, object, to_put, uid};
use super::limits::check_size;
use super::managed_fields::{self, Manager};
use super::options::{DeleteOptions, FieldValidation, Query};
use super::status::Status;
use super::validation::validate;
use super::{patch, schema, time};

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub(super) enum Verb {
    Create,
    Update,
    MergePatch,
    StrategicPatch,
    JsonPatch,
    Apply,
    Delete,
}

/// A client's write request.
#[derive(Serialize, Deserialize)]
pub(crate) struct Write {
    pub(super) verb: Verb,
    pub(super) namespace: String,
    /// The name in the URL. Empty for a create.
    pub(super) name: String,
    pub(super) query: String,
    /// The product name in the `User-Agent` header.
    pub(super) client: String,
    /// JSON text.
    pub(super) body: String,
}

/// The response to a [`Write`].
#[derive(Serialize, Deserialize)]
pub(crate) struct Outcome {
    pub(super) code: u16,
    pub(super) body: String,
    pub(super) warnings: Vec<String>,
}

/// What a [`Write`] does in the server's current state.
pub(crate) struct Plan {
    /// The request to run. A dry run or an invalid write runs a read instead, so that it still
    /// counts against quotas and fails while the server is down.
    pub(crate) request: Request,
    /// The result, if it does not come from `request`.
    decided: Option<Result<ApiserverReply, Status>>,
    name: String,
    warnings: Vec<String>,
}

impl Write {
    pub(crate) fn plan(&self, server: &ApiServer, now_ms: u64) -> Plan {
        let query = Query::parse(&self.query);
        let old = server.record().lease(&self.namespace, &self.name);
        let warnings = Vec::new();
        let mut planner = Planner { write: self, server, old, query, now_ms, warnings };
        let planned = planner.request();
        let name = match &planned {
            Ok((Request::PutLease(put), _)) => put.name.clone(),
            _ => self.name.clone(),
        };
        let namespace = self.namespace.clone();
        let read = Request::GetLease(GetLease { namespace, name: name.clone() });
        let (request, decided) = match planned {
            Ok((request, false)) => (request, None),
            Ok((request, true)) => (read, Some(Ok(planner.dry_run(request)))),
            Err(status) => (read, Some(Err(status))),
        };
        Plan { request, decided, name, warnings: planner.warnings }
    }
}

impl Plan {
    /// Builds the response, given the reply to [`Self::request`].
    pub(crate) fn finish(self, reply: ApiserverReply) -> Outcome {
        let Self { decided, name, warnings, .. } = self;
        let result = decided.unwrap_or(Ok(reply)).and_then(|reply| match reply {
            ApiserverReply::Stored { lease, is_new } => {
                Ok((if is_new { 201 } else { 200 }, object(&lease)))
            }
            ApiserverReply::Deleted => Ok((200, Status::success())),
            ApiserverReply::Missing => Err(Status::not_found(&name)),
            ApiserverReply::Exists => Err(Status::already_exists(&name)),
            ApiserverReply::Conflict { .. } => Err(Status::conflict(&name)),
            ApiserverReply::VersionNeeded => Err(Status::version_needed(&name)),
            reply => Err(Status::unexpected(&reply)),
        });
        let (code, body) = result.unwrap_or_else(|status| (status.code, status.to_json()));
        Outcome { code, body: body.to_string(), warnings }
    }
}

struct Planner<'a> {
    write: &'a Write,
    server: &'a ApiServer,
    /// The stored Lease that the URL names.
    old: Option<&'a Lease>,
    query: Query,
    now_ms: u64,
    warnings: Vec<String>,
}

impl Planner<'_> {
    /// The state machine request, and whether it is a dry run.
    fn request(&mut self) -> Result<(Request, bool), Status> {
        let mut is_dry_run = self.query.is_dry_run()?;
        let request = if self.write.verb == Verb::Delete {
            let options = DeleteOptions::parse(&self.write.body, &self.query)?;
            is_dry_run |= options.is_dry_run()?;
            self.delete(options)?
        } else {
            self.put()?
        };
        request.problem().map_or(Ok((request, is_dry_run)), |bad| Err(Status::bad_request(bad)))
    }

    /// Runs the request on a copy of the state machine.
    fn dry_run(&self, request: Request) -> ApiserverReply {
        let mut effects = Vec::new();
        let input = ApiServer::input(request).expect("the request is for an API server");
        self.server.clone().step(self.now_ms, input, &mut effects);
        let Some(Effect::Reply(mut reply)) = effects.pop() else {
            unreachable!("the reply is the last effect of every request")
        };
        if let ApiserverReply::Stored { lease, .. } = &mut reply {
            // A dry run assigns no version, because a client could use it as a fencing token.
            (lease.version, lease.made_version) =
                self.old.map_or((0, 0), |old| (old.version, old.made_version));
        }
        reply
    }

    fn delete(&self, options: DeleteOptions) -> Result<Request, Status> {
        let (namespace, name) = (self.write.namespace.clone(), self.write.name.clone());
        let (expected, version) = options.preconditions()?;
        if let (Some(expected), Some(actual)) = (expected, self.old.map(uid))
            && expected != actual
        {
            return Err(Status::wrong_uid(&name, &expected, &actual));
        }
        Ok(Request::DeleteLease(DeleteLease { namespace, name, version }))
    }

    fn put(&mut self) -> Result<Request, Status> {
        let mut lease = self.new_lease()?;
        let next_version = self.server.record().version + 1;
        self.resolve_name(&mut lease["metadata"], next_version)?;
        check_size(&lease)?;
        let (name, version) = (text(&lease["metadata"]["name"]), based_on(&lease)?);
        // A version conflict takes precedence. The state machine rejects and logs it.
        let is_stale = self.server.rules().check_version
            && self.old.zip(version).is_some_and(|(old, version)| old.version != version.get());
        if !is_stale {
            self.check_uid(text(&lease["metadata"]["uid"]))?;
        }
        validate(&lease).map_err(|cause| {
            if is_stale { Status::conflict(name) } else { Status::invalid(name, &cause) }
        })?;
        let mut put = to_put(&lease, self.old, next_version)?;
        if self.write.verb == Verb::Create {
            if version.is_some() {
                return Err(Status::bad_request(
                    "resourceVersion should not be set on objects to be created",
                ));
            }
            put.version = Count::try_from(0).ok();
        }
        Ok(Request::PutLease(put))
    }

    /// The decoded Lease that the client wants to store, with its `managedFields`.
    fn new_lease(&mut self) -> Result<Json, Status> {
        let verb = self.write.verb;
        let name = self.query.manager(&self.write.client, verb == Verb::Apply)?;
        let time = time::from_ms(self.now_ms);
        let manager = Manager { name: &name, time: time.as_deref() };
        let body: Json = serde_json::from_str(&self.write.body).map_err(Status::bad_json)?;
        check_size(&body)?;
        let old = self.old.map(object).unwrap_or_default();
        let lease = match verb {
            Verb::Apply => return self.apply(&body, manager),
            Verb::Create | Verb::Update | Verb::Delete => body,
            _ if self.query.flag("force").is_some() => {
                return Err(Status::unprocessable(
                    "force: Forbidden: may not be specified for non-apply patch",
                ));
            }
            _ if old.is_null() => return Err(Status::not_found(&self.write.name)),
            Verb::MergePatch => patch::merge(old.clone(), &body)?,
            Verb::StrategicPatch => patch::strategic(old.clone(), &body)?,
            Verb::JsonPatch => patch::json(old.clone(), &body)?,
        };
        let mut lease = self.decode(&lease)?;
        lease["metadata"]["managedFields"] = managed_fields::update(&old, &lease, manager);
        Ok(lease)
    }

    fn apply(&mut self, body: &Json, manager: Manager<'_>) -> Result<Json, Status> {
        let config = self.decode(body)?;
        if config["kind"] != KIND || config["apiVersion"] != API_VERSION {
            return Err(Status::bad_request("an apply patch must set apiVersion and kind"));
        }
        if !config["metadata"]["managedFields"].is_null() {
            return Err(Status::bad_request("metadata.managedFields must be nil"));
        }
        let old = self.old.map_or_else(|| json!({ "metadata": {}, "spec": {} }), object);
        let force = self.query.flag("force") == Some(true);
        managed_fields::apply(&old, (&config, body), manager, force)
    }

    fn decode(&mut self, lease: &Json) -> Result<Json, Status> {
        let Write { verb, name, .. } = self.write;
        let reject = |cause: String| match verb {
            Verb::MergePatch | Verb::StrategicPatch | Verb::JsonPatch => {
                Status::invalid(name, &cause)
            }
            _ => Status::bad_request(format!(
                "Lease in version \"v1\" cannot be handled as a Lease: {cause}"
            )),
        };
        let validation = self.query.field_validation()?;
        let (lease, unknown) = schema::decode(lease).map_err(reject)?;
        // The path implies both fields, so they are optional.
        for (field, expected) in [("kind", KIND), ("apiVersion", API_VERSION)] {
            if !["", expected].contains(&text(&lease[field])) {
                return Err(reject(format!("{field} is {}: use {expected}", lease[field])));
            }
        }
        if !unknown.is_empty() && (validation == FieldValidation::Strict || *verb == Verb::Apply) {
            return Err(reject(format!("strict decoding error: {}", unknown.join(", "))));
        }
        if validation == FieldValidation::Warn {
            self.warnings = unknown;
        }
        Ok(lease)
    }

    /// Checks the name and namespace against the URL, and fills in their defaults.
    fn resolve_name(&self, metadata: &mut Json, next_version: u64) -> Result<(), Status> {
        let Write { verb, namespace, name, .. } = self.write;
        let given = text(&metadata["name"]);
        if *verb != Verb::Create && given != name {
            return Err(Status::bad_request(format!(
                "the name of the object ({given}) does not match the name on the URL ({name})"
            )));
        }
        if let ("", Some(prefix)) = (given, metadata["generateName"].as_str()) {
            // Kubernetes truncates the prefix so that the name has at most 63 characters.
            metadata["name"] = format!("{prefix:.58}{next_version:05x}").into();
        }
        if !["", namespace].contains(&text(&metadata["namespace"])) {
            return Err(Status::bad_request(
                "the namespace of the provided object does not match the namespace sent on the request",
            ));
        }
        metadata["namespace"] = namespace.as_str().into();
        Ok(())
    }

    /// Keeps a client from restoring a deleted Lease or overwriting its successor.
    fn check_uid(&self, given: &str) -> Result<(), Status> {
        let Write { verb, name, .. } = self.write;
        let actual = self.old.map(uid).unwrap_or_default();
        if given.is_empty() || given == actual || *verb == Verb::Create {
            return Ok(());
        }
        if *verb == Verb::Update || self.old.is_none() {
            return Err(Status::wrong_uid(name, given, &actual));
        }
        let cause = format!("metadata.uid: Invalid value: {given:?}: field is immutable");
        Err(Status::invalid(name, &cause))
    }
}
