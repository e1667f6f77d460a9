// Downloads the editor, which only the sandbox and a repair need.

const URL = "/editor.js";
let nFailures = 0;

/** @returns {Promise<typeof import("./editor.js").Editor>} */
export async function loadEditor() {
  // A browser remembers that a module has failed to load, so a retry needs another URL.
  const url = nFailures === 0 ? URL : `${URL}?retry=${nFailures}`;
  try {
    return (await import(url)).Editor;
  } catch (error) {
    nFailures += 1;
    throw error;
  }
}

/**
 * The page calls this by name: see components/code_mirror.rs.
 * @param {ConstructorParameters<typeof import("./editor.js").Editor>} parameters
 */
export const createEditor = async (...parameters) => new (await loadEditor())(...parameters);
