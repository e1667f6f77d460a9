// Starts the wasm. esbuild bundles this with wasm-bindgen's output, because the Content Security
// Policy forbids inline scripts.
import init, { loadAhead } from "./app.js";
import { prefetch } from "./fetch_chunk.js";
import { replaceBy } from "./shell.js";
import { followTranslations } from "./translation.js";

followTranslations();

// Runs the app's `main`, which mounts the page.
const hasStarted = await replaceBy(() => init({ module_or_path: "/app.wasm" }));

/** Downloads what the reader will need next, then everything else for offline use. */
async function downloadAhead() {
  await prefetch(location.pathname === "/" ? "/lesson.chunk /app.css" : "/panels.chunk");
  if (document.getElementById("dock")) await loadAhead();
  await navigator.serviceWorker?.register("/offline.js").catch(() => {});
}
// The delay leaves the network to the page's own requests.
if (hasStarted && !navigator.connection?.saveData) setTimeout(downloadAhead, 4000);
