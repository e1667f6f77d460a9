//! The endpoints and schemas of the Kubernetes-compatible Lease API.

use protocol::apiserver::LEASE_NAME_LENGTH_MAX;
use serde_json::{Map, Value as Json, json};

use super::endpoint::{JSON, KUBERNETES_ROOT};
use super::{Api, Endpoint, reference};

const API_VERSION: &str = "coordination.k8s.io/v1";
const PROTOBUF: &str = "application/vnd.kubernetes.protobuf";

pub(super) fn endpoints(api: &mut Api) {
    api.section(
        "Kubernetes API",
        "A lab serves the Kubernetes Lease API for `kubectl` and leader election libraries. \
         These calls follow Kubernetes conventions: a rejection is a 4xx with a `Status` body.",
        leases(),
    );
    api.section(
        "Kubernetes discovery",
        "Kubernetes clients use these calls to find the Lease API.",
        discovery(),
    );
}

fn endpoint(method: &str, path: &str, id: &str, summary: &str, description: &str) -> Endpoint {
    Endpoint::new(
        &format!("{method} {KUBERNETES_ROOT}{path}"),
        &format!("kubernetes-{id}"),
        summary,
        description,
    )
    .example("{namespace}", "default")
    .example("{name}", "jobs")
}

fn leases() -> Vec<Endpoint> {
    let collection = format!("/apis/{API_VERSION}/namespaces/{{namespace}}/leases");
    let item = format!("{collection}/{{name}}");
    let lease = || reference("KubernetesLease");
    let create = json!({
        "apiVersion": API_VERSION, "kind": "Lease", "metadata": { "name": "jobs" },
        "spec": { "holderIdentity": "a", "leaseDurationSeconds": 15 },
    });
    let mut replace = create.clone();
    replace["metadata"]["resourceVersion"] = json!("1");
    replace["spec"]["holderIdentity"] = json!("b");
    let merge = json!({ "spec": { "leaseDurationSeconds": 30 } });
    let patch = json!([{ "op": "replace", "path": "/spec/holderIdentity", "value": "c" }]);
    vec![
        endpoint(
            "GET",
            "/config",
            "config",
            "Get a kubeconfig",
            "Returns a kubeconfig for this lab.",
        )
        .returns_as(200, "application/yaml", type_schema("string")),
        write(endpoint(
            "POST",
            &collection,
            "create",
            "Create a Lease",
            "Returns 409 if the Lease already exists.",
        ))
        .body(lease(), create.clone())
        .body_as(PROTOBUF, json!({}), None),
        endpoint(
            "GET",
            &item,
            "get",
            "Get a Lease",
            "Returns the Lease, or a `Table` if the `accept` header asks for one.",
        )
        .errors(&[406, 410])
        .returns(200, json!({ "anyOf": [lease(), reference("KubernetesTable")] })),
        write(endpoint(
            "PUT",
            &item,
            "replace",
            "Replace a Lease",
            "Updates the Lease with compare-and-swap. Returns 409 if `metadata.resourceVersion` \
             is stale. The name and namespace must match the path.",
        ))
        .body(lease(), replace)
        .body_as(PROTOBUF, json!({}), None)
        .returns(200, lease()),
        write(endpoint(
            "PATCH",
            &item,
            "patch",
            "Patch or apply a Lease",
            "The content type selects a merge patch, a JSON Patch or server-side apply. \
             Server-side apply requires `fieldManager`, and creates the Lease if it is missing.",
        ))
        .query(
            "force",
            type_schema("boolean"),
            "For server-side apply: take over fields that another manager owns.",
        )
        .body_as("application/merge-patch+json", type_schema("object"), Some(merge.clone()))
        .body_as("application/strategic-merge-patch+json", type_schema("object"), Some(merge))
        .body_as("application/json-patch+json", reference("JsonPatch"), Some(patch))
        .body_as("application/apply-patch+yaml", lease(), Some(create))
        .returns(200, lease()),
        list(endpoint(
            "GET",
            &collection,
            "list",
            "List or watch Leases",
            "Returns a `LeaseList` for one namespace. With `watch=true`, streams one JSON event \
             per line: `ADDED`, `MODIFIED` or `DELETED`.",
        )),
        list(endpoint(
            "GET",
            &format!("/apis/{API_VERSION}/leases"),
            "list-all",
            "List or watch all Leases",
            "Lists or watches the Leases in all namespaces.",
        )),
        mutation(endpoint(
            "DELETE",
            &item,
            "delete",
            "Delete a Lease",
            "Returns 409 if a precondition does not match.",
        ))
        .body(
            reference("KubernetesDeleteOptions"),
            json!({ "preconditions": { "resourceVersion": "3" } }),
        )
        .body_required(false)
        .returns(200, reference("KubernetesStatus")),
    ]
}

