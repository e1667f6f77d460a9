// Converts the learner's values for the checker and the timeline.

const MAX_TEXT = 300;

/**
 * Unlike `JSON.stringify`, accepts everything that RPC can carry, and never calls `toJSON`.
 *
 * @param {unknown} value
 * @param {unknown[]} ancestors
 * @returns {unknown}
 */
export function toJson(value, ancestors = []) {
  if (value === null || value === undefined) return null;
  if (typeof value === "boolean" || Number.isFinite(value)) return value;
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value === "function") return "(function)";
  if (value instanceof Date) return value.toJSON();
  if (typeof value !== "object" || value instanceof Error) return String(value).toWellFormed();
  if (ancestors.includes(value)) return "(circular)";

  const path = [...ancestors, value];
  const items = value instanceof ArrayBuffer ? new Uint8Array(value) : value;
  if (Array.isArray(items) || items instanceof Map || items instanceof Set || items instanceof Uint8Array) {
    return Array.from(items, (item) => toJson(item, path));
  }
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return Object.fromEntries(fields.map(([key, field]) => [key.toWellFormed(), toJson(field, path)]));
}

/**
 * Where in the learner's bundle an error was created, or "". `../bundle.mjs` maps it to the source.
 *
 * @param {Error} error
 */
export function position(error) {
  const match = /learner\.js:\d+:\d+/.exec(String(error.stack));
  return match ? ` (${match[0]})` : "";
}

/**
 * Formats any value as short text.
 *
 * @param {unknown} value
 */
export function describe(value) {
  let text;
  try {
    text = typeof value === "object" && !(value instanceof Error) ? JSON.stringify(toJson(value)) : String(value);
  } catch {
    text = "(a value that cannot be shown)";
  }
  const short = (text.length > MAX_TEXT ? `${text.slice(0, MAX_TEXT)}…` : text).toWellFormed();
  return value instanceof Error ? short + position(value) : short;
}
