// What the runtime starts: the program in Rust, as worker-build has wrapped it, and what only
// JavaScript can do.
//
// A panic ends the program. The next call starts it again, and every object goes on from its
// disk; but whoever was being served at that moment would wait for ever, since the future that
// was to answer is gone. Here they are answered.
//
// The platform may also stop the program in the middle, when a call has used up its CPU time. What
// that call had borrowed stays borrowed, and nothing that waits would ever go on: the next task says
// so with an error that is no panic, and the program has to start again as well.
import { DurableObject } from "cloudflare:workers";

import worker, * as program from "./program.js";

export * from "./program.js";
export default worker;

/** What is being served, each by the function that ends it. */
const open = new Set();

function endAll(error) {
  for (const end of open) end(error);
  open.clear();
}

function fail(error) {
  // worker-build's own word for "start again at the next call"; by itself it knows only panics.
  globalThis.__worker_init_state.criticalError = true;
  endAll(error);
}

/** Futures go on in tasks of their own: what ends the program there is thrown at nobody. */
addEventListener("error", ({ error }) => fail(error));

/** The runtime's own way to a task costs a request a tenth of its time; a promise's costs little. */
const settled = Promise.resolve();
const queued = new Set();
const schedule = (task) => settled.then(() => queued.delete(task) && task()).catch(fail);
globalThis.queueMicrotask = (task) => {
  queued.add(task);
  schedule(task);
};

/**
 * When the platform terminates a call, it also discards the pending microtasks. If Rust's executor
 * was among them, it would never be scheduled again, and every request would hang. Running it late
 * throws, which restarts the program. rpc/transport.rs calls this when a Durable Object call fails.
 */
const rescheduleLostTasks = () => queued.forEach(schedule);
globalThis.rescheduleOnRejection = (promise) => void promise.catch(rescheduleLostTasks);

/** Calls the program, and waits for it no longer than it lives. */
function served(call) {
  rescheduleLostTasks();
  return new Promise((resolve, reject) => {
    const settle = (finish) => (result) => {
      open.delete(reject);
      finish(result);
    };
    call().then(settle(resolve), settle(reject));
    open.add(reject);
  });
}

/**
 * The `worker` crate reads where a request comes from as soon as it gets one, the runtime makes that
 * anew each time, and nobody here looks at it: a twelfth of the time of an `acquire`.
 */
function withoutOrigin(request) {
  return Object.defineProperty(request, "cf", { value: undefined });
}

for (const object of new Set(Object.values(program))) {
  const { fetch, alarm, ask } = object.prototype ?? {};
  if (fetch && object !== worker) {
    object.prototype.fetch = function (request) {
      return served(() => fetch.call(this, withoutOrigin(request)));
    };
  }
  if (alarm) {
    object.prototype.alarm = function () {
      return served(() => alarm.call(this));
    };
  }
  if (ask) {
    // The runtime passes calls on to what descends from its own class, which no class in Rust does.
    Object.setPrototypeOf(object, DurableObject);
    object.prototype.ask = function (...request) {
      return served(() => ask.apply(this, request));
    };
  }
}

/** What `Problem::Internal` says. */
const FAILED =
  '{"detail":"The server failed. The request may or may not have taken effect. Retry it.","status":500,"title":"Internal server error","type":"urn:fencepost:problem:internal"}';

const { fetch } = worker.prototype;
worker.prototype.fetch = async function (request) {
  try {
    return await served(() => fetch.call(this, request));
  } catch (error) {
    console.error("the program ended", error);
    const headers = { "access-control-allow-origin": "*", "content-type": "application/problem+json" };
    return new Response(FAILED, { status: 500, headers });
  }
};
