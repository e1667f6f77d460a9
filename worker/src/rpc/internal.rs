//! What all internal calls share: their path prefix, their errors and their retry policy.

use protocol::host::Unavailable;
use serde::{Deserialize, Serialize};
use worker::{Env, console_warn};

use crate::http::request::ApiRequest;
use crate::http::response::ApiResponse;
use crate::http::routes::path_and_query;
use crate::problem::Problem;
use crate::rpc::transport::send_with_retry;
use crate::runtime::call_error::CallError;

/// The gateway forwards only paths under `/api/`, so clients cannot reach these.
const PREFIX: &str = "/internal/";

pub(crate) type RpcResult<T> = Result<T, RpcError>;

/// Why an internal call produced no reply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum RpcError {
    /// The recipient did not respond.
    Transport(CallError),
    /// The recipient reported an injected fault.
    Unavailable(Unavailable),
    /// Any other response, such as a 404 from a release that does not know the call.
    Unexpected { status: u16, body: String },
    /// The call or its reply could not be serialized or parsed.
    Codec(Problem),
}

impl From<ApiResponse> for RpcError {
    fn from(ApiResponse { status, body, .. }: ApiResponse) -> Self {
        #[derive(Deserialize)]
        struct Fault {
            reason: Unavailable,
        }
        match serde_json::from_str(&body) {
            Ok(Fault { reason }) if status == 503 => Self::Unavailable(reason),
            _ => Self::Unexpected { status, body },
        }
    }
}

/// The problem to report to a client whose request depended on the failed call.
impl From<RpcError> for Problem {
    fn from(error: RpcError) -> Self {
        let known = match &error {
            RpcError::Transport(error) => Self::from_call_error(*error),
            RpcError::Unexpected { body, .. } => {
                let problem: serde_json::Value = serde_json::from_str(body).unwrap_or_default();
                let causes = [
                    Self::StorageFull,
                    Self::StorageFailed,
                    Self::Interrupted,
                    Self::Overloaded,
                    Self::NewerFormat(problem["detail"].as_str().unwrap_or_default().to_owned()),
                ];
                causes.into_iter().find(|cause| cause.to_json() == *body)
            }
            RpcError::Unavailable(_) | RpcError::Codec(_) => None,
        };
        known.unwrap_or_else(|| Self::Internal(format!("an internal call failed: {error:?}")))
    }
}

impl From<serde_json::Error> for RpcError {
    fn from(error: serde_json::Error) -> Self {
        Self::Codec(error.into())
    }
}

pub(super) fn request(path: &str, body: &str) -> ApiRequest {
    ApiRequest::post(format!("{PREFIX}{path}"), body)
}

/// The path and query string of an internal call, or `None` for a public request.
pub(super) fn target(request: &ApiRequest) -> Option<(&str, &str)> {
    request.path.strip_prefix(PREFIX).map(path_and_query)
}

pub(super) fn json_response(body: &impl Serialize) -> Result<ApiResponse, Problem> {
    Ok(ApiResponse::ok(serde_json::to_string(body)?))
}

/// Sends a call from one Durable Object to another. These calls are all idempotent, so
/// transient errors are retried.
pub(super) async fn call(
    env: &Env,
    binding: &str,
    name: &str,
    request: &ApiRequest,
) -> RpcResult<ApiResponse> {
    send_with_retry(env, binding, name, request).await.map_err(|error| {
        // The name contains the lab's ID, and Cloudflare does not redact console messages.
        console_warn!("an object in {binding} did not respond to {}: {error}", request.path);
        RpcError::Transport(CallError::from(&error))
    })
}
