// A mock Cloudflare account, with the API routes that Wrangler and the CLI use.
//
// A deployed Worker really runs: the local runtime gets the uploaded modules, variables and secrets.

import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";

import { start } from "../../worker/server.mjs";
import { Assets } from "./cloudflare-assets.mjs";
import { redirectProblems } from "./cloudflare-redirects.mjs";

const ACCOUNT = { id: "ours", name: "Ours" };

/** Each version has its own. */
const VERSION_SETTINGS = ["limits", "placement", "cache_options"];
/** All versions share these. */
const SCRIPT_SETTINGS = ["observability", "logpush", "tail_consumers"];

const pick = (object, fields) => Object.fromEntries(fields.map((field) => [field, object[field]]));

function reject(status, code, message) {
  throw Object.assign(new Error(message), { status, code });
}

const matching = (items, query, ...fields) =>
  items.filter((item) => fields.every((field) => !query.has(field) || query.get(field) === item[field]));

function page(items, query) {
  const size = Number(query.get("per_page") ?? 20);
  const first = (Number(query.get("page") ?? 1) - 1) * size;
  return items.slice(first, first + size);
}

export class Cloudflare {
  /** By name: `{ bindings, migration_tag, hasWorkersDev, last_deployed_from, build }`, and the settings below. */
  workers = new Map();
  databases = new Map();
  buckets = new Set();
  assets = new Assets();
  /** Custom domains by hostname. The account's only zone is example.test. */
  domains = new Map();
  dnsRecords = new Set();
  /** What the login can list. The mock serves only the account `ours`. */
  accounts = [ACCOUNT];
  /** The workers.dev subdomain. A new account has none. */
  subdomain = "ours";
  /** The method and URL of every request, including those to a deployed Worker. */
  requests = [];
  /** API requests that match this pattern fail. */
  failing = null;
  /** A new account cannot use Workers until its owner has verified their email address. */
  isEmailVerified = true;
  /** Responses from machines that lack the new version. In turn, each answers a path that matches its `pattern`. */
  placeholders = [];
  /** Error codes. In turn, each answers a read of the settings of a Worker that has a version. */
  staleReads = [];
  /** Whether a new Worker exists without a version from the start of its upload. */
  createsEmptyWorkers = false;

  #folder = mkdtempSync(join(tmpdir(), "fencepost-cloudflare-"));
  #server = createServer((request, response) => this.#respond(request, response));
  #versions = new Map();
  #runtimes = new Map();
  #stalling;

