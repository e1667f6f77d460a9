/** Returns the text of the exception that `action` must throw. */
export async function thrown(action) {
  try {
    await action();
  } catch (error) {
    return String(error);
  }
  throw new Error("The action did not throw.");
}

/** Returns true if each time is close to `Date.now()`. Virtual time is years away from real time. */
export function areNow(...times) {
  const wrong = times.findIndex((time) => !(Math.abs(time - Date.now()) < 60_000));
  if (wrong >= 0 || times.length === 0) throw new Error(`Time ${wrong} is ${times[wrong]}, at ${Date.now()}.`);
  return true;
}
