//! What the compiler and the interpreter reject, and what a model declares. `tests/node` checks the
//! meaning of what they accept.

use strum::VariantArray as _;

use super::calls::Kind;
use super::*;

const HEADER: &str = "import { assert, clients, lease, row, rule, sleep } from \"fencepost\";\n\
    const db = row({ n: 0 }), lock = lease();\n";

fn with_body(body: &str) -> String {
    format!("{HEADER}async function work() {{ {body} }}\nclients({{ A: work }});")
}

/// Each error's code, and its message.
fn errors(source: &str) -> Vec<(&str, String)> {
    let errors = compile(source).err().unwrap_or_else(|| panic!("no error in {source}"));
    let code = |span: Span| &source[span.start as usize..span.end as usize];
    errors.into_iter().map(|error| (code(error.span), error.message)).collect()
}

#[track_caller]
fn assert_rejected(source: &str, code: &str, advice: &str) {
    let (own, message) = &errors(source)[0];
    assert!(own.starts_with(code) && message.contains(advice), "{own}: {message}\n{source}");
}

#[test]
fn a_construct_outside_the_subset_names_an_alternative() {
    for (body, code, advice) in [
        ("db.read();", "db.read()", "put `await` before"),
        ("try { return db.read(); } finally {}", "db.read()", "put `await` before"),
        ("await Promise.all([1]);", "Promise.all", "await each request in turn"),
        ("await db.reed();", "db.reed()", "a row has no call `reed`: use `read`"),
        ("await lock.acquire();", "lock.acquire()", "write `acquire(ttlMs, options?)`"),
        ("if (db.n > 0) return;", "db.n", "await a request"),
        ("const n = 1 / 2;", "/", "write `Math.floor(a / b)`"),
        ("const s = '\\1';", "'", "an octal escape"),
        ("const n = 0.5;", "0.5", "such as cents"),
        ("if (1 == 1) return;", "1 == 1", "use `===`"),
        ("const r = { n: 1 }; r.n = 2;", "r.n", "`{ ...old, n: 1 }`"),
        ("[1].map(1);", "[1].map", "use `for…of`"),
        ("const f = () => 1;", "() => 1", "at the top level"),
        ("switch (1) {}", "switch", "use `if` and `else if`"),
        ("class A {}", "class", "use functions and records"),
        ("var n = 1;", "var", "use `const` or `let`"),
        ("const n = 1; n++;", "n", "declare it with `let`"),
        ("n = 1; let n;", "n", "before its declaration"),
        ("let n; let n;", "n", "already declared"),
        ("const total = 1; return totl;", "totl", "did you mean `total`?"),
        ("await sleep(SECONDS);", "SECONDS", "import it from \"fencepost\""),
        ("await work();", "work()", "recursion: use a loop"),
        ("return {}.toString;", "toString", "every object inherits"),
        ("console.log(1);", "console.log", "`assert`"),
        ("const other = row({});", "row({})", "declare it at the top level"),
        ("const = 1;", "=", ""),
    ] {
        assert_rejected(&with_body(body), code, advice);
    }
}

#[test]
fn a_mistake_at_the_top_level_names_its_cause() {
    for (text, code, advice) in [
        ("let n = 0;", "let", "clients share no memory"),
        ("import fs from \"node:fs\";", "import fs", "only from \"fencepost\""),
        ("import { providr } from \"fencepost\";", "providr", "did you mean `provider`?"),
        ("const api = provider();", "provider", "import it from"),
        ("await db.read();", "await", "move this into a client's function"),
        ("const a = b, b = 1;", "b", "declare it further up"),
        ("clients({ A: late }); const late = async () => {};", "late", "declare it further up"),
        ("clients({ A: 1 });", "clients", "write `A: () => bill()`"),
        ("clients({}, { retries: false });", "clients", "no option `retries`: use `retry`"),
        ("rule(\"R\", async () => true);", "rule", "remove `async`"),
        ("rule(\"R\", () => db.read());", "db.read()", "only a client's `async` function"),
        ("const odd = row({ read: 1 });", "row", "choose another name"),
    ] {
        assert_rejected(&format!("{HEADER}{text}"), code, advice);
    }
}

#[test]
fn several_errors_are_reported_at_once_with_their_positions() {
    let source = with_body("\r\n\tdb.read();\r\n\tconst é = 0.5, n = missing;");
    let all = compile(&source).unwrap_err();
    let positions = Vec::from_iter(all.iter().map(|error| error.span.position(&source)));
    assert_eq!(positions, [(4, 2), (5, 12), (5, 21)]);
}

