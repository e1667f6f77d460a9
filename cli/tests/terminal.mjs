// Preloaded with `node --import`. Emulates a terminal, and types the next entry of the JSON array KEYS at each prompt.

import { PassThrough } from "node:stream";

const keys = JSON.parse(process.env.KEYS ?? "[]");
const stdin = Object.assign(new PassThrough(), { isTTY: true });
Object.defineProperty(process, "stdin", { value: stdin });
process.stdout.isTTY = true;
// An unexpected prompt gets the end of input, so the test fails instead of hanging.
stdin.on("resume", () => (keys.length > 0 ? stdin.write(keys.shift()) : stdin.end()));
