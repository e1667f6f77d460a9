//! The exported Durable Object classes. Each one delegates to `object`, `lab` or `room`.
//!
//! Requests arrive through one RPC method. `fetch` only handles WebSocket upgrades.

use std::rc::Rc;

use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;
use worker::{
    DurableObject, Env, Error, Request, Response, Result, State, WebSocket,
    WebSocketIncomingMessage, durable_object,
};

use crate::http::request::ApiRequest;
use crate::http::response::{ApiResponse, respond};
use crate::lab::LabObject;
use crate::object::MachineObject;
use crate::problem::Problem;
use crate::room::RoomObject;
use crate::rpc::transport::encode_response;

/// Gives a class the RPC method that `rpc/transport.rs` calls.
macro_rules! rpc_method {
    ($name:ident, $object:ident) => {
        #[wasm_bindgen(js_sys = ::worker::js_sys)]
        impl $name {
            /// Handles a request from the gateway or another object. The name `ask` is part of the
            /// wire format.
            pub async fn ask(
                &self,
                method: String,
                path: String,
                trace: Option<String>,
                from: Option<String>,
                body: String,
            ) -> JsValue {
                let request = ApiRequest { method, path, trace, from, body };
                let result = self.$object.clone().handle(request).await;
                let response = result.unwrap_or_else(|problem| ApiResponse::from_problem(&problem));
                encode_response(response)
            }
        }
    };
}

/// Defines the class that hosts a state machine.
macro_rules! object {
    ($(#[$doc:meta])* $name:ident, $machine:ty) => {
        $(#[$doc])*
        #[durable_object(alarm)]
        pub struct $name {
            object: Rc<MachineObject<$machine>>,
        }

        impl DurableObject for $name {
            fn new(state: State, env: Env) -> Self {
                Self { object: Rc::new(MachineObject::new(state, env)) }
            }

            async fn fetch(&self, _request: Request) -> Result<Response> {
                respond(Err(Problem::UnknownRoute))
            }

            async fn alarm(&self) -> Result<Response> {
                Rc::clone(&self.object).alarm().await
            }
        }

        rpc_method!($name, object);
    };
}

object!(
    /// Grants one lease and issues its fencing tokens.
    LeaseAuthority,
    protocol::lease::LeaseAuthority
);
object!(
    /// Stores values and checks the fencing token of each write.
    FencedResource,
    protocol::fence::FencedResource
);
object!(
    /// The single writer of one shard.
    ShardCoordinator,
    protocol::shard::ShardCoordinator
);
object!(
    /// A 2PC participant. Holds money, and reserves it while a transaction is in doubt.
    Account,
    protocol::transaction::account::Account
);
object!(
    /// Coordinates one transaction.
    TxnCoordinator,
    protocol::transaction::coordinator::TxnCoordinator
);
object!(
    /// One of the independent lock servers in a Redlock quorum.
    LockServer,
    protocol::server::LockServer
);
object!(
    /// A Paxos Commit acceptor, which stores participants' votes.
    Acceptor,
    protocol::transaction::acceptor::Acceptor
);
object!(
    /// Stores the Kubernetes Leases that candidates use for leader election.
    ApiServer,
    protocol::apiserver::ApiServer
);
object!(
    /// Plays a third party's API, such as a payment processor.
    Provider,
    protocol::provider::Provider
);

object!(
    /// Plays PostgreSQL, for a model.
    Database,
    protocol::database::Database
);

object!(
    /// Plays Redis, for a model. `Cache` is the name of a global.
    KeyValueCache,
    protocol::cache::Cache
);

/// The event log and registry of one isolated set of objects.
#[durable_object]
pub struct Lab {
    lab: Rc<LabObject>,
}

rpc_method!(Lab, lab);

impl DurableObject for Lab {
    fn new(state: State, env: Env) -> Self {
        Self { lab: Rc::new(LabObject::new(state, env)) }
    }

    async fn fetch(&self, request: Request) -> Result<Response> {
        self.lab.fetch(request).await
    }

    async fn alarm(&self) -> Result<Response> {
        self.lab.alarm().await
    }

    async fn websocket_message(
        &self,
        socket: WebSocket,
        _message: WebSocketIncomingMessage,
    ) -> Result<()> {
        self.lab.socket_message(&socket);
        Ok(())
    }

    async fn websocket_close(
        &self,
        socket: WebSocket,
        code: usize,
        _reason: String,
        _was_clean: bool,
    ) -> Result<()> {
        self.lab.socket_closed(&socket, code);
        Ok(())
    }

    async fn websocket_error(&self, socket: WebSocket, _error: Error) -> Result<()> {
        self.lab.socket_closed(&socket, 1000);
        Ok(())
    }
}

/// A workshop room.
#[durable_object]
pub struct Room {
    room: Rc<RoomObject>,
}

rpc_method!(Room, room);

impl DurableObject for Room {
    fn new(state: State, env: Env) -> Self {
        Self { room: Rc::new(RoomObject::new(state, env)) }
    }

    async fn fetch(&self, request: Request) -> Result<Response> {
        self.room.fetch(request).await
    }

    async fn alarm(&self) -> Result<Response> {
        self.room.alarm().await
    }

    async fn websocket_message(
        &self,
        socket: WebSocket,
        message: WebSocketIncomingMessage,
    ) -> Result<()> {
        let text = match &message {
            WebSocketIncomingMessage::String(text) => Some(text.as_str()),
            WebSocketIncomingMessage::Binary(_) => None,
        };
        self.room.socket_message(&socket, text);
        Ok(())
    }

    async fn websocket_close(
        &self,
        socket: WebSocket,
        _code: usize,
        _reason: String,
        _was_clean: bool,
    ) -> Result<()> {
        self.room.socket_closed(&socket);
        Ok(())
    }

    async fn websocket_error(&self, socket: WebSocket, _error: Error) -> Result<()> {
        self.room.socket_closed(&socket);
        Ok(())
    }
}