fn mutation(endpoint: Endpoint) -> Endpoint {
    let all = json!({ "type": "string", "enum": ["All"] });
    endpoint
        .query("dryRun", all, "Validate the request, but change nothing.")
        .errors(&[406, 409, 415, 422])
}

fn write(endpoint: Endpoint) -> Endpoint {
    let modes = json!({ "type": "string", "enum": ["Ignore", "Warn", "Strict"] });
    mutation(endpoint)
        .query("fieldValidation", modes, "How to handle unknown fields. The default is `Warn`.")
        .query(
            "fieldManager",
            type_schema("string"),
            "The name of the client that makes the change.",
        )
        .returns(201, reference("KubernetesLease"))
}

fn list(endpoint: Endpoint) -> Endpoint {
    let bodies = ["KubernetesLeaseList", "KubernetesTable", "KubernetesWatchEvent"].map(reference);
    let seconds = json!({ "type": "integer", "minimum": 0 });
    endpoint
        .query("labelSelector", type_schema("string"), "Filter by label, such as `app=jobs`.")
        .query(
            "fieldSelector",
            type_schema("string"),
            "Filter by field, such as `metadata.name=jobs`.",
        )
        .query("watch", type_schema("boolean"), "Stream changes instead of returning a list.")
        .query("resourceVersion", version(), "For a watch: start after this version.")
        .query(
            "timeoutSeconds",
            seconds,
            "For a watch: the longest time to stay open, capped at 30.",
        )
        .errors(&[406, 410, 422])
        .returns(200, json!({ "anyOf": bodies }))
}

fn discovery() -> Vec<Endpoint> {
    let group = format!("/apis/{API_VERSION}");
    let schema = format!("/openapi/v3{group}");
    let documents = [
        ("/version", "version", "Get the Kubernetes version", "Returns the emulated version."),
        ("/api", "core-versions", "List core API versions", "Lists `v1`."),
        ("/api/v1", "core-resources", "List core resources", "Returns an empty list."),
        ("/apis", "groups", "List API groups", "Lists `coordination.k8s.io`."),
        (&group, "resources", "List coordination resources", "Lists `leases` and its verbs."),
        ("/openapi/v3", "schemas", "List OpenAPI documents", "Lists `coordination.k8s.io/v1`."),
        (&schema, "schema", "Get the Lease API's features", "Advertises `fieldValidation`."),
    ];
    let documents = documents.map(|(path, id, summary, description)| {
        endpoint("GET", path, id, summary, description).returns_as(200, JSON, type_schema("object"))
    });
    let probes = [("healthz", "health"), ("livez", "liveness"), ("readyz", "readiness")].map(
        |(id, noun)| {
            endpoint("GET", &format!("/{id}"), id, &format!("Probe {noun}"), "Returns `ok`.")
                .returns_as(200, "text/plain", type_schema("string"))
        },
    );
    documents.into_iter().chain(probes).collect()
}

fn type_schema(name: &str) -> Json {
    json!({ "type": name })
}

fn version() -> Json {
    json!({ "type": "string", "pattern": "^[0-9]{0,16}$" })
}

fn object(description: &str, required: &[&str], properties: Json) -> Json {
    json!({
        "type": "object", "description": description, "required": required, "properties": properties,
    })
}

