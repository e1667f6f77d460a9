//! Internal calls to a room.

use crate::http::request::ApiRequest;
use crate::http::response::ApiResponse;
use crate::rpc::internal::{self, RpcResult};

#[derive(Debug)]
pub(crate) enum RoomCall {
    /// Creates the room, with the key that identifies its hosts.
    Open { key: String },
}

#[derive(Debug)]
pub(crate) enum RoomReply {
    Opened,
    /// A room with this code already exists.
    CodeTaken,
}

impl RoomCall {
    pub(crate) fn encode(&self) -> ApiRequest {
        match self {
            Self::Open { key } => internal::request("open", key),
        }
    }

    /// Returns `None` for any other request.
    pub(crate) fn decode(request: &ApiRequest) -> Option<Self> {
        match internal::target(request)? {
            ("open", "") => Some(Self::Open { key: request.body.clone() }),
            _ => None,
        }
    }

    pub(crate) fn decode_reply(&self, response: ApiResponse) -> RpcResult<RoomReply> {
        match (self, response.status) {
            (Self::Open { .. }, 201) => Ok(RoomReply::Opened),
            (Self::Open { .. }, 409) => Ok(RoomReply::CodeTaken),
            _ => Err(response.into()),
        }
    }
}

impl RoomReply {
    pub(crate) fn encode(self) -> ApiResponse {
        match self {
            Self::Opened => ApiResponse::with_status(201, ""),
            Self::CodeTaken => ApiResponse::with_status(409, ""),
        }
    }
}
