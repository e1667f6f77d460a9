/**
 * Prints an error and exits.
 *
 * @param {string} why the cause and the next step
 * @returns {never}
 */
export function refuse(why, code = 1) {
  console.error(why);
  process.exit(code);
}
