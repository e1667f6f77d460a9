//! The gateway's calls to a lab's `ApiServer` object.

use protocol::apiserver::{self, ApiserverReply, Lease};
use protocol::ids::ObjectKind;
use protocol::object::Request;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use worker::Env;

use super::status::Status;
use super::write::{Outcome, Write};
use crate::http::request::ApiRequest;
use crate::problem::Problem;
use crate::rpc::existence;
use crate::rpc::transport::send;
use crate::runtime::bindings::{binding, object_name};

/// A call that the native API has no operation for.
#[derive(Serialize, Deserialize)]
pub(crate) enum Command {
    /// Returns an [`Outcome`].
    Write(Write),
    /// Returns the [`Changes`] after a version, or all current Leases.
    Changes(Option<u64>),
}

#[derive(Serialize, Deserialize)]
pub(crate) struct Changes {
    /// The server's current version.
    pub(crate) version: u64,
    /// The created or updated Leases that still exist.
    pub(crate) leases: Vec<Lease>,
    /// Each deletion's version and Lease. `None` if there are too many to replay.
    pub(crate) deleted: Option<Vec<(u64, Lease)>>,
}

pub(super) struct Backend {
    pub(super) env: Env,
    pub(super) lab: String,
    /// The `fencepost-trace` header, which a fault proxy in front of the elector may add.
    pub(super) trace: Option<String>,
}

impl Backend {
    pub(super) async fn read(&self, request: Request) -> Result<ApiserverReply, Status> {
        if let Some(problem) = request.problem() {
            return Err(Status::bad_request(problem));
        }
        let path = format!("apiservers/{}/{}", apiserver::NAME, request.operation().as_str());
        parse(&self.send(&path, &serde_json::to_string(&request).unwrap_or_default(), None).await?)
    }

    /// `from` names the client in the event log.
    pub(super) async fn write(
        &self,
        write: Write,
        from: Option<String>,
    ) -> Result<Outcome, Status> {
        parse(&self.command(Command::Write(write), from).await?)
    }

    pub(super) async fn changes(&self, since: Option<u64>) -> Result<Changes, Status> {
        parse(&self.command(Command::Changes(since), None).await?)
    }

    async fn command(&self, command: Command, from: Option<String>) -> Result<String, Status> {
        self.send("kubernetes", &serde_json::to_string(&command).unwrap_or_default(), from).await
    }

    async fn send(&self, path: &str, body: &str, from: Option<String>) -> Result<String, Status> {
        let Self { env, lab, trace } = self;
        let exists = existence::check_objects(env, lab).await;
        exists.map_err(|problem| Status::from_problem(&problem))?;
        let request = ApiRequest::post(format!("/api/labs/{lab}/{path}"), body);
        let request = ApiRequest { trace: trace.clone(), from, ..request };
        let object = object_name(lab, ObjectKind::Apiserver, apiserver::NAME);
        let response = send(env, binding(ObjectKind::Apiserver), &object, &request).await;
        let response =
            response.map_err(|error| Status::from_problem(&Problem::from_failed_call(&error)))?;
        match response.status {
            200 => Ok(response.body),
            _ => Err(Status::from_response(&response)),
        }
    }
}

fn parse<T: DeserializeOwned>(reply: &str) -> Result<T, Status> {
    serde_json::from_str(reply).map_err(|bad| {
        Status::from_problem(&Problem::Internal(format!("invalid ApiServer reply: {bad}")))
    })
}
