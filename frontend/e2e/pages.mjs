// Page objects: what a person sees and does, in their words. Specs use these and roles,
// labels and test ids, never the markup.
//
// FENCEPOST_URL is the server, CHROMIUM the browser (else the usual places).

import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { after, before } from "node:test";

import { chromium } from "playwright-core";

import { watchErrors } from "./errors.mjs";

const URL_DEFAULT = "http://127.0.0.1:8787";
const BROWSERS = ["/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome"];
const PATIENCE_MS = 30_000;
/** For a long `waitForFunction`. By default it polls in every frame, which keeps an idle page rendering. */
export const ON_A_TIMER = { polling: 40 };

export const baseURL = process.env.FENCEPOST_URL ?? URL_DEFAULT;

const axeSource = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** Waits until no part of the page is downloading its code. */
export function chunksLoaded(page) {
  return page.waitForFunction(() => !document.querySelector(".chunk-status[aria-busy]"));
}

/** Fails with every violation that axe finds on the page as it is now, within the selector `scope`. */
export async function assertAccessible(page, what, options = {}, scope = "html") {
  await chunksLoaded(page);
  // The page's policy forbids foreign scripts, so it is evaluated, not added.
  if (!(await page.evaluate(() => "axe" in globalThis))) await page.evaluate(axeSource);
  // `resultTypes` only skips building selectors for the elements that pass.
  const { violations } = await page.evaluate((args) => globalThis.axe.run(...args), [scope, { resultTypes: ["violations"], ...options }]);
  const found = violations.map((one) => {
    const nodes = one.nodes.slice(0, 4).map((node) => `${node.target} ${node.failureSummary}`);
    return `${one.id}: ${one.help}\n  ${nodes.join("\n  ")}`;
  });
  assert.deepEqual(found, [], what);
}

/** Checks the same state in the dark theme too. A theme changes only colors, so only those rules run twice. */
export async function assertAccessibleInBothThemes(page, what, scope) {
  for (const [colorScheme, options] of Object.entries({ dark: { runOnly: ["color-contrast", "link-in-text-block"] }, light: {} })) {
    await page.emulateMedia({ colorScheme });
    await assertAccessible(page, `${what} (${colorScheme})`, options, scope);
  }
}

/** A page's URL and visible text, for a failed test's output. */
async function describePage(page) {
  const text = await page.locator("body").innerText({ timeout: 5_000 }).catch(() => "(no response)");
  return `${page.url()}: ${text.replace(/\s+/g, " ").slice(0, 3_000)}`;
}

/**
 * A browser for the tests of one file. Each `visit` gets a new context.
 *
 * Prefers Chromium's headless shell, because the full browser renders its own toolbar for every context.
 * Set `full` to test a feature that the shell lacks, `optimizeWasm` for tests that compute a lot,
 * `screenshots` to take any, and `minimumFontSize` for the browser's setting of that name, in pixels.
 */
export function browserForTests({ full = false, optimizeWasm = false, screenshots = false, minimumFontSize } = {}) {
  const holder = {};
  before(async () => {
    const browser = process.env.CHROMIUM ?? BROWSERS.find((path) => existsSync(path));
    const shell = `${browser}-headless-shell`;
    holder.browser = await chromium.launch({
      executablePath: !full && existsSync(shell) ? shell : browser,
      args: [
        "--no-sandbox",
        "--disable-gpu",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        // With fewer processes, a page load spends less CPU time on IPC. The first two features are Playwright's own.
        "--in-process-gpu",
        "--enable-features=CDPScreenshotNewSurface,SkipListAccountsWithoutGaiaCookies,NetworkServiceInProcess2",
        ...(minimumFontSize ? [`--blink-settings=minimumFontSize=${minimumFontSize}`] : []),
        // Without memory for tiles, Chromium lays out every frame but rasterizes none.
        ...(screenshots ? [] : ["--force-gpu-mem-available-mb=0"]),
        // A test's page closes before optimized wasm pays off, so optimize only very hot functions.
        ...(optimizeWasm ? [] : ["--js-flags=--wasm-tiering-budget=1000000000 --no-wasm-inlining --wasm-lazy-validation"]),
      ],
    });
  });
  after(() => holder.browser?.close());
  return {
    /**
     * Runs `visit(page, context)` and fails if any of its tabs reports an error.
     * `options.networkErrors` lists the failed requests that the test expects (see errors.mjs).
     * Motion is reduced unless asked for, so that nothing has to be waited for twice.
     */
    async visit(options, visit) {
      const { networkErrors = [], ...rest } = options;
      const context = await holder.browser.newContext({
        baseURL,
        viewport: { width: 1440, height: 900 },
        reducedMotion: "reduce",
        // What it fetches behind a page would take time from the tests of others.
        serviceWorkers: "block",
        ...rest,
      });
      const errors = watchErrors(context, networkErrors);
      try {
        const page = await context.newPage();
        page.setDefaultTimeout(PATIENCE_MS);
        await visit(page, context);
        assert.equal(errors.length, 0, [...new Set(errors)].join("\n"));
      } catch (error) {
        // A timeout does not say which page stalled, or that its wasm panicked.
        for (const page of context.pages()) console.error(await describePage(page));
        console.error("Console errors:", errors);
        throw error;
      } finally {
        await context.close();
      }
    },
  };
}

