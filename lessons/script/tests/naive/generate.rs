//! Seeded models: some work on shared objects, inside a guard that may or may not protect it.
//!
//! A model is a template, in which `@name` is a name that the author chooses and `~30` is a duration
//! in seconds. [`crate::spell`] turns it into source code.

use crate::Random;

pub(crate) const FAULTS: [&str; 8] = [
    "pause",
    "lost-message",
    "crash",
    "key-expiry",
    "slow-payment",
    "lost-lock",
    "duplicate",
    "outage",
];

pub(crate) struct Model {
    pub(crate) template: String,
    pub(crate) faults_max: u8,
}

/// The statements that a client runs once it has passed the guard.
struct Work {
    objects: String,
    body: String,
    /// A field that counts the work's effect.
    count: &'static str,
    /// Whether the effect is meant to happen once in total, and not once per client.
    is_once: bool,
    /// A fault that concerns this work in particular.
    fault: Option<&'static str>,
}

impl Work {
    fn new(objects: &str, body: String, count: &'static str, is_once: bool) -> Self {
        Self { objects: objects.to_owned(), body, count, is_once, fault: None }
    }
}

const PROVIDER: &str = "const @api = provider();";

/// Runs `statement`, and `handler` if its request fails with `code`.
fn on(code: &str, statement: &str, handler: &str) -> String {
    format!(
        "try {{ {statement} }} catch (error) {{ if (error.code !== \"{code}\") throw error; {handler} }}"
    )
}

