// What a lesson costs whoever pays for the copy: the calls that a lab counts.

import assert from "node:assert/strict";
import { test } from "node:test";

import { LessonPage, baseURL, browserForTests } from "./pages.mjs";

const browser = browserForTests();

/** Three quarters of what the same took when the page asked for the log after each step. */
const REQUESTS_MAX = 39;

test("a lesson learns what happens by its socket, and does not ask for it again", () =>
  browser.visit({}, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-fencepost");
    await lesson.runToEnd();
    const place = await page.evaluate(() => {
      const key = Object.keys(localStorage).find((one) => one.startsWith("fencepost.place."));
      return JSON.parse(localStorage.getItem(key));
    });
    const { usage } = await (await fetch(`${baseURL}/api/labs/${place.lab}`)).json();

    assert.ok(usage.requests <= REQUESTS_MAX, `${usage.requests} requests`);
  }));
