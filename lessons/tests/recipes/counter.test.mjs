// Runs the view counter that "What is a Durable Object?" prints on workerd, and crashes it around its write.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertSays } from "./harness/advice.mjs";
import { startScript } from "./harness/services.mjs";
import { readLesson } from "./harness/sql.mjs";

const PAGE = "course/what-is-a-durable-object/text.md";
const blocks = [...readLesson("what-is-a-durable-object").matchAll(/^```js\n(.*?)^```/gms)].map(([, code]) => code);
const printed = blocks.filter((code) => /^export /m.test(code)).join("\n");

/** Sends four views, of which the last crashes after `beforeCrash` and is retried. Returns the final count. */
async function countFourViews(t, beforeCrash) {
  const script = `${printed}
    let nRequests = 0;
    export class CrashingCounter extends Counter {
      async add() {
        const counts = await super.add();
        if (++nRequests !== 4) return counts;
        ${beforeCrash}
        this.ctx.abort("injected crash");
      }
    }`;
  const { url, stop } = await startScript(script, {
    durableObjects: { COUNTER: { className: "CrashingCounter", useSQLite: true } },
  });
  t.after(stop);
  const responses = [];
  for (let request = 0; request < 5; request += 1) responses.push(await fetch(`${url}home`));
  assert.deepEqual(
    responses.map(({ status }) => status),
    [200, 200, 200, 500, 200],
  );
  return (await responses.at(-1).json()).views;
}

test("a crash before or after the write gives the same error, so a retry can count a view twice", async (t) => {
  assert.deepEqual([await countFourViews(t, ""), await countFourViews(t, "await this.store.sync();")], [4, 5]);
  assertSays(
    PAGE,
    "A crash just after the write gives the same error, though, so A can't tell whether its view was stored, and a safe retry needs an idempotency key.",
    "A can retry it, but without an idempotency key, that may count a stored view twice.",
    "An error doesn't mean that nothing was stored, because a crash can come between the write and the response.",
  );
});
