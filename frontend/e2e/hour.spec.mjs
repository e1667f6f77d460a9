// The built-in hour, presented from a clicker with only the remote as a guide.

import assert from "node:assert/strict";
import { test } from "node:test";

import { WEEKLY } from "../../xtask/test-support/sweep.mjs";
import { unreadableText } from "./geometry.mjs";
import { assertAccessible, baseURL, browserForTests } from "./pages.mjs";
import {
  PHONE,
  PROJECTOR,
  createRoom,
  download,
  followCues,
  inView,
  openRemote,
  sees,
  shareServer,
  vote,
} from "./presenting.mjs";

const browser = browserForTests();
const HOST = "192.168.1.5:8787";

async function presentHour(projector, remote, voter) {
  let [nPresses, nVotes, isRevealed] = [0, 0, false];
  for await (const cue of followCues(projector, remote)) {
    nPresses += 1;
    assert.doesNotMatch(cue, /turns to page/);
    await sees(remote.getByTestId("script"), /(\S+ ){7}/);
    if (cue.includes("closes voting")) await inView(remote.getByTestId("script").getByRole("heading"));
    if (cue.includes("shows the answer")) await inView(remote.locator(".correct-answer"));
    await inView(projector.getByText(`Join at ${HOST}/room`));
    const selfStudy = projector
      .locator("main :is(a:not(.invitation a), input[type=range], .sources, .held-controls)")
      .filter({ visible: true });
    assert.deepEqual(await selfStudy.allInnerTexts(), [], cue);
    assert.deepEqual(await projector.evaluate(unreadableText), [], cue);
    if (isRevealed) await inView(voter.getByTestId("vote").filter({ hasText: /Correct|Not quite/ }));
    isRevealed = cue.includes("shows the answer");
    if (!cue.includes("closes voting")) continue;
    await inView(projector.locator(".code-card-lines, .picture").first());
    nVotes += 1;
    await sees(voter, "Voting is open");
    await vote(voter, /^1 /);
    await sees(remote, "1 of 2 have voted");
    const reasons = remote.locator(".answer-reason").filter({ hasText: /\w/ });
    assert.equal(await reasons.count(), await voter.getByRole("radio").count());
  }
  return { nPresses, nVotes };
}

async function checkNotes(phone, hasVoted) {
  await sees(phone, "Blast radius");
  const html = await download(phone, "Download notes");
  assert.match(html, /<h1>Locks, retries and two-phase commit<\/h1><p[^>]*>\d+ \w+ \d{4}/);
  assert.equal(html.includes("You chose"), hasVoted);
  assert.equal(html.match(/correct answer: /gi).length, 7);
  const headings = [...html.matchAll(/<h2.*?<\/h2>/g)].map(([heading]) => heading.replaceAll(/<.*?>/g, ""));
  assert.deepEqual(headings.slice(0, 2), ["What to do at work", "Questions that you missed"]);
  assert.match(
    headings.join(),
    /A job.*paused.*the fence.*Lost responses.*Double charges.*Two accounts.*Blast.*Back to/,
  );
  assert.match(html, /@font-face/, "labels fit their outlines only in the diagram's font");
  assert.doesNotMatch(html, /<button|Copy/);
  const links = new Set([...html.matchAll(/href="([^"]*)"/g)].map(([, url]) => url));
  assert.ok(links.has(`${baseURL}/challenges/get-past-the-fence`));
  for (const url of links) {
    if (url.startsWith(baseURL)) assert.equal((await fetch(url)).status, 200, url);
    else assert.match(url, /^https:\/\//, "any other link cites a source");
  }
}

test("the hour takes at most 80 presses and 10 votes, and everyone takes something home", WEEKLY, (t) =>
  browser.visit(PROJECTOR, async (projector) => {
    await shareServer(projector, `http://${HOST}`);
    const url = await createRoom(projector);
    await projector.getByRole("button", { name: /^60 minutes/ }).click();
    await sees(projector, "After Start, Next continues the plan");
    await projector.keyboard.press("p");
    const remote = await openRemote(projector);
    await sees(remote, "The next press opens “A job");
    await browser.visit(PHONE, (voter) =>
      browser.visit(PHONE, async (watcher) => {
        await Promise.all([voter.goto(url), watcher.goto(url)]);
        const { nPresses, nVotes } = await presentHour(projector, remote, voter);
        t.diagnostic(`${nPresses} presses, ${nVotes} votes`);
        assert.ok(nPresses <= 80 && nVotes <= 10);
        await inView(projector.getByTestId("course-link").getByText(HOST));
        assert.deepEqual(await projector.evaluate(unreadableText), []);
        await checkNotes(voter, true);
        await checkNotes(watcher, false);
        await watcher.goto(`${url}/notes`);
        await checkNotes(watcher, false);
        await assertAccessible(watcher, "the notes");
      }),
    );
    await sees(remote.getByTestId("hardest"), "0 of 1 correct");
    await assertAccessible(remote, "the remote's results");
  }),
);
