// Shows the completions that the page computes: see core/src/workbench/completion.rs.

import { autocompletion, insertCompletionText } from "@codemirror/autocomplete";
import { syntaxTree } from "@codemirror/language";

/** @typedef {{ label: string, detail: string, info: string, import: [number, string] | null }} Option */

/**
 * @param {(text: string, before: string) => string} complete
 * @param {boolean} isModel
 */
export function completion(complete, isModel) {
  /** @type {import("@codemirror/autocomplete").CompletionSource} */
  const source = ({ state, pos, explicit }) => {
    const before = state.sliceDoc(0, pos);
    const isInText = /comment|string/i.test(syntaxTree(state).resolveInner(pos, -1).name);
    if (!explicit && (isInText || !/[\w.] ?$/.test(before.slice(-2)))) return null;
    /** @type {{ n_typed: number, options: Option[] }} */
    const found = JSON.parse(complete(state.doc.toString(), before));
    if (!explicit && found.n_typed === 0 && !before.endsWith(".")) return null;
    // A fuzzy match would offer an import for almost any variable's name.
    const typed = before.slice(before.length - found.n_typed).toLowerCase();
    const options = found.options.filter(({ label }) => label.toLowerCase().startsWith(typed));
    return { from: pos - found.n_typed, options: options.map(withImport), filter: false };
  };
  // In a script, Enter must end a line that is also the start of a longer command.
  return autocompletion({ override: [source], icons: false, selectOnOpen: isModel });
}

/**
 * @param {Option} option
 * @returns {import("@codemirror/autocomplete").Completion}
 */
function withImport({ label, detail, info, import: added }) {
  return {
    label,
    detail,
    info,
    apply(view, _, from, to) {
      const isInImport = added !== null && view.state.doc.lineAt(added[0]).to >= from;
      const changes = added && !isInImport ? [{ from: added[0], insert: added[1] }] : [];
      view.dispatch(insertCompletionText(view.state, label, from, to), { changes });
    },
  };
}
