// A room that was prepared weeks ago, and deleting a room.

import assert from "node:assert/strict";
import { test } from "node:test";

import { changeAll } from "../../worker/tests/databases.mjs";
import { joinRoom, questionStop } from "../../worker/tests/room-client.mjs";
import { call, serverForTests } from "../../worker/tests/support.mjs";
import { assertAccessible, browserForTests } from "./pages.mjs";

const THREE_WEEKS_MS = 21 * 86_400_000;

const holder = serverForTests();
const browser = browserForTests();

const visit = (act) => browser.visit({ baseURL: holder.server.url, networkErrors: [404, 503] }, act);
const button = (page, name) => page.getByRole("button", { name, exact: true });
const statusOf = async (code) => (await call(holder.server, "GET", `/api/rooms/${code}`)).status;

async function prepareRoom(title) {
  const { code, key } = (await call(holder.server, "POST", "/api/rooms")).body;
  const host = await joinRoom(holder.server.url, code, { key });
  await host.ask({ set_plan: { version: 0, plan: { title, stops: [questionStop("Is a lease enough?")] } } }, "plan");
  return { code, key };
}

test("a closed room opens with its plan when its presenter returns, and the Room menu deletes it", async () => {
  const { code, key } = await prepareRoom("Prepared ahead");
  await holder.server.kill();
  const idle = `json_set(about, '$.active_at_ms', ${Date.now() - THREE_WEEKS_MS})`;
  changeAll(holder.server.persist, "Room", `UPDATE room SET about = ${idle}`);
  await holder.server.restart();

  await visit(async (attendee) => {
    await attendee.goto(`/room/${code}`);
    await attendee.getByRole("heading", { name: "The room is closed" }).waitFor();
    await assertAccessible(attendee, "a closed room");
    await visit(async (presenter) => {
      await presenter.goto(`/room/${code}#${key}`);
      await presenter.getByRole("heading", { name: "Prepared ahead" }).waitFor();
      await button(attendee, "Try again").click();
      await attendee.getByTestId("waiting").waitFor();

      await presenter.locator(".room-button").click();
      presenter.once("dialog", (dialog) => dialog.accept());
      await button(presenter, "Delete room").click();
      await presenter.waitForURL(/\/room$/);
      await button(presenter, "Create a room").waitFor();
      assert.equal(await presenter.getByRole("heading", { name: "Your rooms" }).count(), 0);
    });
    await attendee.getByRole("heading", { name: "Room not found" }).waitFor();
  });
});

test("Delete asks first, and keeps the room's key if the server fails", async () => {
  const { code, key } = await prepareRoom("Rehearsal");
  await visit(async (page) => {
    await page.goto(`/room/${code}#${key}`);
    await page.getByRole("heading", { name: "Rehearsal" }).waitFor();
    await page.goto("/room");
    page.once("dialog", (dialog) => dialog.dismiss());
    await button(page, "Delete").click();

    page.on("dialog", (dialog) => dialog.accept());
    const failDeletion = (route) =>
      route.request().method() === "DELETE" ? route.fulfill({ status: 503 }) : route.fallback();
    await page.route(`**/api/rooms/${code}`, failDeletion);
    await button(page, "Delete").click();
    await page.getByRole("alert").getByText(`Could not delete room ${code.toUpperCase()}.`).waitFor();
    assert.equal(await statusOf(code), 200);

    await page.unrouteAll();
    await button(page, "Delete").click();
    await page.getByRole("heading", { name: "Your rooms" }).waitFor({ state: "detached" });
    assert.equal(await statusOf(code), 404);
  });
});
