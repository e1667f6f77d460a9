//! Internal calls to a lab, from the gateway and from the lab's objects.

use protocol::ids::NodeId;
use protocol::rules::Preset;
use protocol::trace::DeliveryMode;
use serde::{Deserialize, Serialize};
use worker::Env;

use crate::http::request::ApiRequest;
use crate::http::response::ApiResponse;
use crate::http::routes::query_number;
use crate::problem::Problem;
use crate::rpc::internal::{self, RpcError, RpcResult, json_response};
use crate::rpc::report::{LabStatus, ObjectReport};
use crate::runtime::bindings::LABS;
use crate::runtime::call_error::CallError;
use crate::storage::usage::Audience;

#[derive(Debug)]
pub(crate) enum LabCall {
    /// Creates the lab. `options` is the client's JSON body, not yet validated. This call is not
    /// idempotent, so the gateway sends it once and relays the response.
    Create { lab: String, audience: Audience, options: String },
    /// Asks the lab to admit a new object.
    Register { node: NodeId, origin: Origin },
    /// Asks whether `Register` would admit this new object. It changes nothing and is not metered,
    /// because only a local server sends it.
    CanRegister(NodeId),
    /// Reports an object's events and usage.
    Report(ObjectReport),
    /// Checks that the lab exists, and has it count a request to an object that does not.
    Exists,
}

/// What is creating an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// A client's request, which is new work.
    Client,
    /// A message from another object. Its transaction was already admitted and must be able to end.
    Message,
}

#[derive(Clone, Debug)]
pub(crate) enum LabReply {
    /// The JSON body for the client.
    Created(String),
    Registered(Registration),
    /// The lab cannot admit another object. The text names the limit for the client.
    Full(String),
    /// The lab admits no new work until this time, in Unix milliseconds.
    RateLimited {
        until_ms: u64,
    },
    Acknowledged(LabStatus),
    Exists,
    /// The lab does not exist, so its objects must delete themselves. No other reply uses this
    /// status (410): the 404 from a release that does not know a call must not delete data.
    Gone,
}

/// The lab's settings for a new object.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Registration {
    pub(crate) tracing: bool,
    pub(crate) preset: Preset,
    #[serde(default)]
    pub(crate) delivery: DeliveryMode,
}

impl LabCall {
    /// Sends the call, with retries.
    pub(crate) async fn send(&self, env: &Env, lab: &str) -> RpcResult<LabReply> {
        self.decode_reply(internal::call(env, LABS, lab, &self.encode()?).await?)
    }

    pub(crate) fn encode(&self) -> serde_json::Result<ApiRequest> {
        Ok(match self {
            Self::Create { lab, audience, options } => {
                let guest = if *audience == Audience::Guests { "?guest=1" } else { "" };
                internal::request(&format!("create/{lab}{guest}"), options)
            }
            Self::Register { node, origin } => {
                let client = if *origin == Origin::Client { "&client=1" } else { "" };
                internal::request(&format!("register?node={node}{client}"), "")
            }
            Self::CanRegister(node) => internal::request(&format!("can-register?node={node}"), ""),
            Self::Report(report) => internal::request("report", &serde_json::to_string(report)?),
            Self::Exists => internal::request("exists", ""),
        })
    }

    /// Returns `None` for a public request.
    pub(crate) fn decode(request: &ApiRequest) -> Result<Option<Self>, Problem> {
        let Some((path, query)) = internal::target(request) else { return Ok(None) };
        let segments: Vec<&str> = path.split('/').collect();
        Ok(Some(match segments[..] {
            ["create", lab] => {
                let is_guest = query_number(query, "guest", 0, 0..=1)? == 1;
                let audience = if is_guest { Audience::Guests } else { Audience::Members };
                Self::Create { lab: lab.to_owned(), audience, options: request.body.clone() }
            }
            ["register"] => {
                let is_client = query_number(query, "client", 0, 0..=1)? == 1;
                let origin = if is_client { Origin::Client } else { Origin::Message };
                Self::Register { node: node_parameter(query)?, origin }
            }
            ["can-register"] => Self::CanRegister(node_parameter(query)?),
            ["report"] => Self::Report(serde_json::from_str(&request.body)?),
            ["exists"] => Self::Exists,
            _ => return Err(Problem::UnknownRoute),
        }))
    }

    pub(super) fn decode_reply(&self, response: ApiResponse) -> RpcResult<LabReply> {
        Ok(match (self, response.status) {
            (_, 410) => LabReply::Gone,
            (Self::Create { .. }, 201) => LabReply::Created(response.body),
            (Self::Register { .. }, 200) => {
                LabReply::Registered(serde_json::from_str(&response.body)?)
            }
            (_, 429) if response.body == Problem::SpendingLimit.to_json() => {
                return Err(RpcError::Transport(CallError::SpendingLimit));
            }
            // A limit of the lab is plain text. Any other 429 with a JSON body is the daily quota.
            (_, 429) if response.body.starts_with('{') => {
                return Err(RpcError::Transport(CallError::DailyQuota));
            }
            (Self::Register { .. } | Self::CanRegister(_), 429) => LabReply::Full(response.body),
            (Self::Register { .. } | Self::CanRegister(_) | Self::Exists, 423) => {
                LabReply::RateLimited { until_ms: serde_json::from_str(&response.body)? }
            }
            (Self::Report(_), 200) => LabReply::Acknowledged(serde_json::from_str(&response.body)?),
            (Self::Exists | Self::CanRegister(_), 200) => LabReply::Exists,
            _ => return Err(response.into()),
        })
    }
}

impl LabReply {
    /// Fails with the error that a client gets if the lab has turned its request away.
    pub(crate) fn admitted(self) -> Result<Self, Problem> {
        match self {
            Self::Gone => Err(Problem::UnknownLab),
            Self::Full(limit) => Err(Problem::Quota(limit)),
            Self::RateLimited { until_ms } => Err(Problem::RateLimited { until_ms }),
            reply => Ok(reply),
        }
    }

    pub(crate) fn encode(self) -> Result<ApiResponse, Problem> {
        Ok(match self {
            Self::Created(body) => ApiResponse::with_status(201, body),
            Self::Registered(registration) => json_response(&registration)?,
            Self::Full(limit) => ApiResponse::with_status(429, limit),
            Self::RateLimited { until_ms } => ApiResponse::with_status(423, until_ms.to_string()),
            Self::Acknowledged(status) => json_response(&status)?,
            Self::Exists => ApiResponse::ok("{}"),
            Self::Gone => ApiResponse::with_status(410, ""),
        })
    }
}

fn node_parameter(query: &str) -> Result<NodeId, Problem> {
    let node = query.split('&').find_map(|pair| pair.strip_prefix("node=")).unwrap_or_default();
    match NodeId::try_from(node.to_owned()) {
        Ok(node @ NodeId::Object(..)) => Ok(node),
        _ => Err(Problem::Internal(format!("{query} does not name an object"))),
    }
}
