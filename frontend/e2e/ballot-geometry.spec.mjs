// Every question fits on a phone and on a projector, with all of its answers and a legible diagram.

import assert from "node:assert/strict";
import { test } from "node:test";

import { joinRoom, questionStop } from "../../worker/tests/room-client.mjs";
import { smallText } from "./geometry.mjs";
import { baseURL, browserForTests } from "./pages.mjs";

const browser = browserForTests();
const json = async (path, options) => (await fetch(baseURL + path, options)).json();

/** Finds the variant and the step number of each question in a lesson's script. */
function questionsOf({ script, variants, steps }) {
  const lines = [...script.matchAll(/^\s*(?:\[(.+?)\]\s*)?(step|predict) (\S+)/gm)];
  const places = new Map();
  for (const { id: variant } of variants.length > 0 ? variants : [{ id: "variant-0" }]) {
    let [step, hasStep] = [0, false];
    for (const [, only, keyword, id] of lines) {
      const applies = !only || only.split("|").includes(variant);
      if (keyword === "step") [step, hasStep] = [step + Number(applies), applies];
      else if (applies && hasStep) places.set(id, { variant, step });
    }
  }
  return steps
    .flatMap((step) => step.predictions)
    .map(({ id, options, question_html: html }) => {
      assert.ok(places.has(id), `the script asks ${id}`);
      return { html, place: { ...places.get(id), question: { id, n_answers: options.length } } };
    });
}

/** Waits for the ballot, and returns by how many pixels it overflows the visible area. */
async function overflow(page, expected) {
  const result = await page.waitForFunction(({ html, state }) => {
    const ballot = document.querySelector(`.ballot[data-state=${state}]`);
    const text = new DOMParser().parseFromString(html, "text/html").body.textContent;
    if (ballot?.querySelector(".question").textContent !== text || document.fonts.status !== "loaded") return null;
    const area = document.querySelector("main").getBoundingClientRect();
    const parts = [...ballot.querySelectorAll(".ballot-status, .question, .option, button")];
    return parts
      .map((part) => part.getBoundingClientRect())
      .flatMap((box) => [area.top - box.top, box.bottom - Math.min(area.bottom, innerHeight), box.right - innerWidth]);
  }, expected);
  return Math.max(...(await result.jsonValue()));
}

async function checkEveryQuestion(phone, projector) {
  const { code, key } = await json("/api/rooms", { method: "POST" });
  const { lab } = await json("/api/labs", { method: "POST" });
  const { view } = await json(`/api/labs/${lab}`);
  await Promise.all([phone, projector].map((page) => page.goto(`/room/${code}`)));
  await projector.getByRole("button", { name: "Present" }).click();
  const problems = [];
  const check = async (host, html) => {
    for (const state of ["open", "running"]) {
      const pixels = await Promise.all([phone, projector].map((page) => overflow(page, { html, state })));
      if (Math.max(...pixels) > 0) problems.push(`${state}, over by ${pixels.join(" and ")} px: ${html}`);
      if (state === "open") host.send("close");
    }
  };
  let secret;
  /** Each lesson gets a new connection, to stay under the rate limit. */
  const connect = async () => {
    const host = await joinRoom(baseURL, code, { key, secret, is_mine: true });
    secret = host.seated.secret;
    return host;
  };
  let count = 0;
  for (const { slug } of await json("/lessons/index.json")) {
    const host = await connect();
    for (const { html, place } of questionsOf(await json(`/lessons/${slug}.json`))) {
      host.send({ show: { lesson: slug, view, ...place } });
      await check(host, html);
      problems.push(...(await projector.evaluate(smallText, 14)).map((flaw) => `${slug}: ${flaw}`));
      count += 1;
    }
  }
  const host = await connect();
  const words = (length) => "The lease holder writes. ".repeat(9).slice(0, length);
  await host.go({ aside: questionStop(words(200), Array(6).fill(words(80))) });
  await check(host, words(200));
  host.close();
  assert.ok(count > 40, `checked ${count} questions`);
  assert.deepEqual(problems, []);
}

test("every question and its results fit at 390x664, and in Present mode at 1280x720", () =>
  browser.visit({ viewport: { width: 390, height: 664 } }, (phone) =>
    browser.visit({ viewport: { width: 1280, height: 720 } }, (projector) => checkEveryQuestion(phone, projector)),
  ));
