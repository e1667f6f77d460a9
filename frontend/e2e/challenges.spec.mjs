// Challenges: breaking and fixing, links, progress, and a workshop stop.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { until } from "../../worker/tests/support.mjs";
import { assertAccessible, browserForTests } from "./pages.mjs";
import { editorOf } from "./sandbox-page.mjs";

const browser = browserForTests({ optimizeWasm: true });
const FIRST = "/challenges/lose-an-update";
const PHONE = { viewport: { width: 390, height: 844 } };
const [A, B, EXPIRE] = [/^(Step|Resume) A/, "Step B", "Pause A"];
const ATTACK = [A, EXPIRE, B, B, B, A];
const REPLAY = "Replay your attack on our fix";
/** Ten times the targets, because tests may run a development build on a busy machine. */
const LIMITS_MS = { move: 1_000, hint: 10_000, verdict: 10_000 };

const button = (page, name) => page.getByRole("button", { name });
const sees = (page, text) => page.getByText(text).filter({ visible: true }).first().waitFor();
const hasFocus = (page) => page.waitForFunction(() => document.activeElement !== document.body);

/** Clicks a control, and returns the milliseconds until a frame has shown the expected text. */
function timeClick(control, expected) {
  return control.evaluate(async (element, source) => {
    const start = performance.now();
    element.click();
    do await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
    while (!new RegExp(source).test(document.getElementById("app").textContent));
    return Math.round(performance.now() - start);
  }, expected);
}

test("a learner breaks a challenge, sees it confirmed live, and fixes it", (t) =>
  browser.visit({}, async (page) => {
    await page.goto("/challenges");
    await page.getByRole("main").getByRole("link").first().click();
    await sees(page, "0 moves · fewest possible: 6");
    await assertAccessible(page, "a new challenge");

    const times = { move: [], hint: [], verdict: [] };
    await button(page, "Hint").click();
    for (const [index, move] of ATTACK.entries()) {
      times.move.push(await timeClick(button(page, move), `${index + 1} moves? · `));
      if (index === 1) times.hint.push(await timeClick(button(page, "Show next move"), "Next move: "));
    }
    await sees(page, "You broke it in 6 moves");
    await page.locator("[data-testid=badge][data-state=live]").waitFor();
    await sees(page, "Your attack also worked on Durable Objects");
    await button(page, "Inspect the requests").click();
    await page.getByRole("tabpanel").getByText("write").first().waitFor();
    await assertAccessible(page, "a win");

    await button(page, "Now fix it").click();
    await button(page, "Check the clock").click();
    await page.getByTestId("repair-verdict").getByText("breaks “B's deposit survives”").waitFor();
    const editor = editorOf(page);
    await button(page, "Reset").click();
    await editor.fill((await editor.inputValue()).replace("+ amount)", "+ amount, { version: old.version })"));
    await sees(page, "Your fix holds");
    await assertAccessible(page, "a written fix");
    times.verdict.push(await timeClick(button(page, REPLAY), "This fix holds"));
    await sees(page, "Your attack is stopped at move 6: The ledger rejects A's token 1");
    await button(page, "Attack it yourself").click();
    await page.reload();
    await sees(page, "The fix still holds after");
    await page.getByRole("link", { name: "Next challenge" }).click();
    await sees(page, "Challenge 2 of 10");

    await page.goto("/challenges");
    await sees(page, "✓ Fixed");
    await sees(page, "Your best: 6 · Fewest possible: 6 moves");
    await page.goto("/progress");
    await sees(page, "Challenges: 1 broken, 1 fixed");
    t.diagnostic(`latency in ms: ${JSON.stringify(times)}`);
    for (const [kind, all] of Object.entries(times)) {
      const median = all.toSorted((a, b) => a - b)[all.length >> 1];
      assert.ok(median < LIMITS_MS[kind], `a ${kind} took ${median} ms`);
    }
  }));

test("on a phone without a server, the keyboard leaves a dead end and wins", () =>
  browser.visit({ ...PHONE, networkErrors: ["ERR_FAILED"] }, async (page) => {
    await page.route("**/api/**", (route) => route.abort());
    await page.goto(FIRST);
    const play = async (moves) => {
      for (const move of moves) {
        await button(page, move).press("Enter");
        await hasFocus(page);
      }
    };
    await play([A, A]);
    await sees(page, "2 moves · fewest");
    await sees(page, "Move 2 was a dead end");
    await play([A, B, B, B, B]);
    await sees(page, "B read the balance after A's write, so nothing was lost.");
    await assertAccessible(page, "a failed attack");
    await play(["Hint"]);
    await sees(page, "Move 2 was a dead end: A writes a balance of $95.");
    await play(["Go back 6 moves"]);
    await page.reload();
    await sees(page, "1 move · ");
    await play([EXPIRE, B, B, "Undo", B, B]);
    const [diagram, move] = [await page.getByRole("figure").boundingBox(), await button(page, B).boundingBox()];
    assert.ok(diagram.y >= 0 && move.y + move.height <= PHONE.viewport.height, "the diagram and the move are in view");
    await play([A]);
    await sees(page, "This run stays simulated. The server did not respond.");
    assert.match(await page.getByTestId("badge").innerText(), /SIMULATED/);
  }));

