// A two-button clicker is enough to present: it reaches all of a long text, and undoes its slips.

import assert from "node:assert/strict";
import { test } from "node:test";

import { until } from "../../worker/tests/support.mjs";
import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { LessonPage, assertAccessible, browserForTests, chunksLoaded } from "./pages.mjs";
import { PHONE, PROJECTOR, button, createRoom, present, sees } from "./presenting.mjs";

const browser = browserForTests();

/** How many pixels of each matching element are shown and hidden, and whether it fits on a page. */
const measure = (page, selector) =>
  page.evaluate(async (blocks) => {
    const elements = [...document.querySelectorAll(blocks)].filter((element) => element.checkVisibility());
    const entries = await new Promise((resolve) => {
      const observer = new IntersectionObserver(resolve);
      for (const element of elements) observer.observe(element);
    });
    return entries.map(({ target, intersectionRect, boundingClientRect: { height } }) => ({
      text: target.textContent.slice(0, 60),
      hidden: height - intersectionRect.height,
      shown: intersectionRect.height,
      fits: height < document.querySelector("main").clientHeight - 24,
    }));
  }, selector);

/** Presses Next up to the last page, and checks that each block was shown whole, exactly once. */
async function readAllPages(page, selector) {
  const label = page.getByTestId("page-number");
  await label.getByText(/^Page 1 of/).waitFor();
  const nPages = Number(/\d+$/.exec(await label.innerText())[0]);
  const seen = [];
  for (let number = 1; number <= nPages; number += 1) {
    if (number > 1) await page.keyboard.press("PageDown");
    await label.getByText(`Page ${number} of ${nPages}`).waitFor();
    const shown = (await measure(page, selector)).filter((block) => block.fits && block.shown > 2);
    assert.deepEqual(
      shown.filter((block) => block.hidden > 2),
      [],
      `page ${number} cuts no block`,
    );
    seen.push(...shown.map((block) => block.text));
  }
  const all = (await measure(page, selector)).filter((block) => block.fits);
  assert.deepEqual(
    seen,
    all.map((block) => block.text),
  );
  return nPages;
}

test("Next pages through a long slide and an article, and Up and Down scroll them", () =>
  browser.visit(PROJECTOR, async (page, context) => {
    const lines = Array.from({ length: 16 }, (_, n) => `| Line ${n + 1}`).join("\n");
    await present(
      page,
      `slide: Agenda\n${lines}\n|\n| ${"A long paragraph. ".repeat(15)}\narticle: Production recipes`,
    );
    const nSlides = await readAllPages(page, ".slide-lines span");
    await page.keyboard.press("PageUp");
    await sees(page, `Page ${nSlides - 1} of`);
    const remote = await context.newPage();
    await remote.goto(`${page.url()}/lead`);
    await button(remote, "Next").click();
    await sees(page, `Page ${nSlides} of`);
    await button(remote, "Next").click();
    await remote.close();

    await page.getByRole("heading", { name: "Which do I need?" }).waitFor();
    await chunksLoaded(page);
    const position = () => page.getByRole("main").evaluate((main) => main.scrollTop);
    await page.keyboard.press("ArrowDown");
    await until(async () => (await position()) > 0, "Down to scroll");
    await page.keyboard.press("ArrowUp");
    await until(async () => (await position()) === 0, "Up to scroll back");
    const nPages = await readAllPages(page, "main :is(h2, p, pre, li, tr)");
    await page.reload();
    await sees(page, `Page ${nPages} of ${nPages}`);
    await page.keyboard.press("PageDown");
    await sees(page, "The workshop has ended");
  }));

test("the open page survives a moment in which the text has fewer pages", () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, `slide: Agenda\n${"| Line\n".repeat(50)}`);
    const nPages = await readAllPages(page, ".slide-lines span");
    await page.setViewportSize({ width: 1000, height: 1400 });
    await sees(page, "Page 2 of 2");
    // The scroll event follows in the next frame.
    await page.evaluate(() => new Promise(requestAnimationFrame));
    await page.setViewportSize(PROJECTOR.viewport);
    await sees(page, `Page ${nPages} of ${nPages}`);
  }));

