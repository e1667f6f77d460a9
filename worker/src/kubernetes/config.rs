//! Generates a kubeconfig for a lab.

/// Derives the server's URL from the request's, which ends in `/kubernetes/config`.
pub(super) fn kubeconfig(url: &str) -> String {
    let server = url.split('?').next().unwrap_or_default().trim_end_matches("/config");
    // One Node.js elector rejects plain HTTP without this setting.
    let plain =
        if server.starts_with("http://") { "\n      insecure-skip-tls-verify: true" } else { "" };
    format!(
        "apiVersion: v1
kind: Config
current-context: fencepost
contexts:
  - name: fencepost
    context: {{ cluster: fencepost, user: anybody, namespace: default }}
users:
  - name: anybody
    user: {{}}
clusters:
  - name: fencepost
    cluster:
      server: \"{server}\"{plain}
"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_server_url_comes_from_the_request() {
        let config = kubeconfig("http://127.0.0.1:8787/api/labs/abc/kubernetes/config");
        assert!(config.contains("server: \"http://127.0.0.1:8787/api/labs/abc/kubernetes\"\n"));
        assert!(config.contains("insecure-skip-tls-verify"));
        assert!(!kubeconfig("https://x.workers.dev/config").contains("insecure"));
    }
}
