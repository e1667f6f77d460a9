//! Internal calls to a state machine's Durable Object, from its lab and from other objects.

use protocol::host::Arrival;
use protocol::ids::{FencingToken, Label, Name, NodeId};
use protocol::trace::DeliveryMode;
use serde::{Deserialize, Serialize};
use worker::Env;

use crate::http::request::ApiRequest;
use crate::http::response::ApiResponse;
use crate::problem::Problem;
use crate::rpc::internal::{self, RpcError, RpcResult, json_response};
use crate::rpc::report::{ObjectReport, RawEvent};
use crate::runtime::bindings::{binding, object_name};
use crate::runtime::call_error::CallError;

#[derive(Debug)]
pub(crate) enum ObjectCall {
    /// Deletes all of the object's data.
    Delete,
    /// Sets the object's alarm again after its lab was dormant.
    Wake,
    /// Checks whether the object has finished its work.
    IsFinished,
    /// Delivers a protocol message, such as PREPARE.
    Deliver(Box<Packet>),
    /// Switches between automatic and manual message delivery.
    SetDelivery(DeliveryMode),
    /// Looks up a fencing token's holder. `lease` selects one of an API server's Leases.
    LookUpGrant { token: FencingToken, lease: Option<Name> },
}

#[derive(Debug)]
pub(crate) enum ObjectReply {
    Done,
    Finished(bool),
    Delivered(Receipt),
    DeliverySet(ObjectReport),
    Grant(GrantInfo),
}

/// A protocol message with its destination and piggybacked events.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Packet {
    pub(crate) lab: String,
    pub(crate) to: NodeId,
    pub(crate) arrival: Arrival,
    /// The recipient may piggyback its replies on the [`Receipt`].
    #[serde(rename = "takes_answers")]
    pub(crate) accepts_replies: bool,
    /// The sender's events that the lab has not acknowledged.
    #[serde(default)]
    pub(crate) events: Option<Vec<RawEvent>>,
    /// The sender's unreported request count, which would otherwise need a report of its own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) requests: Option<u64>,
    /// The lab has the recipient's events up to this `local_seq`, so the recipient can drop them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) logged_seq: Option<u64>,
}

/// The recipient's confirmation of a [`Packet`].
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Receipt {
    /// Piggybacked protocol messages, such as a vote.
    #[serde(rename = "answers")]
    pub(crate) replies: Vec<Arrival>,
    /// The recipient's events, for the sender to report.
    #[serde(default, rename = "told")]
    pub(crate) report: ObjectReport,
    /// The lab has acknowledged all events in the packet.
    #[serde(default, rename = "lab_knows")]
    pub(crate) is_reported: bool,
}

/// What a lease authority knows about a fencing token.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct GrantInfo {
    /// The token's holder, if the record still has it.
    pub(crate) holder: Option<Label>,
    /// Whether the token was ever granted.
    pub(crate) is_known: bool,
}

impl ObjectCall {
    /// Sends the call to the object `to` in `lab`, with retries.
    pub(crate) async fn send(&self, env: &Env, lab: &str, to: &NodeId) -> RpcResult<ObjectReply> {
        let NodeId::Object(kind, name) = to else {
            return Err(RpcError::Transport(CallError::Failed));
        };
        let name = object_name(lab, *kind, name.as_str());
        self.decode_reply(internal::call(env, binding(*kind), &name, &self.encode()?).await?)
    }

    pub(super) fn encode(&self) -> serde_json::Result<ApiRequest> {
        Ok(match self {
            Self::Delete => internal::request("forget", ""),
            Self::Wake => internal::request("wake", ""),
            Self::IsFinished => internal::request("over", ""),
            Self::Deliver(packet) => internal::request("deliver", &serde_json::to_string(packet)?),
            Self::SetDelivery(DeliveryMode::Auto) => internal::request("delivery/auto", ""),
            Self::SetDelivery(DeliveryMode::Manual) => internal::request("delivery/manual", ""),
            Self::LookUpGrant { token, lease: None } => {
                internal::request(&format!("grant/{token}"), "")
            }
            Self::LookUpGrant { token, lease: Some(lease) } => {
                internal::request(&format!("grant/{token}/{lease}"), "")
            }
        })
    }

    /// Returns `None` for a public request.
    pub(crate) fn decode(request: &ApiRequest) -> Result<Option<Self>, Problem> {
        let Some((path, _)) = internal::target(request) else { return Ok(None) };
        let segments: Vec<&str> = path.split('/').collect();
        Ok(Some(match segments[..] {
            ["forget"] => Self::Delete,
            ["wake"] => Self::Wake,
            ["over"] => Self::IsFinished,
            ["deliver"] => Self::Deliver(serde_json::from_str(&request.body)?),
            ["delivery", "manual"] => Self::SetDelivery(DeliveryMode::Manual),
            ["delivery", _] => Self::SetDelivery(DeliveryMode::Auto),
            ["grant", token] => Self::decode_grant(token, None).ok_or(Problem::UnknownRoute)?,
            ["grant", token, lease] => {
                Self::decode_grant(token, Some(lease)).ok_or(Problem::UnknownRoute)?
            }
            _ => return Err(Problem::UnknownRoute),
        }))
    }

    fn decode_grant(token: &str, lease: Option<&str>) -> Option<Self> {
        let token = FencingToken::try_from(token.parse::<u64>().ok()?).ok()?;
        Some(Self::LookUpGrant { token, lease: lease.map(Name::try_from).transpose().ok()? })
    }

    pub(super) fn decode_reply(&self, response: ApiResponse) -> RpcResult<ObjectReply> {
        let body = &response.body;
        Ok(match (self, response.status) {
            (Self::Delete | Self::Wake, 200) => ObjectReply::Done,
            (Self::IsFinished, 200) => ObjectReply::Finished(true),
            (Self::IsFinished, 409) => ObjectReply::Finished(false),
            (Self::Deliver(_), 200) => ObjectReply::Delivered(serde_json::from_str(body)?),
            (Self::SetDelivery(_), 200) => ObjectReply::DeliverySet(serde_json::from_str(body)?),
            (Self::LookUpGrant { .. }, 200) => ObjectReply::Grant(serde_json::from_str(body)?),
            _ => return Err(response.into()),
        })
    }
}

impl ObjectReply {
    pub(crate) fn encode(self) -> Result<ApiResponse, Problem> {
        match self {
            Self::Done | Self::Finished(true) => Ok(ApiResponse::ok("{}")),
            Self::Finished(false) => Ok(ApiResponse::with_status(409, "{}")),
            Self::Delivered(receipt) => json_response(&receipt),
            Self::DeliverySet(report) => json_response(&report),
            Self::Grant(grant) => json_response(&grant),
        }
    }
}
