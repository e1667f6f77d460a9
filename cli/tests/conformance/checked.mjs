// Runs a probe in the checker's runtime, under a scheduler that injects no faults.

export { Host } from "../../check/runtime/host.mjs";

/** The participant that `plain.mjs` has as a real Durable Object. */
function serve(account, { method, argument }) {
  if (account === "unreachable") return null;
  return method === "fail" ? { threw: "failed" } : { returned: { account, argument } };
}

async function run(hosts, probe) {
  const { name, isRecorded = false } = probe;
  const host = () => hosts.getByName(name);
  await host().reset();
  const errors = [];
  let clock = 1234;
  let gate = null;
  let queue = [
    { at: clock, type: "start", seed: 1, methods: ["probe"] },
    { at: clock, type: "request", call: 0, request: { method: "probe", argument: probe } },
  ];
  let alarm = null;
  for (;;) {
    const input = queue.toSorted((a, b) => a.at - b.at).find(({ handle }) => gate === null || handle >= gate);
    if (!input) throw new Error("The probe is waiting for something that the scheduler does not know about.");
    queue = queue.filter((other) => other !== input);
    clock = Math.max(clock, input.at);
    const turn = JSON.parse(
      await host()
        .turn({ input, clock, is_recorded: isRecorded })
        .catch((error) => host().describeAbort(error.message, isRecorded)),
    );
    gate = turn.gate ?? null;
    if (turn.alarm !== alarm) {
      alarm = turn.alarm;
      queue = queue.filter(({ type }) => type !== "alarm");
      if (alarm !== null) queue.push({ at: alarm, type: "alarm", retry_count: 0 });
    }
    for (const { type, handle, ...output } of turn.outputs) {
      if (type === "response") return { response: output.response, errors };
      if (type === "aborted") return { response: { threw: `Error: ${output.reason}` }, errors };
      if (type === "invalid") return { invalid: output.reason };
      if (type === "caught") errors.push(output.error);
      if (type === "set_timer") queue.push({ at: clock + output.delay, type: "timer", handle });
      if (type === "clear_timer") queue = queue.filter((other) => other.handle !== handle);
      if (type === "request") {
        queue.push({ at: clock + 1, type: "response", handle, response: serve(output.account, output.request) });
      }
    }
  }
}

export default { fetch: async (request, env) => Response.json(await run(env.HOST, await request.json())) };