#[test]
fn a_byte_order_mark_and_other_line_endings_change_nothing() {
    let source = include_str!("../models/bill.ts");
    let saved = format!("\u{feff}{}", source.replace('\n', "\r\n").replace("  ", "\t"));
    let declared = |source: &str| {
        let Model { mut objects, mut clients, .. } = compile(source).unwrap();
        objects.iter_mut().for_each(|object| object.span = Span::default());
        clients.iter_mut().for_each(|client| client.span = Span::default());
        (objects, clients)
    };
    assert_eq!(declared(source), declared(&saved));
}

/// Each of these would overflow the stack of a test, let alone that of a wasm instance.
#[test]
fn deep_nesting_is_rejected_before_it_is_parsed() {
    for unit in [
        "(",
        "[",
        "{",
        "`${",
        "!",
        "- ",
        "a=",
        "a?a:",
        "a=>",
        "await ",
        "new ",
        "if(a)",
        "a:",
        "a<a,",
        "do ",
        "a**",
        "!\n",
        "(')'+",
        "(/*)*/",
        "if(a)a;else ",
        "if(a)do a;while(a);else ",
        "(()=>{if(a)/}/\n",
    ] {
        let source = unit.repeat(SOURCE_BYTES_MAX / unit.len());
        let (_, message) = &errors(&source)[0];
        assert!(
            message.starts_with("more than") || message.contains("regular"),
            "{unit}: {message}"
        );
    }
    assert_rejected(
        &with_body(&format!("const a = {{}}; a{};", ".a".repeat(10_000))),
        "a",
        "too long",
    );
    assert_rejected(&" ".repeat(SOURCE_BYTES_MAX + 1), "", "use at most");
}

#[test]
fn the_deepest_nesting_that_is_accepted_fits_the_stack() {
    let value = format!("{}{}1{}", "[".repeat(30), "!".repeat(60), "]".repeat(30));
    compile(&with_body(&format!("{} return {value};", "if (1) ".repeat(130)))).unwrap();
}

#[test]
fn what_javascript_would_convert_or_round_stops_a_run_past_any_catch() {
    for (body, code, cause) in [
        ("return \"n\" + 1;", "\"n\" + 1", "use a template literal"),
        ("return 1 < undefined;", "1 < undefined", "compares a number with undefined"),
        ("return Math.floor(1 / 0);", "Math.floor", "divides by zero"),
        ("return 9007199254740991 + 1;", "9007199254740991 + 1", "past 2^53"),
        ("return Number(\"1.5\");", "Number", "not a whole number"),
        ("const r = null; return r.n;", "r.n", "reads `n` of null"),
        ("return [] === [];", "[] === []", "identity"),
        ("let s = \"a\"; for (;;) s += s;", "s += s", "too long"),
        ("let a = []; for (;;) a = [a];", "a", "too many values"),
        ("let n = 0; while (n >= 0) n = 1;", "while", "without a request"),
        ("await sleep(-1);", "sleep", "negative"),
    ] {
        let source = with_body(&format!("try {{ {body} }} catch {{}}"));
        let model = compile(&source).unwrap();
        let mut process = Process::start(&model.program, model.clients[0].function);
        let Error { span, message } = process.run(&model.program, &mut NoHost).unwrap_err();
        let own = &source[span.start as usize..];
        assert!(own.starts_with(code) && message.contains(cause), "{own}: {message}");
    }
}

#[test]
fn a_trace_leads_through_each_call_to_the_next_request() {
    let source = with_body("await inner();") + "async function inner() { await db.read(); }";
    let Model { program, clients, .. } = compile(&source).unwrap();
    let mut process = Process::start(&program, clients[0].function);
    process.run(&program, &mut NoHost).unwrap();
    let code = |span: Span| &source[span.start as usize..span.end as usize];
    assert_eq!(
        Vec::from_iter(process.trace(&program).into_iter().map(code)),
        ["inner()", "db.read()"]
    );
}

struct Stored {
    status: &'static str,
    charged: i64,
}

impl Host for Stored {
    fn stored(&mut self, object: usize, field: &str) -> Option<Value> {
        match (object, field) {
            (1, "status") => Some(self.status.into()),
            (2, "charged") => Some(Value::Number(self.charged)),
            _ => None,
        }
    }
}

#[test]
fn a_rule_judges_stored_values_while_its_condition_is_true() {
    let compiled = compile(include_str!("../models/bill.ts")).unwrap();
    let model: Model = serde_json::from_str(&serde_json::to_string(&compiled).unwrap()).unwrap();
    assert_eq!(Vec::from_iter(model.rules.iter().map(|rule| rule.is_at_end)), [false, true]);
    for (status, charged, expected) in [
        ("unpaid", 0, [Some(true), None]),
        ("paid", 0, [Some(true), Some(false)]),
        ("paid", 98, [Some(false), Some(true)]),
    ] {
        let holds = |rule: &Rule| {
            let (program, stored) = (&model.program, &mut Stored { status, charged });
            rule.applies(program, stored).unwrap().then(|| rule.holds(program, stored).unwrap())
        };
        assert_eq!(Vec::from_iter(model.rules.iter().map(holds)), expected);
    }
}

