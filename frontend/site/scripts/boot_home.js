// Starts the first page's wasm, like boot.js, and then fetches what the other pages
// need, so that the first lesson opens at once.
import init from "./home.js";
import { replaceBy } from "./shell.js";

await replaceBy(() => init({ module_or_path: "/home.wasm" }));

const others = [
  "/app.js",
  "/app.wasm",
  "/app.css",
  "/fonts/inter-latin-wght-normal.woff2",
  "/fonts/source-serif-4-latin-wght-normal.woff2",
  "/fonts/jetbrains-mono-latin-wght-normal.woff2",
];
const fetchOthers = async () => {
  for (const file of others) {
    // One after the other, behind everything else; a lesson asks again if need be.
    await fetch(file, { priority: "low" }).then((response) => response.arrayBuffer(), () => {});
  }
  // From then on all pages open without a network.
  await navigator.serviceWorker?.register("/offline.js").catch(() => {});
};
// When the lab has been set up and nothing moves: the page itself comes first.
if (!navigator.connection?.saveData) {
  const whenIdle = window.requestIdleCallback ?? ((act) => act());
  setTimeout(() => whenIdle(fetchOthers), 4000);
}
