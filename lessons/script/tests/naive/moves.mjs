// Everything that can happen next in a state: a client's step, a fault, a late request, or time.

import { START_MS, nextAction } from "./fencepost.mjs";
import { KINDS, apply } from "./objects.mjs";
import { addDeadlines, isPatient, isWaiting, renew, timeMoves } from "./time.mjs";

const TIMEOUT = { code: "timeout" };

/** Adds the position that a function reaches after `log`, and returns its index. */
async function addPosition(model, run, log) {
  return model.positions.push({ log, action: await nextAction(run, log), next: new Map() }) - 1;
}

/** A client between two runs of its function. Its first position has its own index. */
const newJob = (position) => ({
  position,
  isStarted: false,
  isDone: false,
  isPaused: false,
  hasNewValue: false,
  sleep: null,
  watchdogs: [],
});

function endJob(model, state, index, isSuccess) {
  const isDone = isSuccess || !model.clients[index].retry;
  const client = state.clients[index];
  // An attempt without a new token or ID needs no bound, because it repeats an earlier state.
  if (!isDone && client.hasNewValue) client.nAttempts++;
  Object.assign(client, newJob(index), { isDone });
}

export async function initialState(model) {
  model.positions = [];
  for (const { run } of model.clients) await addPosition(model, run, []);
  const state = {
    objects: model.objects.map((declared) => KINDS[declared.kind].create(declared)),
    down: model.objects.map(() => false),
    clients: model.clients.map((_, i) => ({ ...newJob(i), nIds: 0, nAttempts: 0 })),
    inFlight: [],
    now: START_MS,
    deadlines: [],
    isViolated: false,
  };
  // The file's top level can read the clock too.
  addDeadlines(model, state);
  return state;
}

/** Gives a client a response, and runs its function up to its next step. */
async function resume(model, state, index, response) {
  const client = state.clients[index];
  const { log, action, next } = model.positions[client.position];
  if (!response.code && (action.type === "random" || ["acquire", "create"].includes(action.call)))
    client.hasNewValue = true;
  const key = JSON.stringify(response);
  if (!next.has(key)) next.set(key, await addPosition(model, model.clients[index].run, [...log, response]));
  client.position = next.get(key);
  await arrive(model, state, index);
}

/** Handles the actions that are not steps, because no other client can observe their timing. */
async function arrive(model, state, index) {
  const client = state.clients[index];
  const { action } = model.positions[client.position];
  if (action.type === "random") await resume(model, state, index, { value: `id-${index}-${client.nIds++}` });
  else if (action.type === "sleep") client.sleep = action.ms > 0 ? { left: action.ms } : null;
  else if (action.type === "violation") state.isViolated = true;
  else if (action.type === "return" || action.type === "throw") endJob(model, state, index, action.type === "return");
}

/** What the network and the provider can do to one request, with the fault that it takes. */
const FATES = [
  { isApplied: true },
  { fault: "lost-message", isLost: true },
  { fault: "lost-message", isLost: true, isApplied: true },
  { fault: "lost-message", isLost: true, isInFlight: true },
  { fault: "duplicate", isApplied: true, isInFlight: true },
  { fault: "slow-payment", isApplied: true, settlement: "succeeded" },
  { fault: "slow-payment", isApplied: true, settlement: "requires_confirmation" },
];

async function send(model, state, index, request, { isApplied, isLost, isInFlight, settlement }) {
  const client = state.clients[index];
  const { object, call, args } = request;
  model.calls.add(`${model.objects[object].kind}.${call}`);
  if (call === "release") client.watchdogs = client.watchdogs.filter((it) => it.object !== object);
  let response = TIMEOUT;
  if (isApplied && !state.down[object]) response = apply(model, state, request, { client: index, settlement });
  if (isLost) response = TIMEOUT;
  if (isInFlight)
    state.inFlight = [...state.inFlight, JSON.stringify([index, request])].toSorted((a, b) => a.localeCompare(b));
  if (response.code && isPatient(request)) return;
  if (call === "acquire" && !response.code && args[1]?.watchdog) {
    client.watchdogs.push({ object, token: response.value, ttl: args[0], left: Math.floor(args[0] / 3) });
  }
  await resume(model, state, index, response);
}

/** The states after a client's next step. */
async function steps(model, state, index, copy, may) {
  const { position, isStarted } = state.clients[index];
  const { action } = model.positions[position];
  const begin = () => {
    const after = copy();
    Object.assign(after.clients[index], { isStarted: true, isPaused: false });
    renew(model, after, index);
    return after;
  };
  if (action.type !== "request") {
    if (state.clients[index].sleep) return [];
    const after = begin();
    if (action.type === "clock") {
      addDeadlines(model, after);
      await resume(model, after, index, { value: after.now });
    } else if (isStarted) await resume(model, after, index, {});
    else await arrive(model, after, index);
    return [[after, []]];
  }
  const moves = [];
  for (const fate of FATES) {
    if (fate.fault && !may(fate.fault)) continue;
    if (fate.settlement && action.call !== "confirm") continue;
    if (!fate.fault && isWaiting(model, state, state.clients[index])) continue;
    const after = begin();
    await send(model, after, index, action, fate);
    moves.push([after, fate.fault ? [fate.fault] : []]);
  }
  return moves;
}

/** Every state that can follow the one in `json`, with the faults that lead to it. */
export async function successors(model, json, nFaultsLeft) {
  const copy = () => JSON.parse(json);
  const state = copy();
  const may = (fault) => nFaultsLeft > 0 && model.faults.includes(fault);
  const moves = [...timeMoves(model, state, copy, may)];
  const add = (faults, change, after = copy()) => {
    change(after);
    moves.push([after, faults]);
  };
  for (const [index, client] of state.clients.entries()) {
    if (client.isDone) continue;
    const crash = (after) => endJob(model, after, index, false);
    if (may("crash")) add(["crash"], crash);
    for (const [after, faults] of await steps(model, state, index, copy, may)) {
      moves.push([after, faults]);
      // A crash just after the last request comes before the job counts as done.
      if (may("crash") && after.clients[index].isDone) add([...faults, "crash"], crash, structuredClone(after));
    }
  }
  for (const [i, message] of state.inFlight.entries()) {
    const [client, request] = JSON.parse(message);
    if (state.down[request.object]) continue;
    add([], (after) => {
      after.inFlight.splice(i, 1);
      apply(model, after, request, { client });
    });
  }
  for (const [i, { kind }] of model.objects.entries()) {
    if (state.down[i]) add([], (after) => (after.down[i] = false));
    else if (may("outage")) add(["outage"], (after) => (after.down[i] = true));
    const isLock = kind === "lease" || kind === "lockServer";
    if (isLock && may("lost-lock")) add(["lost-lock"], (after) => (after.objects[i] = KINDS[kind].create()));
  }
  const isAllowed = (fault) => fault === "deadline" || model.faults.includes(fault);
  return moves.filter(([, faults]) => faults.length <= nFaultsLeft && faults.every(isAllowed));
}
