//! Seeded models without a design: a few random statements that pass IDs between clients.
//!
//! The search renames IDs and swaps identical clients. That is sound only if it tracks every place
//! that has an ID or a client's name: a variable, a column, a key, a lock or a request in flight.

use crate::Random;
use crate::generate::Model;

/// Statements on random IDs. The client's own is `me`, and `seen` can be any client's.
const RANDOM_IDS: [&str; 9] = [
    "await @db.write({ @owner: me });",
    "await @db.write({ @owner: me }, { where: { @owner: null } });",
    "seen = (await @db.read()).@owner ?? me;",
    "seen = (await @db.add({ @n: 1 }, { where: { @owner: { not: me } } })).@owner ?? me;",
    "await @db.add({ @n: 1 }, { where: { @owner: seen } });",
    "if (seen !== me) await @api.charge(49);",
    "await @api.charge(49, { key: seen });",
    "await @api.charge(49, { key: `job-${seen}` });",
    "await @gate.lock(~30, { value: seen, wait: false }); await @db.add({ @n: 1 });",
];

/// Statements on drafts. The client's own is `me`, and `seen` can be any client's.
const DRAFTS: [&str; 8] = [
    "await @db.write({ @owner: me });",
    "await @db.write({ @owner: me }, { where: { @owner: null } });",
    "seen = (await @db.read()).@owner ?? me;",
    "await @db.add({ @n: 1 }, { where: { @owner: seen } });",
    "await @api.confirm(seen);",
    "if (seen !== me) await @api.confirm(me);",
    "if ((await @api.retrieve(seen)).status !== \"requires_confirmation\") await @db.add({ @n: 1 });",
    "await @db.write({ @owner: me }, { where: { @owner: { lt: me } } });",
];

/// Statements on a lock, whose value is its client's name.
const LOCKS: [&str; 5] = [
    "await @gate.lock(~30, { wait: false }); await @api.charge(49);",
    "await @gate.lock(~30);",
    "if (await @gate.unlock()) await @db.add({ @n: 1 });",
    "if (!(await @gate.unlock())) await @api.charge(49);",
    "await sleep(~20);",
];

pub(crate) fn model(random: &mut Random) -> Model {
    let (setup, statements, fault) = random.pick(&[
        ("const me = crypto.randomUUID(); let seen = me;", &RANDOM_IDS[..], "key-expiry"),
        ("const me = await @api.create(49); let seen = me;", &DRAFTS[..], "slow-payment"),
        ("", &LOCKS[..], "lost-lock"),
    ]);
    let is_large = random.below(4) == 0;
    let mut body = String::new();
    // The search rejects a function that can end before its first request.
    let openings =
        Vec::from_iter(statements.iter().copied().filter(|it| !it.starts_with("if (seen")));
    for i in 0..if is_large { 2 } else { 3 } {
        let statement = random.pick(if i == 0 { &openings } else { statements });
        let handler = random.pick(&["", "if (error.code === \"timeout\") throw error;"]);
        body += &format!("try {{ {statement} }} catch (error) {{ {handler} }}\n");
    }
    let clients = if is_large { "@A: @job, @B: @job, @C: @job" } else { "@A: @job, @B: @job" };
    let retry = random.pick(&["", ", { retry: false }"]);
    let fault =
        random.pick(&["lost-message", "lost-message", "duplicate", "crash", "pause", fault]);
    let mut total = |call| if body.contains(call) { random.below(5) } else { 0 };
    let (n, charges) = (total("@db.add"), total("@api.c"));
    let template = format!(
        "import {{ HOURS, MINUTES, SECONDS, clients, faults, lockServer, provider, row, rule, sleep }} from \"fencepost\";
        const @db = row({{ @owner: null, @n: 0 }}); const @api = provider(); const @gate = lockServer();
        async function @job() {{
        {setup}
        {body}}}
        clients({{ {clients} }}{retry});
        faults([\"{fault}\"]);
        rule(\"Never these totals\", () => @db.@n !== {n} || @api.charges !== {charges}, {{ atEnd: true }});"
    );
    Model { template, faults_max: if is_large { 1 } else { 2 } }
}
