// Installs the package from the Deploy to Cloudflare button, from a site and from Git, in an empty folder.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { LessonPage, browserForTests } from "../../../frontend/e2e/pages.mjs";
import { quote } from "../../shell.mjs";
import { Cloudflare } from "../cloudflare.mjs";
import { NPM, SHELL, commitRelease, keepDependencies, reuseDependencies } from "./npm.mjs";
import { ARCHIVE, CODE, Computer, LIMIT, PACKAGE, ROOT, SERVING, VERDICT, WEEKLY_LIMIT } from "./support.mjs";
import { assertServesFormerNames, createLab, download, request, sha256, stop } from "./support.mjs";

/** npm falls back to its cache after its retries. With this delay, a command that contacts a stopped site times out. */
const NO_FALLBACK = { npm_config_fetch_retry_mintimeout: "600000", npm_config_fetch_retry_maxtimeout: "600000" };
const REPOSITORY = "https://github.com/owner/fencepost-deploy";

const browser = browserForTests();
const RELEASED = sha256(readFileSync(join(ROOT, ARCHIVE)));

/** Returns a repository with what `cargo xtask package --branch release --repository URL` commits. */
function prebuiltRepository() {
  const folder = join(NPM.npm_config_cache, "repository");
  if (existsSync(folder)) return folder;
  cpSync(PACKAGE, folder, { recursive: true });
  execFileSync(process.execPath, [join(ROOT, "xtask/src/release/button.mjs"), folder, REPOSITORY]);
  commitRelease(folder);
  return folder;
}

/** Opens a page, and returns its CLI command that ends with these arguments. */
async function copyCommand(page, url, args) {
  await page.goto(url);
  const lines = (await page.locator("pre").allInnerTexts()).flatMap((block) => block.split("\n"));
  return lines.find((line) => line.endsWith(`.tgz ${args}`)) ?? assert.fail(`${url} has no command "${args}"`);
}

/** Asserts that a site offers the released archive and its checksum, and returns the URL in its commands. */
async function assertOffersRelease(page, site) {
  const [url] = /http\S+/.exec(await copyCommand(page, `${site}/docs/cli`, "--help"));
  assert.equal(new URL(url).origin, site);
  assert.equal(sha256(await download(url)), RELEASED);
  await assertServesFormerNames(site);
  await page.getByText(`SHA-256: ${RELEASED}`).waitFor();
  return url;
}

const assertLessonIsLive = (baseURL) =>
  browser.visit({ baseURL }, async (page) => {
    const lesson = new LessonPage(page);
    await lesson.open("the-paused-holder");
    await lesson.run();
    assert.match(await lesson.badge.innerText(), /LIVE/);
  });

// This test is first, so that the others can reuse what its `npm ci` installs.
test(
  "the Deploy to Cloudflare button's steps deploy a clone, which the CLI upgrades and removes",
  WEEKLY_LIMIT,
  async (t) => {
    const cloudflare = await Cloudflare.start(t);
    const builder = new Computer(t, { ...NPM, ...cloudflare.env, CI: "true" }, SHELL);
    await builder.run([`git clone --quiet ${quote(prebuiltRepository())} clone`]);
    const path = (name) => join(builder.home, "clone", name);
    const read = (name) => readFileSync(path(name), "utf8");

    assert(read("README.md").includes(`(https://deploy.workers.cloudflare.com/?url=${REPOSITORY})`));
    const config = JSON.parse(read("wrangler.json"));
    // The button's form has a field for each of these.
    assert.deepEqual([read(".dev.vars.example"), config.vars], ["ACCESS_CODE=\n", undefined]);

    // The button creates the database, and writes its ID and the chosen name into the clone.
    const { name, uuid } = cloudflare.addDatabase("class");
    const database = { ...config.d1_databases[0], database_name: name, database_id: uuid };
    writeFileSync(path("wrangler.json"), JSON.stringify({ ...config, name, d1_databases: [database] }));
    writeFileSync(path("package.json"), JSON.stringify({ ...JSON.parse(read("package.json")), name }));
    writeFileSync(path("secrets.json"), JSON.stringify({ ACCESS_CODE: CODE }));
    await builder.run(["cd clone && npm ci && npm run build && npm run deploy -- --secrets-file secrets.json"]);
    keepDependencies(join(builder.home, "clone"));

    assert.equal((await createLab(await cloudflare.runtime(name))).status, 401);
    const { lab } = await createLab(await cloudflare.runtime(name), CODE);
    // The same checksum shows that the archive has none of the clone's edits or secrets.
    await browser.visit({}, async (page) => assertOffersRelease(page, await cloudflare.site(t, name)));

    const owner = new Computer(t, cloudflare.env);
    const { stdout } = await owner.run("deploy");
    assert.match(
      stdout,
      /Upgrading deployment "class"[^]*Access code +set\n[^]*Hourly limit +10,?000 \(requests per lab\)\n/,
    );
    assert.doesNotMatch(stdout, / -> /, "no setting changes");
    assert.equal((await request(await cloudflare.runtime(name), `/api/labs/${lab}`)).status, 200);
    await owner.run(`remove --name ${name} --yes`);
    assert.deepEqual([cloudflare.workers.size, cloudflare.databases.size], [0, 0]);
  },
);

