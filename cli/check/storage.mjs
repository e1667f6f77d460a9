// A temporary folder for the runtime's SQLite files.

import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const PREFIX = "fencepost-check-";

export function createStorageFolder() {
  try {
    // Every commit waits for fsync, so a RAM disk is about three times as fast.
    return mkdtempSync(join("/dev/shm", PREFIX));
  } catch {
    return mkdtempSync(join(tmpdir(), PREFIX));
  }
}
