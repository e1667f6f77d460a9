//! Runs a model's first client in our interpreter, with random responses. `oracle.mjs` does the same.

use std::sync::Arc;

use function::{Host, Model, Process, Request, Stop, Value};
use serde_json::{Value as Json, json};

use crate::Random;

const REQUESTS_MAX: usize = 60;
const CLOCK_READS_MAX: usize = 10_000;

pub(crate) struct Run {
    /// Each request or sleep, and then the ending. A run that we stop has no ending.
    pub(crate) events: Vec<Json>,
    /// For each request or sleep, its value or its error, and then how many events Node should report.
    pub(crate) responses: Json,
    pub(crate) is_endless: bool,
}

#[derive(Default)]
struct RandomIds {
    n_ids: u32,
}

impl Host for RandomIds {
    fn random_id(&mut self) -> Option<Arc<str>> {
        self.n_ids += 1;
        Some(format!("id-{}", self.n_ids).into())
    }
}

fn to_json(value: &Value) -> Json {
    match value {
        Value::Undefined => json!({ "$": "undefined" }),
        Value::Null => Json::Null,
        Value::Boolean(is_true) => json!(is_true),
        Value::Number(number) => json!(number),
        Value::String(text) => json!(text),
        Value::Array(items) | Value::Rows(items, _) => items.iter().map(to_json).collect(),
        Value::Record(fields) => fields.iter().map(|(name, it)| (&**name, to_json(it))).collect(),
        Value::Error(error) => {
            json!({ "$": "error", "code": error.code, "message": error.message })
        }
        Value::Object(_, position) => json!({ "$": "object", "position": position }),
        Value::Function(_) | Value::Timed(_) | Value::Transaction(..) => json!({ "$": "function" }),
    }
}

fn respond(request: &Request, random: &mut Random) -> Result<Value, Value> {
    let number = Value::Number(random.below(9) as i64 - 3);
    let text = Value::from(random.pick(&["", "a", "paid", "12", "é😀"]));
    match request.call.returns {
        _ if random.below(7) == 0 => {
            Err(Value::error(random.pick(&["timeout", "changed"]), "failed"))
        }
        "number" => Ok(number),
        "void" => Ok(Value::Undefined),
        _ => Ok(Value::record([("n", number), ("s", text)])),
    }
}

pub(crate) fn run(model: &Model, random: &mut Random) -> Run {
    let (program, mut ids) = (&model.program, RandomIds::default());
    let mut process = Process::start(program, model.clients[0].function);
    let (mut events, mut responses, mut is_endless) = (Vec::new(), Vec::new(), false);
    let mut n_clock_reads = 0;
    let ending = loop {
        let stop = process.run(program, &mut ids);
        if let Ok(stop) = &stop {
            // A process is data, and running it again changes nothing.
            let mut copy: Process = serde_json::from_value(json!(process)).unwrap();
            assert_eq!((&copy.run(program, &mut ids).unwrap(), &copy), (stop, &process));
        }
        let response = match stop {
            Ok(Stop::Clock) if n_clock_reads == CLOCK_READS_MAX => break None,
            Ok(Stop::Clock) => {
                process.resume(Ok(Value::Number(1_000 + 10 * responses.len() as i64)));
                n_clock_reads += 1;
                continue;
            }
            Ok(Stop::Request(_) | Stop::Sleep(_)) if responses.len() == REQUESTS_MAX => break None,
            Ok(Stop::Request(request)) => {
                let arguments = Json::from_iter(request.arguments.iter().map(to_json));
                events.push(json!({ "object": request.object, "call": request.call.name, "arguments": arguments }));
                respond(&request, random)
            }
            Ok(Stop::Sleep(ms)) => {
                events.push(json!({ "sleep": ms }));
                Ok(Value::Undefined)
            }
            Ok(Stop::Returned(value)) => break Some(json!({ "returned": to_json(&value) })),
            Ok(Stop::Threw(value)) => break Some(json!({ "threw": to_json(&value) })),
            Ok(Stop::AssertionFailed(message)) => break Some(json!({ "assertion": message })),
            Err(error) => {
                is_endless = error.message.contains("without a request");
                break None;
            }
        };
        responses.push(match &response {
            Ok(value) => json!({ "value": to_json(value) }),
            Err(error) => json!({ "error": to_json(error) }),
        });
        process.resume(response);
    };
    events.extend(ending);
    Run { responses: json!({ "all": responses, "events": events.len() }), events, is_endless }
}
