// The naive checker: a breadth-first search by number of faults, which merges only equal states.
//
// Reads a JSON array of `{ source, faultsMax, fields }` from stdin, and prints an array of verdicts.
// Each field is an object's position and a name, whose final values the verdict lists.

import { json as readJson } from "node:stream/consumers";
import { breaksRule, load } from "./fencepost.mjs";
import { initialState, successors } from "./moves.mjs";
import { KINDS } from "./objects.mjs";
import { deadlineOffsets } from "./time.mjs";

/** The attempts per client, from docs/limits.md. */
const ATTEMPTS_MAX = 5;
// Loops have no bound here, so some models have infinitely many states.
const STATES_MAX = 30_000;
const LOG_MAX = 60;

const hasEnded = (state) => state.clients.every((client) => client.isDone);

const reader = (model, state) => (object, name) => KINDS[model.objects[object].kind].field(state.objects[object], name);

const isBroken = (model, state) => state.isViolated || breaksRule(reader(model, state), hasEnded(state));

/** Each combination of the fields' values that a run can end with, and its fewest faults. */
function outcomes(model, nodes) {
  const found = new Map();
  for (const { json, faults } of nodes) {
    const state = JSON.parse(json);
    if (!hasEnded(state)) continue;
    const values = model.fields.map((field) => reader(model, state)(...field));
    if (!found.has(values.join())) found.set(values.join(), [values, faults.length]);
  }
  return [...found.values()];
}

/** The first node from which no run without further faults ends every job. */
function findStuck(nodes) {
  const canEnd = new Set(nodes.filter((node) => node.mayEnd));
  for (const node of canEnd) for (const source of node.sources) canEnd.add(source);
  return nodes.find((node) => !canEnd.has(node));
}

async function search(model, faultsMax) {
  const levels = Array.from({ length: faultsMax + 1 }, () => []);
  const nodes = new Map();
  const visited = [];
  const reach = (state, faults) => {
    const json = JSON.stringify(state);
    if (!nodes.has(json)) {
      const isAtBound = state.clients.some((client) => client.nAttempts >= ATTEMPTS_MAX);
      // A deadline can free a client, but passing it is a fault that the bound may not allow.
      const mayEnd = hasEnded(state) || isAtBound || state.deadlines.length > 0;
      const isLong = state.clients.some(({ position }) => model.positions[position].log.length > LOG_MAX);
      nodes.set(json, { json, isBroken: isBroken(model, state), mayEnd, isAtBound, isLong, sources: [] });
    }
    const node = nodes.get(json);
    if (!node.faults || faults.length < node.faults.length) {
      node.faults = faults;
      levels[faults.length].push(node);
    }
    return node;
  };
  const faultsAtBound = () => visited.find((node) => node.isAtBound)?.faults.length;
  reach(await initialState(model), []);
  for (const [nFaults, level] of levels.entries()) {
    let isCut = false;
    for (const node of level) {
      if (node.faults.length < nFaults) continue;
      if (node.isBroken) return { verdict: "broken", nFaults, causes: node.faults, nFaultsAtBound: faultsAtBound() };
      isCut ||= node.isLong || visited.length >= STATES_MAX;
      if (node.isLong || visited.length >= STATES_MAX) continue;
      visited.push(node);
      if (node.isAtBound) continue;
      for (const [state, faults] of await successors(model, node.json, faultsMax - nFaults)) {
        const next = reach(state, [...node.faults, ...faults]);
        if (faults.length === 0) next.sources.push(node);
      }
    }
    if (isCut) return { verdict: "unfinished", nFaults, causes: [] };
    const stuck = findStuck(visited);
    if (stuck) return { verdict: "stuck", nFaults, causes: stuck.faults };
  }
  const nFaultsAtBound = faultsAtBound();
  return { verdict: "holds", nFaults: faultsMax, causes: [], nFaultsAtBound, outcomes: outcomes(model, visited) };
}

const verdicts = [];
for (const { source, faultsMax, fields } of await readJson(process.stdin)) {
  const model = { ...(await load(source)), offsets: deadlineOffsets(source), fields, calls: new Set() };
  verdicts.push({ ...(await search(model, faultsMax)), calls: [...model.calls] });
}
console.log(JSON.stringify(verdicts));
