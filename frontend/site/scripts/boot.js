// Starts the wasm. esbuild bundles this with wasm-bindgen's output, because the Content Security
// Policy forbids inline scripts.
import init, { loadAhead, loadSteps } from "./app.js";
import { prefetch } from "./fetch_chunk.js";
import { fetchGzippedWasm } from "./gzipped_wasm.js";
import { followPresenting } from "./presenting.js";
import { replaceBy } from "./shell.js";
import { followTranslations } from "./translation.js";

followTranslations();
followPresenting();

/** Downloads the whole site for offline use. */
const keepOfflineCopy = () => navigator.serviceWorker?.register("/offline.js").catch(() => {});

// Sent by a talk without audience devices, which must survive a network failure.
addEventListener("prepare-for-offline", () => {
  for (const font of document.fonts) font.load().catch(() => {});
  keepOfflineCopy();
});

// The build defines IS_DEV.
const wasm = () => (IS_DEV ? fetchGzippedWasm("/app.wasm") : "/app.wasm");

/** The home page's inline styles cover only its first paint. Its inspector and dialogs need the rest. */
function loadStyles() {
  if (location.pathname !== "/") return undefined;
  const link = Object.assign(document.createElement("link"), { rel: "stylesheet", href: "/app.css" });
  document.head.append(link);
  return new Promise((resolve, reject) => Object.assign(link, { onload: resolve, onerror: reject }));
}

// Runs the app's `main`, which mounts the page.
const hasStarted = await replaceBy(() => Promise.all([init({ module_or_path: wasm() }), loadStyles()]));

/** Downloads what the reader will need next. */
async function downloadAhead() {
  if (location.pathname.startsWith("/lessons/")) await loadSteps();
  await prefetch(location.pathname === "/" ? "/lesson.chunk" : "/panels.chunk");
  if (document.getElementById("dock") && location.pathname !== "/") await loadAhead();
  // A room needs the network anyway, and its phones all share the venue's.
  if (!/^\/room\b/.test(location.pathname)) await keepOfflineCopy();
}
// The delay leaves the network to the page's own requests.
if (hasStarted && !navigator.connection?.saveData) setTimeout(downloadAhead, 4000);
