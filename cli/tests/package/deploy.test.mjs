// `fencepost deploy` and `remove`, with the real Wrangler and a mock Cloudflare account.

import assert from "node:assert/strict";
import { cpSync, mkdirSync, readFileSync, readdirSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import stored from "../../../worker/tests/stored/format-8/lab.json" with { type: "json" };
import { LOGGED_OUT, addReleased, answer, setUp, setVariable, settings } from "./deploy-support.mjs";
import { ARCHIVE, CODE, Computer, LIMIT, MANIFEST, PACKAGE, ROOT, createLab, request, stop } from "./support.mjs";

function filesContaining({ home }, text) {
  const files = readdirSync(home, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  assert.ok(
    files.some(({ name }) => name.endsWith(".log")),
    "Wrangler's log is among the files",
  );
  return files
    .filter(({ parentPath, name }) => readFileSync(join(parentPath, name)).includes(text))
    .map(({ name }) => name);
}

test(
  "settings survive a deploy from another machine, and the access code is in no output, log or URL",
  LIMIT,
  async (t) => {
    const { cloudflare, computer } = await setUp(t);
    // Neither a first deployment with a code nor an upgrade asks a question.
    answer(computer);
    const env = { FENCEPOST_ACCESS_CODE: CODE, CLOUDFLARE_ACCOUNT_ID: "" };
    const created = await computer.run(
      "deploy --name class --domain Lab.example.test --budget 50000 --guest-budget 20000 --bucket files --no-logs",
      { env },
    );
    assert.match(created.stdout, /Smoke test passed[^]*Fencepost is on https:\/\/lab\.example\.test/);
    const expected = {
      domains: ["lab.example.test"],
      code: CODE,
      budget: "50000",
      guests: "20000",
      bucket: "files",
      logs: false,
    };
    assert.deepEqual(settings(cloudflare, "class"), expected);
    assert.deepEqual([...cloudflare.databases.keys(), ...cloudflare.buckets], ["class", "files"]);

    // The other computer has a Wrangler login instead of a token. The owner has also turned off workers.dev.
    const other = new Computer(t, { ...cloudflare.env, ...LOGGED_OUT });
    mkdirSync(join(other.home, ".wrangler/config"), { recursive: true });
    writeFileSync(
      join(other.home, ".wrangler/config/default.toml"),
      'oauth_token = "mock-login"\nexpiration_time = "2999-01-01T00:00:00Z"\n',
    );
    cloudflare.workers.get("class").hasWorkersDev = false;
    assert.match((await other.run("deploy")).stdout, /Upgrading deployment "class"[^]*Smoke test passed/);
    assert.deepEqual(settings(cloudflare, "class"), expected);
    assert.equal(cloudflare.workers.get("class").hasWorkersDev, false);
    assert.deepEqual(filesContaining(other, "mock-login"), ["default.toml"]);
    const server = await cloudflare.runtime("class");
    assert.equal((await createLab(server)).status, 201, "a guest");
    assert.equal((await createLab(server, "wrong")).status, 401);
    const { lab, status } = await createLab(server, CODE);
    assert.equal(status, 201);
    // Usage is added in batches. The next deploy sets a budget that is already used up.
    while ((await request(server, "/api/usage")).requests === 0) await request(server, `/api/labs/${lab}`);

    const changes = "deploy --domain new.example.test --access-code new-sesame --budget 1 --no-guest-budget";
    const { writes } = cloudflare;
    await computer.failsInOneLine("deploy --budget 20000", /guest budget, 20000, is part of the daily budget/);
    await computer.failsInOneLine("deploy --no-access-code", /guest budget needs an access code/);
    const { stdout } = await computer.run(`${changes} --dry-run`);
    assert.deepEqual(stdout.match(/\w.* -> .*/g), [
      "Custom domain   lab.example.test -> new.example.test",
      "Access code     set -> replaced",
      "Daily budget    50000 -> 1 (requests, row writes or active seconds)",
      "Guest budget    20000 -> none",
    ]);
    assert.deepEqual(cloudflare.writes, writes);
    assert.match((await computer.run(changes)).stdout, /Smoke test skipped: .*budget/);
    assert.deepEqual(settings(cloudflare, "class"), {
      ...expected,
      domains: ["new.example.test"],
      code: "new-sesame",
      budget: "1",
      guests: undefined,
    });

    const reset = await computer.run("deploy --no-domain --no-access-code --no-budget --no-bucket --logs", { env });
    assert.match(reset.stdout, /Smoke test passed[^]*Fencepost is on https:\/\/class\.ours\.workers\.dev/);
    assert.deepEqual(settings(cloudflare, "class"), {
      domains: [],
      code: undefined,
      budget: "off",
      guests: undefined,
      bucket: undefined,
      logs: true,
    });

    assert.doesNotMatch([computer.output, other.output, server.log(), ...cloudflare.requests].join("\n"), /sesame/);
    assert.deepEqual(filesContaining(computer, "sesame"), []);
  },
);

test(
  "an upgrade from e3e6d91 keeps labs and dashboard settings, and a failed deploy changes nothing",
  LIMIT,
  async (t) => {
    const { cloudflare, computer } = await setUp(t);
    const worker = addReleased(cloudflare, "fencepost");
    setVariable(worker, "LAB_REQUESTS_PER_HOUR", "7777");
    setVariable(worker, "LAB_IDLE_MS", String(10 * 365 * 86_400_000));
    const dashboard = {
      observability: {
        enabled: true,
        redact_query_string: true,
        logs: { enabled: true, invocation_logs: false, head_sampling_rate: 0.25, destinations: ["archive"] },
        traces: { enabled: true, head_sampling_rate: 0.1 },
      },
      logpush: true,
      tail_consumers: [{ service: "audit" }],
      limits: { cpu_ms: 50 },
      placement: { mode: "smart" },
    };
    Object.assign(worker, structuredClone(dashboard), { last_deployed_from: "dash" });
    // The API adds nulls and read-only fields.
    worker.observability.head_sampling_rate = null;
    worker.placement.status = "SUCCESS";
    worker.bindings.push({ name: "NOTES", type: "kv_namespace", namespace_id: "notes" });
    cloudflare.domains.set("old.example.test", {
      id: "id-of-old.example.test",
      hostname: "old.example.test",
      service: "fencepost",
    });
    cpSync(join(import.meta.dirname, "../../../worker/tests/stored/format-8"), cloudflare.storage("fencepost"), {
      recursive: true,
    });

    const { stdout, stderr } = await computer.run("deploy --no-access-code --logs");
    assert.match(stdout, /Upgrading deployment "fencepost"\. Existing labs are kept[^]*Smoke test passed/);
    assert.match(stdout, /last changed outside this command\. Its settings are kept/);
    assert.equal(stderr, "", "Wrangler does not say that it overrides the dashboard");
    const upgraded = cloudflare.workers.get("fencepost");
    for (const [field, value] of Object.entries(dashboard)) assert.deepEqual(upgraded[field], value, field);
    assert.deepEqual(upgraded.code_update_strategy, { mode: "immediate" });
    // A database's `id` is a deprecated copy of `database_id`.
    for (const { id: _id, ...binding } of worker.bindings)
      assert.deepEqual(
        upgraded.bindings.find(({ name }) => name === binding.name),
        binding,
      );

    const snapshot = () => structuredClone([cloudflare.workers, cloudflare.databases, cloudflare.domains]);
    const before = snapshot();
    cloudflare.failing = /^(PUT \/workers\/scripts\/[^/]+|POST .*\/versions)$/;
    await computer.fails(
      "deploy --no-domain --no-logs --budget 5 --access-code new-sesame",
      /Injected failure[^]*Deployment failed/,
    );
    await computer.fails("deploy --name second --no-access-code", /Injected failure[^]*Deployment failed/);
    assert.deepEqual(snapshot(), before);
    assert.doesNotMatch(computer.output, /sesame/);
    assert.deepEqual(filesContaining(computer, "sesame"), []);

    const server = await cloudflare.runtime("fencepost");
    assert.equal((await request(server, "/api/health")).version, MANIFEST.version);
    const { events } = await request(server, `/api/labs/${stored.lab}/events?limit=${stored.log.length}`);
    assert.deepEqual(events, stored.log);

    cloudflare.failing = null;
    upgraded.bindings.push({ name: "ACCESS_CODE", type: "secrets_store_secret" });
    cloudflare.dnsRecords.add("www.example.test");
    await computer.fails(
      "deploy --domain www.example.test --no-logs --no-access-code",
      /new version is deployed, but[^]*already has DNS records/,
    );
    assert.match(computer.output.split("Upgrading").at(-1), /Its URL is https:\/\/fencepost\.ours\.workers\.dev/);
    assert.ok(!cloudflare.workers.get("fencepost").bindings.some(({ name }) => name === "ACCESS_CODE"));
    const { observability } = dashboard;
    assert.deepEqual(cloudflare.workers.get("fencepost").observability, {
      ...observability,
      enabled: false,
      logs: { ...observability.logs, enabled: false },
      traces: { ...observability.traces, enabled: false },
    });
    assert.match(computer.output, /Logs +on -> off\n +Traces +on -> off\n +Log exports +Logpush, Tail Worker audit\n/);
    assert.deepEqual([...cloudflare.domains.keys()], ["old.example.test"]);
  },
);

test("deploy and remove leave an unrelated Worker or database alone", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUp(t);
  cloudflare.workers.set("shop", { bindings: [{ name: "LABS", class_name: "Lab" }] });
  cloudflare.domains.set("shop.example.test", { hostname: "shop.example.test", service: "shop" });
  // Enough databases to need a second page.
  for (let n = 0; n < 60; n += 1) cloudflare.addDatabase(`ledger-${n}`);
  const unrelated = [...cloudflare.databases.keys()];
  addReleased(cloudflare, "one");
  setVariable(addReleased(cloudflare, "two"), "FENCEPOST_RELEASE", "10.0.0 (1a2b3c4)");
  for (const [args, message] of [
    [
      "deploy --name shop",
      /Worker "shop" in your account is not a Fencepost deployment\. Choose another name with --name/,
    ],
    ["remove --name shop", /Worker "shop" in your account is not a Fencepost deployment/],
    ["deploy --name ledger-59", /has a database "ledger-59" but no such deployment\. Choose another name/],
    ["deploy --name one --no-access-code --domain shop.example.test", /belongs to the Worker "shop"/],
    ["deploy --name one --no-access-code --domain lab.other.test", /Found no zone for lab\.other\.test/],
    ["deploy --name two", /runs 10\.0\.0 .* Use 10\.0\.0 or newer/],
    ["deploy", /several deployments: one, two\. Choose one with --name/],
    ["remove", /no deployment named "fencepost"\. Choose one with --name: one, two/],
  ]) {
    await computer.fails(args, message);
  }
  addReleased(cloudflare, "fencepost");
  assert.match((await computer.run("remove --dry-run")).stdout, /Keep +database "fencepost", which may be shared/);
  assert.deepEqual(cloudflare.writes, []);

  // This is how `cargo xtask remove` runs the CLI.
  const checkout = new Computer(t, cloudflare.env, [process.execPath, join(ROOT, "cli/fencepost.mjs")]);
  for (const name of ["one", "two", "fencepost"]) {
    assert.ok(cloudflare.databases.has("fencepost"));
    await checkout.run(`remove --name ${name} --yes`);
  }
  assert.deepEqual([...cloudflare.workers.keys(), ...cloudflare.databases.keys()], ["shop", ...unrelated]);
});

test("the errors for a failed button's Worker and database give commands that delete them", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUp(t);
  cloudflare.workers.set("fencepost", { bindings: [] });
  cloudflare.addDatabase("fencepost");
  const env = { ...cloudflare.env, WRANGLER_SEND_METRICS: "false", WRANGLER_HIDE_BANNER: "true" };
  const wrangler = new Computer(t, env, [join(ROOT, "node_modules/.bin/wrangler")]);
  const advice = /Deploy to Cloudflare button.*npx wrangler (.*)/;
  for (const leftovers of [cloudflare.workers, cloudflare.databases]) {
    await computer.fails("remove", advice);
    const [, command] = advice.exec(await computer.fails("deploy", advice));
    assert.equal(leftovers.size, 1);
    await wrangler.run(command);
    assert.equal(leftovers.size, 0);
  }
});

