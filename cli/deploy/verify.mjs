// Checks a deployment after the upload: waits for the new version, then runs one lesson as a smoke test.

import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import { about, release } from "../about.mjs";
import { accessHeaders } from "../flags.mjs";

const LESSON = new URL("../page/lessons/the-paused-holder.json", import.meta.url);
const PLAYER = new URL("../player/player.js", import.meta.url);
const ROLLOUT_TIMEOUT_MS = 600_000;
const NOTICE_AFTER_MS = 15_000;
const REQUEST_TIMEOUT_MS = 10_000;

/**
 * @param {string} url
 * @param {boolean} needsCode
 * @param {string | null | undefined} code unknown if an earlier deploy set it, because secrets cannot be read back
 */
export async function verify(url, needsCode, code) {
  const headers = accessHeaders(code);
  await waitFor(url, async () => {
    const health = await request(`${url}/api/health`);
    const isCurrent = health.version === about.version && health.commit === about.commit;
    if (!isCurrent || health.needs_access_code !== needsCode) return false;
    return !code || (await request(`${url}/api/access`, { headers })).ok;
  });
  if (needsCode && !code) {
    console.log(`Smoke test skipped: it needs the access code. Run the self-test at ${url}/status instead.`);
    return;
  }
  const { lab, type, detail } = await request(`${url}/api/labs`, { method: "POST", headers });
  if (type === "urn:fencepost:problem:used-up") {
    console.log(`Smoke test skipped: ${detail}`);
    return;
  }
  if (lab) await request(`${url}/api/labs/${lab}`, { method: "DELETE" });
  await runLesson(url, headers);
}

/**
 * Returns the JSON response, or an empty object if there is none.
 *
 * @param {string} url
 * @param {RequestInit} [init]
 * @returns {Promise<any>}
 */
function request(url, init) {
  // A redirect would carry the access code to another host.
  return fetch(url, { ...init, redirect: "error", signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) })
    .then((response) => response.json())
    .catch(() => ({}));
}

/**
 * @param {string} url
 * @param {() => Promise<boolean>} isReady
 */
async function waitFor(url, isReady) {
  const deadline = Date.now() + ROLLOUT_TIMEOUT_MS;
  const notice = setTimeout(console.log, NOTICE_AFTER_MS, `Waiting for ${url}. A new URL can take a few minutes.`);
  while (!(await isReady())) {
    if (Date.now() > deadline)
      throw new Error(`${url} is not serving ${release} yet. Run this command again later to verify it.`);
    await sleep(1000);
  }
  clearTimeout(notice);
}

/**
 * @param {string} url
 * @param {Record<string, string>} headers
 */
async function runLesson(url, headers) {
  const { script, entry, variants } = JSON.parse(readFileSync(LESSON, "utf8"));
  /** @type {(script: string, variant: string) => Promise<string[]>} */
  const play = (await import(PLAYER.href)).playerOf(url, headers);
  for (const { id } of variants) {
    const failures = await play(script, id).catch((error) => [error.message]);
    if (failures.length > 0)
      throw new Error(`Smoke test "${entry.title}" failed on ${url}:\n  ${failures.join("\n  ")}`);
  }
  console.log(`Smoke test passed: "${entry.title}".`);
}
