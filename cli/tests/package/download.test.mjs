// Downloads the archive from a site, and then runs only commands that the site or the CLI printed.
//
// The Test workflow also runs this file on Windows, where there is no build and no browser.

import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { WEEKLY } from "../../../xtask/test-support/sweep.mjs";
import { NPX } from "../../shell.mjs";
import { NPM, OLDEST_NPM, SHELL, reuseDependencies, withTools } from "./npm.mjs";
import { ARCHIVE, Computer, MANIFEST, ROOT, SERVING, VERDICT, createLab, download, request, stop } from "./support.mjs";

const OLDEST_NODE = `node-linux-${process.arch}@${MANIFEST.engines.node.replace(">=", "")}`;

test(
  "a downloaded archive solves an exercise, replays a trial and starts a server",
  { ...WEEKLY, timeout: 900_000 },
  async (t) => {
    const tools = process.platform === "linux" ? withTools(OLDEST_NODE, OLDEST_NPM) : NPM;
    const user = new Computer(t, { ...tools, GITHUB_ACTIONS: "" }, SHELL);
    const save = (path, contents) => writeFileSync(join(user.home, path), contents);
    const copy = (source, path) => save(path, readFileSync(join(ROOT, source)));

    const site = await new Computer(t).serve();
    save(ARCHIVE, await download(`${site.url}/${ARCHIVE}`));
    const manual = String(await download(`${site.url}/docs/cli`))
      .replace(/<.*?>/g, "")
      .replaceAll("&quot;", '"');
    await stop(site);
    const help = manual.split("\n").find((line) => line.startsWith(`${NPX} "file:`));
    const example = async (name) =>
      /^Example:\s+(.+)/m.exec((await user.run([help.replace(/--help.*/, `${name} --help`)])).stdout)[1];

    const exercise = await example("exercise");
    reuseDependencies(`./${ARCHIVE}`);
    const [, check] = /Check +(.+)/.exec((await user.run([exercise])).stdout);
    const checking = user.start([check]);
    assert.equal((await checking.until(VERDICT))[0], "FAILED");
    await checking.until(/^Watching/);
    await stop(checking);

    copy("cli/trial/starters/count.mjs", "count.mjs");
    const trial = (await example("trial")).replace(" -- ", " --only answer-lost-takeover -- ");
    const { stdout } = await user.run([trial], { code: 1 });
    const [, replay] = /Replay +(npx\S* \.\/fencepost-.+)/.exec(stdout);
    copy("cli/tests/trial/repaired/count.mjs", "count.mjs");
    assert.match((await user.run([replay])).stdout, /2 passed/);

    await user.run([await example("init")]);
    assert(existsSync(join(user.home, "my-worker/tests/worker.test.mjs")));

    user.cwd = join(user.home, "my-lease");
    const readme = readFileSync(join(user.cwd, "README.md"), "utf8");
    copy("lessons/exercises/renewal/solution.ts", "my-lease/src/index.ts");
    assert.match((await user.run([/^(.+) --watch$/m.exec(readme)[1]])).stdout, /survived/);

    // Both texts print a command that starts a server. The second server opens the lab of the first.
    let lab;
    for (const text of [readme, stdout]) {
      const serving = user.start([`${/`([^`]+ serve)`/.exec(text)[1]} --port 0`]);
      const [, url] = await serving.until(SERVING);
      lab ??= (await createLab({ url })).lab;
      assert.equal((await request({ url }, `/api/labs/${lab}`)).status, 200);
      assert.match(String(await download(url)), /<title>/);
      await stop(serving);
    }
    assert.doesNotMatch(user.output, /cleanup is incomplete/);
  },
);
