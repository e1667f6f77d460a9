// Two faults at once, and the runtime killed in the middle: once healed, every transfer has
// one outcome on all legs, money is conserved, and nothing is left prepared.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Lab, serverForTests, UNHURRIED, until } from "./support.mjs";

const holder = serverForTests();

const ACCOUNTS = ["a", "b", "c"];
const OPENED = 100;
const LEGS = [
  { account: "a", delta: -30 },
  { account: "b", delta: 30 },
];

async function bank(server) {
  const lab = await Lab.create(server);
  for (const name of ACCOUNTS) await lab.ask(`accounts/${name}/open`, { balance: OPENED });
  return lab;
}

const accounts = async (lab) => {
  const all = await Promise.all(ACCOUNTS.map((name) => lab.inspect(`accounts/${name}`)));
  return all.map((one) => one.record.account);
};
const run = (lab, name, legs = LEGS, more = {}) => lab.call("POST", `/transactions/${name}/run`, { legs, ...UNHURRIED, ...more });
/** `null` when nothing of it was ever stored. */
const phase = async (lab, name) => {
  const answer = await lab.call("GET", `/transactions/${name}`);
  return answer.status === 200 ? (answer.body.record?.transaction?.phase ?? null) : null;
};
const isDone = (lab, name) => async () => (await phase(lab, name))?.startsWith("done");

/** Whatever a fault holds back is let go. */
async function heal(lab) {
  for (const object of ["transaction/t", "account/a", "account/b"]) {
    // It may be crashing right now; then it is asked again.
    const isHealed = () => lab.call("POST", `/objects/${object}/faults`, []).then((answer) => answer.status === 200);
    await until(isHealed, `${object} to answer`);
    const { body } = await lab.call("GET", `/objects/${object}/outbox`);
    for (const { id, held } of body?.messages ?? []) {
      if (held) await lab.call("POST", `/objects/${object}/outbox/${id}/deliver`);
    }
  }
}

/** One outcome for all legs of these transfers, and no money made or lost. */
async function assertSettled(lab, transfers, what) {
  const all = await accounts(lab);
  const expected = ACCOUNTS.map(() => OPENED);
  for (const [name, legs] of transfers) {
    const ended = await phase(lab, name);
    const committed = ended === "done_commit";
    for (const { account, delta } of legs) {
      const index = ACCOUNTS.indexOf(account);
      if (committed) expected[index] += delta;
      const state = all[index].holds[name]?.state;
      assert.ok(committed ? state === "committed" : state !== "committed", `${what}: ${name} is ${ended}, ${account} ${state}`);
      assert.notEqual(state, "prepared", `${what}: ${name} at ${account}`);
    }
  }
  assert.deepEqual(all.map(({ balance }) => balance), expected, what);
}

const POINTS = [
  { at: "before_persist" },
  { at: "after_persist" },
  { at: "after_send" },
  { at: "after_preparing" },
  { at: "after_nth_vote", n: 1 },
  { at: "after_nth_vote", n: 2 },
  { at: "before_decision" },
  { at: "after_decision" },
  { at: "after_nth_ack", n: 1 },
  { at: "after_nth_ack", n: 2 },
  { at: "before_done" },
];
const LETTERS = [
  ["transaction/t", { message: "prepare", to: "a" }],
  ["account/a", { message: "prepare", reply: true }],
  ["transaction/t", { message: "commit", to: "a" }],
  ["account/a", { message: "commit", reply: true }],
];
const ACTIONS = [{ action: "drop" }, { action: "duplicate" }, { action: "hold" }, { action: "delay", delay_ms: 200 }];
const FAULTS = [
  ...LETTERS.flatMap(([object, letter]) => ACTIONS.map((action) => [object, { ...letter, ...action, times: 1 }])),
  ["account/a", { message: "prepare", action: "unreachable", times: 1 }],
  ["account/a", { message: "commit", action: "unreachable", times: 1 }],
];

for (const point of POINTS) {
  test(`a crash ${point.at}${point.n ?? ""} with every single message fault`, async () => {
    await Promise.all(
      FAULTS.map(async ([object, fault]) => {
        const what = `${JSON.stringify(point)} and ${object} ${JSON.stringify(fault)}`;
        const lab = await bank(holder.server);
        await lab.control("transaction/t", "crash", point);
        await lab.control(object, "faults", [fault]);
        await run(lab, "t", LEGS, { vote_within_ms: 400 }).catch(() => null);
        await heal(lab);
        // Only what was never stored has to be asked for again.
        if ((await phase(lab, "t")) === null || (await phase(lab, "t")) === "none") await run(lab, "t");
        await until(async () => {
          await heal(lab);
          return isDone(lab, "t")();
        }, what);
        await assertSettled(lab, [["t", LEGS]], what);
        const again = await run(lab, "t");
        const outcome = (await phase(lab, "t")) === "done_commit" ? "committed" : "aborted";
        assert.equal(again.body.outcome, outcome, what);
      }),
    );
  });
}