/** The rows of the diagram in `scope`, as a screen reader gets them. */
export function rowsIn(scope) {
  const rows = scope.getByRole("list", { name: "Events" }).locator(".stage-event");
  return rows.evaluateAll((all) => all.map((row) => row.getAttribute("aria-label")));
}

/** Selects a tab of the dock, which it opens first if necessary. */
export async function openTab(page, name) {
  const dock = page.getByRole("complementary", { name: "Details" });
  const inspect = dock.getByRole("button", { name: /^(Inspect|All requests)$/ });
  const tab = dock.getByRole("tab", { name });
  await inspect.or(tab).waitFor();
  if (await inspect.isVisible()) await inspect.click();
  await tab.click();
}

/** The first page. */
export class HomePage {
  constructor(page) {
    this.page = page;
    this.badge = page.getByTestId("badge");
  }

  async open() {
    await this.page.goto("/");
    await this.page.getByRole("heading", { level: 1 }).waitFor();
  }

  pauseA() {
    return this.page.getByRole("button", { name: "Pause A", exact: true }).click();
  }

  /** A lesson in the course list, by its title with or without the subtitle. */
  lesson(title) {
    return this.page.getByRole("link", { name: new RegExp(`^${title}(:|$)`) });
  }
}

/** Records whether the next click only skips an animation. Runs in the page. */
function recordNextPress() {
  const record = () => {
    const next = document.querySelector("[data-testid=next]");
    globalThis.staysAtPress = next.dataset.walking !== undefined;
  };
  addEventListener("click", record, { capture: true, once: true });
}

/** A lesson. */
export class LessonPage {
  constructor(page) {
    this.page = page;
    this.badge = page.getByTestId("badge");
    this.next = page.getByTestId("next");
    this.back = page.getByTestId("back");
    this.prediction = page.getByTestId("prediction");
    this.goal = page.getByTestId("goal");
    /** A repair's editor, with its suggested edits. */
    this.repair = page.getByTestId("repair");
    this.repairVerdict = page.getByTestId("repair-verdict");
    this.repairHolds = this.repairVerdict.getByText(/fix holds/);
    this.diagram = page.getByRole("region", { name: "Diagram" });
    this.stake = this.diagram.getByTestId("stake");
    /** The stake, if it reports a violation. */
    this.broken = this.stake.and(page.locator("[data-tone=harm]"));
    this.debrief = page.getByTestId("debrief");
    this.compare = page.getByRole("dialog", { name: "Compare" });
    this.lost = page.getByTestId("connection-lost");
    this.stepLabel = page.locator(".eyebrow").getByText(/^Step \d+ of \d+$/);
    this.position = page.locator(".more-menu").getByLabel("Position in the log");
  }

  async open(slug) {
    await this.page.goto(`/lessons/${slug}`);
    await this.ready();
  }

  /** Opens a step (see published.mjs) by its deep link. The simulator runs it, unless it has a question or a goal. */
  async openAt(step) {
    await this.page.goto(step.link);
    await this.shows(step);
  }

  /** Like `openAt`, but arrives by Next, so that the step has a live lab. */
  async openLiveAt(step) {
    await (step.previous ? this.openAt(step.previous) : this.open(step.slug));
    await this.runTo(step);
  }

  /** Waits until this step is open and nothing runs. */
  async shows(step) {
    await this.stepLabel.getByText(step.label, { exact: true }).waitFor({ state: "attached" });
    await this.ready();
  }

  /** Presses Next up to a step, which runs unless it starts with a question. For runs without a link. */
  async runTo(step) {
    for (let stop; (stop = await this.stop()) !== step.label; ) {
      assert.notEqual(stop, "debrief", `the lesson ended before ${step.label}`);
      await this.advance();
    }
    if (step.question) await this.asked();
  }

