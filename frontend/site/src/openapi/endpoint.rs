//! Builds one OpenAPI operation: its parameters, body, responses and curl example.

use protocol::ids::{MAX_SAFE_INTEGER, ObjectKind};
use serde_json::{Value as Json, json};

use super::constraints::{lease_name, name_pattern, reserved_names};
use super::reference;

pub(super) const KUBERNETES_ROOT: &str = "/api/labs/{lab}/kubernetes";
pub(super) const JSON: &str = "application/json";

pub(super) struct Endpoint {
    pub(super) method: String,
    pub(super) path: String,
    pub(super) id: String,
    /// The parts of the OpenAPI operation that the builder methods have set.
    operation: Json,
    query: Vec<Json>,
    errors: Vec<u16>,
    accepts_read_only_id: bool,
    example_path: String,
    example_flags: String,
}

impl Endpoint {
    /// `route` is a method and a path, such as `GET /api/health`.
    pub(super) fn new(route: &str, id: &str, summary: &str, description: &str) -> Self {
        let (method, path) = route.split_once(' ').expect("a method and a path");
        Self {
            method: method.to_lowercase(),
            path: path.to_owned(),
            id: id.to_owned(),
            operation: json!({ "operationId": id, "summary": summary, "description": description }),
            query: Vec::new(),
            errors: Vec::new(),
            accepts_read_only_id: false,
            example_path: path.replace("{lab}", "$LAB").replace("{code}", "$CODE"),
            example_flags: String::new(),
        }
    }

    pub(super) fn body(self, schema: Json, example: Json) -> Self {
        self.body_as(JSON, schema, Some(example))
    }

    /// Adds a media type for the request body. The curl command uses the first example.
    pub(super) fn body_as(mut self, media_type: &str, schema: Json, example: Option<Json>) -> Self {
        let body = &mut self.operation["requestBody"];
        body["required"] = json!(true);
        body["content"][media_type]["schema"] = schema;
        if let Some(example) = example {
            if self.example_flags.is_empty() {
                let data = example.to_string().replace('\'', "'\\''");
                self.example_flags = format!(" -H 'content-type: {media_type}' -d '{data}'");
            }
            body["content"][media_type]["example"] = example;
        }
        self
    }

    pub(super) fn body_required(mut self, is_required: bool) -> Self {
        self.operation["requestBody"]["required"] = json!(is_required);
        self
    }

    pub(super) fn returns(self, status: u16, schema: Json) -> Self {
        self.returns_as(status, JSON, schema)
    }

    pub(super) fn returns_as(mut self, status: u16, media_type: &str, schema: Json) -> Self {
        self.operation["responses"][status.to_string()] = response(status, media_type, &schema);
        self
    }

    /// Lists the variants of a shared response schema that this call returns, separated by spaces.
    /// The usual one comes first.
    pub(super) fn outcomes(mut self, outcomes: &str) -> Self {
        self.operation["x-outcomes"] = outcomes.split(' ').collect();
        self
    }

    /// Adds error statuses to those that follow from the path and the method.
    pub(super) fn errors(mut self, statuses: &[u16]) -> Self {
        self.errors.extend(statuses);
        self
    }

    /// A private deployment requires one of these security schemes. Others require none.
    pub(super) fn secured_by(mut self, schemes: &[&str]) -> Self {
        let options = schemes.iter().map(|&scheme| json!({ scheme: [] }));
        self.operation["security"] = options.chain([json!({})]).collect();
        self.errors(&[401, 429])
    }

    pub(super) fn requires_room_key(mut self) -> Self {
        self.operation["security"] = json!([{ "roomKey": [] }]);
        self.example_flags = r#" -H "fencepost-key-token: $KEY""#.to_owned();
        self.errors(&[403])
    }

    pub(super) fn websocket(mut self) -> Self {
        self.operation["responses"]["101"] = json!({ "description": meaning(101) });
        self.example_flags = " -N --http1.1 -H 'connection: upgrade' -H 'upgrade: websocket' \
            -H 'sec-websocket-version: 13' -H 'sec-websocket-key: ZmVuY2Vwb3N0IHNvY2tldA=='"
            .to_owned();
        self.errors(&[426])
    }

    pub(super) fn accepts_read_only_id(self) -> Self {
        Self { accepts_read_only_id: true, ..self }
    }

    pub(super) fn query(mut self, name: &str, schema: Json, description: &str) -> Self {
        self.query.push(json!({
            "name": name, "in": "query", "description": description, "schema": schema,
        }));
        self
    }

