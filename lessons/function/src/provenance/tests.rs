use super::*;
use crate::{NoHost, Stop, compile};

/// Runs `body`, whose nth request gets the row `{ a, b }` from `rows`. Returns each request's arguments
/// and inputs, and the inputs of each skip.
fn run(body: &str, rows: &[[i64; 2]]) -> (Vec<(Vec<Value>, String)>, Vec<String>) {
    let model = compile(&format!(
        "import {{ assert, clients, row }} from \"fencepost\";\nconst db = row({{ a: 0, b: 0 }});\n\
         function isSet(n: number) {{ if (n > 0) return true; return false; }}\n\
         async function work() {{ const x = await db.read(); const y = await db.read(); {body} }}\n\
         clients({{ A: work }});"
    ))
    .unwrap();
    let (program, mut provenance) = (&model.program, Provenance::default());
    let (mut process, mut requests) =
        (Process::start(program, model.clients[0].function), Vec::new());
    let text = |inputs: &[Reliance]| {
        let name =
            |(it, _): &Reliance| format!("{}{}", it.response, it.field.as_deref().unwrap_or(""));
        Vec::from_iter(inputs.iter().map(name)).join(" ")
    };
    while let Stop::Request(request) =
        process.run_traced(program, &mut NoHost, Some(&mut provenance)).unwrap()
    {
        let [a, b] = rows.get(requests.len()).unwrap_or(&[0, 0]).map(Value::Number);
        requests.push((request.arguments, text(&provenance.inputs())));
        process.resume(Ok(Value::record([("a", a), ("b", b)])));
        provenance.respond(&process, program, false);
    }
    (requests, provenance.take_skips().iter().map(|it| text(&it.inputs)).collect())
}

/// Each body, with the inputs of its last request when every column is 0.
const BODIES: [(&str, &str); 13] = [
    ("await db.write({ a: 1 });", ""),
    ("await db.write({ a: x.a + 1 });", "0a"),
    ("const { b } = y; await db.write({ a: x.a * 2 + b });", "0a 1b"),
    ("await db.write({ ...x });", "0a 0b"),
    ("await db.write({ a: 1 }, { where: { b: y.b } });", "1b"),
    ("if (x.a > 0) return; await db.write({ a: 1 });", "0a"),
    ("if (x.a === 0 && y.b === 0) await db.write({ a: 1 });", "0a 1b"),
    ("if (x.a > 0) await db.read(); await db.write({ a: 1 });", ""),
    ("let n = 1; if (x.b > 0) n = 2; await db.write({ a: n });", "0b"),
    ("await db.write({ a: y.a > 0 ? 1 : 2 });", "1a"),
    ("if (isSet(y.a)) return; await db.write({ a: 1 });", "1a"),
    ("let n = x.a; n = 5; await db.write({ a: n });", ""),
    ("for (const it of [1, 2]) { if (x.b > 0) break; await db.add({ a: it }); }", "0b"),
];

#[test]
fn a_request_depends_on_its_arguments_and_on_the_branches_that_lead_to_it() {
    for (body, expected) in BODIES {
        assert_eq!(run(body, &[]).0.pop().unwrap().1, expected, "{body}");
    }
}

#[test]
fn a_request_changes_with_exactly_the_fields_that_it_depends_on() {
    for (body, inputs) in BODIES {
        let last = |rows: &[[i64; 2]]| run(body, rows).0.pop().unwrap().0;
        for (position, name) in ["0a", "0b", "1a", "1b"].into_iter().enumerate() {
            let mut rows = [[0; 2]; 2];
            rows[position / 2][position % 2] = 1;
            assert_eq!(last(&rows) != last(&[]), inputs.contains(name), "{name} in {body}");
        }
    }
}

#[test]
fn a_skip_is_a_branch_that_leaves_work_out_or_a_failed_assertion() {
    for (body, expected) in [
        ("if (x.a === 0) return; await db.delete();", &["0a"][..]),
        ("if (x.a > 0) return; await db.delete();", &[]),
        ("if (y.b > 0) await db.delete();", &["1b"]),
        ("if (y.b === 0) await db.delete();", &[]),
        ("assert(x.a !== y.a, \"They differ\");", &["0a 1a"]),
        ("assert(x.a === y.a, \"They agree\");", &[]),
    ] {
        assert_eq!(run(body, &[]).1, expected, "{body}");
    }
}

#[test]
fn a_long_loop_keeps_only_its_latest_inputs() {
    let body = "let n = 0; for (let i = 0; i < 50; i++) n += (await db.read()).a; await db.write({ a: n });";
    let inputs = run(body, &[]).0.pop().unwrap().1;
    assert!(inputs.split(' ').count() == INPUTS_MAX && inputs.ends_with("51a"), "{inputs}");
}
