// Records what each caller was told, and checks the stores against it. Every assertion has a name.

import assert from "node:assert/strict";

import { DatabaseError } from "pg";

import { STOCK } from "./world.mjs";

const SUCCESSES = ["applied", "duplicate", "bought"];
/** The errors with which PostgreSQL ends an idle transaction, and with which `World.passTime` does. */
const ENDED = ["25P03", "57P01"];

/** Enough to replace a dead connection, wait out a lock, and resend a message. */
const ATTEMPTS_MAX = 4;

/** An operation with one idempotency key, and every outcome that its attempts returned. */
export class Operation {
  outcomes = [];
  errors = [];

  constructor(world, program, name, amount) {
    Object.assign(this, { world, program, id: `${world.shop}/${name}`, amount });
  }

  attempt = async (clients = this.world.clients) => {
    try {
      this.outcomes.push(await this.program.run(this.world, clients, this));
    } catch (error) {
      this.errors.push(error);
    }
  };

  /** Delivers the operation once more, without faults, and retries it until it returns. */
  async redeliver(clients) {
    const known = this.outcomes.length;
    for (let attempts = 0; this.outcomes.length === known; attempts += 1) {
      assert.ok(attempts < ATTEMPTS_MAX, `progress: a retry gets an outcome\n${this.errors.at(-1)}`);
      if (attempts > 0) await this.world.passTime();
      await this.attempt(clients);
    }
  }
}

/** Finishes the operations, and checks the money before and after each is delivered again. */
export async function verify(world, operations) {
  for (const operation of operations) if (operation.outcomes.length === 0) await operation.redeliver();
  await checkInvariants(world, operations);
  for (const operation of operations) await operation.redeliver();
  await checkInvariants(world, operations);
}

async function checkInvariants(world, operations) {
  const { money } = await world.observe();
  const expected = { shop: 0, other: 0, announced: 0, object: 0, mugs: 0 };
  const told = operations.map(({ outcomes }) => outcomes);
  const named = (name) => `${name}\n${JSON.stringify({ told, money, expected })}`;

  for (const { program, amount, outcomes, errors } of operations) {
    // A retry would hide a deadlock, or a statement that fails only under contention.
    const failed = errors.find((error) => error instanceof DatabaseError && !ENDED.includes(error.code));
    assert.ok(!failed, `progress: PostgreSQL accepts every statement\n${failed}`);
    const results = new Set(outcomes.map((outcome) => SUCCESSES.includes(outcome) || outcome));
    assert.equal(results.size, 1, named("safety: an outcome is final"));
    if (results.has(true)) {
      for (const [name, change] of Object.entries(program.effect(amount))) expected[name] += change;
    } else {
      assert.ok(program.rejections?.includes(outcomes[0]), named("progress: a valid operation succeeds"));
    }
  }
  assert.deepEqual(money, expected, named("safety: money adds up"));
  assert.ok(world.opening + money.shop >= 0, named("safety: a transfer never overdraws"));
  assert.ok(STOCK + money.mugs >= 0, named("safety: nothing is oversold"));
  const isRepeated = (outcomes) => outcomes.filter((outcome) => outcome === "applied").length > 1;
  assert.ok(!told.some(isRepeated), named("safety: one attempt reports that it applied the operation"));
}
