// The static assets in the mock Cloudflare account.

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

export class Assets {
  /** By hash. */
  #contents = new Map();
  /** By Worker name: `{ [path]: { hash, size } }`. */
  manifests = new Map();

  /** Returns the hashes to upload. */
  startUpload(name, manifest) {
    this.manifests.set(name, manifest);
    const missing = Object.values(manifest).filter(({ hash }) => !this.#contents.has(hash));
    return { jwt: "session", buckets: missing.length > 0 ? [missing.map(({ hash }) => hash)] : [] };
  }

  async upload(form) {
    for (const [hash, file] of form) this.#contents.set(hash, Buffer.from(await file.text(), "base64"));
    return { jwt: "complete" };
  }

  /** Writes a Worker's assets for the local runtime. Wrangler sends the two rule files with the Worker's `config`. */
  write(name, config, folder) {
    for (const [path, { hash }] of Object.entries(this.manifests.get(name))) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), this.#contents.get(hash));
    }
    for (const file of ["_headers", "_redirects"]) writeFileSync(join(folder, file), config[file]);
  }
}
