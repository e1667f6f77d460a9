// Starts the searcher's wasm in its Web Worker; its `main` says when it is ready.
import init from "./searcher.js";

await init({ module_or_path: "/searcher.wasm" });
