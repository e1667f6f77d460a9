// Draws the run in the editor: each client's next line, the gaps to pause in, and the selected request's line.
// CodeMirror hides a gutter from screen readers, so the page has the same as buttons and text.

import { StateEffect, StateField } from "@codemirror/state";
import { Decoration, EditorView, GutterMarker, gutter } from "@codemirror/view";

/**
 * @typedef {{ line: number, client: string, letter: string, color: number, is_paused: boolean }} Marker
 * @typedef {{ markers: Marker[], pauses: [line: number, client: string][], selected: number | null, changed: number[] }} Marks
 */

/** @type {Marks} */
const NONE = { markers: [], pauses: [], selected: null, changed: [] };

/** @type {import("@codemirror/state").StateEffectType<Marks>} */
export const setMarks = StateEffect.define();

/** An edit removes them, because they belong to the older text. */
const marks = StateField.define({
  create: () => NONE,
  update: (old, { effects, docChanged }) =>
    effects.findLast((effect) => effect.is(setMarks))?.value ?? (docChanged ? NONE : old),
});

class LineMarks extends GutterMarker {
  /**
   * @param {Marker[]} markers
   * @param {string | undefined} pausing the client that a press on the gap would pause
   */
  constructor(markers, pausing) {
    super();
    this.markers = markers;
    this.pausing = pausing;
  }

  /** @param {GutterMarker} other */
  eq(other) {
    return JSON.stringify(this) === JSON.stringify(other);
  }

  toDOM() {
    const element = document.createElement("span");
    for (const { client, letter, color, is_paused } of this.markers) {
      const title = `${client} ${is_paused ? "is paused before" : "is next at"} this line`;
      const badge = Object.assign(document.createElement("b"), {
        className: "code-client",
        textContent: letter,
        title,
      });
      badge.dataset.client = String(color);
      badge.toggleAttribute("data-paused", is_paused);
      element.append(badge);
    }
    if (this.pausing !== undefined) {
      const title = `Pause ${this.pausing} before this line`;
      element.append(Object.assign(document.createElement("i"), { className: "editor-gap", title }));
    }
    return element;
  }
}

/** @param {(line: number) => void} onPause */
export function runGutter(onPause) {
  const lines = EditorView.decorations.compute([marks], (state) => {
    const { selected, changed } = state.field(marks);
    /**
     * @param {number | null} line
     * @param {string} name
     */
    const mark = (line, name) =>
      line === null || line > state.doc.lines
        ? []
        : [Decoration.line({ class: name }).range(state.doc.line(line).from)];
    const all = [...changed.flatMap((line) => mark(line, "editor-changed")), ...mark(selected, "editor-selected")];
    return Decoration.set(all, true);
  });
  const column = gutter({
    class: "editor-run",
    lineMarker({ state }, { from }) {
      const [{ markers, pauses }, { number }] = [state.field(marks), state.doc.lineAt(from)];
      const own = markers.filter(({ line }) => line === number);
      const pausing = pauses.find(([line]) => line === number)?.[1];
      return own.length > 0 || pausing !== undefined ? new LineMarks(own, pausing) : null;
    },
    lineMarkerChange: ({ state, startState }) => state.field(marks) !== startState.field(marks),
    domEventHandlers: {
      click({ state }, { from }, { target }) {
        const isGap = target instanceof Element && target.matches(".editor-gap");
        if (isGap) onPause(state.doc.lineAt(from).number);
        return isGap;
      },
    },
  });
  return [marks, column, lines];
}