  /** The lab is there and nothing runs. */
  async ready() {
    await this.page.locator("[data-testid=badge]:not([data-state=starting])").waitFor();
    await this.settled();
  }

  /** No step is running, and the cursor has arrived. */
  async settled() {
    await this.page.waitForFunction(() => {
      const next = document.querySelector("[data-testid=next]");
      if (document.querySelector(".chunk-status[aria-busy]")) return false;
      if (!next || next.dataset.running !== undefined || next.dataset.walking !== undefined) return false;
      // Waits for the next layout. A test's paused clock would hold back `requestAnimationFrame`.
      return new Promise((done) => new ResizeObserver((_, own) => done(own.disconnect())).observe(document.body));
    }, null, ON_A_TIMER);
  }

  /** Which step is open: the heading's number, 0 for the introduction. */
  async step() {
    const text = await this.stepLabel.textContent({ timeout: 1_000 });
    return Number(/\d+/.exec(text)[0]);
  }

  async heading() {
    return this.page.getByRole("heading", { level: 1 }).innerText();
  }

  /** What is open: `Step 2 of 7`, the introduction or the debrief. */
  async stop() {
    const [label] = await this.stepLabel.allTextContents();
    if (label) return label;
    return (await this.debrief.isVisible()) ? "debrief" : "introduction";
  }

  /** Presses Next, which must open the next page. */
  async goOn() {
    await this.settled();
    const before = await this.stop();
    // An alarm can start an animation just before the press, which then only skips that animation.
    for (let stays = true; stays && (await this.stop()) === before; ) {
      await this.page.evaluate(recordNextPress);
      await this.next.click();
      await this.settled();
      stays = await this.page.evaluate(() => globalThis.staysAtPress);
    }
    assert.notEqual(await this.stop(), before, `one press of Next leaves ${before}`);
  }

  /** Runs the next step. One that waits for a hand begins with the press after. */
  async run() {
    await this.goOn();
    if ((await this.waitsForHand()) || (await this.offersScript())) {
      await this.next.click();
      await this.settled();
    }
  }

  /** Gives the first answer to an open question, shows an open goal's script, or else runs the next step. */
  async advance() {
    if (await this.isAsked()) return this.answer(/./);
    return (await this.offersScript()) ? this.showMe() : this.run();
  }

  /** Plays the open goal's script, or applies the course's fix in a repair's editor. */
  async showMe() {
    await this.page.getByRole("button", { name: "Show me", exact: true }).click();
    await this.settled();
  }

  /** Whether a goal or a repair's editor is open, so that Next says Show me. */
  async offersScript() {
    return (await this.next.getAttribute("data-goal")) !== null;
  }

  /** The open step begins with a letter that the reader can deliver. */
  async waitsForHand() {
    return (await this.next.getAttribute("data-by-hand")) !== null;
  }

  /** Goes on to the next step, which begins with a question. */
  async ask() {
    await this.goOn();
    await this.asked();
  }

  /** Waits for an open question, or for a repair's editor. */
  async asked() {
    await this.page.locator("[data-testid=prediction][data-state=open]").or(this.repair.getByRole("textbox")).waitFor();
  }

  /** Goes on to the question, and answers it with the option that has this in its text. */
  async predict(text) {
    await this.ask();
    await this.answer(text);
  }

  /** Answers the open question with the option that has this in its text; the step runs. Skips after a wrong repair. */
  async answer(text) {
    await this.choose(text);
    if (await this.next.getByText("Choose again").isVisible()) {
      await this.next.click();
      await this.prediction.getByRole("button", { name: "Skip and show me" }).click();
      await this.settled();
    }
    await this.page.locator("[data-testid=prediction][data-state=answered]").waitFor();
  }

  /** Applies the suggested edit with this label, and waits for its verdict. */
  async suggest(name) {
    await this.repair.getByRole("group", { name: "Suggested edits" }).getByRole("button", { name }).click();
    await this.repairVerdict.and(this.page.locator("[aria-busy=false]")).waitFor();
  }

  /** Submits the option that has this in its text. */
  async choose(text) {
    await this.prediction.getByRole("radio", { name: text, disabled: false }).first().check();
    await this.prediction.getByTestId("predict").click();
    await this.settled();
  }

  isAsked() {
    return this.page.locator("[data-testid=prediction][data-state=open]").isVisible();
  }

