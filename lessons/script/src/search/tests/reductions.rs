//! Compares the search with one that lacks a reduction, on seeded models that store and compare IDs.

use test_support::sweep;

use super::generated::{BYTES_MAX, picker, searchable};
use super::*;

const HEADER: &str = r#"import { SECONDS, clients, faults, lease, lockServer, provider, resource, row, rule } from "fencepost";
const lock = lease(), redis = lockServer(), stripe = provider(), ledger = resource({ n: 0, draft: 0 });
const order = row({ draft: 0, owner: "", n: 0 });
"#;
const LOCKS: [(&str, &str); 6] = [
    ("", ""),
    ("", ""),
    ("const t = await lock.acquire(30 * SECONDS);", "await lock.release(t);"),
    (
        "const t = await lock.acquire(30 * SECONDS, { key: me, watchdog: true });",
        "await lock.release(t);",
    ),
    ("await redis.lock(30 * SECONDS);", "await redis.unlock();"),
    ("await redis.lock(30 * SECONDS, { value: me });", "await redis.unlock({ value: me });"),
];
const STATEMENTS: [&str; 14] = [
    "await stripe.charge(1, { key: me });",
    "for (;;) { try { await stripe.charge(1, { key: `pay-${me}` }); break; } catch {} }",
    "await stripe.confirm(await stripe.create(1));",
    "let { draft } = await order.read();
     if (draft === 0) { draft = await stripe.create(1); await order.write({ draft }, { where: { draft: 0 } }); }
     if ((await stripe.retrieve(draft)).status === \"requires_confirmation\") await stripe.confirm(draft);",
    "let { draft } = await order.read();
     if (draft <= 0) { draft = await stripe.create(1); await order.write({ draft }); }
     try { await stripe.confirm(draft); } catch (e) { if (e.code !== \"duplicate\") throw e; }",
    "const old = await ledger.read(\"draft\");
     if (old.value > 0) return;
     await ledger.write(\"draft\", await stripe.create(1), { version: old.version });
     await stripe.confirm((await ledger.read(\"draft\")).value);",
    "await order.write({ owner: me }); if ((await order.read()).owner !== me) return;",
    "try { await order.write({ owner: me }, { where: { owner: \"\" } }); } catch {}
     await order.add({ n: 1 }, { where: { owner: { not: \"\" } } });",
    "try { await order.write({ owner: me }, { where: { owner: \"\" } }); } catch {}
     await stripe.charge(1, { key: (await order.read()).owner || \"none\" });",
    "await ledger.write(\"n\", (await ledger.read(\"n\")).value + 1, { key: me });",
    "await ledger.write(\"draft\", await stripe.create(1), { key: me });",
    "if ((await stripe.count()) > 0) return;",
    // These two depend on an ID's value.
    "if ((await stripe.create(1)) === 2) await order.add({ n: 1 });",
    "await order.write({ draft: await stripe.create(1) }); await order.add({ n: 1 }, { where: { draft: { lt: 3 } } });",
];
const FAULTS: [&str; 4] = [
    r#""lost-message", "crash""#,
    r#""pause", "duplicate", "key-expiry""#,
    r#""slow-payment", "lost-message""#,
    r#""pause", "lost-lock", "outage", "crash""#,
];

fn model(seed: u64, rule: &str) -> String {
    let mut pick = picker(seed);
    let (lock, unlock) = LOCKS[pick(LOCKS.len())];
    let body = String::from_iter(
        (0..=pick(2)).map(|_| format!("{{ {} }}\n", STATEMENTS[pick(STATEMENTS.len())])),
    );
    let body = match lock.contains("me") || body.contains("me") {
        true => format!(
            "const me = crypto.randomUUID();\n{lock}\ntry {{\n{body}}} finally {{ {unlock} }}"
        ),
        false => format!("{lock}\ntry {{\n{body}}} finally {{ {unlock} }}"),
    };
    let clients = ["A: work, B: work", "A: work, B: work, C: work"][usize::from(pick(4) == 0)];
    let faults = FAULTS[pick(FAULTS.len())];
    format!(
        "model\n{HEADER}async function work() {{\n{body}\n}}\nclients({{ {clients} }});\nfaults([{faults}]);\nend model\nrule R {rule}\n"
    )
}

/// What a reduction must not change, and the number of states. `None` if the search is too large.
fn findings(
    text: &str,
    reductions: Reductions,
) -> Option<(impl PartialEq + std::fmt::Debug, usize)> {
    let script = parse(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    let plain = Reductions { renames_ids: false, ..reductions };
    let search = Search::start(&script, "", &[], reductions)
        .or_else(|_| Search::start(&script, "", &[], plain));
    let mut search = Search { bytes_max: BYTES_MAX, faults_max: 2, ..search.unwrap() };
    let found = search.advance(usize::MAX).unwrap_or_else(|problem| panic!("{problem}\n{text}"));
    let (values, n_moves) = match found.status {
        Status::Incomplete => return None,
        Status::Broken => {
            assert!(
                broken_rules(text, &found.steps).contains(&found.subject),
                "{text}\n{}",
                found.steps
            );
            (BTreeSet::new(), search.failure().len())
        }
        _ => (final_values(&search), 0),
    };
    Some(((found.status, found.n_faults, n_moves, values), found.n_states))
}

/// Returns how many of the scripts have fewer states with the reduction.
fn compare(texts: impl Iterator<Item = String>, without: Reductions) -> usize {
    let mut n_reduced = 0;
    for text in texts {
        let Some((expected, n_states)) = findings(&text, without) else { continue };
        let (found, n_left) = findings(&text, Reductions::ALL).unwrap_or_else(|| panic!("{text}"));
        assert_eq!(found, expected, "{text}");
        n_reduced += usize::from(n_left < n_states);
    }
    n_reduced
}

/// The first rule never breaks, so that a search visits every state.
fn models(seeds: std::ops::Range<u64>) -> impl Iterator<Item = String> {
    let rules =
        ["stripe.charges + order.n + ledger.n >= 0", "stripe.charges + order.n + ledger.n <= 2"];
    sweep::cases(seeds).flat_map(move |seed| rules.map(|rule| model(seed, rule)))
}

#[test]
fn sweep_renaming_ids_loses_no_result() {
    let n_reduced = compare(models(0..200), Reductions { renames_ids: false, ..Reductions::ALL });
    assert!(n_reduced >= 10, "{n_reduced}");
}

#[test]
fn sweep_sorting_interchangeable_clients_loses_no_result() {
    let jobs = sweep::cases(3_000..3_100).map(|seed| searchable(&mut picker(seed)));
    let n_reduced = compare(
        models(200..400).chain(jobs),
        Reductions { has_symmetry: false, ..Reductions::ALL },
    );
    assert!(n_reduced >= 10, "{n_reduced}");
}

#[test]
fn sweep_forgetting_spent_requests_loses_no_result() {
    let jobs = sweep::cases(2_000..2_260).map(|seed| {
        let text = searchable(&mut picker(seed));
        let rule = "rule All db.n + cache.m + sums.n + api.charges >= 0";
        let lines = text.lines().map(|line| if line.starts_with("rule R") { rule } else { line });
        let setup = "A write cache m=0 token=none\nfaults lost-message duplicate\n";
        format!("{}\nfinally call api charge if n<0\n{setup}", Vec::from_iter(lines).join("\n"))
    });
    let n_reduced = compare(
        models(400..500).chain(jobs),
        Reductions { drops_spent_requests: false, ..Reductions::ALL },
    );
    assert!(n_reduced >= 10, "{n_reduced}");
}

#[test]
fn a_model_that_depends_on_the_value_of_an_id_gets_the_real_one() {
    for condition in [
        "(await stripe.create(1)) === 2",
        "(await stripe.create(1)) % 2 === 0",
        "(await stripe.create(1)) > 1",
        "`d${await stripe.create(1)}` === \"d2\"",
        "[false, false, true][await stripe.create(1)]",
        "(await stripe.create(1)) < (await stripe.create(1))",
        "(await stripe.create(1)) && (await stripe.retrieve(1))",
        "!(await ledger.write(\"n\", await stripe.create(1), { key: \"k\" })) && !(await ledger.write(\"n\", 1, { key: \"k\" }))",
        "(await stripe.count()) === 0 && crypto.randomUUID().length === 7",
        "(await order.write({ draft: await stripe.create(1) })) && (await order.add({ draft: 1 })).draft === 3",
    ] {
        let text = format!(
            "{HEADER}async function work() {{\nif ({condition}) await order.write({{ n: 1 }});\n}}\n\
             clients({{ A: work, B: work }});\nrule(\"R\", () => order.n === 0);"
        );
        let found = verdict(&text);
        assert_eq!((found.status, found.n_faults), (Status::Broken, 0), "{condition}");
    }
}

#[test]
fn an_incomplete_search_names_what_has_grown() {
    let text = format!(
        "{HEADER}async function work() {{\nawait order.add({{ n: 1 + (await stripe.create(1)) }});\n}}\n\
         clients({{ A: work, B: work, C: work }});\nrule(\"R\", () => order.n >= 0);"
    );
    let growth = search(&text, 1_000_000).unwrap().growth.unwrap();
    assert_eq!(growth.revealed_at.as_deref(), Some("line 5: "));
    assert!(growth.n_states > 10 && growth.n_held > 1, "{growth:?}");
}
