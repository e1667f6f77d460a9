// The input gate. While a critical section is open, only the timers and calls that it started can resume.

/** @typedef {{ parent: Section | null, isOver: boolean, blocked: (() => void)[] }} Section */

/**
 * Once a section is over, its timers and calls belong to the section around it.
 *
 * @param {Section} section
 * @returns {Section}
 */
const owner = (section) => (section.isOver && section.parent ? owner(section.parent) : section);

export class InputGate {
  /**
   * The innermost open section. The outermost stands for code outside any critical section.
   *
   * @type {Section}
   */
  current = { parent: null, isOver: false, blocked: [] };

  /** @param {Section} section where a timer or call was started */
  admits(section) {
    return owner(section) === this.current;
  }

  enter() {
    this.current = { parent: this.current, isOver: false, blocked: [] };
    return this.current;
  }

  /** @param {Section} section */
  leave(section) {
    section.isOver = true;
    this.current = owner(this.current);
  }
}
