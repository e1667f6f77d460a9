// What a trial tells: to people, to a pipeline, and in GitHub's own words.

import { writeFileSync } from "node:fs";

import { writeReport } from "../junit.mjs";

const WORDS = { held: "passed      ", broke: "FAILED      ", proved_nothing: "inconclusive" };

/** @param {{ one: import("./cases.mjs").Case, verdict: any }} result */
export const line = ({ one, verdict }) => `  ${WORDS[verdict.outcome]}  ${one.says}`;

const capital = (text) => text[0].toUpperCase() + text.slice(1);

/** The proof: what took effect, what the program heard, what it did then; and the cure. */
export function proof({ sentence, proof: facts, advice }) {
  const lines = facts.map(({ seq, sentence: fact }) => `  event ${String(seq).padEnd(4)} ${fact}`);
  const told = lines.length > 0 ? `\n\n${lines.join("\n")}` : "";
  return `${sentence}${told}${advice && `\n\n${advice}`}`;
}

/** The event at which the page opens: the one that took effect. */
const link = ({ page, verdict }) => `${page}#${verdict.proof[0]?.seq ?? ""}`.replace(/#$/, "");

/** A failure, whole, with the command that repeats just this. Without a lab that stays, how to get one. */
export function failure(result, again, whereToSee = link(result)) {
  const { one, verdict, printed } = result;
  const hasFailed = verdict.proof.length === 0 || /exited with code|terminated by/.test(verdict.sentence);
  const words = printed && hasFailed ? `\n\nLast lines of output:\n${printed.replace(/^/gm, "  ")}` : "";
  const when = capital(one.says);
  return `
${when}:
${proof(verdict)}${words}

  View lab   ${whereToSee}
  Replay     ${again}`;
}

export function summary(task, results, seconds) {
  const n = (outcome) => results.filter(({ verdict }) => verdict.outcome === outcome).length;
  const parts = [`${n("held")} passed`];
  if (n("broke") > 0) parts.push(`${n("broke")} failed`);
  if (n("proved_nothing") > 0) parts.push(`${n("proved_nothing")} inconclusive`);
  const all = n("held") === results.length ? `: ${task.demands}` : "";
  return `\n${parts.join(", ")}${all} (${seconds.toFixed(0)} s)`;
}

/** The form that pipelines read. */
export function writeJunit(file, name, results, seconds, replay, command = "trial") {
  const cases = results.map(({ one, verdict, seconds: took }) => ({
    name: one.says,
    seconds: took,
    outcome: verdict.outcome,
    message: verdict.sentence,
    details: verdict.outcome === "broke" ? `${proof(verdict)}\n\nReplay: ${replay(one)}` : "",
  }));
  writeReport(file, { name: `${command} ${name}`, classname: `fencepost.${name}`, seconds }, cases);
}

/** The log of a case beside the report: the lab itself is gone when somebody looks. Its name. */
export function writeRecording(report, { one, log }) {
  const file = `${report.replace(/\.xml$/, "")}-${one.id}.json`;
  writeFileSync(file, JSON.stringify({ recording: 1, title: one.says, events: log }));
  return file;
}

/** One line that GitHub shows at the run. */
export function annotation({ one, verdict }) {
  const text = `${capital(one.says)}: ${proof(verdict)}`.replace(/%/g, "%25").replace(/\n/g, "%0A");
  return `::error title=Fencepost::${text}`;
}