fn update_row(random: &mut Random, is_fenced: bool, nap: &str) -> Work {
    let (claim, token) = if is_fenced { ("await @db.claim(token);", "token,") } else { ("", "") };
    let read = format!("const old = await @db.read({{ {token} }}); {nap}");
    let body = match random.below(5) {
        0 => format!("{read} await @db.write({{ @n: old.@n + 1 }}, {{ {token} }});"),
        1 => format!(
            "{read} await @db.write({{ @n: old.@n + 1 }}, {{ {token} where: {{ @n: old.@n }} }});"
        ),
        2 => {
            let bound = random.pick(&["lt: 2", "lte: 1", "not: 2"]);
            let add = format!(
                "await @db.add({{ @n: 1 }}, {{ {token} where: {{ @n: {{ {bound} }} }} }});"
            );
            on("unmatched", &add, "")
        }
        3 => format!(
            "{read} const now = await @db.add({{ @n: 1 }}, {{ {token} }});
            assert(now.@n === old.@n + 1, \"No other writer\");"
        ),
        _ => {
            let body = format!(
                "{claim} {read} if (old.@n === 0) await @db.add({{ @n: 1 }}, {{ {token} }});"
            );
            return Work::new("const @db = row({ @n: 0 });", body, "@db.@n", true);
        }
    };
    Work::new("const @db = row({ @n: 0 });", format!("{claim} {body}"), "@db.@n", false)
}

fn update_resource(random: &mut Random, is_fenced: bool, nap: &str) -> Work {
    let (claim, token) = if is_fenced { ("await @db.claim(token);", "token,") } else { ("", "") };
    let version = random.pick(&["", "version: old.version,"]);
    let key = random.pick(&["", "key, operation: \"add\""]);
    let (claim, shown) = random.pick(&[(claim, ""), ("", token), ("", "")]);
    let is_required = is_fenced && (claim, shown) != ("", "") && random.below(2) == 0;
    // A write without a token passes any fence that is optional.
    let reset =
        if is_required { "" } else { random.pick(&["", "", "await @db.write(\"@m\", 1);"]) };
    let body = format!(
        "{claim} const old = await @db.read(\"@n\", {{ {shown} }}); {nap} {reset}
        await @db.write(\"@n\", old.value + 1, {{ {token} {version} {key} }});"
    );
    let objects = format!("const @db = resource({{ @n: 0, @m: 0 }}, {{ fenced: {is_required} }});");
    Work::new(&objects, body, random.pick(&["@db.@n", "@db.@n", "@db.revision"]), false)
}

fn update_counter(random: &mut Random, nap: &str) -> Work {
    let add = format!("await @db.add(\"@n\", 1{});", random.pick(&["", ", { key }"]));
    let objects = "const @db = counter({ @n: 0 });";
    match random.below(3) {
        0 => Work::new(objects, format!("{nap} {add}"), "@db.@n", false),
        1 => Work::new(objects, on("timeout", &add, &on("timeout", &add, "")), "@db.@n", false),
        _ => Work::new(objects, format!("await @db.set(\"@n\", 0); {nap} {add}"), "@db.@n", true),
    }
}

fn charge(random: &mut Random, nap: &str, may_have_key: bool) -> Work {
    let has_key = may_have_key && random.below(3) > 0;
    let key = if has_key { random.pick(&[", { key }", ", { key: \"k\" }"]) } else { "" };
    let charge = format!("{nap} await @api.charge(49{key});");
    let objects = format!("{PROVIDER} const @db = row({{ @done: false }});");
    let mark = "await @db.write({ @done: true });";
    let check = |call| format!("if ((await @db.{call}()).@done) return;");
    let mut work = match random.below(4) {
        0 => {
            Work::new(&objects, format!("{} {charge} {mark}", check("read")), "@api.charges", true)
        }
        1 => {
            Work::new(&objects, format!("{} {mark} {charge}", check("find")), "@api.charges", true)
        }
        2 => {
            let body = format!("if ((await @api.count()) === 0) {{ {charge} }}");
            Work::new(PROVIDER, body, "@api.charges", true)
        }
        _ => Work::new(PROVIDER, charge, "@api.charges", key.contains('"')),
    };
    work.fault = has_key.then_some("key-expiry");
    work
}

fn inbox(random: &mut Random, nap: &str) -> Work {
    let send = format!("{nap} await @api.call(\"email\");");
    let insert = on("exists", "await @db.insert({});", "return;");
    let delete = on("not_found", "await @db.delete();", "return;");
    let (exists, body) = match random.below(4) {
        0 => (false, format!("{insert} {send}")),
        1 => (false, format!("if ((await @db.find()) !== null) return; {send} {insert}")),
        2 => (true, format!("{delete} {send}")),
        _ => {
            (false, format!("{insert} {}", on("timeout", &send, &format!("{delete} throw error;"))))
        }
    };
    let objects = format!("{PROVIDER} const @db = row({{ @n: 0 }}, {{ exists: {exists} }});");
    Work::new(&objects, body, "@api.email", true)
}

fn draft(random: &mut Random) -> Work {
    let store = match random.below(4) {
        0 => "await @db.write({ @draft: id });".to_owned(),
        1 => on(
            "unmatched",
            "await @db.write({ @draft: id }, { where: { @draft: null } });",
            "id = (await @db.read()).@draft;",
        ),
        _ => "await @db.write({ @draft: id }, { where: { @draft: null } });".to_owned(),
    };
    let confirm = random.pick(&[
        "if (status === \"requires_confirmation\") await @api.confirm(id);",
        "if (status !== \"succeeded\" && (await @api.confirm(id)).status !== \"succeeded\") throw new Error(\"unpaid\");",
        "if (status === \"processing\") await @api.charge(49); else if (status !== \"succeeded\") await @api.confirm(id);",
        // The order of two IDs depends on their values, so the search can't rename them.
        "if (status === \"requires_confirmation\" && id < 2) await @api.confirm(id);",
    ]);
    let body = format!(
        "let id = (await @db.read()).@draft;
        if (id === null) {{ id = await @api.create(49); {store} }}
        const {{ status }} = await @api.retrieve(id);
        {confirm}"
    );
    let objects = format!("{PROVIDER} const @db = row({{ @draft: null }});");
    Work { fault: Some("slow-payment"), ..Work::new(&objects, body, "@api.charges", true) }
}

/// One account is enough for each order of a vote and a decision.
fn two_phase(random: &mut Random, nap: &str) -> Work {
    let (id, amount) = (random.pick(&["key", "\"once\""]), random.pick(&["1", "1", "-1"]));
    let (prepare, abort) =
        (format!("await @db.prepare({id}, {amount});"), format!("await @db.abort({id});"));
    let commit = format!("if (!(await @db.commit({id}))) await @db.prepare(\"other\", 1);");
    let body = match random.below(3) {
        0 => format!("try {{ {prepare} }} catch {{ {abort} return; }} {nap} {commit}"),
        1 => format!("{} {nap} {commit}", on("timeout", &prepare, "")),
        _ => format!("try {{ {prepare} }} catch {{}} try {{ {commit} }} catch {{ {abort} }}"),
    };
    let counts = ["@db.balance", "(@db.available + @db.inDoubt)", "(@db.balance + @db.reserved)"];
    let objects = format!("const @db = account({});", if amount == "1" { 0 } else { 1 });
    Work::new(&objects, body, random.pick(&counts), id != "key")
}

#[derive(Clone, Copy, PartialEq)]
enum Guard {
    None,
    Lease,
    Watchdog,
    Lock,
    /// A row that has the random ID of its owner, and never expires.
    Owner,
    /// A row that has the time until which it is locked.
    LockedUntil,
    /// No work starts after a deadline.
    Deadline,
}

/// Returns the guard's declarations, and `body` inside it.
fn guarded(random: &mut Random, guard: Guard, body: &str) -> (&'static str, String) {
    match guard {
        Guard::None => ("", body.to_owned()),
        Guard::Lease | Guard::Watchdog => {
            let options = match guard {
                Guard::Watchdog => ", { watchdog: true }",
                _ => random.pick(&["", "", ", { wait: false }", ", { lockDelayMs: ~20 }"]),
            };
            let renew = random.pick(&["", "", "await @gate.renew(token, ~30);"]);
            let code = format!(
                "const token = await @gate.acquire(~30{options});
                try {{ {renew} {body} }} finally {{ await @gate.release(token); }}"
            );
            ("const @gate = lease();", code)
        }
        Guard::Lock => {
            let (setup, value) = random.pick(&[
                ("", ""),
                ("", "value: \"shared\","),
                ("const value = crypto.randomUUID();", "value,"),
            ]);
            let wait = random.pick(&["", "", "wait: false"]);
            // Each attempt draws another ID, so retrying at once would never repeat a state.
            let wait = if setup.is_empty() { wait } else { "" };
            let code = format!(
                "{setup} await @gate.lock(~30, {{ {value} {wait} }});
                try {{ {body} }} finally {{ await @gate.unlock({{ {value} }}); }}"
            );
            ("const @gate = lockServer();", code)
        }
        Guard::Owner => {
            let take = "await @gate.write({ @owner: me }, { where: { @owner: null } });";
            let code = match random.below(3) {
                0 => format!(
                    "const me = crypto.randomUUID(); try {{ {take} }} catch {{}}
                    if ((await @gate.read()).@owner !== me) return; {body}"
                ),
                1 => format!(
                    "const me = crypto.randomUUID(); await @gate.write({{ @owner: me }});
                    if ((await @gate.read()).@owner !== me) return; {body}"
                ),
                _ => {
                    format!("const me = key; {take} {body} await @gate.write({{ @owner: null }});")
                }
            };
            ("const @gate = row({ @owner: null });", code)
        }
        Guard::LockedUntil => {
            let take =
                "await @gate.write({ @until: time + ~300 }, { where: { @until: { lt: time } } });";
            let take = on("unmatched", take, "return;");
            let code = format!("const time = Date.now(); {take} {body}");
            ("const @gate = row({ @until: 0 });", code)
        }
        Guard::Deadline => {
            let comparison = random.pick(&[">", ">="]);
            let code = format!("if (Date.now() - @start {comparison} ~43200) return; {body}");
            ("const @start = Date.now();", code)
        }
    }
}

pub(crate) fn model(random: &mut Random) -> Model {
    use Guard::{Deadline, Lease, Lock, LockedUntil, Owner, Watchdog};
    let none = Guard::None;
    let guard = random.pick(&[
        none,
        none,
        Lease,
        Lease,
        Watchdog,
        Lock,
        Lock,
        Owner,
        LockedUntil,
        Deadline,
    ]);
    let is_fenced = matches!(guard, Lease | Watchdog) && random.below(2) == 0;
    let nap = match guard {
        // The naive checker takes every duration in a model that reads the clock for a deadline.
        LockedUntil | Deadline => "",
        Watchdog => random.pick(&["", "await sleep(~45);"]),
        _ => random.pick(&["", "", "", "await sleep(~20);", "await sleep(~45);"]),
    };
    // Two fenced clients that outlast their leases can keep fencing each other off, with ever
    // higher tokens.
    let nap = if is_fenced && guard == Lease && nap.contains("45") { "" } else { nap };
    let work = match random.below(if is_fenced { 2 } else { 8 }) {
        0 => update_row(random, is_fenced, nap),
        1 => update_resource(random, is_fenced, nap),
        2 => update_counter(random, nap),
        3 => inbox(random, nap),
        4 if matches!(guard, Guard::None | Lock | Owner) => draft(random),
        5 => two_phase(random, nap),
        // The naive checker would visit each renewal in the day that a key lasts.
        _ => charge(random, nap, guard != Watchdog),
    };
    let (declarations, body) = guarded(random, guard, &work.body);

    let n_clients = random.pick(&[1, 2, 2, 2, 2, 2, 3]);
    let are_identical = random.below(2) == 0;
    let names = &["@A", "@B", "@C"][..n_clients];
    let (parameter, key) = match (are_identical, random.below(2)) {
        (false, _) => ("key: string", ""),
        (true, 0) if body.contains("key") && guard != Owner && !body.contains("wait: false") => {
            ("", "const key = `job-${crypto.randomUUID()}`;")
        }
        (true, _) => ("", "const key = \"job\";"),
    };
    let client = |(i, name): (usize, &&str)| match are_identical {
        true => format!("{name}: @job"),
        false => format!("{name}: () => @job(\"job-{i}\")"),
    };
    let clients = Vec::from_iter(names.iter().enumerate().map(client)).join(", ");
    let retry = random.pick(&["", "", ", { retry: false }"]);

    let has_lock = matches!(guard, Lease | Watchdog | Lock);
    let mut relevant = vec!["lost-message", "crash", "duplicate", "outage"];
    relevant.extend(if has_lock { &["pause", "pause", "lost-lock"][..] } else { &["pause"] });
    let mut faults = vec![random.pick(&relevant)];
    faults.extend((random.below(2) == 0).then(|| random.pick(&relevant)));
    faults.extend(work.fault.filter(|_| random.below(3) > 0));
    faults.sort_unstable();
    faults.dedup();

    let (count, n) = (work.count, if work.is_once { 1 } else { n_clients });
    let rule = match random.below(9) {
        0 | 1 => format!("() => {count} <= {n}"),
        2 | 6 | 7 => format!("() => {count} <= {}", n + 1),
        3 => format!("() => {count} >= {n}, {{ atEnd: true }}"),
        4 => format!("() => {count} === {n}, {{ atEnd: true, when: () => {count} > 0 }}"),
        5 => format!("() => {count} >= 1, {{ atEnd: true }}"),
        _ => format!("() => {count} === {n}, {{ when: () => {count} >= {n} }}"),
    };
    let template = format!(
        "import {{ HOURS, MINUTES, SECONDS, account, assert, clients, counter, faults, lease, lockServer, provider, resource, row, rule, sleep }} from \"fencepost\";
        {declarations} {objects}
        async function @job({parameter}) {{
        {key} {body}
        }}
        clients({{ {clients} }}{retry});
        faults({faults:?});
        rule(\"The count is right\", {rule});",
        objects = work.objects,
    );
    Model { template, faults_max: if n_clients == 3 { 1 } else { 2 } }
}
