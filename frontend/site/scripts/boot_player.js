// Plays lessons' scripts against a deployment from Node, with the page's own program: what it
// asks of a window, Node has as well. The judge of a trial is in the same program.
import { readFileSync } from "node:fs";
import { initSync, judge, play, printSearch, searchRequests } from "./app.js";

let isReady = false;
function prepare() {
  if (!isReady) initSync({ module: readFileSync(new URL("app.wasm", import.meta.url)) });
  isReady = true;
}

/** The verdict on the log of a trial, both as JSON. */
export function judgeOf(log) {
  prepare();
  return judge(log);
}

/** The functions that prepare a model's search, and print its result. */
export function searchApi() {
  prepare();
  return { searchRequests, printSearch };
}

/** Returns a function that plays one variant of a script at this URL, adding `extraHeaders` to each request. */
export function playerOf(address, extraHeaders = {}) {
  prepare();
  const fetchAnything = globalThis.fetch;
  globalThis.Window = Object;
  // Reading Node's own `localStorage` prints a warning.
  Object.defineProperty(globalThis, "localStorage", { value: undefined, configurable: true });
  globalThis.fetch = (path, init) => {
    const headers = { ...Object.fromEntries(new Headers(init?.headers)), ...extraHeaders };
    return fetchAnything(new URL(path, address), { ...init, headers });
  };
  return play;
}