    /// Fills in a placeholder in the path of the curl example.
    pub(super) fn example(mut self, placeholder: &str, value: &str) -> Self {
        self.example_path = self.example_path.replace(placeholder, value);
        self
    }

    pub(super) fn to_json(&self, tag: &str) -> Json {
        let mut operation = self.operation.clone();
        operation["tags"] = json!([tag]);
        let names =
            self.path.split('/').filter_map(|part| part.strip_prefix('{')?.strip_suffix('}'));
        operation["parameters"] =
            names.map(|name| self.path_parameter(name)).chain(self.query.clone()).collect();
        for status in self.error_statuses() {
            let mut error = response(status, "application/problem+json", &reference("Problem"));
            if status == 429 {
                error["headers"]["Retry-After"] = json!({
                    "description": "The number of seconds to wait before retrying.",
                    "schema": { "type": "integer", "minimum": 1 },
                });
            }
            if self.is_kubernetes() {
                error["content"][JSON]["schema"] = reference("KubernetesStatus");
            }
            operation["responses"][status.to_string()] = error;
        }
        let method = match self.method.as_str() {
            "get" => String::new(),
            other => format!(" -X {}", other.to_uppercase()),
        };
        let curl = format!("curl -s{method} \"$HOST{}\"{}", self.example_path, self.example_flags);
        operation["x-codeSamples"] = json!([{ "lang": "Shell", "label": "curl", "source": curl }]);
        operation
    }

    fn is_kubernetes(&self) -> bool {
        self.path.starts_with(KUBERNETES_ROOT)
    }

    fn error_statuses(&self) -> Vec<u16> {
        let mut statuses = [&[400, 404, 405, 500], self.errors.as_slice()].concat();
        // Any call to a Durable Object can exceed a quota or be interrupted.
        if self.path.starts_with("/api/labs") || self.path.starts_with("/api/rooms") {
            statuses.extend([429, 503]);
        }
        if self.path.contains("{lab}") && !self.accepts_read_only_id {
            statuses.push(403);
        }
        if self.method != "get" {
            statuses.push(413);
        }
        statuses
    }

    fn path_parameter(&self, name: &str) -> Json {
        let text = |pattern: &str| json!({ "type": "string", "pattern": pattern });
        let schema = match name {
            "lab" if self.accepts_read_only_id => {
                text("^([0-9a-f]{32}|[a-z2-7]{26}|[0-9a-f]{64})$")
            }
            "lab" => text("^([0-9a-f]{32}|[a-z2-7]{26})$"),
            "code" => text("^[a-hjkmnp-z]{6}$"),
            "kind" => text(&format!("^({})$", ObjectKind::ALL.map(ObjectKind::as_str).join("|"))),
            "id" => json!({ "type": "integer", "minimum": 1, "maximum": MAX_SAFE_INTEGER }),
            _ if self.is_kubernetes() => lease_name(),
            _ => json!({ "type": "string", "pattern": name_pattern(), "not": reserved_names() }),
        };
        json!({ "name": name, "in": "path", "required": true, "schema": schema })
    }
}

fn response(status: u16, media_type: &str, schema: &Json) -> Json {
    json!({ "description": meaning(status), "content": { media_type: { "schema": schema } } })
}

fn meaning(status: u16) -> &'static str {
    match status {
        101 => "The connection is now a WebSocket.",
        200 => "The request was handled.",
        201 => "The resource was created.",
        400 => "The request is invalid.",
        401 => "The access code is missing or incorrect.",
        403 => "The lab ID is read-only, or the limit of Kubernetes Leases is reached.",
        404 => "The lab, room, object or path does not exist.",
        405 => "The path does not support this method.",
        406 => "The `accept` header does not allow JSON.",
        409 => "The Lease already exists, or the request conflicts with its current state.",
        410 => "The resource version is not available. List the Leases again.",
        413 => "The body is larger than 65,536 bytes.",
        415 => "The content type is not supported.",
        422 => "The Lease, the patch or an option failed validation.",
        426 => "The path requires a WebSocket upgrade.",
        429 => "The lab is full, or a rate limit, quota, budget or spending limit is reached.",
        500 => "An internal error or a misconfiguration. The request may have taken effect.",
        503 => "An injected fault or a platform error. Retry with the same idempotency key.",
        _ => unreachable!("status {status} has no description"),
    }
}
