// The trials, and what goes wrong in each of their cases.
//
// A case strikes the second request of a kind, so that the program has been right once before; the
// first if it sends only one.

import { createHash } from "node:crypto";

import { FAULTS, LEASE_MS } from "./faults.mjs";

const ROUNDS = 3;
const DRAWN_ROUNDS = 10;
const LEAD_SECONDS = 6;

/**
 * @typedef {object} Case
 * @property {string} id as `--only` takes it
 * @property {string} says what goes wrong
 * @property {string} [operation] which request is struck
 * @property {keyof typeof FAULTS} [fault]
 * @property {number} [n] the how-many-eth of them, if not the second
 * @property {boolean} [isLasting] and every later one, too
 * @property {number} [nPrograms] how many copies work at once
 * @property {number} [nTimes] how many rounds or orders
 * @property {boolean} [isSilent] nothing ever comes back, so a program needs longer to give up
 * @property {string} [seed] many things go wrong, drawn by this
 */

/** Whether, and how, a request is struck in a case that is drawn: by the request, never by the moment. */
function draw(seed, faults, copy, operation, n) {
  const [first, second] = createHash("sha256").update(`${seed}/${copy}/${operation}/${n}`).digest();
  const possible = faults[operation];
  return possible && first < 64 ? FAULTS[possible[second % possible.length]] : undefined;
}

const drawn = (seed) => ({ id: "many", says: `random faults (seed ${seed})`, seed, nTimes: DRAWN_ROUNDS });
const CALM = { id: "quiet", says: "baseline with no faults" };
const TWO = { id: "two", says: "two clients run concurrently", nPrograms: 2 };

export const TASKS = {
  count: {
    demands: "each round is applied exactly once",
    /** @type {Case[]} */
    cases: [
      CALM,
      { id: "no-answer", says: "a write hangs with no response", operation: "write", fault: "noAnswer", isSilent: true },
      { id: "lost", says: "a write request is lost", operation: "write", fault: "lost" },
      { id: "answer-lost", says: "the response to a write is lost", operation: "write", fault: "answerLost" },
      {
        id: "answer-lost-takeover",
        says: "the response to a write is lost, and another client takes over",
        operation: "write",
        fault: "answerLostAndTakeover",
      },
      {
        id: "paused",
        says: "the client is paused before a write, and another client takes over",
        operation: "write",
        fault: "pauseAndTakeover",
      },
      {
        id: "late-write",
        says: "the previous holder's delayed write arrives after a read",
        operation: "read",
        n: 1,
        fault: "lateWrite",
      },
      { id: "store-crashes", says: "the resource crashes after a write", operation: "write", fault: "crashAfterStoring" },
      { id: "grant-lost", says: "the response to an acquire is lost", operation: "acquire", fault: "answerLost" },
      TWO,
    ],
    drawnFaults: {
      write: ["lost", "answerLost", "answerLostAndTakeover", "pauseAndTakeover", "crashAfterStoring"],
      read: ["lost", "answerLost"],
      claim: ["lost", "answerLost"],
      release: ["lost", "answerLost"],
    },
    async prepare(lab, { fault }) {
      if (fault !== "lateWrite") return;
      const { if_version: _, ...write } = await lab.hold();
      lab.late = write;
      await lab.lapse();
    },
  },
  pay: {
    demands: "each order is paid exactly once",
    /** @type {Case[]} */
    cases: [
      CALM,
      { id: "no-answer", says: "a payment hangs with no response", operation: "run", fault: "noAnswer", isSilent: true },
      { id: "answer-lost", says: "the response to a payment is lost", operation: "run", fault: "answerLost" },
      {
        id: "coordinator-dies",
        says: "the coordinator crashes after logging its decision",
        operation: "run",
        fault: "crashAfterDecision",
      },
      { id: "unreachable", says: "a participant is unreachable once", operation: "run", fault: "accountUnreachable" },
      { id: "killed", says: "the client is killed after a payment and restarted", operation: "run", fault: "kill" },
      TWO,
    ],
    drawnFaults: { run: ["lost", "answerLost", "crashAfterDecision", "accountUnreachable"] },
    async prepare(lab) {
      await lab.ask("accounts/a/open", { balance: 1_000 });
      await lab.ask("accounts/b/open", { balance: 0 });
    },
    /** An account that a dead coordinator has left waiting is told by that one's alarm. */
    async settle(lab) {
      const accounts = () => Promise.all(["a", "b"].map((name) => lab.ask(`accounts/${name}`, undefined, "GET")));
      while ((await accounts()).some((one) => one.in_doubt?.length > 0)) {
        await new Promise((resolve) => setTimeout(resolve, 100));
      }
    },
  },
  lead: {
    demands: "nothing is written after the lease expires",
    /** @type {Case[]} */
    cases: [
      CALM,
      { id: "renewals-lost", says: "all renewals are lost", operation: "renew", fault: "lost", isLasting: true },
      { id: "renewal-late", says: "the response to a renewal arrives after the lease expires", operation: "renew", fault: "tooLate" },
      { id: "grant-late", says: "the grant arrives after the lease expires", operation: "acquire", n: 1, fault: "tooLate" },
    ],
    async prepare() {},
  },
};

/** All cases of a trial, the drawn one last. */
export function casesOf(task, seed) {
  const { cases, drawnFaults } = TASKS[task];
  return drawnFaults ? [...cases, drawn(seed)] : cases;
}

/** The same case for a program that sends these requests; nothing if it never sends the one that is struck. */
export function fitted(one, counts) {
  if (!one.operation) return one;
  const n = counts.get(one.operation) ?? 0;
  return n === 0 ? undefined : { ...one, n: Math.min(one.n ?? 2, n) };
}

/** The fault for each request of a program; only the first copy is struck by a directed one. */
export function picker(task, one, copy) {
  if (one.seed !== undefined) return (operation, n) => draw(one.seed, TASKS[task].drawnFaults, copy, operation, n);
  const struck = one.n ?? 2;
  const isStruck = (operation, n) => operation === one.operation && (one.isLasting ? n >= struck : n === struck);
  return (operation, n) => (copy === 1 && isStruck(operation, n) ? FAULTS[one.fault] : undefined);
}

/** What the program is told besides where the lab is. */
export function settings(nTimes) {
  return {
    ROUNDS: String(nTimes),
    ORDERS: Array.from({ length: nTimes }, (_, n) => `order-${n + 1}`).join(" "),
    TTL: String(LEASE_MS),
    SECONDS: String(LEAD_SECONDS),
  };
}

export const timesOf = (one) => one.nTimes ?? ROUNDS;
