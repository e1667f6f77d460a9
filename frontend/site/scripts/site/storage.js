// Local storage, in the format of frontend/src/browser/storage.rs.

const PREFIX = "fencepost.";

/**
 * Returns null if the value is missing or corrupt, or storage is blocked.
 * @param {string} key
 */
export function load(key) {
  try {
    return JSON.parse(localStorage.getItem(PREFIX + key) ?? "null");
  } catch {
    return null;
  }
}

/**
 * @param {string} key
 * @param {unknown} value
 */
export function save(key, value) {
  try {
    localStorage.setItem(PREFIX + key, JSON.stringify(value));
  } catch {
    // Storage is blocked or full. The site works without it.
  }
}
