// What can become of one request of a program on trial.

import { CUT, SILENCE } from "./door.mjs";

/**
 * @typedef {object} Struck
 * @property {import("./door.mjs").Door} door
 * @property {import("./lab.mjs").Lab} lab
 * @property {{ id: string, operation: string, kind: string, to: string }} call
 * @property {() => Promise<any>} forward hands the request on, and gets the lab's answer
 *
 * @typedef {object} Fault
 * @property {(struck: Struck) => Promise<any>} strike gives the program's answer, or what it gets instead
 */

/** The time for which the lease of `lead` is asked, in ms. */
export const LEASE_MS = 2_000;
/** An answer that comes so long after that is too late for any clock. */
const TOO_LATE_MS = LEASE_MS + 1_500;

const loseAnswer = async ({ door, call, forward }) => {
  await forward();
  door.note("reply_dropped", { from: call.to }, call.id);
  await door.tell();
};

/** An object crashes when it gets to this point with the request. */
const crash = (at) => async ({ lab, call, forward }) => {
  const body = call.kind === "transaction" ? { at } : { at, message: call.operation };
  await lab.ask(`objects/${call.to}/crash`, body);
  return forward();
};

/** @type {Record<string, Fault["strike"]>} */
const STRIKES = {
  async lost({ door, call }) {
    door.note("request_dropped", { to: call.to }, call.id);
    return CUT;
  },
  async answerLost(struck) {
    await loseAnswer(struck);
    return CUT;
  },
  async answerLostAndTakeover(struck) {
    await loseAnswer(struck);
    await struck.lab.takeOver();
    return CUT;
  },
  async noAnswer(struck) {
    await loseAnswer(struck);
    return SILENCE;
  },
  async pauseAndTakeover({ door, lab, forward }) {
    await door.shut(async () => {
      door.note("client_paused");
      await door.tell();
      door.note("client_resumed", { paused_ms: await lab.takeOver() });
    });
    return forward();
  },
  /** Somebody held the lease before, and a write of it is still on its way (see `late` in cases.mjs). */
  async lateWrite({ lab, forward }) {
    const answer = await forward();
    await lab.ask("resources/ledger/write", lab.late);
    return answer;
  },
  async accountUnreachable({ lab, forward }) {
    await lab.ask("objects/account/b/faults", [{ message: "prepare", action: "unreachable", times: 1 }], "PUT");
    return forward();
  },
  async kill(struck) {
    await loseAnswer(struck);
    struck.door.note("noted", { text: "killed and restarted" });
    await struck.door.restart();
    return CUT;
  },
  async tooLate({ forward }) {
    const answer = await forward();
    await new Promise((resolve) => setTimeout(resolve, TOO_LATE_MS));
    return answer;
  },
  crashAfterStoring: crash("after_persist"),
  crashAfterDecision: crash("after_decision"),
};

/** @type {Record<keyof typeof STRIKES, Fault>} */
export const FAULTS = Object.fromEntries(Object.entries(STRIKES).map(([name, strike]) => [name, { strike }]));
