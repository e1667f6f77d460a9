// Links and stored rooms that refer to steps that a lesson no longer has.

import assert from "node:assert/strict";
import { test } from "node:test";

import { call, until } from "../../worker/tests/support.mjs";
import { LessonPage, baseURL, browserForTests } from "./pages.mjs";
import { roomLesson } from "./published.mjs";
import { serverAt } from "./scripted-room.mjs";

const browser = browserForTests();

const LESSON = "**/lessons/lost-replies.json";
const REMOVED = ["lost-grant", "asks-again"];
const KEPT = (await roomLesson("lost-replies")).step("lost-write");
/** The same step's position before the others were removed. */
const FORMER_POSITION = KEPT.position + REMOVED.length;

/** Serves "Lost responses" with the two steps that it used to start with. */
function serveFormerLesson(page) {
  return page.route(LESSON, async (route) => {
    const json = await (await route.fetch()).json();
    const script = REMOVED.map((id) => `step ${id} "Former"\n  A acquire job-lock ttl=1h\n\n`).join("");
    json.script = json.script.replace("step lost-write", `${script}step lost-write`).replaceAll(/ token=[1-9]\d*/g, "");
    json.steps.unshift(...REMOVED.map((id) => ({ ...json.steps[0], id, title: "Former" })));
    json.focus = json.focus.flatMap((step) =>
      step.step === "lost-write" ? [...REMOVED.map((id) => ({ ...step, step: id })), step] : step,
    );
    await route.fulfill({ json });
  });
}

/** Runs the former lesson up to a step, reloads with today's lesson, and expects the same step. */
async function assertKeepsItsStep(page, beforeReload) {
  const lesson = new LessonPage(page);
  await lesson.ready();
  for (let step = 1; step <= FORMER_POSITION; step += 1) await lesson.run();
  assert.equal(await lesson.heading(), KEPT.title);
  await beforeReload?.();
  await page.unroute(LESSON);
  await page.reload();
  await page.getByRole("heading", { level: 1, name: KEPT.title }).waitFor();
  await lesson.ready();
  assert.equal(await lesson.step(), KEPT.number);
  assert.equal(await page.getByTestId("trouble").count(), 0);
}

test("a link to a removed step opens its replacement, in a lesson and in the sandbox", () =>
  browser.visit({}, async (page) => {
    for (const [link, heading] of [
      ["the-fence?rules=per-key&step=restart", "Cancel a paid order"],
      ["the-lease?rules=kept&step=jump", "The lock service's clock jumps"],
      ["nobody-set-the-alarm?rules=published&step=late", "The last vote arrives"],
    ]) {
      await page.goto(`/lessons/${link}`);
      await page.getByRole("heading", { level: 1, name: heading }).waitFor();
    }
    await page.goto("/lab#lesson=the-lease&variant=kept&step=jump");
    await page.locator(".presented", { hasText: "The lock service's clock jumps" }).waitFor({ state: "attached" });
  }));

test("a stored room keeps its step after earlier steps are removed", () =>
  browser.visit({}, async (page) => {
    const { code, key } = (await call(serverAt(baseURL), "POST", "/api/rooms")).body;
    await serveFormerLesson(page);
    let report = "";
    page.on("websocket", (socket) =>
      socket.on("framesent", ({ payload }) => payload.includes("bookmark") && (report = payload)),
    );
    await page.goto(`/room/${code}#${key}`);
    await page.getByRole("button", { name: /Lost responses/ }).click();
    const atRest = new RegExp(`"step":${FORMER_POSITION}.*"is_running":false`);
    await assertKeepsItsStep(page, () => until(() => atRest.test(report)));
  }));
