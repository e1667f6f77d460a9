// The remote's clock and faults, and what a room shows on a venue's network.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { LessonPage, assertAccessible, browserForTests } from "./pages.mjs";
import {
  PHONE,
  PROJECTOR,
  button,
  choose,
  createRoom,
  download,
  inView,
  openRemote,
  present,
  pressUntilCue,
  sees,
  vote,
} from "./presenting.mjs";

const browser = browserForTests();

test("a delay carries over to the next stop, stays in view at the results, and is made up by a skip", () =>
  browser.visit(PROJECTOR, async (page) => {
    const question = "question: Which?\n- A lease\n- [x] A token\nminutes: 0\nnotes: Ask for a defense.";
    await present(page, `slide: Hello\nminutes: 3\n${question}\nslide: Extra\nminutes: 10\noptional: yes\nslide: Bye`);
    const remote = await openRemote(page);
    await sees(remote.getByTestId("schedule"), "on time");
    // The remote adds the time since it connected to the room's clock.
    await remote.evaluate(() => {
      for (const clock of [Date, performance]) {
        const now = clock.now.bind(clock);
        clock.now = () => now() + 13 * 60_000;
      }
    });
    const isLate = () => inView(remote.getByTestId("schedule").filter({ hasText: /1[01] min late/ }));
    await isLate();
    await button(remote, "Next").click();
    await browser.visit(PHONE, async (phone) => {
      await phone.goto(page.url());
      await vote(phone, /A lease/);
      await sees(remote, "1 of 1 have voted");
    });
    await button(remote, "Close voting").click();
    await sees(remote, "but you are late");
    await Promise.all([isLate(), inView(remote.getByText("Ask for a defense."))]);

    await button(remote, "Skip “Extra” to save 10 min").click();
    await sees(remote, /on time|, 1 min late/);
    await assertAccessible(remote, "the remote with a skipped stop");
    await button(remote, "Show the answer").click();
    await sees(remote, "opens “Bye”");
    await button(remote, "Undo").click();
    await sees(remote, "opens “Extra”");
  }));

test("at a stop without what-ifs, the remote injects a fault, says what happened, and returns", WEEKLY, () =>
  browser.visit(PROJECTOR, async (page) => {
    const script = [
      "clients App",
      "account alice bob",
      "transaction tx-1",
      "App open alice balance=100",
      "App open bob balance=100",
      'step crash "A crash"',
      "crash tx-1 at after_decision and stay down",
      "App run tx-1 alice-30 bob+30",
    ];
    await present(page, ["scenario: A transfer", ...script].join("\n| "));
    const [remote, lesson] = [await openRemote(page), new LessonPage(page)];
    await pressUntilCue(page, remote, "closing slide");
    await button(remote, "Inject a fault").click();
    await remote.getByRole("button", { name: /^Restart the coordinator/ }).click();
    await sees(remote, /What happened: .*COMMIT/);
    await lesson.showsBalances({ alice: 70, bob: 130 });
    await assertAccessible(remote, "a fault");
    await remote.reload();
    await button(remote, "Back to the talk").click();
    await lesson.showsBalances({ alice: 100, bob: 100 });
    await button(remote, "Next stop").waitFor();

    // The remote also follows a fault that is injected on the projector.
    await lesson.settled();
    await page.keyboard.press("i");
    await page.getByRole("button", { name: /^Partition Bob/ }).click();
    await sees(remote, /What happened: .*Bob/);
  }),
);

test("an attendee's notes have each question's setup and diagram, and their phone keeps no offline copy", () =>
  browser.visit(PROJECTOR, async (page) => {
    await present(page, "lesson: the-paused-holder-short");
    const remote = await openRemote(page);
    await browser.visit(PHONE, async (phone) => {
      await phone.addInitScript(() => {
        navigator.serviceWorker.register = () => Promise.reject(console.error("the phone keeps an offline copy"));
      });
      await phone.goto(page.url());
      await pressUntilCue(page, remote, "opens a vote on “Choose the fix”");
      await choose(phone, "Your workshop notes");
      await sees(phone, "Correct answer: It stores $95");
      assert.doesNotMatch(await phone.getByRole("dialog").innerText(), /fencing token/, "a vote is still to come");
      await button(phone, "Close").click();
      await choose(page, "End workshop");
      await sees(phone, "$115, in this order");
      const notes = await download(phone, "Download notes");
      assert.match(
        notes,
        /ledger.*claim[^]*A has read \$100[^]*What does the ledger do[^]*Only the store[^]*<svg[^]*<svg[^]*With a fence/,
      );
      assert.match(notes, /<text[^>]*>\$95</, "the diagrams keep their cards");
    });
  }));

test("the invitation follows a change of network, and the presenter can choose another address", () =>
  browser.visit(PROJECTOR, async (page) => {
    let addresses = ["http://192.168.1.5:8787", "http://10.8.0.2:8787"];
    await page.route("**/api/health", (route) => route.fulfill({ json: { addresses } }));
    const path = new URL(await createRoom(page)).pathname;
    const invites = (origin) => page.getByRole("img", { name: `QR code of ${origin}${path}` }).waitFor();
    await invites(addresses[0]);
    await page.getByLabel("choose another address").selectOption("10.8.0.2:8787");
    await page.reload();
    await invites(addresses[1]);
    addresses = ["http://172.16.0.9:8787"];
    await invites(addresses[0]);
    addresses = [];
    await sees(page, "Other devices can't open this server");
    assert.equal(await page.getByRole("img", { name: /QR code/ }).count(), 0);
  }));

test("Arabic with a Latin term reads from right to left on every screen", () =>
  browser.visit(PROJECTOR, async (page) => {
    const text = "هل يمنع fencing token الكتابة؟";
    await present(page, `question: ${text}\n- ${text}\n- No\nnotes: ${text}\nslide: ${text}\n| ${text}`);
    const remote = await openRemote(page);
    /** For each place that shows the text, whether its first word is right of the Latin term. */
    const directions = (screen) =>
      screen.evaluate((wanted) => {
        const [walker, found] = [document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), []];
        for (let node; (node = walker.nextNode());) {
          const start = node.data.indexOf(wanted);
          if (start < 0 || !node.parentElement.checkVisibility()) continue;
          const left = (index) => {
            const range = new Range();
            range.setStart(node, start + index);
            range.setEnd(node, start + index + 1);
            return range.getBoundingClientRect().left;
          };
          found.push(left(0) > left(wanted.indexOf("fencing")));
        }
        return found;
      }, text);
    const check = async (screen, count) => assert.deepEqual(await directions(screen), Array(count).fill(true));
    await button(remote, "Close voting").waitFor();
    await sees(remote.getByTestId("presenter-notes"), text);
    await check(page, 2);
    await check(remote, 5);
    await pressUntilCue(page, remote, "closing slide");
    await check(page, 2);
    await check(remote, 4);
  }));
