// The editor, which is CodeMirror. The page decides what it shows: see components/code_mirror.rs.

import { acceptCompletion, closeBrackets, closeBracketsKeymap } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { bracketMatching, indentOnInput } from "@codemirror/language";
import { nextDiagnostic, setDiagnostics } from "@codemirror/lint";
import { Annotation, Compartment, EditorState, Transaction } from "@codemirror/state";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";

import { completion } from "./editor/completion.js";
import { runGutter, setMarks } from "./editor/gutter.js";
import { highlighting, modelLanguage, scriptLanguage } from "./editor/languages.js";

/** @typedef {{ line: number, n_before: number, length: number, message: string }} Mistake */

/** Marks a change that the page has made, and so need not be told of. */
const fromPage = Annotation.define();
const mode = new Compartment();

export class Editor {
  #view;
  #extensions;
  #complete;
  #document = -1;
  #tab = "";
  #firstLine = 1;
  /** The cursor and the history of the tabs that are not in front. @type {Map<string, EditorState>} */
  #states = new Map();

  /**
   * @param {HTMLElement} parent
   * @param {(text: string) => void} onInput
   * @param {(line: number) => void} onCursor
   * @param {(line: number) => void} onPause called for a press on the gap above a line
   * @param {(text: string, before: string) => string} complete returns the completions as JSON
   */
  constructor(parent, onInput, onCursor, onPause, complete) {
    this.#complete = complete;
    this.#extensions = [
      lineNumbers({ formatNumber: (number) => String(number + this.#firstLine - 1) }),
      runGutter(onPause),
      history(),
      indentOnInput(),
      bracketMatching(),
      highlighting,
      EditorView.lineWrapping,
      // Tab is not bound otherwise, so it leaves the editor.
      keymap.of([
        { key: "Tab", run: acceptCompletion },
        { key: "F8", run: nextDiagnostic },
        ...closeBracketsKeymap,
        ...defaultKeymap,
        ...historyKeymap,
      ]),
      EditorView.updateListener.of(({ state, docChanged, selectionSet, transactions }) => {
        if (docChanged && !transactions.some((it) => it.annotation(fromPage))) onInput(state.doc.toString());
        if (docChanged || selectionSet) onCursor(state.doc.lineAt(state.selection.main.head).number);
      }),
    ];
    this.#view = new EditorView({ parent });
  }

  /**
   * @param {number} document changes when another document opens
   * @param {string} tab its name, which is also the editor's
   * @param {string} text
   * @param {boolean} isModel
   */
  show(document, tab, text, isModel) {
    const view = this.#view;
    const language = isModel ? modelLanguage : scriptLanguage;
    const own = [
      language,
      isModel ? closeBrackets() : [],
      completion(this.#complete, isModel),
      EditorView.contentAttributes.of({ "aria-label": tab, "data-testid": "script", tabindex: "0" }),
    ];
    if (document !== this.#document || tab !== this.#tab) {
      this.#states.set(this.#tab, view.state);
      if (document !== this.#document) this.#states.clear();
      const extensions = [mode.of(own), this.#extensions];
      view.setState(this.#states.get(tab) ?? EditorState.create({ doc: text, extensions }));
      view.scrollDOM.scrollTop = 0;
      [this.#document, this.#tab] = [document, tab];
    }
    const current = /** @type {unknown[]} */ (mode.get(view.state));
    if (current[0] !== language) view.dispatch({ effects: mode.reconfigure(own) });
    this.#replace(text);
  }

  /**
   * Changes only the part that differs, so that the cursor stays. The page's own Undo takes it back.
   * @param {string} text
   */
  #replace(text) {
    const old = this.#view.state.doc.toString();
    // A model that has a run is stored with a final line break.
    if (text === old || text === `${old}\n`) return;
    let [from, nAfter] = [0, 0];
    const length = Math.min(old.length, text.length);
    while (from < length && old[from] === text[from]) from++;
    while (from + nAfter < length && old.at(-1 - nAfter) === text.at(-1 - nAfter)) nAfter++;
    this.#view.dispatch({
      changes: { from, to: old.length - nAfter, insert: text.slice(from, text.length - nAfter) },
      annotations: [fromPage.of(true), Transaction.addToHistory.of(false)],
      effects: EditorView.scrollIntoView(from),
    });
  }

  /** @param {number} firstLine */
  numberFrom(firstLine) {
    this.#firstLine = firstLine;
  }

  /** @param {string} json a list of {@link Mistake} */
  underline(json) {
    const diagnostics = /** @type {Mistake[]} */ (JSON.parse(json)).map(({ line, n_before, length, message }) => ({
      from: this.#offset(line, n_before),
      to: this.#offset(line, n_before + length),
      severity: /** @type {const} */ ("error"),
      message,
    }));
    this.#view.dispatch(setDiagnostics(this.#view.state, diagnostics));
  }

  /** @param {string} json the gutter's marks */
  mark(json) {
    this.#view.dispatch({ effects: setMarks.of(JSON.parse(json)) });
  }

  /** @param {number} line */
  reveal(line) {
    this.#view.dispatch({ effects: EditorView.scrollIntoView(this.#offset(line, 0), { yMargin: 40 }) });
  }

  /**
   * @param {number} line
   * @param {number} nBefore
   */
  goTo(line, nBefore) {
    this.#view.dispatch({ selection: { anchor: this.#offset(line, nBefore) }, scrollIntoView: true });
    this.#view.focus();
  }

  destroy() {
    this.#view.destroy();
  }

  /**
   * Rust counts code points, and CodeMirror UTF-16 code units.
   * @param {number} number
   * @param {number} nBefore
   */
  #offset(number, nBefore) {
    const { doc } = this.#view.state;
    const line = doc.line(Math.min(number, doc.lines));
    return line.from + Array.from(line.text).slice(0, nBefore).join("").length;
  }
}
