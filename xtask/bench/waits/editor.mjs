// The waits in the sandbox's editor, from an edit to the frame that shows its result.

import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

import { editorOf, fragmentOf, isDrawn } from "../../../frontend/e2e/sandbox-page.mjs";
import { MODEL_LINES, selling } from "./models.mjs";
import { inBrowser } from "./pages.mjs";

/** @typedef {import("playwright-core").Page} Page */

const EXAMPLES = join(import.meta.dirname, "../../../lessons/scenes/models");

/**
 * Pastes a text, and times it in the page until the verdict matches, and until any run is drawn.
 * @param {Page} page
 * @param {string} text
 * @param {RegExp} verdict
 */
async function timeEdit(page, text, verdict) {
  const timing = await page.evaluateHandle((pattern) => {
    const isShown = () =>
      pattern.test(document.querySelector("#report h2")?.textContent ?? "") &&
      Boolean(document.querySelector(".cm-lintRange-error, .drawn:not([inert]) .stage[data-view=rows]"));
    const { promise, resolve } = Promise.withResolvers();
    const start = () => {
      const began = performance.now();
      const poll = () => (isShown() ? resolve(performance.now() - began) : requestAnimationFrame(poll));
      requestAnimationFrame(poll);
    };
    addEventListener("paste", start, { capture: true, once: true });
    return { promise };
  }, verdict);
  await editorOf(page).fill(text);
  return Number(await timing.evaluate(({ promise }) => promise));
}

/**
 * @param {Page} page
 * @param {string} text
 */
async function open(page, text) {
  await page.goto("about:blank");
  await page.goto(`/lab#${fragmentOf(text)}`);
  await isDrawn(page);
}

/** @param {string} model */
const broken = (model) => model.replace("sold: sold + 1", "sold: sold + 2");

/**
 * @param {string} result
 * @param {(model: string) => [string, string]} texts Before and after the edit.
 * @param {RegExp} verdict
 * @returns {import("./row.mjs").Row}
 */
const editRow = (result, texts, verdict) => ({
  name: `Edit a model, until ${result}, in lines`,
  sizes: MODEL_LINES,
  measure: (size, context) =>
    inBrowser(context, async (page) => {
      const [before, after] = texts(selling(size, 10 + context.random(90)));
      await open(page, before);
      return { ms: await timeEdit(page, after, verdict) };
    }),
});

/** @type {import("./row.mjs").Row[]} */
export const EDITOR_ROWS = [
  editRow("an error is underlined", (model) => [model, model.replace("item.claim", "item.clam")], /error/),
  editRow("a failing run is drawn", (model) => [model, broken(model)], /breaks/),
  editRow("it holds", (model) => [broken(model), model], /holds/),
  {
    name: "Fix an example, until it holds, the slowest of all",
    sizes: [1],
    measure: (_, context) =>
      inBrowser(context, async (page) => {
        const times = [];
        for (const name of readdirSync(EXAMPLES).filter((it) => it.endsWith(".fixed.ts"))) {
          await open(page, readFileSync(join(EXAMPLES, name.replace(".fixed", "")), "utf8"));
          times.push(await timeEdit(page, readFileSync(join(EXAMPLES, name), "utf8"), /holds/));
        }
        return { ms: Math.max(...times) };
      }),
  },
];
