// Draws a QR code in the terminal.

import { renderUnicodeCompact } from "uqr";

/** White blocks on black. A theme can change the first 16 colors of the palette, so these come from the rest. */
const COLORS = "\u001b[38;5;231;48;5;16m";
const RESET = "\u001b[0m";
/** The light margin that scanners need, in modules. */
const QUIET_ZONE = 4;

/**
 * The renderer draws the light modules as blocks, so in a light terminal's own colors the code would be a negative.
 *
 * @param {string} text
 */
export function renderQrCode(text) {
  const lines = renderUnicodeCompact(text, { border: QUIET_ZONE }).split("\n");
  return lines.map((line) => (process.stdout.isTTY ? COLORS + line + RESET : line)).join("\n");
}
