//! Errors as Kubernetes `Status` objects. Electors act on `code` and `reason`. Messages copy the
//! real API server's wherever it has the same error.

use protocol::apiserver::ApiserverReply;
use serde_json::{Value as Json, json};

use crate::http::response::ApiResponse;
use crate::problem::Problem;

/// A failure status.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Status {
    pub(super) code: u16,
    reason: &'static str,
    message: String,
}

impl From<worker::Error> for Status {
    fn from(error: worker::Error) -> Self {
        Self::from_problem(&error.into())
    }
}

impl Status {
    fn new(code: u16, reason: &'static str, message: impl Into<String>) -> Self {
        Self { code, reason, message: message.into() }
    }

    pub(super) fn not_found(name: &str) -> Self {
        Self::new(404, "NotFound", format!("leases.coordination.k8s.io \"{name}\" not found"))
    }

    pub(super) fn already_exists(name: &str) -> Self {
        let message = format!("leases.coordination.k8s.io \"{name}\" already exists");
        Self::new(409, "AlreadyExists", message)
    }

    pub(super) fn conflict(name: &str) -> Self {
        let message = format!(
            "Operation cannot be fulfilled on leases.coordination.k8s.io \"{name}\": the object has been \
             modified; please apply your changes to the latest version and try again"
        );
        Self::new(409, "Conflict", message)
    }

    pub(super) fn wrong_uid(name: &str, expected: &str, actual: &str) -> Self {
        let message = format!(
            "Operation cannot be fulfilled on leases.coordination.k8s.io \"{name}\": Precondition \
             failed: UID in precondition: {expected}, UID in object meta: {actual}"
        );
        Self::new(409, "Conflict", message)
    }

    pub(super) fn apply_conflict(manager: &str, field: &str) -> Self {
        Self::new(409, "Conflict", format!("Apply failed: conflict with {manager:?}: {field}"))
    }

    pub(super) fn expired(wanted: u64, current: u64) -> Self {
        let message = format!(
            "resource version {wanted} is not available (current: {current}): list the Leases again"
        );
        Self::new(410, "Expired", message)
    }

    pub(super) fn too_large(message: String) -> Self {
        Self::new(413, "RequestEntityTooLarge", message)
    }

    pub(super) fn not_acceptable() -> Self {
        Self::new(
            406,
            "NotAcceptable",
            "only the following media types are accepted: application/json",
        )
    }

    pub(super) fn version_needed(name: &str) -> Self {
        Self::invalid(
            name,
            "metadata.resourceVersion: Invalid value: 0: must be specified for an update",
        )
    }

    pub(super) fn invalid(name: &str, what: &str) -> Self {
        let message = format!("Lease.coordination.k8s.io \"{name}\" is invalid: {what}");
        Self::unprocessable(message)
    }

    pub(super) fn unprocessable(message: impl Into<String>) -> Self {
        Self::new(422, "Invalid", message)
    }

    pub(super) fn bad_json(error: serde_json::Error) -> Self {
        Self::bad_request(format!("the body cannot be decoded: {error}"))
    }

    pub(super) fn yaml() -> Self {
        let message = "a lab only accepts the JSON subset of YAML: send the Lease as a JSON object";
        Self::new(415, "UnsupportedMediaType", message)
    }

    pub(super) fn bad_request(message: impl Into<String>) -> Self {
        Self::new(400, "BadRequest", message)
    }

    pub(super) fn unknown_type() -> Self {
        let message = "the body of the request was in an unknown format - accepted media types include: \
                       application/json, application/vnd.kubernetes.protobuf";
        Self::new(415, "UnsupportedMediaType", message)
    }

    pub(super) fn unknown_patch() -> Self {
        let message = "unsupported patch type: use application/merge-patch+json, \
                       application/json-patch+json, application/apply-patch+yaml or \
                       application/strategic-merge-patch+json";
        Self::new(415, "UnsupportedMediaType", message)
    }

    pub(super) fn wrong_method() -> Self {
        let message = "the server does not allow this method on the requested resource";
        Self::new(405, "MethodNotAllowed", message)
    }

    pub(super) fn no_such_path() -> Self {
        let message = "the server could not find the requested resource: a lab only serves leases \
                       in coordination.k8s.io/v1";
        Self::new(404, "NotFound", message)
    }

    pub(super) fn unexpected(reply: &ApiserverReply) -> Self {
        match reply {
            ApiserverReply::Full { leases_max } => {
                let message = format!(
                    "the lab has reached its limit of {leases_max} leases: delete one, or create \
                     a new lab"
                );
                Self::new(403, "Forbidden", message)
            }
            _ => Self::from_problem(&Problem::Internal(format!("unexpected reply: {reply:?}"))),
        }
    }

    pub(super) fn from_problem(problem: &Problem) -> Self {
        Self::from_response(&ApiResponse::from_problem(problem))
    }

    /// Converts an `application/problem+json` response.
    pub(super) fn from_response(response: &ApiResponse) -> Self {
        let reason = match response.status {
            400 => "BadRequest",
            403 => "Forbidden",
            404 => "NotFound",
            405 => "MethodNotAllowed",
            409 => "Conflict",
            413 => "RequestEntityTooLarge",
            429 => "TooManyRequests",
            503 => "ServiceUnavailable",
            _ => "InternalError",
        };
        let problem: Json = serde_json::from_str(&response.body).unwrap_or_default();
        let detail = problem["detail"].as_str().unwrap_or("the request failed; retry it");
        Self::new(response.status, reason, detail)
    }

    pub(super) fn to_json(&self) -> Json {
        let Self { code, reason, message } = self;
        json!({
            "kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Failure",
            "message": message, "reason": reason, "code": code,
        })
    }

    pub(super) fn success() -> Json {
        json!({ "kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Success" })
    }
}
