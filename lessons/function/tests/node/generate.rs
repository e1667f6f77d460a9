//! Writes random models that use the whole subset, and whose operands mostly have the right types.
//!
//! In a template, `#N` stands for a number, `#S` for a string, `#B` for a condition, `#R` for a record,
//! `#A` for an array and `#X` for any of these. `#V` is a numeric variable, `#{` a block, `#L` a loop's
//! block, and `#1` and `#2` are new names.

use crate::Random;

const HEADER: &str = r#"import { SECONDS, assert, clients, counter, lease, provider, row, sleep as nap, type Draft } from "fencepost";
const db = row({ n: 0, s: "" }), total = counter({ n: 0 }), lock = lease();
export const api = provider();
const TTL = 2 * SECONDS, LIMITS = { n: -2, s: `${TTL}` };
type Pair = { n: number; s: string };
interface Unused<T> { value?: T }
"#;
const VARIABLES: &str = "let x = 1, y: number = -2; let text = \"\"; let maybe;";

const NUMBERS: &[&str] = &[
    "(#N + #N)",
    "(#N - #N)",
    "(#N * #N)",
    "(#N % (Math.abs(#N) + 1))",
    "(- #N)",
    "Math.floor(#N / (Math.abs(#N) + 1))",
    "Math.floor(#N / (-1 - Math.abs(#N)))",
    "Math.trunc(#N / 2)",
    "Math.min(#N, #N)",
    "Math.max(#N, #N)",
    "Number(#B)",
    "Number(`${#N}`)",
    "(#B ? #N : #N)",
    "(#N || #N)",
    "(#N && #N)",
    "(maybe ?? #N)",
    "(#R).n",
    "(#R)!.n",
    "(#A).length",
    "((#A)[#N] ?? 7)",
    "(#S).length",
    "(#V++)",
    "(--#V)",
    "(#V += #N)",
    "(#V *= 2)",
    "(#V %= 5)",
    "(#V = #N)",
    "(#V ||= #N)",
    "(#V &&= #N)",
    "(maybe ??= #N)",
    "(#N as number)",
    "((#B ? #R : null)?.s.length ?? 0)",
    "scale(#N)",
    "scale(#N, #N)",
    "sum(#R, #A)",
];
const AWAITED: &[&str] = &[
    "(await api.create(#N))",
    "(await db.read()).n",
    "(await lock.acquire(TTL))",
    "(await api.count())",
    "(await addTo(api, #N))",
    "(await #N)",
    "(Date.now() % 100)",
];
const STRINGS: &[&str] = &[
    "(#S + #S)",
    "`<${#N}|${#B}>`",
    "`${#S}\\n${maybe}`",
    "(#R).s",
    "(#B ? #S : #S)",
    "(text = #S)",
];
const CONDITIONS: &[&str] = &[
    "(#N < #N)",
    "(#N <= #N)",
    "(#N > #N)",
    "(#N >= #N)",
    "(#S < #S)",
    "(#N === #N)",
    "(#S !== #S)",
    "(#X === #S)",
    "(!#X)",
    "(#B && #B)",
    "(#B || #B)",
    "(maybe == null)",
    "(null != (#A)[2])",
];
const RECORDS: &[&str] =
    &["({ n: #N, s: #S })", "({ ...#R, n: #N })", "({ n: #N, ...#R, \"a b\": #X, ...null })"];
const ARRAYS: &[&str] = &["[#N]", "[#N, #N, #N]", "[#N, ...#A]"];
const STATEMENTS: &[&str] = &[
    "#V = #N;",
    "#V -= #N;",
    "text = #S;",
    "maybe = #B ? #N : undefined;",
    "if (#X) #{",
    "if (#B) #{ else #{",
    "if (#B) #V++; else if (#B) #{",
    "{ let x = 5; #{ }",
    "{ const #1 = #N; y = #1 + 1; }",
    "{ const { n: #1, missing: #2 = #N } = #R; x = #1 - #2; }",
    "{ const [, #1 = 4, #2 = #1] = #A; y = #2; }",
    "for (let #1 = 0; #1 < 2; #1++) #L",
    "for (const #1 of #A) { x = #1; #L }",
    "for (const { n, s } of [#R, #R]) { text = s; y += n; }",
    "{ let #1 = 0; while (#1++ < 2) #L }",
    "{ let #1 = 2; do #L while (--#1 > 0); }",
    "{ let #1 = 0; for (;;) { if (++#1 > 2) break; #L } }",
    "try #{ catch { #{ }",
    "try #{ finally #{",
    "try #{ catch (#1: any) { text = `${#1 instanceof Error}`; #{ } finally #{",
    "try #{ catch ({ code = \"none\", message }) { text = `${code}${message}`; }",
    "try #{ catch (#1: any) { if (#1.code !== \"timeout\") throw #1; }",
    "if (#B) return #N;",
    "if (#B && #B) throw new Error(#S);",
    "if (#B && #B) throw { code: #S };",
    "if (#B && #B) throw Error();",
    "assert(#B || #B || #B, \"It holds\");",
];
const REQUESTS: &[&str] = &[
    "await db.write({ n: #X, s: text }, { where: #R });",
    "await db.write({ x, y, maybe });",
    "await total.add(\"n\", #N);",
    "await nap(Math.abs(#N));",
    "await api.charge(#N, { key: crypto.randomUUID() });",
    "await lock.release(#N);",
];
const JUMPS: &[&str] =
    &["if (#B) break;", "if (#B) continue;", "try { if (#B) break; continue; } finally #{"];

