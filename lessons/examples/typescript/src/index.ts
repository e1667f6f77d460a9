// Authenticates `POST /{kind}/{name}/{method}`, and calls that method on the named Durable Object.

import type { Env } from "./env";
import { checkId, InvalidInput } from "./validate";

export { Account } from "./account";
export { TransactionCoordinator } from "./coordinator";
export { LeaseAuthority } from "./lease";
export { FencedResource } from "./resource";
export { Shard } from "./shard";

const MAX_BODY_BYTES = 65_536;

// `body` is untrusted JSON. Each method validates the fields that it reads.
const ROUTES: Record<string, (env: Env, name: string, body: any) => Promise<object>> = {
  "shards/apply": (env, name, body) => env.SHARD.getByName(name).apply(body),
  "shards/read": (env, name, body) => env.SHARD.getByName(name).read(body),
  "shards/seal": (env, name) => env.SHARD.getByName(name).seal(),
  "leases/acquire": (env, name, body) => env.LEASE.getByName(name).acquire(body),
  "leases/renew": (env, name, body) => env.LEASE.getByName(name).renew(body),
  "leases/release": (env, name, body) => env.LEASE.getByName(name).release(body),
  "resources/claim": (env, name, body) => env.RESOURCE.getByName(name).claim(body),
  "resources/read": (env, name, body) => env.RESOURCE.getByName(name).read(body),
  "resources/write": (env, name, body) => env.RESOURCE.getByName(name).write(body),
  "accounts/open": (env, name, body) => env.ACCOUNT.getByName(name).open(body),
  "accounts/read": (env, name) => env.ACCOUNT.getByName(name).read(),
  "accounts/prepare": (env, name, body) => env.ACCOUNT.getByName(name).prepare(body),
  "accounts/commit": (env, name, body) => env.ACCOUNT.getByName(name).commit(body),
  "accounts/abort": (env, name, body) => env.ACCOUNT.getByName(name).abort(body),
  "transactions/run": (env, name, body) => env.COORDINATOR.getByName(name).run({ ...body, txnId: name }),
  "transactions/status": (env, name) => env.COORDINATOR.getByName(name).status(),
};

export default {
  async fetch(request, env): Promise<Response> {
    if (!env.API_TOKEN) return failure(500, "API_TOKEN is not set. Run `npx wrangler secret put API_TOKEN`.");
    if (!isAuthorized(request, env.API_TOKEN)) {
      return failure(401, "Send the API token as `Authorization: Bearer TOKEN`.", { "WWW-Authenticate": "Bearer" });
    }
    if (request.method !== "POST") return failure(405, "Use POST.", { Allow: "POST" });

    const [, kind, name = "", method, ...extra] = new URL(request.url).pathname.split("/");
    const route = ROUTES[`${kind}/${method}`];
    if (!route || extra.length > 0) return failure(404, "Unknown route. API.md lists the routes.");

    try {
      checkId("name", name);
      // Canonical names: "7" and "07" are different Durable Objects, so one shard would have two writers.
      if (kind === "shards" && !/^(0|[1-9]\d*)$/.test(name)) {
        throw new InvalidInput("name must be a shard number without leading zeros.");
      }
      return Response.json(await route(env, name, await readBody(request)));
    } catch (error) {
      // An error keeps its name across RPC, but not its class.
      if (error instanceof Error && error.name === "InvalidInput") return failure(400, error.message);
      console.error(error);
      return failure(503, "The request may or may not have been applied. Retry it with the same body.");
    }
  },
} satisfies ExportedHandler<Env>;

function isAuthorized(request: Request, token: string): boolean {
  const encoder = new TextEncoder();
  const given = encoder.encode(request.headers.get("Authorization") ?? "");
  const expected = encoder.encode(`Bearer ${token}`);
  // Constant-time comparison: response times must not reveal how much of a guess is right.
  return given.length === expected.length && crypto.subtle.timingSafeEqual(given, expected);
}

async function readBody(request: Request): Promise<object> {
  const bytes = new Uint8Array(MAX_BODY_BYTES);
  let size = 0;
  for await (const chunk of request.body ?? []) {
    if (size + chunk.length > MAX_BODY_BYTES) throw new InvalidInput(`body must be at most ${MAX_BODY_BYTES} bytes.`);
    bytes.set(chunk, size);
    size += chunk.length;
  }
  if (size === 0) return {};

  let body: unknown;
  try {
    body = JSON.parse(new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes.subarray(0, size)));
  } catch (error) {
    throw new InvalidInput(`body must be a JSON object: ${error}`);
  }
  if (typeof body === "object" && body !== null && !Array.isArray(body)) return body;
  throw new InvalidInput("body must be a JSON object.");
}

function failure(status: number, error: string, headers?: HeadersInit): Response {
  return Response.json({ error }, { status, headers });
}
