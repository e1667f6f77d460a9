//! The endpoints for fault injection and manual message delivery.

use protocol::api::{Outbox, Tables};
use protocol::control::{ControlKind, ControlReply, Delivery, FAULTS_MAX, HoldTime, TimeHeld};
use serde_json::json;

use super::operations::Call;
use super::{Api, Endpoint};

const OBJECT: &str = "/api/labs/{lab}/objects/{kind}/{name}";

pub(super) fn controls(api: &mut Api) {
    let mut endpoints = Vec::new();
    for control in ControlKind::ALL {
        let route = format!("{} {OBJECT}/{}", control.method(), control.as_str());
        let mut body = control.schema(&mut api.generator).to_value();
        if control == ControlKind::Faults {
            body["maxItems"] = json!(FAULTS_MAX);
        }
        endpoints.push(describe(control).into_endpoint(&route, body, api.schema::<ControlReply>()));
    }
    endpoints.push(
        Endpoint::new(
            &format!("GET {OBJECT}/tables"),
            "read-tables",
            "Read an object's tables",
            "Returns the object's SQLite rows.",
        )
        .returns(200, api.schema::<Tables>()),
    );
    api.section(
        "Fault injection",
        "These calls work on any object. `{kind}` is singular, such as `lease` or `resource`. \
         The valid rules, messages, actions and crash points depend on the kind; others get a \
         400.",
        endpoints.into_iter().map(|item| item.example("{kind}/{name}", "lease/orders")).collect(),
    );
}

pub(super) fn held_time(api: &mut Api) {
    let endpoint = Endpoint::new(
        &format!("PUT {OBJECT}/time"),
        "hold-time",
        "Hold or advance a clock",
        "Stops the object's clock at `at_ms`, and runs every deadline up to that time before it \
         responds. It is safe to retry.",
    )
    .body(api.schema::<HoldTime>(), json!({ "at_ms": 1_800_000_000_000_u64 }))
    .returns(200, api.schema::<TimeHeld>())
    .example("{kind}/{name}", "lease/nightly");
    api.section(
        "Held time",
        "A `lease`, a `server`, a `provider`, a `database` or a `cache` can hold its clock, so that a \
         TTL is spent only when you say so. \
         The clock then stays held, even through a crash that loses storage, and the object sets \
         no alarm for its deadlines. Other kinds get a 400.",
        vec![endpoint],
    );
}

pub(super) fn delivery(api: &mut Api) {
    let mut endpoints = vec![
        Endpoint::new(
            &format!("GET {OBJECT}/outbox"),
            "read-outbox",
            "Read an outbox",
            "Returns the object's undelivered messages, each with an `id`.",
        )
        .returns(200, api.schema::<Outbox>()),
    ];
    for (verb, description, outcome, example_id) in [
        ("Duplicate", "Adds a copy of a waiting message.", "message_duplicated", "3"),
        ("Deliver", "Releases a waiting message.", "message_released", "3"),
        ("Drop", "Discards a waiting message.", "message_dropped", "4"),
    ] {
        let action = verb.to_lowercase();
        let route = format!("POST {OBJECT}/outbox/{{id}}/{action}");
        endpoints.push(
            Endpoint::new(
                &route,
                &format!("{action}-message"),
                &format!("{verb} a message"),
                description,
            )
            .returns(200, api.schema::<ControlReply>())
            .outcomes(&format!("{outcome} no_such_message"))
            .example("{id}", example_id),
        );
    }
    endpoints.push(
        Endpoint::new(
            "PUT /api/labs/{lab}/delivery",
            "set-delivery",
            "Set the delivery mode",
            "Switches the whole lab between automatic and manual delivery.",
        )
        .body(api.schema::<Delivery>(), json!({ "mode": "manual" }))
        .returns(200, api.schema::<ControlReply>())
        .outcomes("delivery_set"),
    );
    api.section(
        "Message delivery",
        "With manual delivery or a `hold` fault, messages between objects wait in the sender's \
         outbox.",
        endpoints.into_iter().map(|item| item.example("{kind}/{name}", "transaction/t2")).collect(),
    );
}

fn describe(control: ControlKind) -> Call {
    match control {
        ControlKind::Rules => Call {
            id: "set-rules",
            summary: "Set rules",
            description: "Applies the preset, if any, then the individual rules.",
            outcomes: "rules_set",
            example: json!({ "preset": "published", "set": { "fifo_queue": true } }),
        },
        ControlKind::Crash => Call {
            id: "crash",
            summary: "Crash an object",
            description: "Crashes the object immediately, or when it next reaches a crash point.",
            outcomes: "crashed crash_armed refused",
            example: json!({ "at": "now", "stay_down": true }),
        },
        ControlKind::Restart => Call {
            id: "restart",
            summary: "Restart an object",
            description: "Restarts an object that crashed with `stay_down`.",
            outcomes: "restarted already_running",
            example: json!({}),
        },
        ControlKind::Clock => Call {
            id: "set-clock",
            summary: "Skew a clock",
            description: "Sets the offset of the object's clock.",
            outcomes: "clock_set",
            example: json!({ "offset_ms": 5_000 }),
        },
        ControlKind::Faults => Call {
            id: "set-faults",
            summary: "Replace faults",
            description: "Replaces all of the object's faults. Send `[]` to clear them. The \
             example drops the response to the next `acquire`.",
            outcomes: "faults_set",
            example: json!([{ "message": "acquire", "action": "drop", "reply": true, "times": 1 }]),
        },
        ControlKind::Fault => Call {
            id: "add-fault",
            summary: "Add a fault",
            description: "Adds one fault to the active ones.",
            outcomes: "faults_set",
            example: json!({
                "message": "acquire", "from": "A", "action": "unreachable", "times": 1,
            }),
        },
        ControlKind::Alarm => Call {
            id: "alarm",
            summary: "Control the alarm",
            description: "Fires, suspends or resumes the object's alarm.",
            outcomes: "alarm_fired alarm_suppressed alarm_resumed crashed refused",
            example: json!({ "action": "fire" }),
        },
    }
}
