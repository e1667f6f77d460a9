// The `build` script of the Deploy to Cloudflare button's tree. See xtask/src/release/button.mjs.

import { join } from "node:path";

import { prepareSite } from "./prepare.mjs";

await prepareSite(join(import.meta.dirname, "../dist"));
