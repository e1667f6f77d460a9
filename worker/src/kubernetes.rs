//! The Kubernetes Lease API, so that unmodified leader election clients can run against a lab.
//!
//! This adapter translates each request into an operation on the lab's `ApiServer` object, and
//! translates the reply back, including the `code` and `reason` of an error. No other resource is
//! supported. `worker/tests/kubernetes` compares the responses with a real API server's.
//!
//! A request that needs an unsupported feature is rejected. `docs/kubernetes.md` lists them.

use futures_util::StreamExt as _;
use protocol::apiserver::{ApiserverReply, GetLease, Lease, ListLeases};
use protocol::ids::Label;
use protocol::object::Request as ObjectRequest;
use worker::worker_sys::web_sys::Request;
use worker::{Env, Response};

use crate::http::fields::media_type;
use crate::http::origin::client_origin;
use crate::http::request::{header, read_body};
use crate::http::response::ApiResponse;
use crate::http::routes::request_target;
use crate::runtime::settings::public_url;
use backend::Backend;
use format::Format;
use options::{Query, unsupported};
use selector::Selector;
use status::Status;
use watch::Watch;
use write::{Verb, Write};

mod backend;
mod config;
mod discovery;
mod format;
mod json;
mod lease_object;
mod limits;
mod managed_fields;
mod options;
mod patch;
mod protobuf;
mod schema;
mod selector;
mod status;
mod table;
mod time;
mod validation;
mod watch;
mod write;

pub(crate) use backend::{Changes, Command};

/// The path prefix of the Lease API group.
const GROUP: &str = "/apis/coordination.k8s.io/v1";
const JSON: &str = "application/json";
const PROTOBUF: &str = "application/vnd.kubernetes.protobuf";
/// Keeps the `Warning` headers within the header size limits of clients.
const WARNINGS_MAX: usize = 10;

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
        let origin = public_url(call.env).unwrap_or_else(|| {
            client_origin(call.url, &|name| header(call.request, name).ok().flatten())
        });
        let url = format!("{origin}{}", request_target(call.url));
        return respond(ApiResponse::ok(config::kubeconfig(&url)), "application/yaml");
    }
    let body = read_body(call.request).await;
    let known = discovery::at(path).filter(|_| call.method == "GET");
    let response = match (known, body) {
        (_, Err(problem)) => Err(Status::from_problem(&problem)),
        (Some(text), Ok(_)) => {
            let kind = if text.starts_with('{') { JSON } else { "text/plain" };
            return respond(ApiResponse::ok(text), kind);
        }
        (None, Ok(body)) => match parse_target(path) {
            Some(target) => call.dispatch(&target, &body).await,
            None => Err(Status::no_such_path()),
        },
    };
    response.or_else(|status| {
        respond(ApiResponse::with_status(status.code, status.to_json().to_string()), JSON)
    })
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
        ["namespaces", namespace, "leases", name] if !name.is_empty() => {
            (Some(namespace), Some(name))
        }
        _ => return None,
    };
    Some(Target { namespace, name })
}

/// Formats a `Warning` header, which must be printable ASCII.
fn warning_header(message: &str) -> String {
    let printable = message.replace(|letter| !matches!(letter, ' '..='~'), "?");
    format!("299 - {:?}", format!("{printable:.200}"))
}

type Handled = Result<Response, Status>;

