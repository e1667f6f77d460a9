// JavaScript's clocks and timers.

import { AsyncLocalStorage } from "node:async_hooks";
import { performance as nodePerformance } from "node:perf_hooks";
import timers from "node:timers";
import promises from "node:timers/promises";
import { promisify } from "node:util";

import { areNow, thrown } from "./support.mjs";

export const TIME = {
  Date() {
    class Deadline extends Date {}
    const { constructor } = new Date(0);
    return [areNow(new Date(), Date.parse(Date()), new Deadline(), new constructor()), constructor === Date];
  },
  "seconds since 1970 in 32 bits": () => areNow(((Date.now() / 1000) | 0) * 1000),
  Temporal() {
    const { Now } = Temporal;
    const zone = "Asia/Tokyo";
    const times = [
      Now.instant(),
      Now.zonedDateTimeISO(),
      Now.plainDateTimeISO().toZonedDateTime(Now.timeZoneId()),
      Now.plainDateISO(zone).toZonedDateTime({ timeZone: zone, plainTime: Now.plainTimeISO(zone) }),
    ];
    return areNow(...times.map(({ epochMilliseconds }) => epochMilliseconds));
  },
  Intl() {
    const format = new Intl.DateTimeFormat("en", { year: "numeric" });
    const years = [format.format(), format.formatToParts()[0].value];
    return [years.map((year) => year - new Date().getFullYear()), format.format(0)];
  },
  "performance and process": () =>
    areNow(
      performance.timeOrigin + performance.now(),
      nodePerformance.now(),
      performance.mark("start").startTime,
      Date.now() + performance.measure("work", "start").duration,
      process.hrtime()[0] * 1000,
      Number(process.hrtime.bigint() / 1_000_000n),
    ),
  async "timers fire in order, with their arguments, unless they are cleared"() {
    const fired = [];
    const record = (name) => fired.push(name);
    setTimeout(record, 20, "late");
    timers.setTimeout(record, 5, "early");
    setImmediate(record, "immediate");
    clearTimeout(setTimeout(record, 1, "cleared"));
    clearTimeout(Number(setTimeout(record, 1, "cleared by number")));
    clearImmediate(setImmediate(record, "cleared immediate"));
    clearTimeout(undefined);
    setTimeout(record, 1, "closed").close();
    {
      using _timer = setTimeout(record, 1, "disposed");
    }
    await scheduler.wait(30);
    return fired;
  },
  "a timer's methods": () =>
    new Promise((resolve) => {
      const timer = setTimeout(() => resolve([typeof timer, timer.hasRef(), timer.ref().hasRef()]), 1);
      timer.unref().refresh();
    }),
  setInterval: () =>
    new Promise((resolve) => {
      let count = 0;
      const timer = setInterval(() => {
        if (++count < 3) return;
        clearInterval(timer);
        setTimeout(() => resolve(count), 10);
      }, 1);
    }),
  async "each wait advances the clock"() {
    const waits = [
      scheduler.wait.bind(scheduler),
      promises.setTimeout,
      promisify(setTimeout),
      process.getBuiltinModule("timers/promises").setTimeout,
    ];
    const advanced = [];
    for (const wait of [...waits, (ms) => promises.scheduler.wait(ms), (ms) => promises.setInterval(ms).next()]) {
      const start = Date.now();
      await wait(10);
      advanced.push(Date.now() - start >= 9);
    }
    return [advanced, await promises.setImmediate("value")];
  },
  "aborted waits": async () => [
    await thrown(() => scheduler.wait(1000, { signal: AbortSignal.timeout(1) })),
    await thrown(() => scheduler.wait(1000, { signal: AbortSignal.any([AbortSignal.timeout(1)]) })),
    await thrown(() => scheduler.wait(1000, { signal: AbortSignal.abort(new Error("early")) })),
    await thrown(() => promises.setTimeout(1000, null, { signal: AbortSignal.timeout(1) })),
  ],
  AsyncLocalStorage({ ctx, env }) {
    const context = new AsyncLocalStorage();
    const read = () => context.getStore();
    return context.run("store", async () => [
      await new Promise((resolve) => setTimeout(() => resolve(read()), 1)),
      await env.ACCOUNT.getByName("a").echo().then(read),
      await ctx.blockConcurrencyWhile(async () => read()),
    ]);
  },
};
