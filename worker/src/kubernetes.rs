//! The Kubernetes Lease API, so that unmodified leader election clients can run against a lab.
//!
//! This adapter translates each request into an operation on the lab's `ApiServer` object, and
//! translates the reply back, including the `code` and `reason` of an error. No other resource is
//! supported. `worker/tests/kubernetes` compares the responses with a real API server's.
//!
//! A `watch` returns the current state and closes immediately, which a server may do at any time.
//! An open watch would keep a Durable Object awake. Clients reconnect after a few seconds.

use protocol::apiserver::{
    self, ApiserverReply, DeleteLease, GetLease, Lease, ListLeases, PutLease,
};
use protocol::ids::{Count, ObjectKind};
use protocol::object::{Operation, Request as ObjectRequest};
use serde_json::{Value as Json, json};
use worker::worker_sys::web_sys::Request;
use worker::{Env, Response};

use crate::http::request::{ApiRequest, header, read_body};
use crate::http::response::ApiResponse;
use crate::problem::Problem;
use crate::rpc::transport::send;
use crate::runtime::bindings::{binding, object_name};
use lease_object::{merge, object, parse_put};
use selector::Selector;
use status::Status;

mod config;
mod discovery;
mod lease_object;
mod protobuf;
mod selector;
mod status;
mod table;

/// The path prefix of the Lease API group.
const GROUP: &str = "/apis/coordination.k8s.io/v1";
/// How often an unconditional patch is attempted when it conflicts with another write.
const PATCH_ATTEMPTS: usize = 5;

/// A request to the API server of a lab.
pub(crate) struct Call<'a> {
    pub(crate) request: &'a Request,
    pub(crate) env: &'a Env,
    pub(crate) lab: &'a str,
    pub(crate) method: &'a str,
    /// The absolute URL.
    pub(crate) url: &'a str,
    /// The part of the path after `/kubernetes`.
    pub(crate) path: &'a str,
    pub(crate) query: &'a str,
}

/// The Lease or collection that a path names.
struct Target<'a> {
    namespace: Option<&'a str>,
    name: Option<&'a str>,
}

/// Handles a request under `/api/labs/{lab}/kubernetes`.
pub(crate) async fn serve(call: &Call<'_>) -> worker::Result<Response> {
    let path = call.path;
    if path == "/config" && call.method == "GET" {
        return respond(ApiResponse::ok(config::kubeconfig(call.url)), "application/yaml");
    }
    let body = read_body(call.request).await;
    let known = discovery::at(path).filter(|_| call.method == "GET");
    let response = match (known, body) {
        (_, Err(problem)) => Err(Status::from_problem(&problem)),
        (Some(text), Ok(_)) => {
            let kind = if text.starts_with('{') { "application/json" } else { "text/plain" };
            return respond(ApiResponse::ok(text), kind);
        }
        (None, Ok(body)) => match parse_target(path) {
            Some(target) => call.dispatch(&target, &body).await,
            None => Err(Status::no_such_path()),
        },
    };
    let (code, json) = response.unwrap_or_else(|status| (status.code, status.to_json()));
    let text = match json {
        Json::Array(events) => events.iter().map(|one| format!("{one}\n")).collect(),
        json => json.to_string(),
    };
    respond(ApiResponse::with_status(code, text), "application/json")
}

fn respond(response: ApiResponse, kind: &str) -> worker::Result<Response> {
    let mut response: Response = response.try_into()?;
    response.headers_mut().set("content-type", kind)?;
    Ok(response)
}

/// Parses a path such as `…/namespaces/default/leases/jobs` or `…/leases`.
fn parse_target(path: &str) -> Option<Target<'_>> {
    let words: Vec<&str> = path.strip_prefix(GROUP)?.strip_prefix('/')?.split('/').collect();
    let (namespace, name) = match words[..] {
        ["leases"] => (None, None),
        ["namespaces", namespace, "leases"] => (Some(namespace), None),
        ["namespaces", namespace, "leases", name] => (Some(namespace), Some(name)),
        _ => return None,
    };
    Some(Target { namespace, name })
}

type Handled = Result<(u16, Json), Status>;

