//! The Worker: finds the object that a request is for, and nothing else.
//!
//! Reading order: [`front`] (HTTP from outside), [`routes`] (the API's paths), [`objects`] (the
//! Durable Objects), [`shell`] (what every object does with a request; in its folder, how a turn is
//! written, how the lab learns of it, and how messages get to other objects), [`lab`] (one learner's
//! world; in its folder, its log and its sockets), [`room`] (people who take a lesson together), [`kubernetes`] (a lab as electors know it),
//! [`problem`] (what is said when something is
//! wrong).
//!
//! What the `worker` crate cannot do is in JavaScript: `crash.js` ends an object, `entry.js` lets
//! objects call each other and answers whoever a panic has left waiting.
//!
//! Invariant: no panic can be reached from outside. One panic takes the memory of every
//! object in the process with it, so everything here answers with a `Result`, borrows
//! nothing across an `await`, and indexes nothing.

#[path = "http/response.rs"]
mod answer;
#[path = "runtime/awake.rs"]
mod awake;
#[path = "runtime/bindings.rs"]
mod bindings;
#[path = "http/body.rs"]
mod body;
#[path = "runtime/call_error.rs"]
mod call_error;
#[path = "rpc/transport.rs"]
mod calls;
#[path = "runtime/clock.rs"]
mod clock;
#[path = "runtime/crash.rs"]
mod crash;
#[path = "http/client_trace.rs"]
mod envelope;
#[path = "storage/external.rs"]
mod external_stores;
#[path = "gateway.rs"]
mod front;
#[path = "http/request.rs"]
mod incoming;
mod kubernetes;
mod lab;
#[path = "storage/migrate.rs"]
mod migrate;
#[path = "rpc/report.rs"]
mod object_report;
#[path = "classes.rs"]
mod objects;
mod problem;
#[path = "runtime/random.rs"]
mod random;
mod room;
#[path = "http/routes.rs"]
mod routes;
#[path = "object.rs"]
mod shell;
#[path = "storage/sql.rs"]
mod store;
#[path = "storage/usage.rs"]
mod usage;
#[path = "http/validation.rs"]
mod wording;
#[path = "runtime/fairness.rs"]
mod yield_now;

use worker::worker_sys::web_sys::{Request, Response};
use worker::{Context, Env, Result, event};

#[event(fetch)]
async fn fetch(request: Request, env: Env, context: Context) -> Result<Response> {
    yield_now::take(|idle| context.wait_until(idle)).await;
    front::serve(request, &env).await
}
