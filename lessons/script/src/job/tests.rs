use std::rc::Rc;

use protocol::invariant::Checkers;
use protocol::trace::{JobTurn, TraceKind};

use crate::runner::Runner;
use crate::sim_driver::{SimDriver, block_on};
use crate::{amend, needs_compiler, parse, with_steps};

mod connections;

const HEADER: &str = r#"import { MINUTES, SECONDS, assert, clients, counter, lease, lockServer, provider, resource, row, rule, sleep } from "fencepost";
const jobLock = lease(), redis = lockServer(), stripe = provider(), totals = counter({ sold: 2 });
const item = row({ stock: 3, owner: null, isOpen: true }), ticket = row({ by: "", n: 1 }, { exists: false });
const ledger = resource({ balance: 100 }, { fenced: true });
clients({ A: work, B: work });
"#;

fn model(body: &str) -> String {
    format!("{HEADER}async function work() {{\n{body}\n}}\n")
}

fn try_run(text: &str, steps: &str) -> Result<(Runner<SimDriver>, Rc<SimDriver>), String> {
    let text = with_steps(text, &format!("step s S\n{}", steps.replace("; ", "\n")));
    let script = parse(&text).map_err(|error| error.to_string())?;
    assert_eq!(parse(&script.to_string()).unwrap().to_string(), script.to_string());
    let driver = Rc::new(SimDriver::new(1_000_000, script.preset("")));
    let mut runner = Runner::new(script, "", Rc::clone(&driver));
    let reports = block_on(runner.run_to_end()).map_err(|error| error.problem)?;
    assert!(reports.iter().all(|step| step.is_as_expected()), "{text}\n{reports:#?}");
    let log = driver.world().log().to_vec();
    let restored = Runner::restore(runner.script().clone(), Rc::clone(&driver), &log);
    assert!(runner.clients().map(|it| it.job()).eq(restored.clients().map(|it| it.job())));
    Ok((runner, driver))
}

/// Runs the steps, after which A has ended and every assertion has been checked and held.
fn check(body: &str, steps: &str) {
    let (runner, driver) = try_run(&model(body), steps).unwrap_or_else(|it| panic!("{it}"));
    let mut checkers = Checkers::new();
    driver.world().log().iter().for_each(|event| checkers.observe(event));
    let job = runner.clients().next().unwrap().job();
    assert_eq!((job.has_ended(), job.failed_assertion()), (true, None), "{body}");
    assert!(checkers.stated_rules().iter().all(|it| it.tested_at.is_some()), "{body}");
}

/// Code that asserts which error a call throws.
fn throws(call: &str, code: &str) -> String {
    format!(
        r#"{{ let code; try {{ await {call}; }} catch (error) {{ code = error.code; }} assert(code === "{code}", "It throws"); }}"#
    )
}

