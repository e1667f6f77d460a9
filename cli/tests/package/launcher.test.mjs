// Installs the CLI in each way that npm offers, and pastes the commands that it prints.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";

import { sweep } from "../../../xtask/test-support/sweep.mjs";
import { quote } from "../../shell.mjs";
import { NEWEST_NPM, NPM, OLDEST_NPM, SHELL, commitRelease, withTools } from "./npm.mjs";
import { Computer, LIMIT, MANIFEST, PACKAGE, ROOT, stop } from "./support.mjs";

// This copy has no pages, and finds its dependencies in a parent folder, so each installation is quick.
const shared = NPM.npm_config_cache;
const repository = join(shared, "package");
const archive = join(shared, "cli.tgz");
cpSync(PACKAGE, repository, { recursive: true, filter: (path) => !/\/package\/(page|worker|player)$/.test(path) });
writeFileSync(join(repository, "package.json"), JSON.stringify({ ...MANIFEST, dependencies: {} }));
execFileSync("tar", ["-czf", archive, "-C", shared, "package"]);
commitRelease(repository);

const site = createServer((_, response) => response.end(readFileSync(archive)));
await once(site.listen(0, "127.0.0.1"), "listening");
after(() => site.close());

const SOURCES = {
  "a URL": `npx --allow-remote=all http://127.0.0.1:${site.address().port}/cli.tgz`,
  "a Git URL": `npx --allow-git=all 'git+${pathToFileURL(repository)}#release'`,
  "a relative archive": "echo {} > package.json && npx ./cli.tgz",
  "an absolute archive": `npx ${quote(`file:${archive}`)}`,
  "an archive in a subfolder of an npm project": 'npx "file:$PWD/cli.tgz"',
  "a local install": "npm install --prefix . ./cli.tgz && rm cli.tgz && npx --no fencepost",
  "a global install": "npm install --global --prefix ../global ./cli.tgz && rm cli.tgz && ../global/bin/fencepost",
};

for (const npm of sweep([NEWEST_NPM, OLDEST_NPM])) {
  const tools = withTools(npm);
  for (const [source, cli] of sweep(Object.entries(SOURCES))) {
    test(`with ${npm} and ${source}, the printed commands run`, LIMIT, async (t) => {
      const user = new Computer(t, tools, SHELL);
      user.env.npm_config_cache = join(user.home, "cache");
      symlinkSync(join(ROOT, "node_modules"), join(user.home, "node_modules"));
      user.cwd = join(user.home, "project/it's #1");
      mkdirSync(user.cwd, { recursive: true });
      writeFileSync(join(user.home, "project/package.json"), "{}");
      cpSync(archive, join(user.cwd, "cli.tgz"));

      async function paste(text) {
        const checking = user.start([/\b(npx|node) .+ --watch$/m.exec(text)[0]]);
        assert.equal((await checking.until(/^Checking .*src\/(\S+)/))[1], "index.ts");
        await stop(checking);
      }
      await paste((await user.run([`${cli} exercise -- renewal '-my $lease'`])).stdout);
      user.cwd = join(user.cwd, "-my $lease");
      await paste(readFileSync(join(user.cwd, "README.md"), "utf8"));
    });
  }
}
