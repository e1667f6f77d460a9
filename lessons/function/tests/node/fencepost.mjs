// Stands in for the module that a model imports. It records each request, and plays a given response.

const positions = new WeakMap();
/** The current model's run. */
let run;

export function begin({ all, events }) {
  run = { responses: all, eventsMax: events, events: [], clients: [], objects: 0, answered: 0, ids: 0 };
  Object.assign(run, Promise.withResolvers());
}

/** Resolves to the run's events once it has as many as ours, or has ended. */
export function runFirstClient() {
  const own = run;
  const end = (event) => own === run && record(event, true);
  if (run.eventsMax === 0) return [];
  Promise.try(run.clients[0]).then(
    (value) => end({ returned: encode(value) }),
    (error) => end({ threw: encode(error) }),
  );
  return run.promise;
}

function record(event, isEnd) {
  if (run.isOver) return;
  run.events.push(event);
  run.isOver = isEnd || run.events.length === run.eventsMax;
  if (run.isOver) run.resolve(run.events);
}

function encode(value) {
  if (value === undefined) return { $: "undefined" };
  if (value instanceof Error) return { $: "error", code: value.code ?? null, message: value.message };
  if (positions.has(value)) return { $: "object", position: positions.get(value) };
  if (Array.isArray(value)) return value.map(encode);
  if (value === null || typeof value !== "object") return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, encode(field)]));
}

/** A run that is over never gets a response, so its client goes no further. */
async function wait(event) {
  record(event);
  if (run.isOver) await new Promise(() => {});
  const { value, error } = run.responses[run.answered++];
  if (error) throw Object.assign(new Error(error.message), { code: error.code });
  return value?.$ === "undefined" ? undefined : value;
}

function declare() {
  const object = run.objects++;
  const call =
    (name) =>
    (...values) =>
      wait({ object, call: name, arguments: values.map(encode) });
  // `await` looks for `then` on any value.
  const handle = new Proxy({}, { get: (_, name) => (name === "then" ? undefined : call(name)) });
  positions.set(handle, object);
  return handle;
}

export {
  declare as account,
  declare as counter,
  declare as lease,
  declare as lockServer,
  declare as provider,
  declare as resource,
  declare as row,
};
export const [SECONDS, MINUTES, HOURS, DAYS] = [1_000, 60_000, 3_600_000, 86_400_000];
export const sleep = (ms) => wait({ sleep: ms });
export const rule = () => {};
export const faults = () => {};

export function clients(functions) {
  run.clients.push(
    ...Object.keys(functions)
      .toSorted()
      .map((name) => functions[name]),
  );
}

export function assert(condition, message) {
  if (condition) return;
  record({ assertion: `${message}` }, true);
  // Leaves any loop that this was meant to end.
  throw new Error(message);
}

Date.now = () => 1_000 + 10 * (run?.answered ?? 0);
crypto.randomUUID = () => `id-${++run.ids}`;
