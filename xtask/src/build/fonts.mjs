// Cuts fonts down to what a page shows: node fonts.mjs < {"weights", "fonts": [{"from", "to", "text"}]}
// subset-font is HarfBuzz's own subsetter in wasm: maintained, no native code, no download.
import { readFileSync, writeFileSync } from "node:fs";
import subsetFont from "subset-font";

// What browsers apply by themselves, and what the styles ask for. Other features have letters
// of their own, which nobody would see.
const keepFeatures = [
  ...["ccmp", "locl", "rvrn", "rlig", "liga", "clig", "calt", "kern", "mark", "mkmk"],
  ...["cv05", "ss03", "tnum", "zero"],
];

const { weights, fonts } = JSON.parse(readFileSync(0, "utf8"));
const [min, max] = weights;
for (const { from, to, text } of fonts) {
  const font = await subsetFont(readFileSync(from), text, {
    targetFormat: "woff2",
    // Code is shown without ligatures, which are half of the monospace font.
    keepFeatures: keepFeatures.filter((feature) => feature !== "calt" || !from.includes("-mono-")),
    variationAxes: { wght: { min, max } },
  });
  writeFileSync(to, font);
}