#[test]
fn a_process_forgets_the_variables_that_it_will_not_read() {
    let after = |body: &str, n: i64| {
        let Model { program, clients, .. } = compile(&with_body(body)).unwrap();
        let mut process = Process::start(&program, clients[0].function);
        process.run(&program, &mut NoHost).unwrap();
        process.resume(Ok(Value::record([("n", Value::Number(n))])));
        process.run(&program, &mut NoHost).unwrap();
        process
    };
    for (rest, is_read) in [
        ("await sleep(1);", false),
        ("await sleep(1); n = 0; return n;", false),
        ("await sleep(1); return n;", true),
        ("try { await sleep(1); n = 0; } catch { return n; }", true),
        ("try { await sleep(1); return; } finally { await sleep(n); }", true),
        ("for (;;) { if (n > 5) return; await sleep(1); }", true),
    ] {
        let body = format!("let {{ n }} = await db.read(); {rest}");
        assert_eq!(after(&body, 1) != after(&body, 2), is_read, "{rest}");
    }
}

struct StoredTime;

impl Host for StoredTime {
    fn stored(&mut self, _: usize, _: &str) -> Option<Value> {
        Some(Value::Number(START_MS + 5_000))
    }
}

#[test]
fn a_deadline_is_found_however_it_is_spelled() {
    for (body, expected_ms) in [
        ("if (Date.now() >= n) return;", &[5_000][..]),
        ("if (Date.now() > n) return;", &[5_001]),
        ("if (Date.now() - n >= 60_000) return;", &[65_000]),
        ("if (Date.now() === n) return;", &[5_000, 5_001]),
        ("if (Math.floor((Date.now() - n) / 1000) > 2) return;", &[8_000]),
        ("if (n === 0 && Math.max(Date.now(), 0) * 2 >= n * 2) return;", &[5_000]),
        ("const { at } = { at: [Date.now()] }; if (at[0] >= n) return;", &[5_000]),
        ("try { await db.read(); } catch { if (Date.now() >= n) return; }", &[5_000]),
        ("await db.write({}, { where: { n: { lte: Date.now() } } });", &[5_000]),
        ("await db.write({ n: Date.now() }); if (n > START + 9_000) return;", &[9_001]),
        ("return `day-${Math.floor(Date.now() / 1000)}`;", &[1_000]),
        ("const began = Date.now(); if (Date.now() - began > 5) return;", &[]),
        ("if (n > 5) return Date.now();", &[]),
    ] {
        let body = format!("const {{ n }} = await db.read(); {body}");
        let model = compile(&(with_body(&body) + "const START = Date.now();")).unwrap();
        let functions = [model.clients[0].function];
        let found = Lookahead::new(&model, &functions, &mut StoredTime, START_MS).moments_ms();
        assert_eq!(Vec::from_iter(found.iter().map(|at| at - START_MS)), expected_ms, "{body}");
    }
}

#[test]
fn the_manual_lists_the_calls_of_the_table() {
    let mut rows = String::new();
    for kind in Kind::VARIANTS {
        let names = |parameters: &[&str]| {
            Vec::from_iter(parameters.iter().filter_map(|it| it.split(':').next())).join(", ")
        };
        let (name, parameters) = (<&str>::from(kind), names(kind.parameters()));
        rows += &format!("\n**`{name}({parameters})`.** {}\n\n", kind.description());
        rows += "| Call | Effect |\n|---|---|\n";
        for call in kind.calls() {
            let (name, parameters) = (call.name, names(call.parameters));
            let usage = match name {
                calls::TEMPLATE => "`` sql`…` ``".to_owned(),
                _ => format!("`{name}({parameters})`"),
            };
            rows += &format!("| {usage} | {} |\n", call.description);
        }
    }
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/jobs.md");
    let page = std::fs::read_to_string(path).unwrap();
    let (before, rest) = page.split_once("in the diagram and in steps.\n").unwrap();
    let after = &rest[rest.find("\nA row's `where`").unwrap()..];
    test_support::assert_current(
        path,
        &format!("{before}in the diagram and in steps.\n{rows}{after}"),
    );
}

#[test]
fn the_shipped_declarations_are_those_of_the_table() {
    test_support::assert_current(
        concat!(env!("CARGO_MANIFEST_DIR"), "/fencepost.d.ts"),
        &typings(),
    );
}
