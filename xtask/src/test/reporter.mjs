// A reporter for Node's test runner: a line of JSON for each test, for node.rs.

/** The error that a test threw, without the runner's own around it. */
function messageOf(error) {
  const cause = error?.cause ?? error;
  if (cause instanceof Error || typeof cause?.stack === "string") {
    const where = /^ *at .*\.mjs:\d+:\d+\)?$/m.exec(cause.stack)?.[0] ?? "";
    return `${cause.message}\n${where.trim()}`;
  }
  return String(cause);
}

export default async function* lines(events) {
  for await (const { type, data } of events) {
    const passed = type === "test:pass";
    if (!passed && type !== "test:fail") continue;
    // A suite fails with its tests, which speak for themselves.
    if (data.details.type === "suite" || data.details.error?.failureType === "subtestsFailed") continue;
    const message = passed ? "" : messageOf(data.details.error);
    const skipped = data.skip === true ? "no reason given" : data.skip || undefined;
    const duration_ms = Math.round(data.details.duration_ms);
    yield `${JSON.stringify({ name: data.name, file: data.file, passed, message, skipped, duration_ms })}\n`;
  }
}
