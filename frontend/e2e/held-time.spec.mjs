// Held time on real Durable Objects. frontend/core/src/testing/stalls.rs stalls every story in the simulator.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";

import { watchLabs } from "./faults.mjs";
import { LessonPage, browserForTests, rowsIn } from "./pages.mjs";
import { publishedLesson } from "./published.mjs";
import { RunningPage } from "./running-page.mjs";
import { DEPOSIT, editorOf, runAll } from "./sandbox-page.mjs";

const browser = browserForTests();
const drawn = (scope, text) => scope.locator(".stage-room").getByText(text).first().waitFor();

test("a 3-second response and a reload change no row, caption or verdict", async () => {
  const play = async (isStalled) => {
    const screens = [];
    await browser.visit({}, async (page) => {
      const lesson = new LessonPage(page);
      await lesson.open("the-paused-holder");
      for (const operation of ["read", "acquire"]) {
        let nDelayed = 0;
        const respondLate = async (route) => {
          const response = await route.fetch();
          await delay(isStalled ? 3_000 : 0);
          nDelayed += 1;
          await route.fulfill({ response });
        };
        await page.route(`**/${operation}`, respondLate, { times: 1 });
        await lesson.run();
        assert.equal(nDelayed, 1);
        if (isStalled) await page.reload().then(() => lesson.ready());
        await lesson.badge.getByText("LIVE", { exact: true }).waitFor();
        screens.push([await rowsIn(lesson.diagram), await lesson.diagram.locator("figcaption").innerText()]);
      }
      await lesson.broken.waitFor();
    });
    return screens;
  };
  const calm = await play(false);
  assert.ok(calm[1][0].includes("Lock service: 40 s skipped · A's lease expires after 30 s"));
  assert.deepEqual(await play(true), calm);
});

test("a pause drains the lease before its row says what was skipped", () =>
  browser.visit({ reducedMotion: "no-preference" }, async (page) => {
    const system = new RunningPage(page);
    await system.open();
    await system.diagram.evaluate((diagram) => {
      globalThis.secondsLeft = [];
      const note = () => {
        for (const text of diagram.querySelectorAll(".card-facts > *")) {
          if (text.textContent.endsWith(" s left")) globalThis.secondsLeft.push(parseFloat(text.textContent));
        }
      };
      new MutationObserver(note).observe(diagram, { subtree: true, childList: true, characterData: true });
    });
    const acquire = page.waitForRequest("**/acquire");
    await system.press("Pause A before it writes", "B has finished a deposit");
    assert.equal((await acquire).postDataJSON().ttl_ms, 30_000);
    assert.ok(await page.evaluate(() => globalThis.secondsLeft.some((seconds) => seconds < 30)));
    await drawn(system.diagram, "40 s skipped");
    await system.badge.click();
    await page.getByText("In production, latency spends the TTL too").waitFor();
  }));

test("a skip by hand stops for the watchdog, and the card agrees with the next response", () =>
  browser.visit({}, async (page) => {
    const [lesson, labs] = [new LessonPage(page), watchLabs(page)];
    await lesson.openAt((await publishedLesson("the-clock-jumps")).step("stopwatch"));
    await lesson.diagram
      .getByRole("button", { name: /^Lock service/, expanded: false })
      .first()
      .click();
    await page.getByRole("button", { name: "Skip 1 min" }).click();
    await drawn(lesson.diagram, /10 s skipped · renew.*×6/);
    await lesson.settled();

    const lab = labs.at(-1);
    const { held_at_ms } = await (await page.request.get(`${lab}/leases/job-lock`)).json();
    await page.request.put(`${lab}/objects/lease/job-lock/time`, { data: { at_ms: held_at_ms + 12_000 } });
    // After the rejection, the card reports that instead.
    await drawn(lesson.diagram, "18 s left");
    const refusal = await page.request.post(`${lab}/leases/job-lock/acquire`, { data: { holder: "C", ttl_ms: 1_000 } });
    assert.equal((await refusal.json()).remaining_ms, 18_000);
    await lesson.diagram.getByText("A holds it for another 18 s").waitFor();
    await page.goto(lab.replace("/api", ""));
    await drawn(page, "18 s left");
  }));

test("a user's script keeps its held time in a link", () =>
  browser.visit({}, async (page) => {
    await page.goto(`/lab#${DEPOSIT}`);
    const editor = editorOf(page);
    const script = 'clients A\ntime held\nlease orders\nstep one "One"\nA acquire orders ttl=1h\nwait 2h';
    await editor.fill(script);
    await runAll(page);
    await drawn(page, "2 h skipped");
    await page.waitForURL(/step=1/);
    const other = await page.context().newPage();
    await other.goto(page.url());
    await drawn(other, "2 h skipped");
    assert.equal(await editorOf(other).inputValue(), script);
  }));

test("a lock on real time keeps counting down after another lock's skip", () =>
  browser.visit({}, async (page) => {
    const { lab } = await (await page.request.post("/api/labs", { data: {} })).json();
    const hold = (at_ms) => page.request.put(`/api/labs/${lab}/objects/lease/held/time`, { data: { at_ms } });
    const { held_at_ms } = await (await hold(Date.now())).json();
    for (const [name, ttl_ms] of Object.entries({ held: 30_000, real: 55_000 })) {
      await page.request.post(`/api/labs/${lab}/leases/${name}/acquire`, { data: { holder: "A", ttl_ms } });
    }
    await hold(held_at_ms + 12_000);
    await page.clock.install();
    await page.goto(`/labs/${lab}`);
    await drawn(page, "18 s left");
    await page.clock.fastForward(20_000);
    await drawn(page, /[23]\d s left/);
    await drawn(page, "18 s left");
  }));