pub(super) fn add_schemas(schemas: &mut Map<String, Json>) {
    let string = type_schema("string");
    let lease = lease_schema(schemas["LeaseSpec"].clone());
    let list = json!({
        "kind": { "const": "LeaseList" },
        "metadata": { "type": "object", "properties": { "resourceVersion": version() } },
        "items": { "type": "array", "items": reference("KubernetesLease") },
    });
    let table = json!({ "kind": { "const": "Table" }, "rows": type_schema("array") });
    let objects = ["KubernetesLease", "KubernetesTable", "KubernetesStatus"].map(reference);
    let event = json!({
        "type": { "enum": ["ADDED", "MODIFIED", "DELETED", "ERROR"] },
        "object": { "anyOf": objects },
    });
    let status = json!({
        "kind": { "const": "Status", "description": "The object type." },
        "status": { "enum": ["Success", "Failure"], "description": "The result." },
        "code": { "type": "integer", "description": "On failure: the HTTP status." },
        "reason": { "type": "string", "description": "On failure: a code such as `Conflict`." },
        "message": { "type": "string", "description": "On failure: an explanation." },
    });
    let preconditions = json!({ "uid": string, "resourceVersion": version() });
    let delete = json!({
        "preconditions": object("Delete only if these values match.", &[], preconditions),
        "dryRun": {
            "type": "array", "items": { "const": "All" },
            "description": "Validate the request, but change nothing.",
        },
    });
    let patch = json!({
        "op": { "enum": ["add", "remove", "replace", "move", "copy", "test"] },
        "path": string, "from": string, "value": {},
    });
    let patch = object("A JSON Patch operation (RFC 6902).", &["op", "path"], patch);
    let added = [
        ("KubernetesLease", lease),
        ("KubernetesLeaseList", object("A list of Leases.", &["kind", "items"], list)),
        ("KubernetesTable", object("The columns that `kubectl get` prints.", &["kind"], table)),
        ("KubernetesWatchEvent", object("One line of a watch.", &["type", "object"], event)),
        ("KubernetesStatus", object("An error or a deletion.", &["kind", "status"], status)),
        ("KubernetesDeleteOptions", object("Options for a deletion.", &[], delete)),
        ("JsonPatch", json!({ "type": "array", "items": patch })),
    ];
    schemas.extend(added.map(|(name, schema)| (name.to_owned(), schema)));
}

/// Unlike the native API, the Kubernetes API validates `spec` and ignores unknown fields.
fn lease_schema(mut spec: Json) -> Json {
    spec["additionalProperties"] = json!(true);
    spec["properties"]["leaseDurationSeconds"]["minimum"] = json!(1);
    for field in ["leaseDurationSeconds", "leaseTransitions"] {
        spec["properties"][field]["maximum"] = json!(i32::MAX);
    }
    for field in ["acquireTime", "renewTime"] {
        spec["properties"][field]["format"] = json!("date-time");
        spec["properties"][field]["pattern"] = json!(r"\.[0-9]{6}[Z+-]");
    }
    let part = "[a-z0-9]([a-z0-9-]*[a-z0-9])?";
    let string = type_schema("string");
    let strings = json!({ "type": "object", "additionalProperties": string });
    let owner = json!({ "apiVersion": string, "kind": string, "name": string, "uid": string });
    let owner = object("An owner of the Lease.", &["apiVersion", "kind", "name", "uid"], owner);
    let metadata = json!({
        "name": {
            "type": "string", "maxLength": LEASE_NAME_LENGTH_MAX,
            "pattern": format!(r"^{part}(\.{part})*$"),
        },
        "namespace": string, "uid": string, "resourceVersion": version(),
        "labels": strings, "annotations": strings,
        "ownerReferences": { "type": "array", "items": owner, "maxItems": 64 },
    });
    let properties = json!({
        "apiVersion": { "const": API_VERSION, "description": "The API group and version." },
        "kind": { "const": "Lease", "description": "The object type." },
        "metadata": object("Kubernetes object metadata.", &["name"], metadata),
        "spec": spec,
    });
    object("A Kubernetes Lease.", &["metadata"], properties)
}
