//! A `curl` command for each request in one round of work, and a client that does the same.

use leptos::prelude::*;

use crate::components::copy_button::CopyButton;
use crate::components::inline_code::with_code;

/// A correct example client. The Worker's tests run it with injected faults.
const EXAMPLE_CLIENT: &str = include_str!("round.mjs");

/// One request in the round.
struct Call {
    name: &'static str,
    explanation: &'static str,
    path: &'static str,
    body: &'static str,
    /// Pairs of a response's outcome and what it means.
    responses: &'static [(&'static str, &'static str)],
}

const ROUND: [Call; 5] = [
    Call {
        name: "Acquire",
        explanation: "The response contains a fencing token. Use it in place of `1` in the `token` field of \
         the requests below.",
        path: "leases/job/acquire",
        body: r#"{"holder":"A","ttl_ms":60000,"request_id":"A-1"}"#,
        responses: &[
            ("granted", "You hold the lease for `ttl_ms`, counted from when you sent the request."),
            ("refused", "Another client holds the lease. Retry later, or queue with `wait_ms`."),
        ],
    },
    Call {
        name: "Claim",
        explanation: "Claim the resource before you read. From then on, it rejects older tokens.",
        path: "resources/ledger/claim",
        body: r#"{"lease":"job","token":1}"#,
        responses: &[
            ("claimed", "Continue with the read."),
            ("fenced", "The resource has seen a newer token. Start again from `acquire`."),
        ],
    },
    Call {
        name: "Read",
        explanation: "Read with your token. Values that you cached earlier may be stale.",
        path: "resources/ledger/read",
        body: r#"{"lease":"job","token":1,"key":"counter"}"#,
        responses: &[("value", "Keep the `version` for your write.")],
    },
    Call {
        name: "Write",
        explanation: "Send a unique idempotency key (`write_id`) and the version that you read (`if_version`).",
        path: "resources/ledger/write",
        body: r#"{"lease":"job","token":1,"key":"counter","value":1,"write_id":"A-1","if_version":0}"#,
        responses: &[
            ("applied", "The write is stored."),
            ("duplicate", "An earlier attempt already stored this write."),
            ("fenced", "Nothing is stored for this `write_id`. Start again from `acquire`."),
            ("timeout or 503", "The outcome is unknown. Retry the same write."),
        ],
    },
    Call {
        name: "Release",
        explanation: "Release the lease so that the next client doesn't have to wait for it to expire.",
        path: "leases/job/release",
        body: r#"{"token":1}"#,
        responses: &[
            ("released", "This request or an earlier attempt released the lease."),
            ("not_holder", "The lease had already expired, possibly before your last write."),
        ],
    },
];

/// The Quickstart tab.
#[component]
pub(super) fn Quickstart(lab: String) -> impl IntoView {
    let origin = web_sys::window().and_then(|window| window.location().origin().ok());
    let lab = format!("{}/api/labs/{lab}", origin.unwrap_or_default());
    let calls = ROUND.iter().map(call_item).collect_view();
    let export = format!("export LAB={lab}");
    view! {
        <h1 class="serif">"Quickstart"</h1>
        <p>
            "First, save your lab's URL in each terminal that you use. The commands "
            <a href="/docs/cli#windows">"differ in PowerShell"</a> "."
        </p>
        <div class="lab-url"><CodeBlock text=export /></div>
        <p>
            "Run these five requests in order and watch the diagram. Together they make one round \
             of work. If you get no response, retry the same request: it won't take effect twice."
        </p>
        <ol class="round">{calls}</ol>
        <h2>"A complete client"</h2>
        <p>
            "Save the code below as " <code>"round.mjs"</code>
            " and run two instances with different names. It needs Node 26 or later."
        </p>
        <CodeBlock text="NAME=host-1 node round.mjs".to_owned() />
        <details>
            <summary>"round.mjs"</summary>
            <CodeBlock text=EXAMPLE_CLIENT.to_owned() />
        </details>
    }
}

/// The `curl` command for a call, with one JSON field per line so that it fits the text column.
fn command(call: &Call) -> String {
    let body = call.body.replace(",\"", ",\n       \"");
    format!("curl -s $LAB/{} \\\n  -d '{body}'", call.path)
}

fn call_item(call: &'static Call) -> AnyView {
    let responses = call.responses.iter().map(|(outcome, meaning)| {
        view! { <dt><code>{*outcome}</code></dt> <dd>{with_code(meaning)}</dd> }
    });
    view! {
        <li>
            <h2>{call.name}</h2>
            <p>{with_code(call.explanation)}</p>
            <CodeBlock text=command(call) />
            <dl>{responses.collect_view()}</dl>
        </li>
    }
    .into_any()
}

/// A code block with a copy button.
#[component]
pub(super) fn CodeBlock(text: String) -> impl IntoView {
    view! {
        <div class="copied">
            <pre tabindex="0"><code>{text.clone()}</code></pre>
            <CopyButton text=text />
        </div>
    }
}