test("invalid settings and credentials are rejected before any upload", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUp(t);
  const invalid = {
    domain: ["", "https://lab.example.test", "example.test/lab", "*.example.test", "lab", "x.workers.dev"],
    budget: ["0", "-1", "1.5", "1000000001"],
    "guest-budget": ["0"],
    bucket: ["ab"],
    "access-code": ["sesame", "open sesame"],
  };
  for (const [flag, values] of Object.entries(invalid)) {
    for (const value of values)
      await computer.failsInOneLine(["deploy", `--${flag}=${value}`], new RegExp(`^Invalid --${flag}`));
  }
  assert.doesNotMatch(computer.output, /sesame/);
  await computer.failsInOneLine(["deploy", "--name", "No Name"], /Use up to 63 lowercase letters/);
  await computer.failsInOneLine("deploy --budget 5 --no-budget", /--budget and --no-budget conflict/);
  await computer.failsInOneLine("deploy --new-access-code", /needs a terminal/);
  await computer.failsInOneLine("deploy --new-access-code", /conflicts with/, { FENCEPOST_ACCESS_CODE: CODE });
  await computer.failsInOneLine("deploy --temporary", /you already have an account\. Omit --temporary/);
  await computer.failsInOneLine("deploy", /set CLOUDFLARE_API_TOKEN/, LOGGED_OUT);
  for (const token of ["open\nsesame", "sesame\u200b"])
    await computer.failsInOneLine("deploy", /^Invalid CLOUDFLARE_API_TOKEN/, { CLOUDFLARE_API_TOKEN: token });
  assert.doesNotMatch(computer.output, /sesame/);
  assert.deepEqual(cloudflare.requests, []);

  for (const [token, message] of [
    ["expired", /If it is invalid or expired, create a token from the template/],
    ["no-d1\n", /denied access/],
    ["no-d1", /nothing was changed[^]*denied access\. Set CLOUDFLARE_API_TOKEN to a token from the template/],
  ]) {
    await computer.fails("deploy", message, { CLOUDFLARE_API_TOKEN: token });
  }
  assert.deepEqual(cloudflare.writes, []);
});

