// Keeps a vertical swipe that starts on a slider from changing its value.
//
// Chromium moves a slider as soon as a finger lands on its track, and keeps that value if the touch
// becomes a scroll. So the value is withheld from the page until the touch is a tap or a sideways drag.

/** A touch has no direction until it has moved this far. */
const SLOP_PX = 6;
const EARLY = { capture: true, passive: true };

export function guardSliders() {
  /** @type {{ slider: HTMLInputElement, start: Touch, before: string, withheld?: string, isScroll?: boolean } | undefined} */
  let gesture;

  /** @param {TouchEvent} event */
  const onStart = ({ target, changedTouches }) => {
    const isSlider = target instanceof HTMLInputElement && target.type === "range";
    gesture = isSlider ? { slider: target, start: changedTouches[0], before: target.value } : undefined;
  };

  /** @param {Event} event */
  const withhold = (event) => {
    if (!gesture || event.target !== gesture.slider) return;
    event.stopImmediatePropagation();
    gesture.withheld = gesture.slider.value;
    gesture.slider.value = gesture.before;
  };

  /**
   * Stops withholding. Unless the touch was a scroll, the slider gets its value and these events.
   * @param {string[]} types
   */
  const release = (types) => {
    if (!gesture) return;
    const { slider, withheld, isScroll } = gesture;
    gesture = undefined;
    if (isScroll || withheld === undefined) return;
    slider.value = withheld;
    for (const type of types) slider.dispatchEvent(new Event(type, { bubbles: true }));
  };

  /** @param {TouchEvent} event */
  const onMove = ({ changedTouches }) => {
    if (!gesture || gesture.isScroll) return;
    const dx = Math.abs(changedTouches[0].clientX - gesture.start.clientX);
    const dy = Math.abs(changedTouches[0].clientY - gesture.start.clientY);
    if (Math.hypot(dx, dy) < SLOP_PX) return;
    if (dx > dy) release(["input"]);
    else gesture.isScroll = true;
  };

  addEventListener("touchstart", onStart, EARLY);
  addEventListener("input", withhold, EARLY);
  addEventListener("touchmove", onMove, EARLY);
  addEventListener("touchend", () => release(["input", "change"]), EARLY);
  addEventListener("touchcancel", () => (gesture = undefined), EARLY);
}
