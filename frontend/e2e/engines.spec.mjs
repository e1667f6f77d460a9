// One lesson and one vote in Firefox and WebKit, and the styles that differ between engines.

import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";

import { until } from "../../worker/tests/support.mjs";
import { sweep } from "../../xtask/test-support/sweep.mjs";
import { ENGINES } from "./engines.mjs";
import { flaws } from "./geometry.mjs";
import { baseURL } from "./pages.mjs";
import { STALE_WRITE } from "./published.mjs";
import { ONE_RIGHT_VOTE, roomAtQuestion, serverAt } from "./scripted-room.mjs";

const NEXT = "[data-testid=next]:not([data-running], [data-walking])";
const QUESTION = "[data-testid=prediction][data-state=open]";

const has = (page, selector) => page.evaluate((css) => document.querySelector(css) !== null, selector);
const waitFor = (page, selector) => until(() => has(page, selector), selector);

/** Clicks with the mouse, once a matching element is enabled and not covered. */
async function click(page, selector, text = "") {
  const locate = ([css, part]) => {
    const element = [...document.querySelectorAll(css)].find((one) => one.textContent.includes(part));
    if (!element || element.disabled) return null;
    element.scrollIntoView({ block: "nearest", behavior: "instant" });
    const box = element.getBoundingClientRect();
    const [x, y] = [box.x + box.width / 2, box.y + box.height / 2].map(Math.round);
    return element.contains(document.elementFromPoint(x, y)) ? { x, y } : null;
  };
  const point = await until(() => page.evaluate(locate, [selector, text]), `${selector} ${text}`);
  const press = ["pointerDown", "pointerUp"].map((type) => ({ type, button: 0 }));
  await page.perform([{ type: "pointer", id: "mouse", actions: [{ type: "pointerMove", ...point }, ...press] }]);
}

/** Opens a page and runs `act`. Fails if the page reports an error after it has loaded. */
async function visit(page, path, act) {
  await page.goto(baseURL + path);
  await page.evaluate(() => {
    globalThis.errors = [];
    console.error = (...parts) => globalThis.errors.push(parts.join(" "));
    for (const type of ["error", "unhandledrejection"]) {
      addEventListener(type, (event) => console.error(event.message ?? event.reason));
    }
  });
  await act(page);
  assert.deepEqual(await page.evaluate(() => globalThis.errors), []);
}

async function playLesson(page) {
  await waitFor(page, NEXT);

  const underlines = new Set();
  let sawViolation = false;
  for (let nPresses = 0; !(await has(page, "[data-testid=debrief]")); nPresses += 1) {
    assert.ok(nPresses < 40, "the lesson reaches its debrief");
    if (await has(page, QUESTION)) {
      await click(page, `${QUESTION} input:enabled`);
      await click(page, "[data-testid=predict]");
    } else {
      await click(page, NEXT);
    }
    await waitFor(page, NEXT);
    sawViolation ||= await has(page, "[data-testid=stake][data-tone=harm]");
    assert.deepEqual(await page.evaluate(flaws, "#stage .stage-drawing"), []);
    const styles = () =>
      [...document.querySelectorAll(".text dfn")].map((term) => getComputedStyle(term).textDecorationLine);
    for (const line of await page.evaluate(styles)) underlines.add(line);
  }
  assert.ok(await has(page, "[data-testid=badge][data-state=live]"));
  assert.ok(sawViolation, "the stale write violates an invariant");
  assert.deepEqual([...underlines], ["underline"], "glossary terms are marked");
  assert.equal(await has(page, "[data-testid=trouble]"), false);
}

async function vote(page, room) {
  await click(page, ".option", STALE_WRITE.question.right);
  await until(async () => (await room.inspect()).poll.n_voted === 1);
  assert.deepEqual(await room.closeVoting(), ONE_RIGHT_VOTE);
  await waitFor(page, "[data-testid=split]");
}

async function checkLegend(page) {
  await waitFor(page, ".break-rules legend");
  const inset = await page.evaluate(() => {
    const [card, text] = [document.querySelector(".break-rules"), new Range()];
    text.selectNodeContents(card.querySelector("legend"));
    return text.getBoundingClientRect().top - card.getBoundingClientRect().top;
  });
  assert.ok(inset >= 12, `the legend is ${inset} px inside its card`);
}

for (const { name, launch, skip } of sweep(ENGINES)) {
  test(`${name} plays a lesson and votes in a room`, { skip, timeout: 240_000 }, async (t) => {
    const page = await launch(t);
    await visit(page, "/lessons/the-paused-holder", playLesson);
    const room = await roomAtQuestion(serverAt(baseURL));
    await visit(page, `/room/${room.code}`, () => vote(page, room));
    await visit(page, "/break", checkLegend);
  });
}

test("every user-select declaration has the prefix that WebKit needs", () => {
  const folder = new URL("../../assets/styles/", import.meta.url);
  for (const name of readdirSync(folder).filter((file) => file.endsWith(".css"))) {
    const css = readFileSync(new URL(name, folder), "utf8");
    assert.deepEqual(css.match(/(?<=-webkit-)user-select: \w+/g), css.match(/(?<!-)user-select: \w+/g), name);
  }
});
