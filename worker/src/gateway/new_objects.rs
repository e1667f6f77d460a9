//! Keeps a local server from opening an object that the request would not create.
//!
//! Opening one leaves a file, as [`existence`] explains. The object would reject the same requests
//! with the same errors, and on Cloudflare it does.

use protocol::ids::{Name, NodeId, ObjectKind};
use worker::Env;

use crate::http::body;
use crate::http::client_trace::parse_operation;
use crate::http::request::ApiRequest;
use crate::http::routes::{ObjectAction, check_new_name};
use crate::problem::Problem;
use crate::rpc::existence;
use crate::rpc::lab::{LabCall, LabReply};

pub(super) async fn check(
    env: &Env,
    lab: &str,
    (kind, name): (ObjectKind, &Name),
    action: ObjectAction,
    incoming: &ApiRequest,
) -> Result<(), Problem> {
    let node = NodeId::Object(kind, name.clone());
    if !existence::is_unopened(env, lab, &node).await? {
        return Ok(());
    }
    let parsed = match action {
        ObjectAction::Operation(operation) => parse_operation(operation, incoming).map(drop),
        ObjectAction::Control(word) => {
            incoming.json().and_then(|json| body::parse_control(kind, word, json)).map(drop)
        }
        ObjectAction::HoldTime => {
            incoming.json().and_then(|json| body::parse_hold_time(kind, json)).map(drop)
        }
        ObjectAction::Inspect
        | ObjectAction::Tables
        | ObjectAction::Outbox
        | ObjectAction::Message { .. } => {
            return Err(existence::missing_object(env, lab, &node).await);
        }
    };
    let problem = match parsed.and_then(|()| check_new_name(name)) {
        Err(problem) => problem,
        Ok(()) => match LabCall::CanRegister(node).send(env, lab).await.map(LabReply::admitted) {
            Ok(Err(problem)) => problem,
            // The object asks the lab too, and reports any failure.
            _ => return Ok(()),
        },
    };
    // The request counts toward the lab's limits, as it would if the object had rejected it.
    existence::count_rejection(env, lab).await.and(Err(problem))
}
