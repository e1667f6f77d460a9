// A temporary folder for the runtime's SQLite files.

import { accessSync, constants } from "node:fs";

import { createTemporaryFolder } from "../files.mjs";

/** Every commit waits for fsync, so a RAM disk is about three times as fast. */
const RAM_DISK = "/dev/shm";

export function createStorageFolder() {
  try {
    // Without this check, a missing RAM disk would be created as an ordinary folder.
    accessSync(RAM_DISK, constants.W_OK);
    return createTemporaryFolder("check", RAM_DISK);
  } catch {
    return createTemporaryFolder("check");
  }
}
