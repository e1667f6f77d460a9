// Converts the learner's values for the checker and the timeline.

const MAX_TEXT = 300;

/**
 * @param {string} _
 * @param {unknown} value
 */
function replacer(_, value) {
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value === "number" && !Number.isFinite(value)) return String(value);
  if (value instanceof Map || value instanceof Set) return [...value];
  if (value instanceof ArrayBuffer) return [...new Uint8Array(value)];
  return value;
}

/**
 * @param {unknown} value
 * @returns {unknown}
 */
export const toJson = (value) => JSON.parse(JSON.stringify(value, replacer) ?? "null");

/**
 * Formats any value as short text.
 *
 * @param {unknown} value
 */
export function describe(value) {
  let text;
  try {
    text = typeof value === "object" && !(value instanceof Error) ? JSON.stringify(value, replacer) : String(value);
  } catch {
    text = "(a value that JSON cannot represent)";
  }
  // `bundle.mjs` maps this position back to the learner's source.
  const position = value instanceof Error && /learner\.js:\d+:\d+/.exec(String(value.stack));
  const short = (text.length > MAX_TEXT ? `${text.slice(0, MAX_TEXT)}…` : text).toWellFormed();
  return position ? `${short} (${position[0]})` : short;
}
