// Decides when a client under test has timed out.

export const START_TIMEOUT_SECONDS = 20;
/** Bounds a client that only polls or watches, and so is never idle. */
const NO_OPERATION_MS = 120_000;

export class Watchdog {
  hasStarted = false;
  #activeAt = Date.now();
  #operationAt = Date.now();
  #inFlight = 0;

  /** Gives a new process the full start timeout. */
  reset() {
    this.hasStarted = false;
    this.#activeAt = Date.now();
  }

  /**
   * Runs a request's handler. The client is not idle while it waits for the server.
   *
   * @template T
   * @param {boolean} isOperation false for polls and watches
   * @param {() => Promise<T>} handle
   */
  async track(isOperation, handle) {
    if (isOperation || !this.hasStarted) this.#operationAt = Date.now();
    this.hasStarted = true;
    this.#inFlight += 1;
    try {
      return await handle();
    } finally {
      this.#inFlight -= 1;
      this.#activeAt = Date.now();
    }
  }

  /** @param {{ startMs: number, idleMs: number }} timeouts */
  hasExpired({ startMs, idleMs }) {
    const now = Date.now();
    if (!this.hasStarted) return now > this.#activeAt + startMs;
    return now > this.#operationAt + NO_OPERATION_MS || (this.#inFlight === 0 && now > this.#activeAt + idleMs);
  }
}
