// Writes a JUnit XML report, which most CI systems display.

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

/**
 * @typedef {keyof typeof import("./trial/exit.mjs").EXIT} Outcome
 * @typedef {{ name: string, seconds: number, outcome: Outcome, message: string, details: string }} Case
 */

const ELEMENTS = { broke: "failure", proved_nothing: "skipped", error: "error" };

/** @type {Record<string, string>} */
const ENTITIES = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;", "\n": "&#10;" };

/** @param {string} text */
const escaped = (text) =>
  text
    .replace(/[&<>"\n]/g, (character) => ENTITIES[character])
    // XML cannot represent control characters, which a command's arguments may contain.
    .replace(/[^\t\r -\ufffd]/g, "\ufffd");

/**
 * @param {string} file
 * @param {{ name: string, classname: string, seconds: number }} suite
 * @param {Case[]} cases
 */
export function writeReport(file, suite, cases) {
  const lines = cases.map(({ name, seconds, outcome, message, details }) => {
    const start = `    <testcase classname="${suite.classname}" name="${escaped(name)}" time="${seconds.toFixed(2)}"`;
    if (outcome === "held") return `${start}/>`;
    const tag = `${ELEMENTS[outcome]} message="${escaped(message)}"`;
    return `${start}>${details ? `<${tag}>${escaped(details)}</${ELEMENTS[outcome]}>` : `<${tag}/>`}</testcase>`;
  });
  /** @param {Outcome} outcome */
  const n = (outcome) => cases.filter((it) => it.outcome === outcome).length;
  const counts = `tests="${cases.length}" failures="${n("broke")}" skipped="${n("proved_nothing")}" errors="${n("error")}"`;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(
    file,
    `<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="fencepost">
  <testsuite name="${suite.name}" ${counts} time="${suite.seconds.toFixed(1)}">
${lines.join("\n")}
  </testsuite>
</testsuites>
`,
  );
}