test("scrolling a long text does not measure its blocks again", () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, "article: Test your lock client");
    await page.getByRole("heading", { name: "Run a trial" }).waitFor();
    await chunksLoaded(page);
    await sees(page, "Page 1 of");
    const nMeasuredPerScroll = await page.getByRole("main").evaluate(async (main) => {
      const { getBoundingClientRect } = Element.prototype;
      const counts = [];
      Element.prototype.getBoundingClientRect = function () {
        counts[counts.length - 1] += 1;
        return getBoundingClientRect.call(this);
      };
      while (counts.length < 10) {
        counts.push(0);
        main.scrollTop += 200;
        await new Promise((resolve) => main.addEventListener("scroll", resolve, { once: true }));
      }
      return counts;
    });
    // A late font may resize the text, which does need a new measurement.
    assert.ok(nMeasuredPerScroll.filter((n) => n === 0).length > 5, String(nMeasuredPerScroll));
    await page
      .getByTestId("page-number")
      .getByText(/^Page [2-9] of/)
      .waitFor();
  }));

test("Back reopens a closed vote with its votes, and Next pages through the takeaways", WEEKLY, () =>
  browser.visit(PROJECTOR, async (page) => {
    const plan = "question: Which?\nanswer: A lease\nanswer: A token\ncorrect: A token\nlesson: somebody-elses-store";
    assert.match(await present(page, plan), /A lease\s+Correct: A token\s/);
    const lesson = new LessonPage(page);
    await browser.visit(PHONE, async (phone) => {
      const closeAndReopen = async () => {
        await sees(page, "1 of 1 have voted");
        await button(page, "Close voting").waitFor();
        await page.keyboard.press("PageDown");
        await sees(phone, "Voting is closed");
        await page.keyboard.press("PageUp");
        await sees(phone, "You have voted. You can still change your vote.");
        await sees(page, "1 of 1 have voted");
        assert.equal(await phone.getByTestId("split").count(), 0, "the totals are hidden again");
      };
      const vote = async (name) => {
        await phone.getByRole("radio", { name }).first().check();
        await sees(phone, "You have voted");
      };
      await phone.goto(page.url());
      await vote("A lease");
      await closeAndReopen();
      await vote("A token");
      for (const label of ["Close voting", "Show the answer", "Next"]) await button(page, label).click();

      await lesson.ready();
      await page.getByTestId("room").click();
      await page.getByText("Presenter notes").click();
      await sees(page, "database library returns");
      await assertAccessible(page, "the Room menu with notes");
      await button(page, "Close").click();
      while (!(await lesson.isAsked())) await lesson.run();
      await vote(/./);
      await closeAndReopen();
    });
    await until(async () => {
      await lesson.settled();
      if ((await lesson.stop()) === "debrief") return true;
      await page.keyboard.press("PageDown");
      return false;
    }, "the takeaways");
    await chunksLoaded(page);
    await readAllPages(page, "[data-testid=debrief] :is(h2, p, pre, li)");
    await page.keyboard.press("PageDown");
    await sees(page, "The workshop has ended");
  }),
);

test("each kind of built-in stop puts its task on the projector and on phones", WEEKLY, () =>
  browser.visit(PROJECTOR, async (page, { request }) => {
    await createRoom(page);
    await page.getByRole("button", { name: /^90 minutes/ }).click();
    await sees(page, "After Start, Next continues the plan");
    await page.keyboard.press("p");
    await browser.visit(PHONE, async (phone) => {
      await phone.goto(page.url());
      const { slides } = await (await request.get("/presenter-guide.json")).json();
      const tasks = [
        ...["A job that must not run twice", "Break"].map((title) => [title, slides[title].split("\n").at(-1)]),
        ["Lost responses (short version)", "But networks lose messages"],
        ["Strand a reservation", "Leave both Alice and Bob in doubt"],
      ];
      for (const [title, task] of tasks) {
        await page.getByTestId("room").click();
        await button(page, title).click();
        await Promise.all([sees(page, task), sees(phone, task)]);
      }
      await sees(page, "Your turn: play on your device");
    });
  }),
);

test("a question about a listing shows all of it, and a scenario without steps sets a task", () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, "scenario: Explore\n| clients A\n| lease orders\nlesson: Do you need a lock?");
    await sees(page, "Your turn: select Try it yourself");
    const lesson = new LessonPage(page);
    await lesson.ready();
    await page.keyboard.press("PageDown");
    await sees(page, "several pull requests are waiting");
    await lesson.ready();
    await lesson.ask();
    const [listing] = await measure(page, "main .text pre");
    assert.ok(listing.shown > 0 && listing.hidden < 1, JSON.stringify(listing));
  }));
