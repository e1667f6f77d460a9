//! Health, version and API discovery endpoints. `kubectl` runs discovery before it requests Leases.

/// The static response for `path`, if it has one.
pub(super) fn at(path: &str) -> Option<&'static str> {
    Some(match path {
        "/healthz" | "/livez" | "/readyz" => "ok",
        "/version" => r#"{"major":"1","minor":"34","gitVersion":"v1.34.0+fencepost"}"#,
        "/api" => r#"{"kind":"APIVersions","versions":["v1"]}"#,
        "/api/v1" => r#"{"kind":"APIResourceList","groupVersion":"v1","resources":[]}"#,
        "/apis" => {
            r#"{"kind":"APIGroupList","apiVersion":"v1","groups":[{"name":"coordination.k8s.io","versions":[{"groupVersion":"coordination.k8s.io/v1","version":"v1"}],"preferredVersion":{"groupVersion":"coordination.k8s.io/v1","version":"v1"}}]}"#
        }
        "/apis/coordination.k8s.io/v1" => {
            r#"{"kind":"APIResourceList","apiVersion":"v1","groupVersion":"coordination.k8s.io/v1","resources":[{"name":"leases","singularName":"lease","namespaced":true,"kind":"Lease","verbs":["create","delete","get","list","patch","update","watch"]}]}"#
        }
        "/openapi/v3" => {
            r#"{"paths":{"apis/coordination.k8s.io/v1":{"serverRelativeURL":"/openapi/v3/apis/coordination.k8s.io/v1"}}}"#
        }
        // Tells `kubectl` that the server validates fields, and which patch type to send.
        "/openapi/v3/apis/coordination.k8s.io/v1" => include_str!("openapi.json"),
        _ => return None,
    })
}