test("a temporary account gets a deployment and a claim URL", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUp(t);
  answer(computer, "yes", "1");
  const { stdout, stderr } = await computer.run("deploy --temporary", { env: LOGGED_OUT });
  assert.match(stdout, /#access=\w+\n[^]* deploy --name fencepost --temporary --new-access-code\n$/);
  assert.equal((await createLab(await cloudflare.runtime("fencepost"))).status, 401);
  assert.match(stdout, /Cloudflare account: a temporary one[^]*Creating deployment/);
  assert.match(stderr, /Account: Ours/);
  assert.match(stderr, /Claim URL: https:\/\/dash\.example\.test\/claim/);
  assert.match(stdout, /you accept Cloudflare's terms[^]*Fencepost is on https:[^]*deleted within the hour/);
  const files = Object.keys(cloudflare.assets.manifests.get("fencepost")).length;
  assert.ok(files <= 1000, `the site has ${files} files, which is too many for a temporary account`);
  const fits = statSync(join(ROOT, ARCHIVE)).size <= 5 * 2 ** 20;
  assert.equal(`/${ARCHIVE}` in cloudflare.assets.manifests.get("fencepost"), fits);
  assert.equal(stdout.includes("will not offer the CLI as a download"), !fits);
});

test("a site with too many files is rejected before a temporary account is created", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUp(t);
  const copy = join(computer.home, "package");
  cpSync(PACKAGE, copy, { recursive: true });
  symlinkSync(join(ROOT, "node_modules"), join(copy, "node_modules"));
  for (let n = 0; n < 1000; n += 1) writeFileSync(join(copy, `page/${n}.txt`), "");
  computer.launcher = [process.execPath, join(copy, "fencepost.mjs")];
  for (const args of ["deploy --temporary --dry-run", "deploy --temporary"])
    await computer.fails(args, /has \d+ files, and a temporary account allows 1000\. Omit --temporary/, LOGGED_OUT);
  assert.deepEqual(cloudflare.requests, []);
});

