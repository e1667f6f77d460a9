//! Generates models whose clients contend for a few rows, locks and keys.
//!
//! In a template, `«a|b»` is a random choice. Each statement has a condition on the primary key, so
//! that PostgreSQL visits rows in its order.

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng as _, SeedableRng as _};

pub(crate) struct Random(SplitMix64);

const HEADER: &str = r#"import { cache, clients, database, rule } from "fencepost";
const sql = database(`
  CREATE TABLE t (id integer PRIMARY KEY, n integer NOT NULL CHECK (n >= 0), tag text UNIQUE, until timestamptz);
  CREATE TABLE log (id serial PRIMARY KEY, n bigint DEFAULT 1, done boolean DEFAULT false);
  INSERT INTO t VALUES (1, 1, 'a', now() - interval '1 hour'), (2, 2, NULL, NULL)`);
const redis = cache({ k: 1, j: "text" });
rule("Sum", () => sql.value`SELECT sum(n) FROM t WHERE tag IS NOT NULL OR n > 1` !== -1);
rule("Tag", () => sql.value`SELECT tag FROM t WHERE id = 2` !== "");
"#;

const STATEMENTS: &[&str] = &[
    "SELECT n, tag FROM t WHERE ROWS «|LOCKING»",
    "SELECT n FROM t WHERE ROWS LOCKING",
    "SELECT id, n FROM t WHERE ROWS ORDER BY «id|id DESC|n DESC, id» LIMIT «1|2» «|LOCKING»",
    "SELECT «count(*)|count(tag)|sum(n)|max(n)|coalesce(min(n), 7)» AS n FROM t WHERE ROWS",
    "UPDATE t SET n = AMOUNT WHERE ROWS «|RETURNING n»",
    "UPDATE t SET n = AMOUNT WHERE id = ID «|RETURNING n, until»",
    "UPDATE t SET tag = TAG«|, n = AMOUNT» WHERE id = ID",
    "UPDATE t SET id = ID WHERE id = ID RETURNING n",
    "UPDATE t SET until = now() «+|-» interval '1 hour' WHERE id = ID AND (until IS NULL OR until <= now())",
    "DELETE FROM t WHERE ROWS «|RETURNING n»",
    "INSERT INTO t (id, n, tag) VALUES (ID, «1|${x}|${x}|NULL», TAG) CLASH «|RETURNING n»",
    "INSERT INTO t (id, n) VALUES (3, 1), («1|4», 2) «|ON CONFLICT DO NOTHING»",
    "INSERT INTO log «(n) VALUES (${x})|(done) VALUES (${x > 1})» RETURNING id, n",
    "UPDATE log SET done = true WHERE id > 0 AND NOT done RETURNING n",
    "SELECT pg_«|try_»advisory_xact_lock(«1|2|hashtext(${\"a\"})»)",
];

const PARTS: &[(&str, &str)] = &[
    ("ROWS", "«id = ID|id = ID|id = ID AND FILTER|id > 0|id > 0 AND FILTER|id IN (1, 3)»"),
    (
        "FILTER",
        "«n > 1|n = ${x}|n <= 1|n <> 2|n BETWEEN 2 AND 3|coalesce(tag, 'b') <> 'a'|(tag IS DISTINCT FROM 'a')»",
    ),
    ("LOCKING", "FOR UPDATE «|||NOWAIT|SKIP LOCKED»"),
    ("AMOUNT", "«n + 1|n - 1|n - 2|${x + 1}|greatest(n - 2, 0)|n * 2|n + 2147483645»"),
    ("CLASH", "«|ON CONFLICT DO NOTHING|ON CONFLICT (id) DO NOTHING|UPSERT|UPSERT WHERE t.n < 2»"),
    ("UPSERT", "ON CONFLICT («id|id|tag») DO UPDATE SET n = «t.n + excluded.n|excluded.n»"),
    ("TAG", "«'a'|'b'|${\"b\"}|NULL»"),
    ("ID", "«1|1|2|2|3»"),
];

const COMMANDS: &[&str] = &[
    r#"x = (await redis.get(KEY)) === «null|"1"» ? 1 : 2"#,
    r#"x = (await redis.set(KEY, «x|"text"»«||, "NX"|, "EX", 600|, "PX", 600000, "NX"»)) ? 1 : 2"#,
    "x = await redis.del(KEY)",
    "x = await redis.incr(KEY)",
    r#"x = await redis.expire(KEY, 600«|, "NX"»)"#,
    r#"x = await redis.delIfEqual(KEY, «1|2|"text"»)"#,
];

impl Random {
    pub(crate) fn new(seed: u64) -> Self {
        Self(SplitMix64::seed_from_u64(seed))
    }

    pub(crate) fn below(&mut self, n: usize) -> usize {
        (self.0.next_u64() % n as u64) as usize
    }

    /// One of the templates, with its parts and choices filled in.
    fn expand(&mut self, templates: &[&str]) -> String {
        let mut text = templates[self.below(templates.len())].replace("(KEY", r#"(«"k"|"j"»"#);
        for (name, part) in PARTS {
            text = text.replace(name, part);
        }
        while let Some((before, rest)) = text.rsplit_once('«') {
            let (choices, after) = rest.split_once('»').unwrap();
            let choices = Vec::from_iter(choices.split('|'));
            text = format!("{before}{}{after}", choices[self.below(choices.len())]);
        }
        text
    }

    /// A request, whose result or error the later requests depend on.
    fn request(&mut self, tag: &str) -> String {
        let request = match self.below(7) {
            0 => self.expand(COMMANDS),
            _ => format!("x = first(await {tag}`{}`)", self.expand(STATEMENTS)),
        };
        if self.below(4) == 0 {
            format!("try {{ {request}; }} catch {{ x = 3; }}")
        } else {
            request + ";"
        }
    }

    fn work(&mut self) -> String {
        if self.below(4) == 0 {
            return self.request("sql");
        }
        let mut lines = Vec::new();
        for _ in 0..2 + self.below(3) {
            let tag = if self.below(20) == 0 { "sql" } else { "tx" };
            lines.push(self.request(tag));
            lines.push(self.expand(&[
                r#"«|||||if (x === 0) return 2;|if (x === 2) throw new Error("own");»"#,
            ]));
        }
        format!("x = await sql.begin(async (tx) => {{\n{}\nreturn x; }});", lines.join("\n"))
    }
}

pub(crate) fn model(random: &mut Random) -> String {
    let mut text = HEADER.to_owned();
    text += "const first = (rows) => (rows[0]?.n ?? rows.count) % 5;\n";
    for client in &["A", "B", "C"][..2 + random.below(2)] {
        let mut body = String::new();
        for _ in 0..2 {
            let report = r#"await redis.set("error", error.code ?? "invalid");"#;
            body += &format!("try {{\n{}\n}} catch (error) {{ {report} }}\n", random.work());
        }
        text += &format!(
            "async function of{client}() {{\nlet x = 1;\n{body}}}\nclients({{ {client}: of{client} }});\n"
        );
    }
    text
}
