// Namespaces, IDs, stubs, and the serialization of arguments and results.

import * as workers from "cloudflare:workers";

import { thrown } from "./support.mjs";

class Grant {
  token = 1;
}

export const RPC = {
  async "IDs and stubs"({ ctx, env: { ACCOUNT } }) {
    const id = ACCOUNT.idFromName("a");
    const restored = ACCOUNT.idFromString(id.toString());
    const stub = ACCOUNT.getByName("a", { locationHint: "weur", retry: { maxRetries: 2 } });
    return [
      [ctx.id.name, id.name, restored.name ?? null, id.jurisdiction ?? null, id.toString().length],
      [id.equals(restored), id.equals(ACCOUNT.newUniqueId()), stub.id.equals(id)],
      [stub.name, ACCOUNT.get(restored).name ?? null, typeof stub[Symbol.dispose], JSON.stringify(stub)],
      (await ACCOUNT.get(restored).echo(1)).account,
      await thrown(() => ACCOUNT.get("a")),
      await thrown(() => ACCOUNT.idFromString("a")),
    ];
  },
  async "a stub that is awaited, or whose method is detached"({ env }) {
    const { echo } = await Promise.resolve(env.ACCOUNT.getByName("a"));
    return (await echo(1)).argument;
  },
  async "using on a result or a promise"({ env }) {
    using result = await env.ACCOUNT.getByName("a").echo(1);
    using promise = env.ACCOUNT.getByName("b").echo(2);
    return [Object.keys(result), structuredClone(result), (await promise).argument];
  },
  async "promise pipelining"({ env }) {
    const promise = env.ACCOUNT.getByName("a").echo({ deep: 1 });
    return [await promise.account, await promise.argument.deep, promise instanceof Promise, "then" in promise];
  },
  async "promise methods and combinators"({ env }) {
    const call = () => env.ACCOUNT.getByName("a").echo(1);
    const results = [call().then((result) => result), call().catch(() => {}), call().finally(() => {}), call()];
    return (await Promise.all([...results, Promise.race(results), Promise.any(results)])).map(Object.values);
  },
  "a participant's exception": ({ env }) =>
    env.ACCOUNT.getByName("a")
      .fail()
      .catch(({ message, remote, retryable, overloaded }) => ({ message, remote, retryable, overloaded })),
  async "an argument that changes after the call"({ env }) {
    const changed = [{ n: 1 }, { n: 1, at: new Date(0) }].map((argument) => {
      const promise = env.ACCOUNT.getByName("a").echo(argument);
      argument.n = 2;
      return promise;
    });
    return (await Promise.all(changed)).map(({ argument }) => argument.n);
  },
  "an argument that cannot be serialized": ({ env }) => thrown(() => env.ACCOUNT.getByName("a").echo(new Grant())),
  async "an argument with a cycle, a Map and a function"({ env }) {
    const argument = { n: 1, map: new Map([[1, 2n]]), callback() {} };
    argument.self = argument;
    return (await env.ACCOUNT.getByName("a").echo(argument)).argument.n;
  },
  async "a Proxy as an argument, which arrives as a stub"({ env }) {
    const { argument } = await env.ACCOUNT.getByName("a").echo({ proxy: new Proxy({ n: 1 }, {}) });
    return argument.proxy.n === 1;
  },
  async "a local RPC target"() {
    class Counter extends workers.RpcTarget {
      next = 0;
      increment() {
        return ++this.next;
      }
    }
    using stub = new workers.RpcStub(new Counter());
    return [await stub.increment(), await stub.increment()];
  },
  "a result with a date, a getter and an undefined field": () => ({
    at: new Date(0),
    get token() {
      return 1;
    },
    missing: undefined,
  }),
  "a frozen result that is deeply nested": () => Object.freeze({ a: [{ b: [{ c: [{ d: 1 }] }] }] }),
  "a row as a result": ({ sql }) => sql.exec("SELECT 1 AS token").one(),
  "a participant's result as a result": ({ env }) => env.ACCOUNT.getByName("a").echo(1),
  "throws for a class instance as a result": () => new Grant(),
  "throws for a nested class instance": () => ({ grants: [new Grant()] }),
  "throws for a result without a prototype": () => Object.create(null),
  "throws for a promise inside a result": () => ({ token: Promise.resolve(1) }),
  "throws for a cursor as a result": ({ sql }) => sql.exec("SELECT 1"),
  "throws after ctx.abort()": ({ ctx }) => ctx.abort("stop"),
};