test("a new account's first deployment survives an unverified email address and a slow rollout", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUp(t);
  cloudflare.subdomain = undefined;
  await computer.fails("deploy --no-access-code", /no workers\.dev subdomain\. Register one at https:/);
  assert.deepEqual(cloudflare.writes, []);

  answer(computer);
  await computer.failsInOneLine("deploy", /Canceled\. Nothing was changed/);
  assert.deepEqual(cloudflare.writes, []);

  const misspelled = ["My Lab", "lab.workers.dev", "-lab", "lab-", "a".repeat(64)];
  answer(computer, "2", ...misspelled, "taken", "chosen");
  // Both the subdomain and the upload need the email address.
  cloudflare.isEmailVerified = false;
  for (cloudflare.subdomain of ["ours", undefined]) {
    assert.doesNotMatch(await computer.fails("deploy", /requires a verified email address/), /CLOUDFLARE_API_TOKEN to/);
  }

  assert.match(computer.output, /Your new access code is/, "printed before the upload, so that no failure loses it");

  cloudflare.isEmailVerified = true;
  const missing = { status: 404, body: "<h1>No Worker</h1>" };
  const interrupted = { status: 503, body: JSON.stringify({ type: "urn:fencepost:problem:interrupted" }) };
  cloudflare.placeholders = [
    { pattern: /health$/, ...missing },
    { pattern: /labs$/, ...missing },
    { pattern: /labs$/, ...interrupted },
    { pattern: /acquire$/, ...missing },
    { pattern: /write$/, ...interrupted },
  ];
  const { stdout } = await computer.run("deploy");
  assert.deepEqual(cloudflare.placeholders, []);
  assert.deepEqual(stdout.match(/(?<=Invalid subdomain ").*(?="\. Use up to 63)/g), misspelled);
  assert.match(stdout, /"taken" is unavailable[^]*Retrying for a minute[^]*Smoke test passed/);
  assert.match(stdout, /Fencepost is on https:\/\/fencepost\.chosen\.workers\.dev/);
  assert.match(stdout, /QR code has the public link[^]*safe to post\. Visitors get live labs/);
  const { code, budget, guests } = settings(cloudflare, "fencepost");
  assert.deepEqual([budget, guests], ["80000", "30000"]);
  assert.match(
    stdout,
    new RegExp(`40 invited learners[^]*code is ${code}\n[^]*workers.dev/#access=${code}\n[^]*lost code`),
  );
  assert.deepEqual(filesContaining(computer, code), []);
  assert.doesNotMatch(computer.output, /Anyone with that link/);
  const home = await (await fetch(await cloudflare.site(t, "fencepost"))).text();
  assert.match(home, /"og:image" content="https:\/\/fencepost\.chosen\.workers\.dev\//);
});

