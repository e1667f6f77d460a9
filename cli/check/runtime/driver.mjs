// The Worker that carries out the checker's commands. The checker runs here, not in Node, to avoid
// an HTTP request per turn.

import wasm from "./checker.wasm";
import { realNow } from "./clock.mjs";
import { Host } from "./host.mjs";
import { className } from "./learner.js";
import { isThorough } from "./options.js";

export { Host };

/** @import { Command, Report, TurnCommand } from "../messages.js" */

/** Each request does this much work, so that Node can show progress and detect an endless loop. */
const SLICE_MS = 200;
const UPDATES = ["progress", "case_passed", "shrinking"];

/**
 * @typedef {object} Checker see `cli/checker/src/wasm.rs`
 * @property {WebAssembly.Memory} memory
 * @property {(length: number) => number} checker_buffer
 * @property {(isThorough: boolean) => void} checker_start
 * @property {() => number} checker_resume
 */
const checker = /** @type {Checker} */ (new WebAssembly.Instance(wasm).exports);

/** @param {number} length */
function buffer(length) {
  // Resizing can grow the memory, which replaces `memory.buffer`.
  const address = checker.checker_buffer(length);
  return new Uint8Array(checker.memory.buffer, address, length);
}

/** @param {string} text */
function write(text) {
  const bytes = new TextEncoder().encode(text);
  buffer(bytes.length).set(bytes);
}

let name = "";
/** The last command's result, as JSON. */
let result = "null";
write(className);
checker.checker_start(isThorough);

/** @returns {Command} */
function nextCommand() {
  write(result);
  result = "null";
  return JSON.parse(new TextDecoder().decode(buffer(checker.checker_resume())));
}

/**
 * @param {DurableObjectNamespace<Host>} hosts
 * @param {TurnCommand} command
 */
async function turn(hosts, command) {
  try {
    return await hosts.getByName(name).turn(command);
  } catch (error) {
    if (!(error instanceof Error && "durableObjectReset" in error)) throw error;
    // The learner's code reset the Durable Object, which discarded the turn's uncommitted writes.
    return hosts.getByName(name).describeAbort(error.message, command.is_recorded);
  }
}

/** @param {DurableObjectNamespace<Host>} hosts */
async function runSlice(hosts) {
  /** @type {Report[]} */
  const reports = [];
  const end = realNow() + SLICE_MS;
  while (realNow() < end) {
    const command = nextCommand();
    switch (command.type) {
      case "reset":
        name = command.name;
        await hosts.getByName(name).reset();
        break;
      case "turn":
        result = await turn(hosts, command);
        break;
      case "crash":
        // `ctx.abort()` always fails the call.
        await Promise.allSettled([hosts.getByName(name).crash()]);
        break;
      case "hibernate":
        await hosts.getByName(name).hibernate();
        break;
      case "report":
        reports.push(command.report);
        if (!UPDATES.includes(command.report.type)) return reports;
    }
  }
  return reports;
}

/** @type {ExportedHandler<{ HOST: DurableObjectNamespace<Host> }>} */
export default {
  async fetch(_, env) {
    const reports = await runSlice(env.HOST).catch((error) => [
      { type: "invalid", reason: `The runtime reported an error: ${error}` },
    ]);
    return Response.json(reports);
  },
};
