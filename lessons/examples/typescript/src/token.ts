// Reads the API token from the Worker's secret and from a request.

import { InvalidSecret } from "./errors";

// Check the secret: one that no header can carry would get every client a 401, as if the client were wrong.
export function configuredToken(secret: unknown): string {
  if (!secret) throw new InvalidSecret("is not set, or is empty");
  // An unquoted value in wrangler.toml is a number. An object would become the guessable "[object Object]".
  const token = typeof secret === "number" ? String(secret) : secret;
  if (typeof token !== "string") throw new InvalidSecret("is not a string");
  if (/[\r\n]/.test(token) || token.includes("\0")) {
    throw new InvalidSecret("contains a line break or NUL, which a header cannot carry");
  }
  if (/[ \t]$/.test(token)) throw new InvalidSecret("ends with a space or tab, which a header cannot carry");
  // In a header, leading spaces are part of the separator after `Bearer`.
  return token.replace(/^ +/, "");
}

/** The scheme is case-insensitive, and one or more spaces follow it (RFC 9110, section 11). */
export function bearerToken(header: string): string | undefined {
  return /^Bearer +(.*)$/is.exec(header)?.[1];
}
