//! Generates the OpenAPI 3.1 document for the HTTP API.
//!
//! Schemas are derived from the wire types, then tightened by `constraints`. Paths, descriptions
//! and examples are handwritten.

use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, SchemaGenerator};
use serde_json::{Map, Value as Json, json};

mod constraints;
mod controls;
mod endpoint;
mod kubernetes;
mod labs;
mod operations;
mod polling;
#[cfg(test)]
mod tests;

use endpoint::Endpoint;

const ABOUT: &str = "\
Leases, fencing tokens, shards and two-phase commit on Durable Objects, with fault injection. \
A readable reference is at `/docs/http-api`.

A *lab* is an isolated set of Durable Objects with one event log. Create one with \
`POST /api/labs`. Anyone who knows its ID can use it. The page `/labs/{lab}` shows your client's \
requests and flags likely mistakes.

To update a value safely: `acquire` the lease, `claim` the resource with the fencing token, `read`, \
`write` with a `write_id` and `if_version`, then `release`. After a timeout or a 503, retry with \
the same idempotency key. `duplicate` means that the write is already stored. After `fenced`, \
start over with new keys.

Protocol outcomes, including rejections, have status 200 and an `outcome` field. Invalid requests \
get a 400. In both cases, `detail` explains what to do next. Idempotency keys last as long as the \
lab. A lab is limited to 20,000 events and 800 objects, of which 64 can be active. Completed \
transactions are not active.

The `fencepost-from: host-1` header names your client in the log. To drop its messages, inject a \
fault at the object that it calls: `PUT …/faults`.

A client that logs its own events sends `fencepost-trace` instead: an ASCII JSON object with \
`request`, `from`, `lamport` and `events` (those not yet reported). Responses carry the object's \
Lamport timestamp in `fencepost-lamport`, and the log's last sequence number in `fencepost-seq`.";

/// The OpenAPI document.
pub fn document() -> Json {
    let settings = SchemaSettings::draft2020_12()
        .with(|settings| settings.definitions_path = "/components/schemas".into());
    let mut api = Api { generator: settings.into_generator(), sections: Vec::new() };
    // These schemas are referenced only by name.
    api.schema::<protocol::api::Problem>();
    api.schema::<protocol::fence::Guard>();
    api.schema::<protocol::fence::Store>();
    labs::labs(&mut api);
    operations::objects(&mut api);
    controls::controls(&mut api);
    controls::held_time(&mut api);
    controls::delivery(&mut api);
    kubernetes::endpoints(&mut api);
    labs::events(&mut api);
    labs::rooms(&mut api);
    polling::rooms(&mut api);
    labs::administration(&mut api);

    let mut schemas = api.generator.take_definitions(true);
    constraints::tighten(&mut schemas);
    add_details(&mut schemas);
    kubernetes::add_schemas(&mut schemas);

    let mut paths = json!({});
    let mut tags = Vec::new();
    for Section { name, description, endpoints } in &api.sections {
        for endpoint in endpoints {
            paths[&endpoint.path][&endpoint.method] = endpoint.to_json(name);
        }
        // JSON objects are unordered, so each tag lists its operations in reading order.
        let ids: Vec<_> = endpoints.iter().map(|endpoint| &endpoint.id).collect();
        tags.push(json!({ "name": name, "description": description, "x-operations": ids }));
    }
    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "Fencepost",
            "version": env!("CARGO_PKG_VERSION"),
            "description": ABOUT,
            "license": { "name": "MIT OR Apache-2.0", "identifier": "MIT OR Apache-2.0" },
        },
        "servers": [{ "url": "/" }],
        "tags": tags,
        "paths": paths,
        "components": { "schemas": schemas, "securitySchemes": security_schemes() },
    })
}

/// The document under construction.
struct Api {
    generator: SchemaGenerator,
    sections: Vec<Section>,
}

/// The endpoints that share an OpenAPI tag.
struct Section {
    name: &'static str,
    description: &'static str,
    endpoints: Vec<Endpoint>,
}

impl Api {
    /// Registers a type's schema and returns a reference to it.
    fn schema<T: JsonSchema>(&mut self) -> Json {
        self.generator.subschema_for::<T>().into()
    }

    fn section(&mut self, name: &'static str, description: &'static str, endpoints: Vec<Endpoint>) {
        self.sections.push(Section { name, description, endpoints });
    }
}

fn security_schemes() -> Json {
    let header = |name: &str, description: &str| {
        json!({
            "type": "apiKey", "in": "header", "name": name, "description": description,
        })
    };
    json!({
        "accessCode": header("fencepost-access-token", "The deployment's access code, if it has one."),
        "roomCode": header("fencepost-room-token", "The code of an open workshop room."),
        "roomKey": header("fencepost-key-token", "The key of a workshop room."),
    })
}

fn reference(name: &str) -> Json {
    json!({ "$ref": format!("#/components/schemas/{name}") })
}

/// Declares `detail`, which the Worker adds to the responses of the state machines.
fn add_details(schemas: &mut Map<String, Json>) {
    let detail = json!({
        "type": "string",
        "description": "Explains a rejection and the next step. Do not parse it.",
    });
    for machine in [
        "Lease",
        "Fence",
        "Shard",
        "Account",
        "Txn",
        "Server",
        "Acceptor",
        "Apiserver",
        "Provider",
        "Database",
        "Cache",
    ] {
        let variants = schemas[&format!("{machine}Reply")]["oneOf"].as_array_mut();
        for variant in variants.into_iter().flatten() {
            variant["properties"]["detail"] = detail.clone();
        }
    }
}
