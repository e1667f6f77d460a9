// Starts the page's wasm. esbuild bundles this with what wasm-bindgen wrote, so
// the page has one script and no inline one (which the page's policy forbids).
import init from "./app.js";
import { replaceBy } from "./shell.js";

// The app's `main` runs inside: it mounts the page.
await replaceBy(() => init({ module_or_path: "/app.wasm" }));

// Behind everything else: from then on all pages open without a network.
if (!navigator.connection?.saveData) {
  setTimeout(() => navigator.serviceWorker?.register("/offline.js").catch(() => {}), 4000);
}