test("commands copied from a site solve an exercise, start a second site, and deploy from that", LIMIT, async (t) => {
  const cloudflare = await Cloudflare.start(t);
  // The visitor uses another origin than the one in the HTML.
  const first = await new Computer(t).serve(["--public-url", "https://lab.example.test"]);
  const visitor = new Computer(t, { ...NPM, ...cloudflare.env, GITHUB_ACTIONS: "" }, SHELL);

  await browser.visit({}, async (page) => {
    reuseDependencies(await assertOffersRelease(page, first.url));
    const exercise = `${first.url}/exercises/renewal`;
    await visitor.run([await copyCommand(page, exercise, "exercise renewal renewal")]);
    const failing = visitor.start([await copyCommand(page, exercise, "check renewal --watch")]);
    assert.equal((await failing.until(VERDICT))[0], "FAILED");
    await stop(failing);
    await page.getByText("Show the solution").click();
    const solution = await page.locator("details pre").last().textContent();
    writeFileSync(join(visitor.home, "renewal/src/index.ts"), solution);

    const serving = visitor.start([await copyCommand(page, `${first.url}/docs/deployment`, "--port 0 --data my-labs")]);
    const [, second] = await serving.until(SERVING);
    reuseDependencies(await assertOffersRelease(page, second));
    await stop(first);
    await assertLessonIsLive(second);

    // The command in the folder's README works after its site is gone.
    const [check] = /^npx .+/m.exec(readFileSync(join(visitor.home, "renewal/README.md"), "utf8"));
    const checking = visitor.start([`cd renewal && ${check}`], NO_FALLBACK);
    assert.equal((await checking.until(VERDICT))[0], "survived");
    await stop(checking);

    const { stdout } = await visitor.run([await copyCommand(page, `${second}/docs/deployment`, "deploy")], {
      env: { FENCEPOST_ACCESS_CODE: CODE },
    });
    assert.match(stdout, /Creating deployment "fencepost"/);
    assert.match(stdout, /Smoke test passed: "The paused holder: stale writes"/);
    assert.match(stdout, /Fencepost is on https:\/\/fencepost\.ours\.workers\.dev/);
    assert.deepEqual([...cloudflare.databases.keys()], ["fencepost"]);

    const third = await cloudflare.site(t, "fencepost");
    await assertOffersRelease(page, third);
    assert.match(String(await download(`${third}/trial`)), / https:\/\/fencepost\.ours\.workers\.dev\/cli\//);

    await visitor.run([`${(await copyCommand(page, `${second}/docs/deployment`, "remove")).trim()} --yes`]);
    assert.deepEqual([cloudflare.workers.size, cloudflare.databases.size], [0, 0]);
  });
});

test("the package serves a live lesson from a Git branch", WEEKLY_LIMIT, async (t) => {
  const computer = new Computer(t, { ...NPM, npm_config_prefer_offline: "true" }, ["npx"]);
  const url = `git+file://${prebuiltRepository()}#release`;
  reuseDependencies(url);
  const [, site] = await computer.start(["--allow-git=all", url, "--port", "0", "--no-open"]).until(SERVING);
  await assertLessonIsLive(site);
});

test("the manual and the articles name the current archive", () => {
  const names = execFileSync(
    "grep",
    ["-rhoE", "fencepost-[0-9.]+tgz", "README.md", "docs", "lessons/articles", "lessons/examples"],
    {
      cwd: ROOT,
      encoding: "utf8",
    },
  );
  assert.deepEqual([...new Set(names.trim().split("\n"))], [ARCHIVE]);
});
