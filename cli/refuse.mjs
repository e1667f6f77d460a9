/** An error that is ready to print, and that ends the command. */
export class Refusal extends Error {}

/**
 * Ends the command with an error. `reportErrors` prints it, and sets the command's exit code.
 *
 * @param {string} why the cause and the next step
 * @returns {never}
 */
export function refuse(why) {
  throw new Refusal(why);
}

/**
 * Returns an error handler that ends the command, and first says what state it leaves behind.
 *
 * @param {string} outcome
 * @returns {(error: Error) => never}
 */
export const failWith = (outcome) => (error) => {
  throw error instanceof Refusal ? error : new Refusal(`${outcome}\n${error.message}`);
};
