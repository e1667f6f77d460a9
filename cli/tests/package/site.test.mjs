// What `serve` and `deploy` add to the built pages: the CLI's archive, and the origin.

import assert from "node:assert/strict";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { ARCHIVE, Computer, LIMIT, PACKAGE, assertServesFormerNames, download, stop } from "./support.mjs";

const ORIGIN = "https://lab.example.test";
/** Source files are shown unchanged. */
const PAGES = readdirSync(join(PACKAGE, "page"), { recursive: true }).filter(
  (path) => path.endsWith(".html") && !path.startsWith("repository"),
);

const { prepareSite } = await import(join(PACKAGE, "site/prepare.mjs"));

const built = (path) => readFileSync(join(PACKAGE, "page", path), "utf8");

test("every page of a server has its origin in each command and link preview", LIMIT, async (t) => {
  const computer = new Computer(t);
  const server = await computer.serve(["--data", "labs", "--public-url", ORIGIN]);
  const text = async (path) => String(await download(`${server.url}/${path}`));
  const archive = await download(`${server.url}/${ARCHIVE}`);
  const [sha256, name] = (await text(`${ARCHIVE}.sha256`)).trim().split("  ");
  assert.equal(name, ARCHIVE);
  const command = `npx --allow-remote=all ${ORIGIN}/cli/${ARCHIVE.replace(".tgz", `-${sha256.slice(0, 8)}.tgz`)}`;

  for (const path of PAGES) {
    const html = await text(path.replace(/\.html$/, ""));
    const commands = built(path).split(`npx ./${ARCHIVE}`).length - 1;
    assert.equal(html.split(command).length - 1, commands, path);
    assert.equal(html.includes(sha256), commands > 0, path);
    assert.doesNotMatch(html, /<meta property="og:\w+" content="\//, path);
  }
  const preview = `<meta property="og:image" content="${ORIGIN}/pictures/lessons/the-fence.png"`;
  assert.ok((await text("lessons/the-fence")).includes(preview));
  assert.ok(archive.equals(await download(`${server.url}/cli/fencepost-0.0.1-00000000.tgz`)), "an older build's URL");
  await assertServesFormerNames(server.url);
  const { headers, body } = await fetch(`${server.url}/cli/any.tgz`);
  assert.equal(headers.get("content-encoding"), null, "the archive is not compressed again");
  await body.cancel();
  assert.doesNotMatch(await text("offline.js"), /\.tgz/, "the offline cache");

  const etag = (await fetch(`${server.url}/trial`, { method: "HEAD" })).headers.get("etag");
  const revalidate = async ({ url }) => (await fetch(`${url}/trial`, { headers: { "if-none-match": etag } })).status;
  assert.equal(await revalidate(server), 304);
  await stop(server);
  assert.equal(await revalidate(await computer.serve(["--public-url", "https://other.example.test"])), 200);
});

test("a site whose limit is below the archive's size says where to get it", LIMIT, async (t) => {
  const log = t.mock.method(console, "log", () => {});
  const folder = join(new Computer(t).home, "site");
  await prepareSite(folder, { origin: ORIGIN, assetBytesMax: 1_000_000 });
  assert.match(log.mock.calls[0].arguments[0], /will not offer the CLI.* the limit is 1\.0 MB/);
  assert.ok(!existsSync(join(folder, ARCHIVE)));
  for (const path of ["docs/cli.html", "examples/rust.html", "exercises/renewal.html", "trial.html"]) {
    const html = readFileSync(join(folder, path), "utf8");
    assert.ok(html.includes(`npx ./${ARCHIVE}`) && html.includes("doesn't offer the CLI as a download"), path);
  }
});