#[test]
fn a_row_does_what_one_statement_can() {
    let lines = [
        r#"const { stock, owner } = await item.write({ owner: "A", isOpen: false }, { where: { owner: null } });"#,
        r#"assert(stock === 3 && owner === "A", "A write returns the row");"#,
        &throws(r#"item.write({ owner: "B" }, { where: { owner: null } })"#, "unmatched"),
        "await item.add({ stock: -2 }, { where: { stock: { gte: 2, not: 5 } } });",
        &throws("item.add({ stock: -2 }, { where: { stock: { gte: 2 } } })", "unmatched"),
        r#"assert((await ticket.find()) === null, "A missing row is null");"#,
        &throws("ticket.read()", "not_found"),
        r#"assert((await ticket.insert({ by: "A" })).n === 1, "An insert has defaults");"#,
        &throws("ticket.insert({})", "exists"),
        r#"await ticket.delete({ where: { by: "A" } });"#,
        &throws("ticket.write({ n: 2 })", "not_found"),
    ];
    check(&lines.join("\n"), "A continue; expect item.stock=1; expect item.owner=A");
}

#[test]
fn a_claim_fences_only_the_statements_that_have_a_token() {
    let lines = [
        "const token = await jobLock.acquire(30 * SECONDS);",
        "await item.claim(token + 1);",
        &throws("item.write({ stock: 0 }, { token })", "fenced"),
        "await item.write({ stock: 7 });",
        r#"assert(await jobLock.release(token), "A release succeeds");"#,
    ];
    check(&lines.join("\n"), "A continue; expect item.stock=7; expect job-lock.token=1");
}

#[test]
fn a_resource_and_a_counter_start_with_their_declared_values() {
    let lines = [
        "const token = await jobLock.acquire(30 * SECONDS);",
        &throws(r#"ledger.write("balance", 1)"#, "not_claimed"),
        "await ledger.claim(token);",
        r#"const { value, version } = await ledger.read("balance", { token });"#,
        r#"await ledger.write("balance", value + 20, { token, version });"#,
        &throws(r#"ledger.write("balance", 1, { token, version })"#, "changed"),
        r#"await totals.add("sold", 3);"#,
    ];
    check(&lines.join("\n"), "A continue; expect ledger.balance=120; expect totals.sold=5");
}

#[test]
fn a_timeout_and_a_rejection_are_different_errors() {
    check(&throws("item.read()", "timeout"), "drop reply to A; A continue");
    let body = throws("redis.lock(SECONDS, { wait: false })", "taken");
    check(&body, "B lock redis ttl=1min; A continue");
}

#[test]
fn a_slow_payment_is_processing_until_it_succeeds_or_fails() {
    for (fault, status, charged) in
        [("delay", "succeeded", 49), ("decline", "requires_confirmation", 0)]
    {
        let lines = [
            "const id = await stripe.create(49);",
            r#"assert((await stripe.confirm(id)).status === "processing", "It is slow");"#,
            &throws("stripe.confirm(id)", "in_progress"),
            "await sleep(10 * MINUTES);",
            &format!(r#"assert((await stripe.retrieve(id)).status === "{status}", "It settles");"#),
        ];
        let steps =
            format!("A next; {fault} payment from A; A continue; expect stripe.charged={charged}");
        check(&lines.join("\n"), &steps);
    }
    let twice = format!(
        "const id = await stripe.create(49); await stripe.confirm(id); {}",
        throws("stripe.confirm(id)", "duplicate")
    );
    check(&twice, "A continue; expect stripe.charged=49");
}

#[test]
fn a_client_can_pause_before_it_looks_at_its_clock_or_after() {
    let text = model("await item.read();\nawait item.write({ stock: Date.now() - START });")
        + "const START = Date.now();";
    for (steps, ms) in [("A next; wait 5s", 5_000), ("A next; A next; wait 5s", 0)] {
        try_run(&text, &format!("{steps}; A continue; expect item.stock={ms}")).unwrap();
    }
}

#[test]
fn a_step_names_a_line_of_the_model_even_inside_a_helper() {
    let text = model("await take();\nawait item.add({ stock: 10 });")
        + "async function take() {\n  await item.read();\n  await item.add({ stock: -1 });\n}\n";
    for (line, stock) in [(12, 3), (8, 2)] {
        try_run(&text, &format!("A continue to {line}; expect item.stock={stock}")).unwrap();
    }
}

#[test]
fn the_log_says_how_a_function_has_turned() {
    let body = "const { stock } = await item.add({ stock: -1 });\n\
        if (stock === 2) throw new Error();\nif (stock < 2) return;\nawait item.read();";
    let (_, driver) = try_run(&model(body), "A continue").unwrap();
    let world = driver.world();
    let turns = world.log().iter().filter_map(|event| match &event.kind {
        TraceKind::JobMoved { turn, condition, .. } => Some((*turn, condition.as_deref()?)),
        _ => None,
    });
    assert_eq!(
        Vec::from_iter(turns),
        [(JobTurn::Retries, "stock === 2"), (JobTurn::Stops, "stock < 2")]
    );
}

#[test]
fn a_rule_and_an_assertion_break_at_their_events() {
    let rule = r#"rule("Owned", () => { for (const it of [item]) if (it.owner !== null) return it.stock > 0; return true; });"#;
    let text = model("await item.write({ stock: 0 });\nawait item.write({ owner: \"A\" });") + rule;
    try_run(&text, "A next; expect holds stated_rules; A next; expect broken stated_rules")
        .unwrap();
    let text = model(r#"assert((await item.add({ stock: -2 })).stock > 0, "In stock");"#);
    try_run(&text, "A next; expect holds stated_rules; B next; expect broken stated_rules")
        .unwrap();
}

#[test]
fn a_reader_without_the_model_leaves_its_rules_untested() {
    let text = model("await item.write({ stock: 0 });") + r#"rule("Some", () => item.stock > 0);"#;
    let (_, driver) = try_run(&text, "A next; expect broken stated_rules").unwrap();
    let mut checkers = Checkers::new();
    driver.world().log().iter().for_each(|event| checkers.observe(event));
    assert_eq!(checkers.stated_rules()[0].tested_at, None);
}

#[test]
fn a_mistake_names_its_line_and_what_to_write() {
    for (body, problem) in [
        ("await item.write({ stok: 1 });", "line 8: `item` has no `stok`"),
        ("await item.write({ stock: 1 }, { were: {} });", "line 8: there is no option `were`"),
        ("await item.delete({ where: { stock: { ge: 1 } } });", "no comparison `ge`"),
        ("await item.write({ owner: undefined });", "`owner` must be a number, a string"),
        ("await jobLock.acquire(30);", "`ttlMs` is invalid"),
        ("await stripe.charge(\"49\");", "`amount` must be a number, but is a string"),
        ("await item.read();\nawait jobLock.release(undefined);", "line 9: A was never granted"),
        (
            "const { owner } = await item.read();\nreturn owner.name;",
            "line 9: this reads `name` of null",
        ),
        ("return;", "line 6: A's function ends before its first request"),
        ("item.read();\nitem.raed();", "before this call.\nLine 9: a row has no call `raed`"),
        (
            "await item.read();\n}\nrule(\"R\", () => stripe.chraged < 1);\nfunction f() {",
            "no request stores `stripe.chraged`",
        ),
    ] {
        let found = try_run(&model(body), "A continue").err().unwrap_or_default();
        assert!(found.contains(problem), "{body}: {found}");
    }
}

#[test]
fn a_models_file_opens_as_editors_save_it_and_keeps_its_text_beside_steps() {
    let text = model("// “Quoted” – # no comment\n\tawait item.read();");
    let source = |text: &str| parse(text).unwrap().code("").unwrap().source.clone();
    assert_eq!(source(&format!("\u{feff}{}", text.replace('\n', "\r\n"))), text);
    let (before, after) =
        (parse(&text).unwrap(), parse(&with_steps(&text, "step s S\nA next")).unwrap());
    let amended = amend(&text, &before, &after);
    assert_eq!(amended, format!("model\n{text}end model\n\nstep s \"S\"\n  A next\n"));
    assert!(needs_compiler(&text) && needs_compiler(&amended) && !needs_compiler("clients A"));
    let unclosed = parse(&amended.replace("end model", "")).unwrap_err();
    assert!(unclosed.problem.contains("add the line `end model`"), "{unclosed}");
}

#[test]
fn a_job_that_its_log_does_not_explain_is_lost() {
    let (runner, driver) =
        try_run(&model("await item.read();\nawait item.read();"), "A next").unwrap();
    let mut log = driver.world().log().to_vec();
    let is_lost = |log: &[_]| {
        Runner::restore(runner.script().clone(), Rc::clone(&driver), log).has_lost_job()
    };
    assert!(!is_lost(&log));
    for event in &mut log {
        if let TraceKind::JobMoved { state, .. } = &mut event.kind {
            state.input = None;
        }
    }
    assert!(is_lost(&log));
}

const PAY: &str = r#"async function pay(amount: number, key?: string, waitMs = 0) {
  if (waitMs > 0) await sleep(waitMs);
  await stripe.charge(amount, { key: key ?? crypto.randomUUID() });
}"#;

#[test]
fn a_step_begins_a_call_with_its_own_arguments() {
    let text = model("await stripe.charge(1);") + PAY;
    let steps = "A begin pay key=k1 amount=20; drop reply to A; A continue; expect stripe.charged=20; \
                 A begin pay amount=5 key=k2 waitMs=2s; A next; expect stripe.charged=20; A continue; \
                 B continue; expect stripe.charged=26";
    try_run(&text, steps).unwrap();
}

#[test]
fn each_call_makes_new_random_ids() {
    let text = model("await stripe.charge(1);") + PAY;
    let call = "A begin pay amount=20; A continue";
    try_run(&text, &format!("{call}; {call}; expect stripe.charged=40")).unwrap();
}

#[test]
fn a_call_that_cannot_begin_says_why() {
    let text = model("await stripe.charge(1); await stripe.charge(2);") + PAY;
    for (steps, problem) in [
        ("A begin", "add a function"),
        ("A begin refund", "no async function `refund`"),
        ("A begin pay 20", "should look like amount=20"),
        ("A begin pay cost=20", "`pay(amount, key, waitMs)` has no `cost`"),
        ("A begin pay amount=1 amount=2", "given twice"),
        ("A begin pay amount=2O", "not a safe integer or a duration"),
        ("A begin pay amount=9007199254740992", "not a safe integer or a duration"),
        ("A begin pay", "amount"),
        ("A next; A begin pay amount=1", "in the middle of its job"),
    ] {
        let error = try_run(&text, steps).err().unwrap_or_default();
        assert!(error.contains(problem), "{steps}: {error}");
    }
}