struct Writer<'a> {
    random: &'a mut Random,
    n_names: usize,
    /// The functions that have been written, which the next one can call.
    functions: Vec<String>,
    is_in_loop: bool,
}

pub(crate) fn model(random: &mut Random) -> String {
    let mut writer = Writer { random, n_names: 0, functions: Vec::new(), is_in_loop: false };
    let mut source = format!(
        "{HEADER}const scale = (n: number, by = n + 1): number => n * by % 1000;\n\
         function sum({{ n }}: Pair, items: number[]) {{ for (const item of items) n += item; return n; }}\n\
         async function addTo(object: any, n: number) {{ return object.create(n); }}\n"
    );
    for name in ["first", "second"] {
        let body = writer.fill("#{ #{ return #N;", 3);
        source += &format!("async function {name}(z = 3) {{ {VARIABLES} x += z;\n{body} }}\n");
        writer.functions.push(format!("(await {name}(#N))"));
    }
    let body = writer.fill("#{ #{ #{ return [x, y, text, maybe, #X];", 3);
    source
        + &format!(
            "const main = async () => {{ {VARIABLES}\n{body} }};\nclients({{ A: () => main(), B: main }});\n"
        )
}

impl Writer<'_> {
    fn fill(&mut self, template: &str, depth: usize) -> String {
        self.n_names += 1;
        let (mut pieces, name) = (template.split('#'), self.n_names);
        let mut text = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            let (hole, rest) = piece.split_at(1);
            text += &match hole {
                "1" | "2" => format!("v{name}_{hole}"),
                "V" => self.random.pick(&["x", "y"]).to_owned(),
                "{" => self.block(depth),
                "L" => {
                    let outer = std::mem::replace(&mut self.is_in_loop, true);
                    let block = self.block(depth);
                    self.is_in_loop = outer;
                    block
                }
                _ => self.expression(hole, depth.min(2)),
            };
            text += rest;
        }
        text
    }

    fn block(&mut self, depth: usize) -> String {
        let statements = (0..=self.random.below(2)).map(|_| {
            let kinds = match self.random.below(6) {
                _ if depth == 0 => REQUESTS,
                0 | 1 => REQUESTS,
                2 if self.is_in_loop => JUMPS,
                _ => STATEMENTS,
            };
            let template = self.random.pick(kinds);
            self.fill(template, depth.saturating_sub(1)) + "\n"
        });
        format!("{{\n{}}}", String::from_iter(statements))
    }

    fn expression(&mut self, kind: &str, depth: usize) -> String {
        let kind = if kind == "X" { self.random.pick(&["N", "S", "B", "R", "A"]) } else { kind };
        let (leaves, templates): (&[&str], _) = match kind {
            "N" => (&["0", "1", "3", "0x10", "1_0", "x", "y", "LIMITS.n"], NUMBERS),
            "S" => (&["\"\"", "'a'", "\"\\u{1F600}/*\"", "\"\\uFFFF\"", "LIMITS.s"], STRINGS),
            "B" => (&["true", "false", "(x > y)", "(x % 2 === 0)"], CONDITIONS),
            "R" => (&["LIMITS", "({ n: x, s: text })"], RECORDS),
            _ => (&["[]", "[x, y]"], ARRAYS),
        };
        let template = match self.random.below(12) {
            _ if depth == 0 => self.random.pick(leaves),
            0..=2 => self.random.pick(leaves),
            3 | 4 if kind == "N" => self.random.pick(AWAITED),
            5 if kind == "N" && !self.functions.is_empty() => &self.random.pick(&self.functions),
            _ => self.random.pick(templates),
        };
        self.fill(template, depth.saturating_sub(1))
    }
}
