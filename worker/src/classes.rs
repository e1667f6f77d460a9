//! The Durable Objects: a class for each kind.
//!
//! Each is asked by a call, `ask`. A lab's sockets come by HTTP, and so does what the release before
//! asks while this one spreads.

use std::rc::Rc;

use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;
use worker::{
    DurableObject, Env, Error, Request, Response, Result, State, WebSocket,
    WebSocketIncomingMessage, durable_object,
};

use crate::incoming::{Incoming, respond};
use crate::lab::LabObject;
use crate::room::RoomObject;
use crate::shell::Shell;

/// What others ask a class, by the name under which `calls.rs` knows it.
macro_rules! asked {
    ($name:ident, $object:ident) => {
        #[wasm_bindgen(js_sys = ::worker::js_sys)]
        impl $name {
            /// Answers a request that the entry or another object has read.
            pub async fn ask(
                &self,
                method: String,
                path: String,
                trace: Option<String>,
                from: Option<String>,
                body: String,
            ) -> JsValue {
                let request = Incoming { method, path, trace, from, body };
                let answer = self.$object.clone().answer(request).await;
                answer.unwrap_or_else(|problem| problem.answer()).say()
            }
        }
    };
}

/// A class around a machine.
macro_rules! object {
    ($(#[$doc:meta])* $name:ident, $machine:ty) => {
        $(#[$doc])*
        #[durable_object(alarm)]
        pub struct $name {
            shell: Rc<Shell<$machine>>,
        }

        impl DurableObject for $name {
            fn new(state: State, env: Env) -> Self {
                Self { shell: Rc::new(Shell::new(state, env)) }
            }

            async fn fetch(&self, request: Request) -> Result<Response> {
                respond(match Incoming::read_earlier(request).await {
                    Ok(request) => Rc::clone(&self.shell).answer(request).await,
                    Err(problem) => Err(problem),
                })
            }

            async fn alarm(&self) -> Result<Response> {
                Rc::clone(&self.shell).alarm().await
            }
        }

        asked!($name, shell);
    };
}

object!(
    /// Grants one lease and issues its fencing tokens.
    LeaseAuthority, protocol::lease::LeaseAuthority
);
object!(
    /// Stores values behind a fence.
    FencedResource, protocol::fence::FencedResource
);
object!(
    /// The single writer of one shard.
    ShardCoordinator, protocol::shard::ShardCoordinator
);
object!(
    /// Holds money, and reserves it while a transaction is in doubt.
    Account, protocol::transaction::account::Account
);
object!(
    /// Coordinates one transaction.
    TxnCoordinator, protocol::transaction::coordinator::TxnCoordinator
);
object!(
    /// Gives out a lock by itself, as one of several.
    LockServer, protocol::server::LockServer
);
object!(
    /// Keeps the votes of transactions, as one of several.
    Acceptor, protocol::transaction::acceptor::Acceptor
);

object!(
    /// Keeps the leases of a cluster, from which candidates elect a leader.
    ApiServer, protocol::apiserver::ApiServer
);

/// One learner's world: its log and its sockets.
#[durable_object]
pub struct Lab {
    lab: Rc<LabObject>,
}

asked!(Lab, lab);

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

/// People who take a lesson together.
#[durable_object]
pub struct Room {
    room: Rc<RoomObject>,
}

asked!(Room, room);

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
        self.room.heard(&socket, text);
        Ok(())
    }

    async fn websocket_close(
        &self,
        socket: WebSocket,
        _code: usize,
        _reason: String,
        _was_clean: bool,
    ) -> Result<()> {
        self.room.left(&socket);
        Ok(())
    }

    async fn websocket_error(&self, socket: WebSocket, _error: Error) -> Result<()> {
        self.room.left(&socket);
        Ok(())
    }
}