impl Call<'_> {
    async fn dispatch(&self, target: &Target<'_>, body: &[u8]) -> Handled {
        let Target { namespace, name } = *target;
        let is_watch =
            self.query.split('&').any(|one| matches!(one, "watch=true" | "watch=1" | "watch"));
        match (self.method, namespace, name) {
            ("GET", namespace, None) if is_watch => self.watch(namespace).await,
            ("GET", namespace, None) => self.list(namespace).await,
            ("GET", Some(namespace), Some(name)) => self.get(namespace, name).await,
            ("POST", Some(namespace), None) => self.create(namespace, body).await,
            ("PUT", Some(namespace), Some(name)) => self.update(namespace, name, body).await,
            ("PATCH", Some(namespace), Some(name)) => self.patch(namespace, name, body).await,
            ("DELETE", Some(namespace), Some(name)) => self.delete(namespace, name, body).await,
            _ => Err(Status::wrong_method()),
        }
    }

    async fn list(&self, namespace: Option<&str>) -> Handled {
        let (version, leases) = self.leases(namespace).await?;
        let write = if self.wants_table()? { table::of } else { lease_object::list };
        Ok((200, write(version, &leases)))
    }

    /// The current resource version, and the Leases that match the query's selectors.
    async fn leases(&self, namespace: Option<&str>) -> Result<(u64, Vec<Lease>), Status> {
        let selector = Selector::from_query(self.query)?;
        let namespace = namespace.map(ToOwned::to_owned);
        match self.execute(ObjectRequest::ListLeases(ListLeases { namespace })).await? {
            ApiserverReply::Listed { version, mut leases } => {
                leases.retain(|lease| selector.selects(lease));
                Ok((version, leases))
            }
            reply => Err(Status::unexpected(&reply)),
        }
    }

    /// One watch event for each Lease that changed after `resourceVersion`, which defaults to 0.
    async fn watch(&self, namespace: Option<&str>) -> Handled {
        let since = self.query.split('&').find_map(|one| one.strip_prefix("resourceVersion="));
        let since = since.and_then(|text| text.parse().ok()).unwrap_or(0);
        let (_, leases) = self.leases(namespace).await?;
        let events = leases.iter().filter(|lease| lease.version > since);
        let events = events.map(|lease| {
            let kind = if lease.made_version > since { "ADDED" } else { "MODIFIED" };
            json!({ "type": kind, "object": object(lease) })
        });
        Ok((200, Json::Array(events.collect())))
    }

    async fn get(&self, namespace: &str, name: &str) -> Handled {
        let lease = self.lease(namespace, name).await?;
        let one = std::slice::from_ref(&lease);
        Ok((200, if self.wants_table()? { table::of(lease.version, one) } else { object(&lease) }))
    }

    async fn lease(&self, namespace: &str, name: &str) -> Result<Lease, Status> {
        let (namespace, owned) = (namespace.to_owned(), name.to_owned());
        match self.execute(ObjectRequest::GetLease(GetLease { namespace, name: owned })).await? {
            ApiserverReply::Found { lease } => Ok(*lease),
            ApiserverReply::Missing => Err(Status::not_found(name)),
            reply => Err(Status::unexpected(&reply)),
        }
    }

    async fn create(&self, namespace: &str, body: &[u8]) -> Handled {
        let put = parse_put(&self.read(body)?, namespace, None)?;
        self.put(PutLease { version: Count::try_from(0).ok(), ..put }).await
    }

    async fn update(&self, namespace: &str, name: &str, body: &[u8]) -> Handled {
        self.put(parse_put(&self.read(body)?, namespace, Some(name))?).await
    }

    /// Applies a patch by read-modify-write and retries on conflict, as the real server does.
    async fn patch(&self, namespace: &str, name: &str, body: &[u8]) -> Handled {
        let kind = self.content_type()?;
        if !matches!(
            &*kind,
            "application/merge-patch+json" | "application/strategic-merge-patch+json"
        ) {
            return Err(Status::unknown_patch());
        }
        let patch: Json =
            serde_json::from_slice(body).map_err(|bad| Status::bad_request(bad.to_string()))?;
        let is_conditional = patch["metadata"]["resourceVersion"].is_string();
        for n_attempts in 1.. {
            let lease = self.lease(namespace, name).await?;
            let mut patched = object(&lease);
            merge(&mut patched, &patch);
            let put = parse_put(&patched, namespace, Some(name))?;
            match self.put(put).await {
                Err(status)
                    if status.code == 409 && !is_conditional && n_attempts < PATCH_ATTEMPTS => {}
                result => return result,
            }
        }
        Err(Status::conflict(name))
    }

    async fn put(&self, put: PutLease) -> Handled {
        let name = put.name.clone();
        match self.execute(ObjectRequest::PutLease(put)).await? {
            ApiserverReply::Stored { lease, is_new } => {
                Ok((if is_new { 201 } else { 200 }, object(&lease)))
            }
            ApiserverReply::Exists => Err(Status::already_exists(&name)),
            ApiserverReply::Conflict { .. } => Err(Status::conflict(&name)),
            ApiserverReply::VersionNeeded => Err(Status::version_needed(&name)),
            reply => Err(Status::unexpected(&reply)),
        }
    }

    async fn delete(&self, namespace: &str, name: &str, body: &[u8]) -> Handled {
        let options: Json = serde_json::from_slice(body).unwrap_or_default();
        let version = options["preconditions"]["resourceVersion"].as_str();
        let version = version.map(lease_object::version).transpose()?;
        let (namespace, owned) = (namespace.to_owned(), name.to_owned());
        let delete = DeleteLease { namespace, name: owned, version };
        match self.execute(ObjectRequest::DeleteLease(delete)).await? {
            ApiserverReply::Deleted => Ok((200, Status::success())),
            ApiserverReply::Missing => Err(Status::not_found(name)),
            ApiserverReply::Conflict { .. } => Err(Status::conflict(name)),
            reply => Err(Status::unexpected(&reply)),
        }
    }

    fn header(&self, name: &str) -> Result<String, Status> {
        let value = header(self.request, name).map_err(|problem| Status::from_problem(&problem))?;
        Ok(value.unwrap_or_default())
    }

    /// Whether the client wants a `Table`, as `kubectl get` does.
    fn wants_table(&self) -> Result<bool, Status> {
        Ok(self.header("accept")?.contains("as=Table"))
    }

    fn content_type(&self) -> Result<String, Status> {
        let kind = self.header("content-type")?;
        Ok(kind.split(';').next().unwrap_or_default().trim().to_owned())
    }

    /// Decodes a Lease from a JSON or protobuf body.
    fn read(&self, body: &[u8]) -> Result<Json, Status> {
        match &*self.content_type()? {
            "application/vnd.kubernetes.protobuf" => protobuf::lease(body),
            "" | "application/json" => serde_json::from_slice(body).map_err(|bad| {
                Status::bad_request(format!(
                    "the object provided is unrecognized (must be of type Lease): {bad}"
                ))
            }),
            _ => Err(Status::unknown_type()),
        }
    }

    /// Runs an operation on the lab's `ApiServer` object.
    async fn execute(&self, request: ObjectRequest) -> Result<ApiserverReply, Status> {
        if let Some(problem) = request.problem() {
            return Err(Status::bad_request(problem));
        }
        let (operation, lab): (Operation, _) = (request.operation(), self.lab);
        let path = format!("/api/labs/{lab}/apiservers/{}/{}", apiserver::NAME, operation.as_str());
        let body = serde_json::to_string(&request).unwrap_or_default();
        let mut incoming = ApiRequest::post(path, &body);
        if operation == Operation::DeleteLease {
            // A delete has no holder identity, so attribute it to the user agent.
            incoming.from =
                self.header("user-agent")?.split('/').next().and_then(lease_object::label);
        }
        // A fault proxy in front of the elector may add a trace header.
        incoming.trace = Some(self.header("fencepost-trace")?).filter(|trace| !trace.is_empty());
        let binding = binding(ObjectKind::Apiserver);
        let object = object_name(lab, ObjectKind::Apiserver, apiserver::NAME);
        let response = send(self.env, binding, &object, &incoming).await;
        let response =
            response.map_err(|error| Status::from_problem(&Problem::from_failed_call(&error)))?;
        if response.status != 200 {
            return Err(Status::from_response(&response));
        }
        serde_json::from_str(&response.body).map_err(|bad| {
            Status::from_problem(&Problem::Internal(format!("invalid ApiServer reply: {bad}")))
        })
    }
}
