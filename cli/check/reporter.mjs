// Prints a check's progress and verdict, in the same formats as `trial`.

import { annotation, line, proof, writeJunit } from "../trial/report.mjs";
import { formatTime } from "./runtime/time.mjs";

/** @import { Event, Update, Verdict } from "./messages.js" */
/** @typedef {{ outcome: "held" | "broke" | "proved_nothing", sentence: string, proof: object[], advice: string }} Judgment */

const MAX_LINES = 40;
/** How long the scheduler takes to deliver a message without a fault. */
const LATENCY_MS = 10;

/** Replaces the progress line. Without a terminal, each finished case shows the progress. */
export function showStatus(text = "") {
  if (process.stdout.isTTY) process.stdout.write(`\r\x1b[K${text.slice(0, (process.stdout.columns || 80) - 1)}`);
}

/** Keeps the learner's strings from being read as terminal escape sequences. */
const printable = (/** @type {string} */ text) => text.replace(/\p{Cc}/gu, " ");

/**
 * Selects the events for the terminal. A delivery is listed only if it was late.
 *
 * @param {Event[]} events
 */
function excerpt(events) {
  const width = Math.max(...events.map((event) => formatTime(event.at_ms).length));
  const lines = events.flatMap(({ at_ms: at, kind, text, message, tables }, index) => {
    const sentAt = events.find((event) => event.message === message)?.at_ms ?? at;
    const isPrompt = kind === "deliver" && at - sentAt <= LATENCY_MS;
    if (isPrompt || tables || kind === "violation") return [];
    return [{ seq: index + 1, sentence: `${formatTime(at).padStart(width)}  ${printable(text)}` }];
  });
  const omitted = lines.splice(MAX_LINES / 2, lines.length - MAX_LINES);
  if (omitted.length > 0) {
    lines[MAX_LINES / 2 - 1].sentence +=
      `\n  … events ${omitted[0].seq} to ${omitted.at(-1)?.seq} are in the schedule file`;
  }
  return lines;
}

/**
 * Lists the exceptions that the learner's code caught. A swallowed one is often the cause of a violation.
 *
 * @param {Event[]} events
 */
function caughtExceptions(events) {
  const texts = new Set(events.filter(({ label }) => label === "caught").map(({ text }) => printable(text)));
  return texts.size === 0 ? "" : `${[...texts].join("\n")}\n\n`;
}

export class Reporter {
  /** @type {{ one: { id: string, says: string }, verdict: Judgment, seconds: number }[]} */
  #results = [];
  #schedules = 0;
  #startedAt = Date.now();
  #caseStartedAt = Date.now();

  get #seconds() {
    return (Date.now() - this.#startedAt) / 1000;
  }

  /** @param {Update} update */
  update(update) {
    if (update.type === "progress") showStatus(`  ${`${update.done}/${update.total}`.padEnd(14)}${update.case}`);
    else if (update.type === "shrinking") showStatus("  Found a violation. Shrinking its schedule…");
    else {
      this.#schedules += update.schedules;
      this.#finishCase(update.case, { outcome: "held", sentence: "", proof: [], advice: "" });
    }
  }

  /**
   * @param {Verdict} verdict
   * @returns {Judgment["outcome"]}
   */
  finish(verdict) {
    if (verdict.type === "survived") {
      console.log(
        `\nYour class survived ${this.#schedules} schedules (${this.#seconds.toFixed(0)} s). Other schedules could still break it.`,
      );
      return "held";
    }
    const result = this.#finishCase(
      verdict.case,
      verdict.type === "failed"
        ? {
            outcome: "broke",
            sentence: `Invariant violated: ${verdict.failure.invariant}\n${printable(verdict.failure.violation)}`,
            proof: excerpt(verdict.failure.events),
            advice: "",
          }
        : { outcome: "proved_nothing", sentence: printable(verdict.reason), proof: [], advice: "" },
    );
    const caught = verdict.type === "failed" ? caughtExceptions(verdict.failure.events) : "";
    console.log(`\n${caught}${proof(result.verdict)}\n`);
    if (verdict.type === "failed" && process.env.GITHUB_ACTIONS) console.log(annotation(result));
    return result.verdict.outcome;
  }

  /**
   * @param {string} file
   * @param {string} exercise
   * @param {string} replay the command that repeats the check
   */
  writeJunit(file, exercise, replay) {
    try {
      writeJunit(file, exercise, this.#results, this.#seconds, () => replay, "check");
    } catch (cause) {
      throw new Error(
        `Cannot write the report: ${/** @type {Error} */ (cause).message}. Choose another path with --junit.`,
        { cause },
      );
    }
  }

  /**
   * @param {string} title
   * @param {Judgment} verdict
   */
  #finishCase(title, verdict) {
    const result = { one: { id: title, says: title }, verdict, seconds: (Date.now() - this.#caseStartedAt) / 1000 };
    this.#caseStartedAt = Date.now();
    this.#results.push(result);
    showStatus();
    console.log(line(result));
    return result;
  }
}