  /** Runs the rest of Part 1, and stays on its last step. */
  async finishPartOne() {
    const last = this.page.getByRole("group", { name: "Part 1" }).getByRole("button", { includeHidden: true }).last();
    while (!(await last.getAttribute("aria-current")) || (await this.isAsked())) await this.advance();
  }

  /** Runs the rest of Part 1, and opens the first step of Part 2. */
  async startPartTwo() {
    await this.finishPartOne();
    await this.run();
    await this.ready();
  }

  /** Runs to the takeaways, and opens their comparison of the two parts. */
  async compareParts() {
    await this.runToEnd();
    await this.page.getByRole("button", { name: "Compare both runs" }).click();
    await this.compare.getByText("Differences are highlighted").waitFor();
  }

  /** To the end, the first option at every question. */
  async runToEnd() {
    for (let presses = 0; presses < 60; presses += 1) {
      if (await this.debrief.isVisible()) return;
      await this.advance();
    }
    assert.fail("the lesson has no end");
  }

  /** Selects an item in the More menu. */
  async more(name) {
    await this.page.getByTestId("more").click();
    await this.page.getByRole("button", { name }).click();
  }

  /** Selects Start over, and confirms. */
  async startOver() {
    await this.more("Start over");
    await this.page.getByRole("dialog").getByRole("button", { name: "Start over" }).click();
  }

  /** Opens "Why?", passes the dialog to `read`, and closes it again. */
  async why(read) {
    await this.diagram.getByRole("button", { name: "Why?" }).click();
    const dialog = this.page.getByRole("dialog", { name: "Why?" });
    await dialog.getByRole("heading", { name: "Invariants" }).waitFor();
    const result = await read(dialog);
    await this.page.keyboard.press("Escape");
    await dialog.waitFor({ state: "hidden" });
    return result;
  }

  /** The text of the step's first rejection card. */
  rejection() {
    return this.why((dialog) => dialog.getByRole("region", { name: "Rejection" }).first().innerText());
  }

  /** Each invariant with its status, one per line. */
  async invariants() {
    const lines = (dialog) => dialog.getByRole("list", { name: "Invariants" }).locator("summary").allInnerTexts();
    return (await this.why(lines)).join("\n");
  }

  /** Waits until the participants' cards show these balances, such as `{ alice: 70 }`. */
  async showsBalances(balances) {
    for (const [name, balance] of Object.entries(balances)) {
      const card = this.diagram.getByLabel(new RegExp(`^(participant )?${name}: balance \\$${balance}\\b`, "i"));
      await card.waitFor();
    }
  }

  /** What the tables say. */
  async tables() {
    await openTab(this.page, "Objects");
    await chunksLoaded(this.page);
    return this.page.getByRole("tabpanel", { name: "Objects" }).innerText();
  }

  /** The sentences of the transcript. */
  async transcript() {
    await openTab(this.page, "Transcript");
    await chunksLoaded(this.page);
    return this.page.getByRole("tabpanel", { name: "Transcript" }).getByRole("listitem").allInnerTexts();
  }

  /** The newest event of the recording is shown. */
  async isNewest() {
    const [, shown, last] = /^event (\d+) of (\d+)/.exec(await this.where());
    return shown === last;
  }

  /** Where the recording is, in words: `event 12 of 30: …`. */
  where() {
    return this.position.getAttribute("aria-valuetext");
  }
}

/** The page that searches. */
export class BreakPage {
  constructor(page) {
    this.page = page;
    this.result = page.getByTestId("result");
    this.button = page.getByTestId("search");
    this.schedule = page.getByTestId("schedule").getByRole("listitem");
  }

  async open(query = "") {
    await this.page.goto(`/break${query}`);
    // Without a query, the page searches at once.
    await this.button.getByText("Check all schedules").waitFor();
  }

  rule(name) {
    return this.page.locator(`[data-rule=${name}]`).getByRole("checkbox");
  }

  /** How often something may happen. */
  bound(label) {
    return this.page.getByRole("spinbutton", { name: label });
  }

  /** Searches to the end; how it ended. */
  async search() {
    await this.button.click();
    await this.page
      .locator("[data-testid=result]:not([data-state=searching])")
      .waitFor({ timeout: 120_000 });
    return this.result.getAttribute("data-state");
  }

  /** Puts real objects through what was found; the lesson page that does it. */
  async replay() {
    await this.page.getByTestId("replay").click();
    const lesson = new LessonPage(this.page);
    await lesson.ready();
    return lesson;
  }
}
