/** An error that is ready to print, and that ends the command. */
export class Refusal extends Error {
  /**
   * @param {string} message
   * @param {number} exitCode
   */
  constructor(message, exitCode) {
    super(message);
    this.exitCode = exitCode;
  }
}

/**
 * Ends the command with an error. `fencepost.mjs` prints it.
 *
 * @param {string} why the cause and the next step
 * @returns {never}
 */
export function refuse(why, code = 1) {
  throw new Refusal(why, code);
}

/**
 * Returns an error handler that ends the command, and first says what state it leaves behind.
 *
 * @param {string} outcome
 * @returns {(error: Error) => never}
 */
export const failWith = (outcome) => (error) => {
  throw error instanceof Refusal ? error : new Refusal(`${outcome}\n${error.message}`, 1);
};
