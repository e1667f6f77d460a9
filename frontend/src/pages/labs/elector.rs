//! Instructions for pointing a Kubernetes leader election client at the lab.

use leptos::prelude::*;

use super::quickstart::CodeBlock;

/// The Kubernetes tab.
#[component]
pub(super) fn Elector(lab: String) -> impl IntoView {
    let origin = web_sys::window().and_then(|window| window.location().origin().ok());
    let lab = format!("{}/api/labs/{lab}", origin.unwrap_or_default());
    let is_deployed = lab.starts_with("https://");
    let config =
        format!("curl -s {lab}/kubernetes/config > lab.yaml\nexport KUBECONFIG=$PWD/lab.yaml");
    let fenced_write = format!(
        "VERSION=$(kubectl get lease NAME -o jsonpath='{{.metadata.resourceVersion}}')\n\
         curl -s {lab}/resources/ledger/claim -d '{{\"lease\":\"NAME\",\"token\":'$VERSION'}}'\n\
         curl -s {lab}/resources/ledger/write -d '{{\"lease\":\"NAME\",\"token\":'$VERSION',\"key\":\"k\",\"value\":1}}'"
    );
    view! {
        <h1 class="serif">"Kubernetes leader election"</h1>
        <p>
            "Point your operator or job at this lab instead of a cluster. Its leader election \
             code needs no changes. Load this kubeconfig, then start two replicas."
        </p>
        <CodeBlock text=config />
        <h2>"Pause the leader"</h2>
        <p>"Replace PID with the leader's process ID. The other replica takes over, and then the old \
         leader resumes."</p>
        <CodeBlock text="kill -STOP PID; sleep 25; kill -CONT PID".to_owned() />
        <h2>"Detect split brain"</h2>
        <p>
            "Leader election doesn't report what a leader is working on. Have each replica write \
             to the lab when it becomes leader, and every second after that. As the fencing \
             token, use the resourceVersion from the start of its term:"
        </p>
        <CodeBlock text=fenced_write />
        <p>
            <a href="/electors">"Kubernetes leader election"</a>
            " has a complete program, and results for common libraries."
        </p>
        {is_deployed.then(|| view! {
            <p class="soft">
                "With default timings, two replicas use about 5% of Cloudflare's free daily quota \
                 per hour. Try a local Fencepost server first."
            </p>
        })}
    }
}