  /** Serves until the test ends. */
  static async start(t) {
    const cloudflare = new Cloudflare();
    await once(cloudflare.#server.listen(0, "127.0.0.1"), "listening");
    t.after(() => cloudflare.#stop());
    return cloudflare;
  }

  async #stop() {
    this.#server.close().closeAllConnections();
    for (const name of this.#runtimes.keys()) await this.#stopRuntime(name);
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Points Wrangler and the CLI at this account. */
  get env() {
    return {
      CLOUDFLARE_API_BASE_URL: `http://127.0.0.1:${this.#server.address().port}/client/v4`,
      CLOUDFLARE_API_TOKEN: "ours",
    };
  }

  /** The requests that could have changed something. */
  get writes() {
    return this.requests.filter((request) => !request.startsWith("GET "));
  }

  /** The next API request that matches gets no response and has no effect. Resolves when it arrives. */
  stall(pattern) {
    return new Promise((resolve) => (this.#stalling = { pattern, resolve }));
  }

  addDatabase(name) {
    this.databases.set(name, { uuid: `id-of-${name}`, name, version: "production" });
    return this.databases.get(name);
  }

  /** Adds a Worker without a version. */
  addEmptyWorker(name) {
    this.workers.set(name, { bindings: [], isEmpty: true });
  }

  /** The folder with a Worker's Durable Objects. */
  storage(name) {
    return join(this.#folder, name);
  }

  /** The runtime for a Worker's current version, started on first use. */
  runtime(name) {
    if (!this.#runtimes.has(name)) {
      const { build, bindings } = this.#worker(name);
      const vars = Object.fromEntries(bindings.filter(({ text }) => text).map(({ name, text }) => [name, text]));
      const hasBucket = bindings.some(({ type }) => type === "r2_bucket");
      this.#runtimes.set(
        name,
        start({ build, dist: null, persist: this.storage(name), vars, hasBucket, isLocal: false }),
      );
    }
    return this.#runtimes.get(name);
  }

  /** Serves a Worker's pages until the test ends, and returns the URL. `runtime` has only the API, and starts faster. */
  async site(t, name) {
    const { build, assets } = this.#worker(name);
    const dist = mkdtempSync(join(this.#folder, "assets-"));
    this.assets.write(name, assets.config, dist);
    const server = await start({ build, dist });
    t.after(() => server.stop());
    return server.url;
  }

  async #stopRuntime(name) {
    await (await this.#runtimes.get(name))?.stop();
    this.#runtimes.delete(name);
  }

  async #respond(request, response) {
    const send = (status, result, errors) =>
      response
        .writeHead(status, { "content-type": "application/json", connection: "close" })
        .end(JSON.stringify({ success: status === 200, result, errors, messages: [] }));
    try {
      send(200, (await this.#route(request)) ?? {}, []);
    } catch ({ status = 500, code, message }) {
      send(status, null, [{ code, message }]);
    }
  }

  async #route(request) {
    const body = new Response(await buffer(request), { headers: request.headers });
    const { pathname, searchParams: query } = new URL(request.url, "http://localhost");
    const route = `${request.method} ${pathname.replace(/^\/client\/v4(\/accounts\/ours)?/, "")}`;
    this.requests.push(`${request.method} ${decodeURIComponent(request.url)}`);
    const token = request.headers.authorization?.replace("Bearer ", "");
    if (token === "expired" || (token === "no-d1" && route.includes("/d1/")))
      reject(401, 10000, "Authentication error");
    if (token === "no-account-list" && route === "GET /accounts") reject(403, 9109, "Unauthorized");
    if (!this.isEmailVerified && route.startsWith("PUT /workers/")) reject(403, 10034, "Email not verified");
    if (this.failing?.test(route)) reject(400, 10001, "Injected failure");
    if (this.#stalling?.pattern.test(route)) {
      this.#stalling.resolve();
      this.#stalling = undefined;
      return once(request.socket, "close");
    }

    const [, name, rest] = /^\w+ \/workers\/(?:scripts|services|workers)\/([^/]+)(.*)/.exec(route) ?? [];
    const handler = name
      ? this.#workerRoutes(name, body)[`${request.method} ${rest || "/"}`]
      : this.#accountRoutes(route.split("/").at(-1), query, body)[route];
    return handler ? handler() : reject(404, 7003, `The mock has no route for ${route}`);
  }

  #accountRoutes(id, query, body) {
    const database = () => this.databases.get(id.replace("id-of-", "")) ?? reject(404, 7404, "No such database");
    const expiresAt = new Date(Date.now() + 3_600_000).toISOString();
    return {
      // Not part of Cloudflare's API: package/network.mjs uses this in place of DNS.
      "GET /resolve": async () => {
        const { hostname, pathname } = new URL(query.get("url"));
        if (this.placeholders[0]?.pattern.test(pathname)) return this.placeholders.shift();
        const name = hostname.replace(`.${this.subdomain}.workers.dev`, "");
        const worker = this.workers.get(name)?.hasWorkersDev ? name : this.domains.get(hostname)?.service;
        return { origin: (await this.runtime(worker)).url };
      },
      "GET /user": () => ({ id: "user", email: "user@example.test" }),
      "GET /user/tokens/verify": () => ({ id: "token", status: "active" }),
      "GET /accounts": () => this.accounts,
      "GET /memberships": () => [{ account: ACCOUNT }],
      "POST /provisioning/previews/challenge": () => ({
        challengeToken: "easy",
        seed: Buffer.alloc(32).toString("base64url"),
        k: 1,
        g: 1,
      }),
      "POST /provisioning/previews": () => ({
        account: { ...ACCOUNT, apiToken: "temporary", expiresAt },
        claim: { url: "https://dash.example.test/claim", expiresAt },
      }),
      "GET /workers/subdomain": () => ({ subdomain: this.subdomain ?? reject(404, 10007, "No subdomain") }),
      [`GET /workers/subdomains/${id}`]: () => reject(404, 10032, "The subdomain is available"),
      "PUT /workers/subdomain": async () => {
        const { subdomain } = await body.json();
        // Wrangler accepts only a DNS label. The real code for this error is unknown.
        if (!/^(?!-)[a-z\d-]{1,63}(?<!-)$/.test(subdomain)) reject(400, 10001, "Invalid subdomain");
        this.subdomain = subdomain === "taken" ? reject(409, 10031, "The subdomain is unavailable") : subdomain;
        return { subdomain };
      },
      "GET /workers/durable_objects/namespaces": () => {
        const all = [...this.workers].flatMap(([script, { bindings }]) =>
          bindings.map((binding) => ({ script, class: binding.class_name })),
        );
        return page(
          all.filter((namespace) => namespace.class),
          query,
        );
      },
      "POST /workers/assets/upload": async () => this.assets.upload(await body.formData()),
      [`GET /workers/tails/by-consumer/${id}`]: () => [],
      "GET /storage/kv/namespaces": () => [],
      "GET /d1/database": () => page([...this.databases.values()], query),
      "POST /d1/database": async () => this.addDatabase((await body.json()).name),
      [`GET /d1/database/${id}`]: database,
      [`DELETE /d1/database/${id}`]: () => this.databases.delete(database().name),
      "GET /r2/buckets": () => ({ buckets: [...this.buckets].map((name) => ({ name })) }),
      "POST /r2/buckets": async () => this.buckets.add((await body.json()).name),
      [`GET /r2/buckets/${id}`]: () => (this.buckets.has(id) ? { name: id } : reject(404, 10006, "No such bucket")),
      "GET /zones": () => matching([{ id: "zone", name: "example.test" }], query, "name"),
      "GET /workers/domains": () => matching([...this.domains.values()], query, "service", "hostname"),
      "PUT /workers/domains": async () => {
        const { hostname, service, zone_id: zone } = await body.json();
        if (zone !== "zone") reject(400, 10001, "No such zone");
        if (this.dnsRecords.has(hostname)) reject(409, 100117, `${hostname} already has DNS records`);
        this.domains.set(hostname, { id: `id-of-${hostname}`, hostname, service });
      },
      [`DELETE /workers/domains/${id}`]: () => this.domains.delete(id.replace("id-of-", "")),
    };
  }

  #workerRoutes(name, body) {
    const worker = () => this.#worker(name);
    // A secret's value cannot be read back.
    const bindings = () =>
      this.#versioned(name).bindings.map((binding) =>
        binding.type === "secret_text" ? { ...binding, text: undefined } : binding,
      );
    const subdomain = () => ({ enabled: Boolean(worker().hasWorkersDev), previews_enabled: false });
    const environment = () => ({
      environment: "production",
      script: worker().isEmpty
        ? null
        : pick(worker(), ["migration_tag", "last_deployed_from", "limits", ...SCRIPT_SETTINGS]),
    });
    return {
      "GET /": () => ({ id: name, subdomain: subdomain(), default_environment: environment() }),
      // Wrangler reads these to compare configurations after a change in the dashboard.
      "GET /bindings": bindings,
      "GET /schedules": () => ({ schedules: [] }),
      "PUT /": async () => {
        const { version, metadata } = await this.#readUpload(name, body);
        const { migrations, code_update_strategy } = metadata;
        if (migrations?.old_tag !== this.workers.get(name)?.migration_tag) reject(400, 10079, "Wrong migration tag");
        await this.#update(name, {
          ...version,
          ...pick(metadata, SCRIPT_SETTINGS),
          migration_tag: migrations.new_tag,
          code_update_strategy,
        });
        return { id: name, deployment_id: randomUUID() };
      },
      "GET /references": () => ({}),
      "DELETE /": () => worker() && this.workers.delete(name),
      "POST /assets-upload-session": async () => {
        if (this.createsEmptyWorkers && !this.workers.has(name)) this.addEmptyWorker(name);
        return this.assets.startUpload(name, (await body.json()).manifest);
      },
      "POST /versions": async () => {
        const id = randomUUID();
        this.#versions.set(id, (await this.#readUpload(name, body)).version);
        return { id, resources: { script: {} } };
      },
      "GET /versions/current": () => ({ id: "current", resources: { bindings: bindings() } }),
      "GET /deployments": () => ({
        deployments: worker().isEmpty ? [] : [{ id: "latest", versions: [{ version_id: "current", percentage: 100 }] }],
      }),
      "POST /deployments": async () => {
        const { versions, code_update_strategy } = await body.json();
        await this.#update(name, { ...this.#versions.get(versions[0].version_id), code_update_strategy });
      },
      "GET /settings": () => {
        const version = this.#versioned(name);
        if (this.staleReads.length > 0) reject(404, this.staleReads.shift(), "Stale read");
        return { ...pick(version, VERSION_SETTINGS), placement: version.placement ?? {}, bindings: bindings() };
      },
      "GET /script-settings": () =>
        Object.fromEntries(SCRIPT_SETTINGS.map((field) => [field, worker()[field] ?? null])),
      "PATCH /script-settings": async () => {
        const changes = await body.json();
        for (const field of SCRIPT_SETTINGS) worker()[field] = changes[field] ?? worker()[field];
      },
      "GET /secrets": () => bindings().filter(({ type }) => type === "secret_text"),
      "DELETE /secrets/ACCESS_CODE": () =>
        this.#update(name, { bindings: worker().bindings.filter((binding) => binding.name !== "ACCESS_CODE") }),
      "GET /subdomain": subdomain,
      "POST /subdomain": async () => {
        worker().hasWorkersDev = (await body.json()).enabled;
        return subdomain();
      },
    };
  }

  #worker(name) {
    return this.workers.get(name) ?? reject(404, 10007, "No such Worker");
  }

  /** Cloudflare returns this error for settings. The mock assumes the same for bindings and secrets. */
  #versioned(name) {
    const worker = this.#worker(name);
    return worker.isEmpty ? reject(404, 10222, "This Worker has no versions") : worker;
  }