impl Call<'_> {
    async fn dispatch(&self, target: &Target<'_>, body: &[u8]) -> Handled {
        let query = Query::parse(self.query);
        let format = Format::negotiate(&self.header("accept")?, &query, self.method == "GET")?;
        let verb = match (self.method, target.namespace, target.name) {
            ("GET", namespace, None) => return self.list(namespace, &query, format).await,
            ("GET", Some(namespace), Some(name)) => {
                return self.get(namespace, name, &query, format).await;
            }
            ("POST", Some(_), None) => Verb::Create,
            ("PUT", Some(_), Some(_)) => Verb::Update,
            ("DELETE", Some(_), Some(_)) => Verb::Delete,
            ("PATCH", Some(_), Some(_)) => match &*self.content_type()? {
                "application/merge-patch+json" => Verb::MergePatch,
                "application/strategic-merge-patch+json" => Verb::StrategicPatch,
                "application/json-patch+json" => Verb::JsonPatch,
                "application/apply-patch+yaml" => Verb::Apply,
                _ => return Err(Status::unknown_patch()),
            },
            _ => return Err(Status::wrong_method()),
        };
        self.write(verb, target, body).await
    }

    async fn get(&self, namespace: &str, name: &str, query: &Query, format: Format) -> Handled {
        if let Some(oldest) = query.number("resourceVersion")? {
            // Only a list returns the server's version.
            self.leases(Some(namespace), oldest).await?;
        }
        let get = GetLease { namespace: namespace.to_owned(), name: name.to_owned() };
        match self.backend()?.read(ObjectRequest::GetLease(get)).await? {
            ApiserverReply::Found { lease } => {
                Ok(respond(ApiResponse::ok(format.one(&lease).to_string()), JSON)?)
            }
            ApiserverReply::Missing => Err(Status::not_found(name)),
            reply => Err(Status::unexpected(&reply)),
        }
    }

    async fn list(&self, namespace: Option<&str>, query: &Query, format: Format) -> Handled {
        let selector = Selector::from_query(self.query)?.in_namespace(namespace);
        let (since, limit) = (query.number("resourceVersion")?, query.number("limit")?);
        let is_watch = query.flag("watch") == Some(true);
        let is_exact = query.check_list_options(is_watch)?;
        if is_watch {
            let watch = Watch { backend: self.backend()?, selector, format, since };
            let lines = watch.start(query.number("timeoutSeconds")?).await?;
            let headers = respond(ApiResponse::ok(""), JSON)?.headers().clone();
            // Compression would buffer the events.
            headers.set("content-encoding", "identity")?;
            // A HEAD response has no body, so polling would only use quota.
            if self.request.method() == "HEAD" {
                return Ok(Response::empty()?.with_headers(headers));
            }
            return Ok(
                Response::from_stream(lines.map(Ok::<_, worker::Error>))?.with_headers(headers)
            );
        }
        let since = since.unwrap_or(0);
        let (version, mut leases) = self.leases(namespace, since).await?;
        if is_exact && since != version {
            return Err(Status::expired(since, version));
        }
        leases.retain(|lease| selector.selects(lease));
        if let Some(limit) = limit.filter(|limit| *limit < leases.len() as u64) {
            let advice = "a lab does not paginate; raise or remove the limit";
            return Err(unsupported("limit", &limit.to_string(), advice));
        }
        Ok(respond(ApiResponse::ok(format.list(version, &leases).to_string()), JSON)?)
    }

    /// The current version and Leases. Fails if the server has not reached version `oldest`.
    async fn leases(
        &self,
        namespace: Option<&str>,
        oldest: u64,
    ) -> Result<(u64, Vec<Lease>), Status> {
        let namespace = namespace.map(ToOwned::to_owned);
        match self.backend()?.read(ObjectRequest::ListLeases(ListLeases { namespace })).await? {
            ApiserverReply::Listed { version, leases } if version >= oldest => {
                Ok((version, leases))
            }
            ApiserverReply::Listed { version, .. } => Err(Status::expired(oldest, version)),
            reply => Err(Status::unexpected(&reply)),
        }
    }

    async fn write(&self, verb: Verb, target: &Target<'_>, body: &[u8]) -> Handled {
        let client = self.header("user-agent")?.split('/').next().unwrap_or_default().to_owned();
        // A delete has no holder identity, so attribute it to the user agent.
        let from = Label::short_for(&client).filter(|_| verb == Verb::Delete).map(String::from);
        let write = Write {
            verb,
            namespace: target.namespace.unwrap_or_default().to_owned(),
            name: target.name.unwrap_or_default().to_owned(),
            query: self.query.to_owned(),
            client,
            body: self.json_text(verb, body)?,
        };
        let outcome = self.backend()?.write(write, from).await?;
        let response = respond(ApiResponse::with_status(outcome.code, outcome.body), JSON)?;
        for warning in outcome.warnings.iter().take(WARNINGS_MAX) {
            response.headers().append("warning", &warning_header(warning))?;
        }
        Ok(response)
    }

    /// Converts a JSON or protobuf body to JSON text.
    fn json_text(&self, verb: Verb, body: &[u8]) -> Result<String, Status> {
        match (verb, &*self.content_type()?) {
            (Verb::Delete, _) if body.is_empty() => Ok(String::new()),
            (Verb::Delete, PROTOBUF) => Ok(protobuf::delete_options(body)?.to_string()),
            (_, PROTOBUF) => Ok(protobuf::lease(body)?.to_string()),
            (Verb::Apply, _) if !body.trim_ascii_start().starts_with(b"{") => Err(Status::yaml()),
            (_, kind) if self.method == "PATCH" || matches!(kind, "" | JSON) => {
                String::from_utf8(body.to_vec())
                    .map_err(|_| Status::bad_request("invalid JSON: encode the body as UTF-8"))
            }
            _ => Err(Status::unknown_type()),
        }
    }

    fn backend(&self) -> Result<Backend, Status> {
        let trace = Some(self.header("fencepost-trace")?).filter(|trace| !trace.is_empty());
        Ok(Backend { env: self.env.clone(), lab: self.lab.to_owned(), trace })
    }

    fn header(&self, name: &str) -> Result<String, Status> {
        let value = header(self.request, name).map_err(|problem| Status::from_problem(&problem))?;
        Ok(value.unwrap_or_default())
    }

    fn content_type(&self) -> Result<String, Status> {
        Ok(media_type(&self.header("content-type")?))
    }
}