test("a read that overlaps a crash never shows the step that the crash loses", async () => {
  // A read waits while the lab takes the object's events, which is when the crash has to begin.
  for (let round = 0; round < 30; round += 1) {
    const lab = await bank(holder.server);
    await lab.control("transaction/t", "crash", { at: "before_done", stay_down: true });
    const phases = new Set();
    const isDown = async () => {
      const { body } = await lab.call("GET", "/transactions/t");
      phases.add(body.record?.transaction?.phase);
      return body.down;
    };
    const read = async () => {
      while (!(await isDown()));
    };
    await Promise.all([run(lab, "t"), ...Array.from({ length: 8 }, read)]);
    assert.ok(phases.has("commit") && !phases.has("done_commit"), `round ${round}: ${[...phases]}`);
  }
});

test("an object that dies behind its answer: the answer is whole, or says that it crashed", async () => {
  const outcomes = [];
  for (let round = 0; round < 2; round += 1) {
    const lab = await bank(holder.server);
    const names = Array.from({ length: 40 }, (_, n) => `t${n}`);
    const legs = [{ account: "a", delta: -1 }, { account: "b", delta: 1 }];
    for (const name of names) await lab.control(`transaction/${name}`, "crash", { at: "after_nth_ack", n: 1 });
    const answers = await Promise.all(names.map((name) => run(lab, name, legs)));
    outcomes.push(...answers.map(({ status, body }) => (status === 200 ? body.outcome : body.reason)));
  }
  assert.deepEqual(outcomes.filter((one) => !["committed", "crashed"].includes(one)), []);
  assert.ok(outcomes.includes("committed"), String(outcomes));
});

/** Numbers from a seed (mulberry32), so that a failure can be had again. */
function draw(seed) {
  let state = seed >>> 0;
  return (end) => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) % end;
  };
}

const KILLS = 10;
const LABS_A_KILL = 5;

for (let kill = 0; kill < KILLS; kill += 1) {
  test(`SIGKILL ${kill + 1} in the middle of ${LABS_A_KILL} random schedules, none lost`, async () => {
    const { server } = holder;
    const schedules = await Promise.all(
      Array.from({ length: LABS_A_KILL }, async (_, nth) => {
        const seed = kill * LABS_A_KILL + nth;
        const below = draw(seed);
        const lab = await bank(server);
        const transfers = Array.from({ length: 3 }, (_, n) => {
          const [from, to] = [below(3), below(2)];
          const amount = 1 + below(80);
          const other = (from + 1 + to) % 3;
          return [`t${n}`, [{ account: ACCOUNTS[from], delta: -amount }, { account: ACCOUNTS[other], delta: amount }]];
        });
        const [object, fault] = FAULTS[below(FAULTS.length)];
        if (fault.action !== "hold") await lab.control(object.replace("/t", "/t0"), "faults", [fault]);
        return { seed, lab, transfers, pause: below(40) };
      }),
    );
    const told = new Map();
    let n_told = 0;
    const running = schedules.flatMap(({ lab, transfers, pause }) =>
      transfers.map(async ([name, legs], nth) => {
        await new Promise((resolve) => setTimeout(resolve, pause * nth));
        const answer = await run(lab, name, legs, { vote_within_ms: 600 }).catch(() => null);
        n_told += 1;
        if (answer?.status === 200) told.set(`${lab.id}/${name}`, answer.body.outcome);
      }),
    );
    const wait = draw(1_000 + kill)(8);
    await until(() => n_told >= wait, `${wait} answers`);
    await server.kill();
    await Promise.all(running);
    await server.restart();
    for (const { seed, lab, transfers } of schedules) {
      for (const [name, legs] of transfers) {
        // What was never stored is nobody's doubt; asking again makes it a transfer.
        const known = await phase(lab, name);
        // A fault may still wait for it: a vote that it drops must not be waited for too long.
        if (known === null || known === "none") await run(lab, name, legs, { vote_within_ms: 600 });
        await until(isDone(lab, name), `seed ${seed}: ${name}`);
        const outcome = (await phase(lab, name)) === "done_commit" ? "committed" : "aborted";
        const before = told.get(`${lab.id}/${name}`);
        if (before) assert.equal(outcome, before, `seed ${seed}: ${name} was told ${before}`);
      }
      await assertSettled(lab, transfers, `seed ${seed}`);
    }
  });
}
