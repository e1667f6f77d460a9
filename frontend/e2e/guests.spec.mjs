// One deployment that serves a public link and a workshop.

import assert from "node:assert/strict";
import { test } from "node:test";

import { serverForTests, until } from "../../worker/tests/support.mjs";
import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { watchLabs } from "./faults.mjs";
import { LessonPage, browserForTests } from "./pages.mjs";

const CODE = "correct-horse";

const holder = serverForTests({ ACCESS_CODE: CODE, DAILY_BUDGET: "5000", GUEST_BUDGET: "500", THROTTLE_MS: "1" });
const browser = browserForTests();

const visit = (act) => browser.visit({ baseURL: holder.server.url, networkErrors: [401, 429] }, act);
const badge = (page, state) => page.locator(`[data-testid=badge][data-state=${state}]`).waitFor();

test("an outdated access code is forgotten, and its owner continues as a guest", () =>
  visit(async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-lease");
    await page.evaluate(() => localStorage.setItem("fencepost.access", '"last-years-code"'));
    await lesson.run();
    await Promise.all([badge(page, "live"), page.getByText("Your access code is out of date").waitFor()]);
    assert.equal(await page.evaluate(() => JSON.parse(localStorage.getItem("fencepost.access"))), null);
  }));

test(
  "a guest who uses up a lab and the guest budget continues in the simulator, and the owner opens a room",
  WEEKLY,
  () =>
    visit(async (guest) => {
      const [lesson, labs] = [new LessonPage(guest), watchLabs(guest)];
      await lesson.open("the-fence");
      await lesson.run();
      await badge(guest, "live");
      const own = await guest.context().newPage();
      await own.goto(labs[0].replace("/api", ""));
      await own.getByText(/at most [\d,]+ more requests/).waitFor();
      let status = 200;
      while (status === 200) {
        const response = await holder.server.fetch(`${labs[0]}/leases/own/acquire`, {
          method: "POST",
          headers: { "content-type": "application/json" },
          body: JSON.stringify({ holder: "me", ttl_ms: 60_000 }),
        });
        await response.arrayBuffer();
        status = response.status;
      }
      assert.equal(status, 429);
      await own.getByText("This guest lab is full").waitFor();
      await own.reload();
      await own.getByRole("link", { name: "Create a lab" }).waitFor();
      const { last_seq } = await (await holder.server.fetch(labs[0])).json();
      await own.getByText(`Event ${last_seq} of ${last_seq}`, { exact: true }).waitFor();
      await own.close();
      await until(async () => (await (await holder.server.fetch("/api/usage")).json()).guest_available === 0);

      // An object learns of the limit from its next report, so one more step can succeed.
      const notice = guest.getByTestId("trouble");
      while (!(await notice.isVisible())) await lesson.advance();
      await badge(guest, "simulated");
      assert.match(await notice.innerText(), /Visitors without an access code have reached their budget/);
      await notice.getByRole("button", { name: "Enter access code" }).waitFor();
      await guest.goto("/status");
      await guest
        .getByText(/^Simulated in your browser\. Visitors without the access code have used or reserved/)
        .waitFor();

      await visit(async (owner) => {
        await owner.goto(`/room#access=${CODE}`);
        await owner.getByRole("button", { name: "Create a room" }).click();
        await owner.waitForURL(/\/room\/[a-z]{6}$/);
        await guest.goto(owner.url());
        await guest.getByTestId("waiting").waitFor();
        await lesson.open("the-lease");
        await lesson.run();
        await badge(guest, "live");
      });
    }),
);
