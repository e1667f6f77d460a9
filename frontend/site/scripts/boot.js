// Starts the wasm. esbuild bundles this with wasm-bindgen's output, because the Content Security
// Policy forbids inline scripts.
import init, { loadAhead } from "./app.js";
import { fetchChunk } from "./fetch_chunk.js";
import { createEditor, loadEditor } from "./load_editor.js";
import "./mirror.js";
import { prefetch } from "./prefetch.js";
import { followPresenting } from "./presenting.js";
import { replaceBy } from "./shell.js";
import { followTranslations } from "./translation.js";

followTranslations();
followPresenting();

Object.assign(globalThis, { createEditor });
// The sandbox's editor downloads beside the app. The page reports a failure when it asks again.
if (location.pathname === "/lab" && !/^#(table|run=)/.test(location.hash)) loadEditor().catch(() => {});

/** Downloads the whole site for offline use. */
const keepOfflineCopy = () => navigator.serviceWorker?.register("/offline.js").catch(() => {});

// Sent by a talk without audience devices, which must survive a network failure.
addEventListener("prepare-for-offline", () => {
  for (const font of document.fonts) font.load().catch(() => {});
  keepOfflineCopy();
});

// Runs the app's `main`, which mounts the page.
const hasStarted = await replaceBy(() => init({ module_or_path: fetchChunk("/app.wasm") }));
const isHome = location.pathname === "/";

// The home page's inline styles cover a run. Its inspector and dialogs need the rest.
if (isHome) document.head.append(Object.assign(document.createElement("link"), { rel: "stylesheet", href: "/app-later.css" }));

/** Downloads what the reader will need next. */
async function downloadAhead() {
  if (isHome) await prefetch("/simulator.chunk");
  await prefetch(isHome ? "/lesson.chunk" : "/panels.chunk");
  if (document.getElementById("dock") && !isHome) await loadAhead();
  // A room needs the network anyway, and its phones all share the venue's.
  if (!/^\/room\b/.test(location.pathname)) await keepOfflineCopy();
}
// The delay leaves the network to the page's own requests.
if (hasStarted && !navigator.connection?.saveData) setTimeout(downloadAhead, 4000);
