// Drops the second click of a double click or tap if the first put another control in its place.
//
// Inside `[data-single-press]`, it is dropped on the same control too.

const CONTROLS = "a, button, input, summary, [role=button]";
/** Only a mouse reports a click count everywhere, so taps are paired by time and distance. */
const DOUBLE_TAP_MS = 300;
const DOUBLE_TAP_PX = 24;

export function guardDoubleClicks() {
  /** @type {{ event: MouseEvent, control: Element, label: string | null, isSingle: boolean } | undefined} */
  let first;
  let isTouch = false;
  addEventListener("pointerdown", (event) => (isTouch = event.pointerType !== "mouse"), true);

  /** @param {MouseEvent} event */
  const onClick = (event) => {
    // The keyboard and scripts click with a count of 0.
    if (event.detail === 0 || !(event.target instanceof Element)) return;
    const control = event.target.closest("label")?.control ?? event.target.closest(CONTROLS);
    const isSecond = first && (event.detail === 2 || (isTouch && isDoubleTap(first.event, event)));
    if (isSecond && (first?.isSingle || control !== first?.control || control?.textContent !== first?.label)) {
      event.preventDefault();
      event.stopImmediatePropagation();
      return;
    }
    const isSingle = Boolean(control?.closest("[data-single-press]"));
    first = control ? { event, control, label: control.textContent, isSingle } : undefined;
    if (isSingle) settle();
  };
  addEventListener("click", onClick, true);
}

/**
 * @param {MouseEvent} first
 * @param {MouseEvent} second
 */
function isDoubleTap(first, second) {
  const distance = Math.hypot(second.clientX - first.clientX, second.clientY - first.clientY);
  return second.timeStamp - first.timeStamp < DOUBLE_TAP_MS && distance < DOUBLE_TAP_PX;
}

/** Briefly marks the page, so that its styles can keep the pointer off controls that are moving. */
function settle() {
  document.body.dataset.settling = "";
  setTimeout(() => delete document.body.dataset.settling, DOUBLE_TAP_MS);
}
