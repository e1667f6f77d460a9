// Releases processes, locks and temporary files when the CLI exits.
//
// Windows cannot delete an open database, so resources are released in the reverse of the order in which they were
// acquired. A failure is only a warning: the exit code belongs to the command's result.

/** @type {Set<() => void>} */
const pending = new Set();

process.on("exit", () => {
  for (const release of [...pending].toReversed()) release();
});

/**
 * Calls `release` once: at exit, or earlier through the function that this returns.
 *
 * @param {() => unknown} release
 */
export function releaseOnExit(release) {
  const releaseOnce = () => {
    if (pending.delete(releaseOnce)) cleanUp(release);
  };
  pending.add(releaseOnce);
  return releaseOnce;
}

/** @param {() => unknown} step may fail without ending the command */
export function cleanUp(step) {
  try {
    step();
  } catch (error) {
    console.error(`Warning: cleanup is incomplete. ${/** @type {Error} */ (error).message}`);
  }
}