test("an interrupted first deploy is finished by repeating it, and one flag replaces its code", LIMIT, async (t) => {
  const { cloudflare, computer } = await setUp(t);
  const interruptAt = async (route, ...answers) => {
    answer(computer, ...answers);
    const [stalled, command] = [cloudflare.stall(route), computer.start("deploy")];
    await Promise.all([command.until(/^Uploading/), stalled]);
    await stop(command, "SIGINT");
    assert.match(await command.stderr, /To finish, run the same command again/);
    assert.equal(command.child.exitCode, 130);
  };
  await interruptAt(/^PUT \/workers\/scripts\/fencepost$/, "1");
  assert.deepEqual([cloudflare.workers.size, cloudflare.databases.size], [0, 1]);
  answer(computer, "no");
  await computer.fails("deploy", /has a database "fencepost" but no such deployment/);
  answer(computer);
  assert.match((await computer.run("deploy --dry-run")).stdout, /would ask "Use this database\?"/);

  await interruptAt(/^POST .*\/subdomain$/, "yes", "1");
  const lost = settings(cloudflare, "fencepost").code;
  answer(computer, "yes");
  const { stdout } = await computer.run("deploy --new-access-code");
  const { code, budget } = settings(cloudflare, "fencepost");
  assert.match(stdout, /workers\.dev +off -> on\n +Access code +set -> replaced[^]*Smoke test passed/);
  assert.match(stdout, new RegExp(`QR code is private[^]*workers.dev/#access=${code}\n`));
  assert.equal(budget, "80000");
  assert.equal((await createLab(await cloudflare.runtime("fencepost"), lost)).status, 401);
  assert.deepEqual(filesContaining(computer, lost), []);
});
