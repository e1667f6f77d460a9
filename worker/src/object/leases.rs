//! The `ApiServer` object's side of the Kubernetes Lease API: writes and watch polls.

use std::rc::Rc;

use protocol::apiserver::{self, ApiServer, ApiserverReply, Lease, ListLeases, tombstone_key};
use protocol::host::Envelope;
use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::machine::Machine as _;
use protocol::object::{ObjectType as _, Reply, Request};
use serde::Deserialize;

use crate::http::client_trace::parse_envelope;
use crate::http::request::ApiRequest;
use crate::http::response::ApiResponse;
use crate::kubernetes::{Changes, Command};
use crate::object::instance::MachineObject;
use crate::problem::Problem;
use crate::rpc::lab::Origin;
use crate::runtime::clock::now_ms;
use crate::storage::sql::{has_table, integer, select};

/// A watch that has missed more deletions than this must list again.
const TOMBSTONES_MAX: usize = apiserver::LEASES_MAX;

impl MachineObject<ApiServer> {
    pub(super) async fn handle_kubernetes(
        self: &Rc<Self>,
        lab: &str,
        incoming: &ApiRequest,
    ) -> Result<ApiResponse, Problem> {
        let command = serde_json::from_str(&incoming.body)?;
        let name = Name::try_from(apiserver::NAME).expect("the constant is a valid name");
        self.load_or_create(lab, &NodeId::Object(ObjectKind::Apiserver, name), Origin::Client)
            .await?;
        self.mark_active()?;
        self.with_running(|stored| stored.check_lab_limits())?;
        let admit = async |request: &Request| {
            let (trace, from) = (incoming.trace.as_deref(), incoming.from.as_deref());
            let mut envelope = parse_envelope(trace, from, request)?;
            if trace.is_none() {
                self.identify_caller(lab, request, &mut envelope).await?;
            }
            self.inject_delay(&envelope, request.operation().as_str()).await?;
            Ok::<_, Problem>(envelope)
        };
        let reply = match command {
            Command::Write(write) => {
                let plan = || {
                    self.with_stored(|stored| {
                        Ok(write.plan(stored.host.machine(), stored.host.clock_ms(now_ms())))
                    })
                };
                let envelope = admit(&plan()?.request).await?;
                // Plan again, because the Lease can change during an injected delay.
                let plan = plan()?;
                let reply = self.run(&plan.request, &envelope).await?;
                serde_json::to_string(&plan.finish(reply))
            }
            Command::Changes(since) => {
                // A poll is subject to the same faults and quotas as a list.
                let list = Request::ListLeases(ListLeases::default());
                self.run(&list, &admit(&list).await?).await?;
                serde_json::to_string(&self.changes(since)?)
            }
        };
        Ok(ApiResponse::ok(reply?))
    }

    async fn run(
        self: &Rc<Self>,
        request: &Request,
        envelope: &Envelope,
    ) -> Result<ApiserverReply, Problem> {
        let input = ApiServer::input(request.clone()).ok_or(Problem::UnknownRoute)?;
        match self.execute(request, envelope, input, request.response_timeout_ms()).await? {
            Reply::Apiserver(reply) => Ok(reply),
            _ => Err(Problem::Internal("a reply from another kind of object".to_owned())),
        }
    }

    fn changes(&self, since: Option<u64>) -> Result<Changes, Problem> {
        self.with_running(|stored| {
            let record = stored.host.machine().record();
            let leases = record.leases.iter().filter(|lease| lease.version > since.unwrap_or(0));
            let deleted = match since {
                Some(since) if since < record.version => self.tombstones(since)?,
                _ => Vec::new(),
            };
            Ok(Changes {
                version: record.version,
                leases: leases.cloned().collect(),
                deleted: (deleted.len() <= TOMBSTONES_MAX).then_some(deleted),
            })
        })
    }

    /// Reads the state machine's archive, up to one entry more than the limit.
    fn tombstones(&self, since: u64) -> Result<Vec<(u64, Lease)>, Problem> {
        #[derive(Deserialize)]
        struct Row {
            entry: String,
        }
        if !has_table(&self.state, "known_ids")? {
            return Ok(Vec::new());
        }
        let query = "SELECT entry FROM known_ids WHERE key > ? ORDER BY key LIMIT ?";
        let values = vec![tombstone_key(since).into(), integer(TOMBSTONES_MAX as u64 + 1)];
        let rows: Vec<Row> = select(&self.state, query, values)?;
        rows.iter().map(|row| Ok(serde_json::from_str(&row.entry)?)).collect()
    }
}
