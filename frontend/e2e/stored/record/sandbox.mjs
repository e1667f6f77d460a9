// Records the sandbox's saved scenarios, drafts, links and exports.

import { LessonPage } from "../../pages.mjs";
import { button, sees } from "../../presenting.mjs";
import { editorOf, openExample, openLibrary, runAll } from "../../sandbox-page.mjs";
import { linesOf } from "../readers.mjs";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("./fixture.mjs").Fixture} Fixture */

const TITLE = "Café orders — 注文 🔒";
const LOST_UPDATE = `time held
title "${TITLE}"
clients A B
lease orders
resource ledger
rules orders repaired
rules ledger repaired guard=none

# A's pause outlasts its TTL: 40 s ≥ 30 s.
step reads "A reads, then ""pauses"""
  A acquire orders ttl=30s
    -> granted
  A write ledger balance=200
  A read ledger balance
  pause A
  wait 40s

step deposits "B deposits €35"
  B acquire orders ttl=30s
  B read ledger balance
  B write ledger balance=B.balance+35

step overwrites "A overwrites the deposit"
  # The ledger has no fence.
  resume A
  A write ledger balance=A.balance-8
`;
export const LOST_UPDATE_LINES = linesOf(LOST_UPDATE);
const AFTER_DEPOSIT = { balances: { ledger: 235 }, isViolated: false };
const AT_END = { balances: { ledger: 192 }, isViolated: true };
/** An image grows with its diagram, so images get a shorter script. */
const ONE_WRITE = [
  `title "${TITLE}"`,
  "clients A",
  "resource ledger",
  "rules ledger repaired guard=none",
  'step pays "A pays €7"',
  "A write ledger balance=7 token=none",
];
const DEPLOYMENT = "https://fencepost.example.org";
const DRAFT = `${LOST_UPDATE}\n# Not finished…\nstep retries "A ret`;

/**
 * Opens the Share dialog, and returns its link.
 * @param {Page} page
 */
export async function openShare(page) {
  await page.getByTestId("share").click();
  await page.waitForFunction(() => document.querySelector("[data-testid=link-text]")?.value);
  return page.getByTestId("link-text").inputValue();
}

/**
 * Opens the sandbox, waits for its first example to play, and replaces the example's text.
 * @param {Page} page
 * @param {string} script
 */
export async function typeScript(page, script) {
  await page.goto("/lab#scripts");
  await page.waitForURL(/step=[1-9]/);
  await editorOf(page).fill(script);
}

/**
 * Saves an example of two-phase commit, and returns its lines.
 * @param {Page} page
 */
async function saveExample(page) {
  await openExample(page, "An overdraft");
  await openLibrary(page);
  await button(page, "Save the open scenario").click();
  await sees(page, "On screen");
  return linesOf(await editorOf(page).inputValue());
}

/**
 * @param {Fixture} fixture
 * @param {Page} page
 */
async function recordFiles(fixture, page) {
  await openShare(page);
  await page.getByText("Export or embed").click();
  const scenario = { script: LOST_UPDATE_LINES, ...AT_END };
  for (const [control, name, title, view, expected] of [
    ["Script", "script.txt", "a script file runs to the same outcome", "script", scenario],
    ["Recording", "recording.json", "a recording has its title and outcome", "recording", { title: TITLE, ...AT_END }],
  ]) {
    const file = await fixture.addDownload(name, button(page, control));
    fixture.add({ title, view, url: "/lab#scripts", file, expected });
  }
  await page.keyboard.press("Escape");
}

/**
 * @param {Fixture} fixture
 * @param {Page} page
 */
async function recordLinks(fixture, page) {
  await page.getByRole("button", { name: "B deposits €35" }).last().click();
  await page.waitForURL(/step=2/);
  fixture.add({
    title: "a link has its script and step",
    view: "scenario",
    url: await openShare(page),
    expected: { script: LOST_UPDATE_LINES, ...AFTER_DEPOSIT },
  });
  const frame = await page.getByTestId("frame-text").inputValue();
  fixture.add({
    title: "an embed opens at its step",
    view: "embed",
    url: /src="(.*?)"/.exec(frame)[1].replaceAll("&amp;", "&"),
    expected: { step: 2, ...AFTER_DEPOSIT },
  });
  await page.keyboard.press("Escape");
}

/** @type {import("./recorders.mjs").Recorder} */
export async function recordSandbox(fixture, page) {
  const overdraft = await saveExample(page);
  await button(page, "New scenario").click();
  await editorOf(page).fill(LOST_UPDATE);
  await runAll(page);
  await page.waitForURL(/step=3/);
  await new LessonPage(page).broken.waitFor();
  await recordFiles(fixture, page);
  await recordLinks(fixture, page);

  await openShare(page);
  await page.getByTestId("copy-address").getByRole("textbox").fill(DEPLOYMENT);
  await button(page, "Use this URL").click();
  await page.keyboard.press("Escape");

  const storage = await fixture.addStorage("scenarios", page);
  fixture.add({
    title: "links point to the saved deployment",
    view: "share",
    storage,
    url: "/lab#scripts",
    expected: { origin: DEPLOYMENT },
  });
  const saved = { view: "script", storage, url: "/lab#scripts" };
  fixture.add({
    title: "a saved scenario with non-ASCII text runs to the same outcome",
    ...saved,
    expected: { script: LOST_UPDATE_LINES, ...AT_END },
  });
  fixture.add({
    title: "a saved transfer runs to the same outcome",
    ...saved,
    expected: { script: overdraft, balances: { alice: -10, bob: 210 }, isViolated: true },
  });

  await recordDrafts(fixture, page);
}

/** @type {import("./recorders.mjs").Recorder} */
export async function recordImages(fixture, page) {
  await typeScript(page, ONE_WRITE.join("\n"));
  await runAll(page);
  await page.waitForURL(/step=1/);
  await openShare(page);
  await page.getByText("Export or embed").click();
  for (const format of ["SVG", "PNG"]) {
    fixture.add({
      title: `an exported ${format} image has its script and step`,
      view: "scenario",
      url: "/lab#scripts",
      file: await fixture.addDownload(`diagram.${format.toLowerCase()}`, button(page, `${format} image`)),
      expected: { script: ONE_WRITE, balances: { ledger: 7 }, isViolated: false },
    });
  }
}

/**
 * @param {Fixture} fixture
 * @param {Page} page
 */
async function recordDrafts(fixture, page) {
  await editorOf(page).fill(DRAFT);
  await page.waitForFunction(() => Object.values(sessionStorage).join().includes("Not finished"));
  fixture.add({
    title: "a tab's draft keeps its unfinished line, and Undo restores the text before it",
    view: "draft",
    storage: await fixture.addStorage("draft", page, { tab: true }),
    url: page.url(),
    expected: { text: DRAFT, afterUndo: LOST_UPDATE },
  });
}
