// Records runs of the running system, and the sandbox's table of results.

import { RunningPage } from "../../running-page.mjs";
import { openShare } from "./sandbox.mjs";

const CELL = "One Durable Object, lost response";

/** @type {import("./recorders.mjs").Recorder} */
export async function recordRuns(fixture, page) {
  const system = new RunningPage(page);
  /** @type {(title: string, expected: object) => Promise<void>} */
  const addLink = async (title, expected) => {
    fixture.add({ title, view: "run", url: await openShare(page), expected });
    await page.keyboard.press("Escape");
  };
  await system.open("/lab#table");
  await system.press("Pause A before it writes", "B has finished a deposit");
  await system.press("Resume A", "B's $20 is lost: $95");
  await addLink("a link replays a lost update", { amounts: ["$95", "$115"], isViolated: true });

  await system.press(`${CELL}: try`, "landed twice");
  await addLink("a link replays a duplicate debit", { amounts: ["$90", "$95"], isViolated: true });
  await system.button(`${CELL}: breaks`).waitFor();
  fixture.add({
    title: "a tab keeps its last run, and the results in the sandbox's table",
    view: "table",
    storage: await fixture.addStorage("table", page, { tab: true }),
    url: "/lab#scripts",
    expected: { breaks: ["A Redis-style lock, long pause", CELL], isViolated: true },
  });

  await system.button("Two-phase commit").click();
  await system.press("Crash the coordinator mid-transfer", "$30 is stuck in doubt");
  await system.press("Restart the coordinator", "Alice paid Bob $30");
  await addLink("a link replays a coordinator's recovery", { amounts: ["$70", "$130"], isViolated: false });
}
