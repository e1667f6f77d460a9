// Errors and their HTTP responses. A rejection such as `fenced` is a result, not an error.

export class InvalidInput extends Error {
  override name = "InvalidInput";
}

/** A misconfigured API_TOKEN. Unauthenticated clients see the message, so it must never quote the secret. */
export class InvalidSecret extends Error {
  constructor(problem: string) {
    super(`API_TOKEN ${problem}. Run \`npx wrangler secret put API_TOKEN\`.`);
  }
}

export class UnsupportedEncoding extends Error {
  constructor(encoding: string) {
    super(`Content-Encoding \`${encoding}\` is not supported. Send uncompressed JSON.`);
  }
}

/** The runtime sets these flags on the errors of calls to a Durable Object. */
type CallError = Error & { overloaded?: boolean; retryable?: boolean; durableObjectReset?: boolean };

export function errorResponse(thrown: unknown): Response {
  if (thrown instanceof InvalidSecret) return failure(500, thrown.message);
  if (thrown instanceof UnsupportedEncoding) return failure(415, thrown.message, { "Accept-Encoding": "identity" });
  const error: CallError = thrown instanceof Error ? thrown : new Error(String(thrown));
  // An error keeps its name across RPC, but not its class.
  if (error.name === "InvalidInput") return failure(400, error.message);
  console.error(error);

  // Retry only transient errors: retries make an overload worse, and never fix a bug.
  const unsure = "The request may or may not have been applied.";
  if (error.overloaded) {
    return failure(429, `The Durable Object is overloaded. ${unsure} Send fewer requests.`, { "Retry-After": "30" });
  }
  if (error.retryable || error.durableObjectReset) {
    return failure(503, `${unsure} Retry it with the same body, and back off.`, { "Retry-After": "1" });
  }
  return failure(500, `Internal error. ${unsure} Check the Worker's logs before you retry.`);
}

export function failure(status: number, error: string, headers?: HeadersInit): Response {
  return Response.json({ error }, { status, headers });
}
