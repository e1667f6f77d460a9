// Two-phase commit in a lesson: in-doubt states, variants and held messages.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { chooseNode, openAllControls } from "./faults.mjs";
import { LessonPage, assertAccessibleInBothThemes, browserForTests, rowsIn } from "./pages.mjs";
import { publishedLesson } from "./published.mjs";

const browser = browserForTests();
const CRASH = await publishedLesson("the-coordinator-dies");

test("in doubt after a yes, and out of it by the alarm", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    const stage = page.getByRole("region", { name: "Diagram" });
    await lesson.open("the-coordinator-dies");
    await page.evaluate(countVerdictsTakenBack);
    await lesson.showsBalances({ alice: 100, bob: 100 });

    // It dies with its decision on disk: both wait, and it is drawn so.
    await lesson.run();
    assert.match((await rowsIn(stage)).join("\n"), /Coordinator: logs COMMIT\nCoordinator: crashes/);
    assert.match(await stage.innerText(), /Alice\s+Durable Object\s+in doubt\s+\$30 frozen\s+\$70 of \$100 available/);
    await assertAccessibleInBothThemes(page, "in doubt");

    await lesson.runTo(CRASH.step("second"));
    assert.match(await lesson.rejection(), /Bob votes no.*\$120.*\$100/is);

    await lesson.runToEnd();
    assert.equal(await lesson.broken.count(), 0);
    // Accounts in doubt go on asking: what the reader was told stays, whatever comes late.
    assert.equal(await page.evaluate(() => globalThis.nTakenBack), 0);

    // A learner watches the restart in the other variants.
    await lesson.openLiveAt(CRASH.step("back", "vote"));
    await lesson.answer(/It aborts/);
    assert.match(await stage.innerText(), /ABORT\s+done/);
    assert.doesNotMatch(await stage.locator(".stage-cards").innerText(), /in doubt/);
  }));

/** Counts in the page how often a verdict goes away again while its question stays. */
function countVerdictsTakenBack() {
  globalThis.nTakenBack = 0;
  const states = new WeakMap();
  new MutationObserver((changes) => {
    for (const { target } of changes) {
      const { testid, state } = target.dataset;
      // What left the page in the same moment, nobody has seen.
      if (testid !== "prediction" || !target.isConnected) continue;
      if (states.get(target) === "answered" && state === "running") globalThis.nTakenBack += 1;
      states.set(target, state);
    }
  }).observe(document.body, { subtree: true, attributeFilter: ["data-state"] });
}

test("the moment of the crash is a variant, and decides who is in doubt", WEEKLY, () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    const stage = page.getByRole("region", { name: "Diagram" });
    await lesson.openAt(CRASH.last);
    await lesson.runToEnd();
    await lesson.startOver();
    const points = page.getByRole("group", { name: "Variant" });
    assert.equal(await points.getByRole("button", { pressed: true }).innerText(), "The decision is logged");
    await points.getByRole("button", { name: "PREPARING is logged" }).click();
    await lesson.ready();
    assert.equal(await points.getByRole("button", { pressed: true }).innerText(), "PREPARING is logged");
    await lesson.run();
    assert.match(await stage.innerText(), /Coordinator\s+Durable Object\s+down\s+on disk: undecided/);
    assert.doesNotMatch(await stage.locator(".stage-room").textContent(), /in doubt/);
    await stage.getByText(/no participant is in doubt/).waitFor();
    await lesson.runToEnd();
    assert.equal(await page.getByTestId("trouble").count(), 0);
    assert.equal(await lesson.broken.count(), 0);
  }));

test("from the tray: the next letter of an account is held, waits in sight, and is delivered", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-coordinator-dies");
    await openAllControls(page, "Alice");
    const alice = page.getByTestId("tray").getByRole("group", { name: /^Alice/ });
    await alice.getByRole("group", { name: "next message" }).getByRole("button", { name: "Hold" }).click();
    await alice.getByText("faults active").waitFor();
    await chooseNode(page, "Coordinator");
    await page.getByTestId("tray").getByRole("button", { name: /^Run tx-1/ }).click();
    await page.keyboard.press("Escape");
    const deliver = lesson.diagram.getByRole("button", { name: "Deliver: YES from Alice to Coordinator" });
    await deliver.click();
    await deliver.waitFor({ state: "detached" });
    // The coordinator gives votes a second. Whoever needs longer has let it decide without hers.
    await lesson.diagram.getByText("done", { exact: true }).waitFor();
  }));

test("delivering a message early does not disturb the next step", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    const late = (await publishedLesson("two-accounts-one-decision")).step("late", "no-tombstone");
    await lesson.openAt(late.previous);
    await lesson.answer(/./);
    await lesson.diagram.getByRole("button", { name: "Deliver: PREPARE -$60 from Coordinator 3 to Alice" }).click();
    await lesson.diagram.getByText("YES: ignored").waitFor();
    await lesson.predict(late.question.right);
    assert.match(await lesson.prediction.innerText(), /^Correct/i);
    await lesson.run();
    assert.equal(await page.getByTestId("trouble").count(), 0);
  }));

test("prepare, vote and commit are seen on their way, and who is told hears it between two steps", WEEKLY, () =>
  browser.visit({ reducedMotion: "no-preference" }, async (page) => {
    const lesson = new LessonPage(page);
    const stage = page.getByRole("region", { name: "Diagram" });
    await lesson.open("the-coordinator-dies");
    await lesson.goOn();
    await lesson.next.getByText("Show me").click();
    for (const words of ["PREPARE -$30", "PREPARE +$30", "YES"]) {
      await stage.locator(".event.new").getByText(words).first().waitFor();
    }
    await stage.getByText("no response", { exact: true }).waitFor();
    // It died before they left: they are with it, and on no way.
    await stage.getByText(/not sent|unsent/).first().waitFor();
    assert.doesNotMatch((await rowsIn(stage)).join("\n"), /to \w+: COMMIT/);
  }));
