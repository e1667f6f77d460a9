// The module "fencepost" for the naive checker, and the replay of a client's function.
//
// Node can't copy a suspended function. So a client's position is the log of its responses, and its
// next action comes from running the function again on that log.

import { registerHooks, stripTypeScriptTypes } from "node:module";

export const SECONDS = 1000;
export const MINUTES = 60 * SECONDS;
export const HOURS = 60 * MINUTES;
export const DAYS = 24 * HOURS;

/** What `Date.now()` returns before any time has passed. */
export const START_MS = 20_000 * DAYS;

/** The model that was loaded last. */
let model;
/** The replay in progress: the responses that are left, and where to report the next action. */
let replay;
/** Reads an object's field while a rule is being evaluated. */
let readField;

registerHooks({
  resolve: (name, context, next) => next(name === "fencepost" ? import.meta.url : name, context),
});

/** Returns the logged response to `action`. At the end of the log, reports it as the next action. */
function respond(action) {
  if (replay.log.length > 0) return replay.log.shift();
  replay.report(action);
  return undefined;
}

function request(action) {
  const response = respond(action);
  if (!response) return new Promise(() => {});
  if (!response.code) return Promise.resolve(response.value);
  return Promise.reject(Object.assign(new Error(response.code), { code: response.code }));
}

/** A synchronous call can't be suspended, so it unwinds. Only the first report of a replay counts. */
function immediate(action) {
  const response = respond(action);
  if (!response) throw new Error("The log has ended");
  return response.value;
}

Date.now = () => (replay ? immediate({ type: "clock" }) : START_MS);
crypto.randomUUID = () => immediate({ type: "random" });

function declare(kind, values = {}, options = {}) {
  const object = model.objects.push({ kind, values, options }) - 1;
  const get = (_, name) =>
    readField ? readField(object, name) : (...args) => request({ type: "request", object, call: name, args });
  return new Proxy({}, { get });
}

export const lease = () => declare("lease");
export const lockServer = () => declare("lockServer");
export const row = (columns, options) => declare("row", columns, options);
export const resource = (values, options) => declare("resource", values, options);
export const counter = (values) => declare("counter", values);
export const provider = () => declare("provider");
export const account = (balance) => declare("account", { balance });
export const sleep = (ms) => request({ type: "sleep", ms });

export function clients(functions, { retry = true } = {}) {
  for (const run of Object.values(functions)) model.clients.push({ run, retry });
}

export function rule(_title, holds, { when = () => true, atEnd = false } = {}) {
  model.rules.push({ holds, when, atEnd });
}

export function faults(kinds) {
  model.faults = kinds;
}

export function assert(condition) {
  if (!condition) replay.report({ type: "violation" });
}

let nLoaded = 0;

/** Runs a model's file, and returns its declarations. */
export async function load(source) {
  const usual = ["pause", "lost-message", "crash", "key-expiry", "slow-payment"];
  model = { objects: [], clients: [], rules: [], faults: usual };
  // Node caches a module by its URL, so the number makes a repeated source run again.
  const code = `${stripTypeScriptTypes(source)}\n// ${nLoaded++}`;
  await import(`data:text/javascript,${encodeURIComponent(code)}`);
  return model;
}

/** What the function `run` does after the responses in `log`. */
export async function nextAction(run, log) {
  const { promise, resolve: report } = Promise.withResolvers();
  replay = { log: [...log], report };
  Promise.try(run).then(
    () => report({ type: "return" }),
    (error) =>
      report({ type: "throw", bug: error instanceof TypeError || error instanceof ReferenceError ? error : null }),
  );
  const action = await promise;
  // An unwinding function can still run its `finally` blocks, which must not see the next replay.
  await new Promise(setImmediate);
  replay = undefined;
  if (action.bug) throw action.bug;
  return action;
}

/** Whether a rule is broken, given a function that reads the objects' fields. */
export function breaksRule(read, hasEnded) {
  readField = read;
  const isBroken = model.rules.some(({ holds, when, atEnd }) => (hasEnded || !atEnd) && when() && !holds());
  readField = undefined;
  return isBroken;
}