  async #update(name, changes) {
    await this.#stopRuntime(name);
    this.workers.set(name, { ...this.workers.get(name), ...changes, isEmpty: false });
  }

  /** An upload replaces all bindings, except those that it inherits or whose type it keeps. */
  async #readUpload(name, body) {
    const form = await body.formData();
    const metadata = JSON.parse(form.get("metadata"));
    const problems = await redirectProblems(metadata.assets?.config ?? {});
    if (problems.length > 0) reject(400, 100324, `Invalid _redirects configuration: ${problems.join("\n")}`);
    const build = mkdtempSync(join(this.#folder, "version-"));
    for (const [file, content] of form) {
      if (file !== "metadata") writeFileSync(join(build, file), await content.bytes());
    }
    const previous = new Map(this.workers.get(name)?.bindings.map((binding) => [binding.name, binding]));
    const bindings = new Map([...previous].filter(([, { type }]) => metadata.keep_bindings?.includes(type)));
    for (const binding of metadata.bindings) {
      bindings.set(binding.name, binding.type === "inherit" ? previous.get(binding.name) : binding);
    }
    const settings = { ...pick(metadata, VERSION_SETTINGS), last_deployed_from: "wrangler" };
    return { metadata, version: { ...settings, build, bindings: [...bindings.values()], assets: metadata.assets } };
  }
}
