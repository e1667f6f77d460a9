//! Renders each call's shell example with its expected result.
//!
//! The examples run in page order in one lab. `worker/tests/docs.test.mjs` checks the results.

use serde_json::Value as Json;

use super::text;

pub(super) fn render(operation: &Json, status: &str) -> String {
    let id = text(&operation["operationId"]);
    let curl = text(&operation["x-codeSamples"][0]["source"]);
    let curl = as_post(curl)
        .unwrap_or_else(|| curl.replace(" -H ", " \\\n  -H ").replace(" -d ", " \\\n  -d "));
    let capture = |variable: &str, source: &str, field: &str| {
        format!("{variable}=$({source}sed 's/.*\"{field}\":\"\\([^\"]*\\)\".*/\\1/')")
    };
    let response = format!("{curl} |\n  ");
    let command = match id {
        "create-lab" => capture("LAB", &response, "lab"),
        "open-room" => {
            let [code, key] = [("CODE", "code"), ("KEY", "key")]
                .map(|(variable, field)| capture(variable, r#"echo "$ROOM" | "#, field));
            format!("ROOM=$({curl})\n{code}\n{key}")
        }
        "send-room-message" => capture("CONNECTION", &response, "connection"),
        _ => curl,
    };
    let outcome = match id {
        // These depend on whether the last ACK has arrived.
        "recover" => "committed or recovering",
        "forget" => "forgotten or refused",
        "write-off" => "refused",
        "votes" => "nothing",
        "get-lease" => "missing",
        _ => text(&operation["x-outcomes"][0]),
    };
    let result = format!("# {status} {outcome}");
    let (introduction, setup) = (introduction(id), setup(id).trim_start());
    format!("{introduction}```sh\n{setup}{command}\n{}\n```", result.trim_end())
}

/// One example that makes all of these GETs to the lab's Kubernetes API.
pub(super) fn render_loop<'a>(routes: impl Iterator<Item = &'a str>) -> String {
    let path = |route: &'a str| route.strip_prefix("GET /api/labs/{lab}/kubernetes/").expect(route);
    let paths = routes.map(path).collect::<Vec<_>>().join(" ");
    let curl = r#"curl -s "$HOST/api/labs/$LAB/kubernetes/$call"; echo"#;
    format!("```sh\nfor call in {paths}; do\n  {curl}\ndone\n```")
}

/// The same request through the page's `post` function, if it posts JSON to the lab.
fn as_post(curl: &str) -> Option<String> {
    let rest = curl.strip_prefix(r#"curl -s -X POST "$HOST/api/labs/$LAB/"#)?;
    let (path, body) = rest.split_once(r#"" -H 'content-type: application/json' -d "#)?;
    Some(format!("post {path} {body}"))
}

/// Explains a [`setup`] whose purpose is not obvious.
fn introduction(id: &str) -> &'static str {
    match id {
        "resolve-hold" => {
            "The example first crashes a coordinator before it decides, which leaves both accounts \
             in doubt.\n\n"
        }
        "read-outbox" => "The example first holds a transaction's COMMIT messages.\n\n",
        _ => "",
    }
}

/// Commands that prepare the state for an example, using the page's `post` function.
fn setup(id: &str) -> &'static str {
    match id {
        "force-release" => {
            r#"
post leases/reports/acquire '{"holder":"B","ttl_ms":600000}'
"#
        }
        "resolve-hold" => {
            r#"
post accounts/b/open '{"balance":100}'
post objects/transaction/stuck/crash '{"at":"before_decision","stay_down":true}'
post transactions/stuck/run '{"legs":[{"account":"a","delta":-5},{"account":"b","delta":5}],"vote_within_ms":60000}'
# 503 crashed
"#
        }
        "run" => {
            r#"
post accounts/a/open '{"balance":100}'
post accounts/b/open '{"balance":100}'
"#
        }
        "read-outbox" => {
            r#"
post objects/transaction/t2/fault '{"message":"commit","action":"hold"}'
post transactions/t2/run '{"legs":[{"account":"a","delta":-5},{"account":"b","delta":5}],"vote_within_ms":60000}'
# 200 committed
"#
        }
        _ => "",
    }
}
