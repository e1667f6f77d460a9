// What is wrong with the labels of a picture, as it is drawn: runs in the page.

/**
 * Every label that is cut, or stands on another one. Boxes are those of the letters, without
 * the room above and below them.
 */
export function flaws(selector) {
  const inner = ({ left, right, top, bottom }) => {
    const spare = (bottom - top) * 0.24;
    return { left: left + 0.5, right: right - 0.5, top: top + spare, bottom: bottom - spare };
  };
  const meet = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  const found = [];
  for (const drawing of document.querySelectorAll(selector)) {
    const room = drawing.getBoundingClientRect();
    if (room.width === 0) continue;
    const texts = [...drawing.querySelectorAll("text")]
      .filter((text) => text.textContent.trim() !== "")
      .map((text) => {
        const box = inner(text.getBoundingClientRect());
        return { text, words: text.textContent.trim(), box };
      })
      .filter(({ box }) => box.right > box.left);
    for (const card of drawing.closest(".stage-room")?.querySelectorAll(".state-card") ?? []) {
      const face = card.querySelector(".card-face").getBoundingClientRect();
      const buttons = [...card.querySelectorAll(".control")].map((button) => button.getBoundingClientRect());
      for (const text of card.querySelectorAll(".card-title, .card-host, .card-value > b, .card-facts > *, .control")) {
        const [words, box] = [text.textContent.trim(), text.getBoundingClientRect()];
        if (words === "" || box.width === 0) continue;
        // A host's label gives way to a long title.
        if (text.matches(".card-host") && box.top >= text.parentElement.getBoundingClientRect().bottom - 1) continue;
        const isFact = text.matches(".card-facts > *");
        // A minor fact may be left out whole.
        if (isFact && box.left >= face.right && !text.matches(":first-child, [data-mark=lost]")) continue;
        const letters = new Range();
        letters.selectNodeContents(text);
        // A title may reach into the card's padding, but not its border.
        const isOutside = text.matches(".card-title")
          ? letters.getBoundingClientRect().right > card.getBoundingClientRect().right - 1
          : !text.matches(".control") && (box.right > face.right + 1 || box.bottom > face.bottom + 1);
        const isCut = text.scrollWidth > text.clientWidth + 1 || text.scrollHeight > text.clientHeight + 3;
        if (isOutside || isCut) found.push(`"${words}" does not fit into its card: ${card.innerText.replace(/\s+/g, " ")}`);
        if (isFact && buttons.some((button) => meet(inner(box), button))) found.push(`a button covers "${words}"`);
      }
    }
    for (const [nth, { text, words, box }] of texts.entries()) {
      if (box.left < room.left - 1 || box.right > room.right + 1 || box.top < room.top - 1 || box.bottom > room.bottom + 1) {
        found.push(`"${words}" is cut by the edge of the picture`);
      }
      const frame = text.parentElement.querySelector(":scope > :is(.box, .capsule)")?.getBoundingClientRect();
      if (frame && !text.matches(".duration") && (box.left < frame.left || box.right > frame.right)) {
        found.push(`"${words}" does not fit into its outline`);
      }
      for (const other of texts.slice(nth + 1)) {
        if (meet(box, other.box)) found.push(`"${words}" and "${other.words}" stand on each other`);
      }
    }
  }
  return [...new Set(found)];
}

/** Every text in the lesson's diagram that is drawn smaller than `minimum` CSS pixels. */
export function smallText(minimum) {
  const all = document.querySelectorAll("#stage .stage-drawing text, #stage .state-card :not(:has(*))");
  const texts = [...all].filter((text) => text.textContent.trim());
  if (texts.length === 0) return ["the diagram has no text"];
  const size = (text) => {
    const { a, b } = text.getScreenCTM?.() ?? { a: 1, b: 0 };
    return parseFloat(getComputedStyle(text).fontSize) * Math.hypot(a, b);
  };
  const smallest = texts.reduce((a, b) => (size(b) < size(a) ? b : a));
  // The SVG's view box is rounded to a tenth of a pixel.
  if (size(smallest) >= minimum - 0.01) return [];
  return [`"${smallest.textContent.trim()}" is ${size(smallest).toFixed(1)} px, below ${minimum} px`];
}

/** Every text on a projected page that is too small or out of view, apart from the presenter's controls. */
export async function unreadableText() {
  await document.fonts.ready;
  // A diagram is laid out again once its size is known.
  for (let frame = 0; frame < 3; frame += 1) await new Promise(requestAnimationFrame);
  // A diagram that has only just appeared fits itself in a ResizeObserver, after the frame's callbacks and
  // before it is painted. Observing a parent and then its child waits for all of this frame's observers.
  for (const element of [document.documentElement, document.body]) {
    await new Promise((done) => new ResizeObserver((_, own) => done(own.disconnect())).observe(element));
  }
  const found = new Map();
  // The totals of a closed vote cover everything else.
  const shown = document.querySelector("[data-presents][data-role=drives] .tally") ?? document.querySelector("main");
  const texts = document.createTreeWalker(shown, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const { parentElement: element, data } = texts.currentNode;
    if (!data.trim() || !element.checkVisibility({ visibilityProperty: true }) || element.closest(".sr-only, .button, details")) continue;
    const area = element.closest(".tally, .stage, .prose, .challenge-panel, main");
    const report = (problem, detail) =>
      found.set(`${problem} in .${area.classList[0]}`, `"${data.trim().slice(0, 40)}", ${detail.toFixed(1)} px`);
    const { a, b } = element.getScreenCTM?.() ?? { a: 1, b: 0 };
    const size = parseFloat(getComputedStyle(element).fontSize) * Math.hypot(a, b);
    const minimum = element.closest(".question, .option") && !element.closest(".vote-bar, .code-card-lines") ? 22 : 18;
    // The SVG's view box is rounded to a tenth of a pixel.
    if (size < minimum - 0.01) report(`below ${minimum} px`, size);
    // A card leaves out the facts that don't fit, which `flaws` checks.
    if (element.closest(".card-facts")) continue;
    const range = new Range();
    range.selectNode(texts.currentNode);
    const box = range.getBoundingClientRect();
    for (const frame of [area, element.closest("pre, main")]) {
      const { top, right, bottom, left } = frame.getBoundingClientRect();
      const excess = Math.max(top - box.top, box.right - right, box.bottom - bottom, left - box.left);
      if (excess > 1) report("out of view", excess);
    }
  }
  return [...found].map((entry) => entry.join(": "));
}
