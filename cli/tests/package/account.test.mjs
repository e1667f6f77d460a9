// `deploy` and `remove` name the account in which they act.

import assert from "node:assert/strict";
import { test } from "node:test";

import { addReleased, answer, setUp } from "./deploy-support.mjs";
import { LIMIT } from "./support.mjs";

const firstLine = ({ stdout }) => stdout.split("\n")[0];

test("each command names the account before its first change", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUp(t);
  addReleased(cloudflare, "fencepost");
  assert.equal(firstLine(await computer.run("deploy --dry-run")), "Cloudflare account: Ours (ID ours)");
  // No write can succeed, so the line must come first.
  cloudflare.failing = /^(?!GET)/;
  for (const args of ["deploy --no-access-code", "remove --yes"]) {
    assert.equal(firstLine(await computer.run(args, { code: 1 })), "Cloudflare account: Ours (ID ours)");
  }
});

test("an account that a variable or an answer selects is named, and an unknown name is omitted", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUp(t);
  addReleased(cloudflare, "fencepost");
  const dryRun = (env) => computer.run("remove --dry-run", { env });
  const [ours, other] = [cloudflare.accounts[0], { id: "other", name: "Other" }];
  const given = { CLOUDFLARE_ACCOUNT_ID: "ours" };
  const unnamed = "Cloudflare account: ID ours (Cloudflare did not return its name), from CLOUDFLARE_ACCOUNT_ID";

  cloudflare.accounts = [other];
  assert.equal(firstLine(await dryRun(given)), unnamed);
  assert.equal(firstLine(await dryRun({ ...given, CLOUDFLARE_API_TOKEN: "no-account-list" })), unnamed);
  await computer.fails("remove", /Nothing was deleted[^]*denied access/, { ...given, CLOUDFLARE_API_TOKEN: "expired" });

  cloudflare.accounts = [other, ours];
  assert.equal(firstLine(await dryRun(given)), "Cloudflare account: Ours (ID ours), from CLOUDFLARE_ACCOUNT_ID");
  answer(computer, "2");
  assert.match((await dryRun()).stdout, /Cloudflare account: Ours \(ID ours\)\n +Delete +Worker/);
});
