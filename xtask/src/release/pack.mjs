// Writes a package's npm archive, and prints its name: node pack.mjs PACKAGE DESTINATION
// `serve` and `deploy` use the same code, so a site offers the same files as the release.

import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { pack } from "../../../cli/site/archive.mjs";

const [folder, destination] = process.argv.slice(2);
const { name, bytes } = await pack(folder);
writeFileSync(join(destination, name), bytes);
console.log(name);
