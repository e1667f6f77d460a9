// Reads the snippets, and derives each one's faulty version from its markers.

import { readFileSync } from "node:fs";

const read = (file) => readFileSync(new URL(`../../../lessons/snippets/${file}`, import.meta.url), "utf8");

/** Drops each `fix` line, and turns each `was` line into code. */
export const revert = (code) => code.replace(/^.* (?:\/\/|--) fix\n/gm, "").replace(/^( *)(?:\/\/|--) was: /gm, "$1");

export const SQL = read("upsert.sql");

/** Each class's source, by name. A parent class comes before its subclasses. */
export const CLASSES = new Map(
  ["leases.ts", "transactions.ts"]
    .flatMap((file) => [...read(file).matchAll(/^export (class (\w+) .*?^\})$/gms)])
    .map(([, code, name]) => [name, code]),
);

/**
 * A TypeScript module whose function defines every class twice, with the given `scheduler`.
 * A `broken` class has its own fix reverted, but not its parent's.
 */
export const MODULE = `import { DurableObject } from "cloudflare:workers";
export function define(scheduler) {
${[...CLASSES.values()].join("\n")}
const fixed = { ${[...CLASSES.keys()].join()} };
const broken = { ${[...CLASSES].map(([name, code]) => `${name}: ${revert(code)}`).join()} };
return { fixed, broken };
}`;
