// Authenticates `POST /{kind}/{name}/{method}`, and calls that method on the named Durable Object.

import { sha256 } from "./digest";
import { errorResponse, failure, InvalidInput, UnsupportedEncoding } from "./errors";
import { bearerToken, configuredToken } from "./token";
import { checkId } from "./validate";

export { Account } from "./account";
export { TransactionCoordinator } from "./coordinator";
export { LeaseAuthority } from "./lease";
export { FencedResource } from "./resource";
export { Shard } from "./shard";

const MAX_BODY_BYTES = 65_536;

// `body` is untrusted JSON. Each method validates its fields, and rejects any others.
const ROUTES: Record<string, (env: Env, name: string, body: any) => Promise<object>> = {
  "shards/apply": (env, name, body) => env.SHARD.getByName(name).apply(body),
  "shards/read": (env, name, body) => env.SHARD.getByName(name).read(body),
  "shards/seal": (env, name, body) => env.SHARD.getByName(name).seal(body),
  "leases/acquire": (env, name, body) => env.LEASE.getByName(name).acquire(body),
  "leases/renew": (env, name, body) => env.LEASE.getByName(name).renew(body),
  "leases/release": (env, name, body) => env.LEASE.getByName(name).release(body),
  "resources/claim": (env, name, body) => env.RESOURCE.getByName(name).claim(body),
  "resources/read": (env, name, body) => env.RESOURCE.getByName(name).read(body),
  "resources/write": (env, name, body) => env.RESOURCE.getByName(name).write(body),
  "accounts/open": (env, name, body) => env.ACCOUNT.getByName(name).open(body),
  "accounts/read": (env, name, body) => env.ACCOUNT.getByName(name).read(body),
  "accounts/prepare": (env, name, body) => env.ACCOUNT.getByName(name).prepare(body),
  "accounts/commit": (env, name, body) => env.ACCOUNT.getByName(name).commit(body),
  "accounts/abort": (env, name, body) => env.ACCOUNT.getByName(name).abort(body),
  "transactions/run": (env, name, body) => env.COORDINATOR.getByName(name).run({ ...body, txnId: name }),
  "transactions/status": (env, name, body) => env.COORDINATOR.getByName(name).status(body),
};

export default {
  fetch: (request, env): Promise<Response> => handle(request, env).catch(errorResponse),
} satisfies ExportedHandler<Env>;

async function handle(request: Request, env: Env): Promise<Response> {
  if (!(await isAuthorized(request, configuredToken(env.API_TOKEN)))) {
    return failure(401, "Send the API token as `Authorization: Bearer TOKEN`.", { "WWW-Authenticate": "Bearer" });
  }
  if (request.method !== "POST") return failure(405, "Use POST.", { Allow: "POST" });

  const { pathname, search } = new URL(request.url);
  const [, kind, name = "", method, ...extra] = decodeUnreserved(pathname).split("/");
  const route = ROUTES[`${kind}/${method}`];
  if (!route || extra.length > 0) return failure(404, "Unknown route. API.md lists the routes.");

  const body = await readBody(request);
  if (search) throw new InvalidInput(`Unknown query \`${search}\`. Send fields in the JSON body.`);
  checkId("name", name);
  // Canonical names: "7" and "07" are different Durable Objects, so one shard would have two writers.
  if (kind === "shards" && !/^(0|[1-9]\d*)$/.test(name)) {
    throw new InvalidInput("name must be a shard number without leading zeros.");
  }
  if (kind === "transactions") {
    if ((body.txnId ?? name) !== name) throw new InvalidInput("txnId must match the name in the URL.");
    delete body.txnId;
  }
  return Response.json(await route(env, name, body));
}

/** `%61` and `a` name the same resource (RFC 3986, section 2.3), but `%2F` and `/` do not. */
function decodeUnreserved(path: string): string {
  return path.replace(/%([\da-f]{2})/gi, (escape, hex) => {
    const character = String.fromCharCode(Number.parseInt(hex, 16));
    return /[\w.~-]/.test(character) ? character : escape;
  });
}

// Constant-time comparison: response times must not reveal how much of a guess is right.
// Digests all have the same length, so the comparison does not reveal the token's length either.
async function isAuthorized(request: Request, token: string): Promise<boolean> {
  const hash = async (text: string) => new TextEncoder().encode(await sha256(text));
  const given = bearerToken(request.headers.get("Authorization") ?? "");
  return given !== undefined && crypto.subtle.timingSafeEqual(await hash(given), await hash(token));
}

async function readBody(request: Request): Promise<Record<string, unknown>> {
  // Drain an oversized body: a client that is still sending could see a broken connection instead of the error.
  const bytes = new Uint8Array(MAX_BODY_BYTES);
  let size = 0;
  for await (const chunk of request.body ?? []) {
    if (size + chunk.length <= MAX_BODY_BYTES) bytes.set(chunk, size);
    size += chunk.length;
  }
  try {
    if (size > MAX_BODY_BYTES) throw new InvalidInput(`body must be at most ${MAX_BODY_BYTES} bytes.`);
    return parseBody(bytes.subarray(0, size));
  } catch (error) {
    // The header is checked only now, because a client may mislabel plain JSON, for example as `utf-8`.
    const encoding = request.headers.get("Content-Encoding");
    throw encoding && encoding.toLowerCase() !== "identity" ? new UnsupportedEncoding(encoding) : error;
  }
}

function parseBody(bytes: Uint8Array): Record<string, unknown> {
  if (bytes.length === 0) return {};

  let body: unknown;
  try {
    body = JSON.parse(new TextDecoder("utf-8", { fatal: true, ignoreBOM: false }).decode(bytes));
  } catch (error) {
    throw new InvalidInput(`body must be a JSON object: ${error}`);
  }
  if (typeof body !== "object" || body === null || Array.isArray(body)) {
    throw new InvalidInput("body must be a JSON object.");
  }
  // Many serializers write an unset optional field as null.
  return Object.fromEntries(Object.entries(body).map(([field, value]) => [field, value ?? undefined]));
}