test("a damaged link explains itself, and no link changes progress", () =>
  browser.visit({}, async (page) => {
    const saved = JSON.stringify({ "get-past-the-fence": { step: 1, of: 2 } });
    await page.goto(FIRST);
    await page.evaluate((json) => localStorage.setItem("fencepost.progress", json), saved);
    await page.goto(`${FIRST}#moves=a.expire.b.b.b.a`);
    await sees(page, "This replay broke it in 6 moves");
    for (const [fragment, cause] of [
      ["moves=a.nonsense", "nonsense"],
      ["fix=gone", "gone"],
      ["<b>markup</b>", "markup"],
      [`moves=${"a.".repeat(50_000)}`, "the limit is 4000"],
    ]) {
      await page.goto(`${FIRST}#${fragment}`);
      await page.getByRole("alert").filter({ hasText: "This link is damaged" }).filter({ hasText: cause }).waitFor();
      await sees(page, "This replay broke it in 6 moves");
    }
    await page.reload();
    await sees(page, "This link is damaged");
    await button(page, A).click();
    await page.waitForURL(/#moves=a$/);
    assert.equal(await page.evaluate(() => localStorage.getItem("fencepost.progress")), saved);
  }));

test("no press turns another player's link into progress", () =>
  browser.visit({}, async (page) => {
    await page.goto(`${FIRST}#moves=a.expire.b.b.b.a`);
    await button(page, "Undo").click();
    await page.reload();
    for (const name of [A, "Now fix it", "Back to your attack", "2 Fix it", "Number the turns", REPLAY]) {
      await button(page, name).click();
    }
    await sees(page, "The attack is stopped at move 6");
    assert.deepEqual(await page.evaluate(() => Object.keys(localStorage)), ["fencepost.code.lose-an-update"]);
  }));

test("a challenge without a function has a list of fixes, of which the model checker breaks all but one", () =>
  browser.visit({}, async (page) => {
    await page.goto("/challenges/overdraw-alice#fix=");
    const fixes = button(page, "Check this fix");
    await fixes.first().waitFor();
    const verdicts = [];
    for (let index = 0, n = await fixes.count(); index < n; index++) {
      await timeClick(fixes.nth(index), "broke it in|This fix holds");
      verdicts.push(await page.getByTestId("verdict").innerText());
      if (verdicts[index].includes("broke it"))
        await page.getByTestId("counterexample").getByRole("button").first().click();
      await page.goBack();
    }
    assert.equal(verdicts.filter((text) => /no attack in [\d,]+ states/.test(text)).length, 1);
    assert.equal(verdicts.filter((text) => text.includes("broke it")).length, verdicts.length - 1);
  }));

test("a score link hides the solution, and the last fix leads to the ending", () =>
  browser.visit({}, async (page) => {
    const [, ...others] = await (await page.request.get("/challenges/index.json")).json();
    const progress = JSON.stringify(Object.fromEntries(others.map(({ slug }) => [slug, { step: 2, of: 2 }])));
    await page.goto("/challenges");
    await page.evaluate((json) => localStorage.setItem("fencepost.progress", json), progress);
    await page.reload();
    assert.ok(await page.getByText("You broke and fixed every challenge").isHidden());

    await page.goto(FIRST);
    await button(page, B).click();
    await page.reload();
    for (const move of ATTACK) await button(page, move).press("Enter");
    await button(page.getByRole("main"), "Share").click();
    await assertAccessible(page, "the Share menu");
    assert.match(await page.getByLabel("A replay of this attempt").inputValue(), /#moves=b\.a\.expire/);
    const link = await page.getByLabel("Your score of 7 moves").inputValue();
    assert.equal(new URL(link).hash, "#beat=7");
    await page.keyboard.press("Escape");
    await page.goto(link);
    await sees(page, "needed 7 moves. Can you beat that?");

    for (const name of ["2 Fix it", "Number the turns", REPLAY]) await button(page, name).click();
    await sees(page, "Your attack is stopped at move 7");
    await page.getByRole("link", { name: "See your results" }).click();
    await sees(page, "You broke and fixed every challenge");
    await sees(page, "Your best: 7 · Fewest possible: 6 moves");
    await assertAccessible(page, "the ending");
  }));

test("on a phone, the first fix and each verdict are on the first screen", () =>
  browser.visit({ viewport: { width: 390, height: 664 } }, async (page) => {
    for (const [fix, text] of [
      ["", "A fresh ID"],
      ["new-key", "This fix fails"],
      ["same-key", "found no attack on this fix"],
    ]) {
      await page.goto(`/challenges/charge-twice#fix=${fix}`);
      const { y } = await until(() => page.getByText(text).first().boundingBox(), `${text} to be visible`);
      assert.ok(y > 0 && y < 580, `${text} is at ${y} px`);
    }
  }));

test("on a laptop, the move that drops a response is in view beside the longest function", () =>
  browser.visit({ viewport: { width: 1366, height: 680 } }, async (page) => {
    await page.goto("/challenges/charge-twice#moves=a.a");
    const drop = page.getByRole("figure").getByRole("button", { name: "drop the response (1 of 1 left)" });
    const { y, height } = await drop.boundingBox();
    assert.ok(y > 0 && y + height < 680, `the move is at ${y} px`);
    await drop.click();
    await page.waitForURL(/drop-a$/);
    await page.locator(".listing-line[aria-current]", { hasText: /ledger\.write.*timeout/ }).waitFor();
  }));

test("after a retry, every held message shows its epoch", () =>
  browser.visit({}, async (page) => {
    await page.goto("/challenges/decide-twice#moves=prepare-alice.prepare-bob.commit-alice.retry");
    const diagram = page.locator(".stage-drawing");
    await diagram.getByText("COMMIT · epoch 1 in flight").waitFor();
    await diagram
      .getByText(/^PREPARE.* epoch 2 in flight$/)
      .nth(1)
      .waitFor();
  }));

test("a win's diagram names the damage, hides timers and is legible on a phone", () =>
  browser.visit({}, async (page) => {
    const diagram = page.locator(".stage-room");
    await page.goto(
      "/challenges/decide-twice#moves=prepare-alice.prepare-bob.commit-alice.retry.prepare-alice-2.prepare-bob-2",
    );
    await diagram.getByText("old ACK").waitFor();
    assert.doesNotMatch(await diagram.textContent(), /alarm|✓ aborted/);

    await page.goto(
      "/challenges/strand-a-reservation#moves=timeout.abort-alice-2.abort-bob-2.prepare-alice.prepare-bob",
    );
    await sees(page, "This replay broke it");
    await page.getByTestId("latest-request").getByText("run on t1").waitFor();
    assert.doesNotMatch(await diagram.textContent(), /epoch/);

    await page.goto(`${FIRST}#moves=a.expire`);
    await diagram.getByText("lease expires").waitFor();
    assert.doesNotMatch(await diagram.textContent(), /clock/);

    await page.setViewportSize(PHONE.viewport);
    await page.goto("/challenges/charge-twice#moves=a.a.drop-a.expire.b.b.b.b.a.a.a.a");
    await diagram.getByText("$30 charge applied twice").first().waitFor();
    await page.waitForFunction(() =>
      [...document.querySelectorAll(".stage-drawing text")].every(
        (text) => parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a >= 11,
      ),
    );
  }));

test("each challenge's lesson ends with a link to it, unless the path leads there or to another challenge", () =>
  browser.visit({}, async ({ request }) => {
    const source = readFileSync(new URL("../../lessons/src/manifest.rs", import.meta.url), "utf8");
    const stops = Array.from(source.matchAll(/^ {4}Stop::(\w+)\("(.+)"\),$/gm), ([, kind, slug]) => ({ kind, slug }));
    for (const { slug, lesson } of await (await request.get("/challenges/index.json")).json()) {
      const { debrief_html } = await (await request.get(`/lessons/${lesson}.json`)).json();
      const position = stops.findIndex((stop) => stop.slug === lesson);
      const later = position < 0 ? [] : stops.slice(position + 1);
      const isLed = later[0]?.kind === "Challenge" || later.some((stop) => stop.slug === slug);
      assert.equal(debrief_html.includes(`href="/challenges/${slug}"`), !isLed, slug);
    }
  }));

test("a win's live run retries creating its lab, and replaces one that has lost a request", () =>
  browser.visit({ networkErrors: ["ERR_FAILED"] }, async (page) => {
    for (const url of ["**/api/labs", "**/write"]) await page.route(url, (route) => route.abort(), { times: 1 });
    await page.goto(FIRST);
    for (const move of ATTACK) await button(page, move).click();
    await sees(page, "Your attack also worked on Durable Objects");
  }));
