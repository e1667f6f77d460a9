// Writes FILE.xz beside each file: node xz.mjs FILE...
import { readFile, writeFile } from "node:fs/promises";

import { xz } from "@napi-rs/lzma";

const files = process.argv.slice(2);
await Promise.all(files.map(async (file) => writeFile(`${file}.xz`, await xz.compress(await readFile(file)))));
