//! Internal calls to a room.

use crate::http::request::ApiRequest;
use crate::http::response::ApiResponse;
use crate::rpc::internal::{self, RpcResult};
use protocol::api::Deleted;

#[derive(Debug)]
pub(crate) enum RoomCall {
    /// Creates the room, with the key that identifies its hosts.
    Open { key: String },
    /// Asks whether the room's code lets an attendee create a lab.
    AdmitAttendee,
    /// Asks for a lab beyond the daily budget, with the secret of the presenter's session.
    AllowLab { secret: String },
    /// Deletes the room, if this is its key. The gateway relays the response.
    Delete { key: String },
}

#[derive(Debug)]
pub(crate) enum RoomReply {
    Opened,
    /// A room with this code already exists.
    CodeTaken,
    LabAllowed,
    LabDenied,
    Deleted,
}

impl RoomCall {
    pub(crate) fn encode(&self) -> ApiRequest {
        match self {
            Self::Open { key } => internal::request("open", key),
            Self::AllowLab { secret } => internal::request("allow-lab", secret),
            Self::AdmitAttendee => internal::request("admit-attendee", ""),
            Self::Delete { key } => internal::request("delete", key),
        }
    }

    /// Returns `None` for any other request.
    pub(crate) fn decode(request: &ApiRequest) -> Option<Self> {
        match internal::target(request)? {
            ("open", "") => Some(Self::Open { key: request.body.clone() }),
            ("allow-lab", "") => Some(Self::AllowLab { secret: request.body.clone() }),
            ("admit-attendee", "") => Some(Self::AdmitAttendee),
            ("delete", "") => Some(Self::Delete { key: request.body.clone() }),
            _ => None,
        }
    }

    pub(crate) fn decode_reply(&self, response: ApiResponse) -> RpcResult<RoomReply> {
        match (self, response.status) {
            (Self::Open { .. }, 201) => Ok(RoomReply::Opened),
            (Self::Open { .. }, 409) => Ok(RoomReply::CodeTaken),
            (Self::AllowLab { .. } | Self::AdmitAttendee, 201) => Ok(RoomReply::LabAllowed),
            (Self::AllowLab { .. } | Self::AdmitAttendee, 403 | 404) => Ok(RoomReply::LabDenied),
            _ => Err(response.into()),
        }
    }
}

impl RoomReply {
    pub(crate) fn encode(self) -> ApiResponse {
        match self {
            Self::Opened | Self::LabAllowed => ApiResponse::with_status(201, ""),
            Self::CodeTaken => ApiResponse::with_status(409, ""),
            Self::LabDenied => ApiResponse::with_status(403, ""),
            Self::Deleted => ApiResponse::json(&Deleted::default()),
        }
    }
}
