// "The fix as code" for the lessons on leases and fences. See docs/writing-a-lesson.md.

import { DurableObject } from "cloudflare:workers";

import type {
  Copy,
  Env,
  Grant,
  Op,
  Renewal,
  Stored,
  Write,
} from "./types";

export class KeepCounter extends DurableObject {
  nextToken() {
    const { kv } = this.ctx.storage;
    const last = kv.get<number>("token") ?? 0;
    kv.put("token", last + 1);
    return last + 1;
  }

  async release(token: number) {
    if (!Number.isSafeInteger(token))
      throw new TypeError("invalid token");
    const { kv } = this.ctx.storage;
    const grant = kv.get<Grant>("grant");
    if (grant?.token !== token) return "lost";
    // was: await this.ctx.storage.deleteAll();
    kv.delete("grant"); // fix
    return "released";
  }
  // Omits: acquire(), which calls nextToken
  // only if no unexpired grant exists.
}

export class Renew extends KeepCounter {
  renew(req: Renewal) {
    const { token, ttlMs } = req;
    for (const number of [token, ttlMs])
      if (!Number.isSafeInteger(number))
        throw new TypeError("not an integer");
    if (ttlMs < 1 || ttlMs > 3_600_000)
      throw new RangeError("invalid TTL");
    const { kv } = this.ctx.storage;
    const now = Date.now();
    const old = kv.get<Grant>("grant");
    const free = !old || old.until <= now;
    // was: const mine = old?.holder === req.holder;
    // was: if (!free && !mine) return "lost";
    // was: const next = { ...req, until: 0 };
    // was: next.token = this.nextToken();
    if (free) return "lost"; // fix
    if (old.token !== token) return "lost"; // fix
    const next = { ...old }; // fix
    const end = now + ttlMs;
    next.until = Math.max(next.until, end);
    kv.put("grant", next);
    return next.token;
  }
  // Omits: acquire() and release().
}

export class Fence extends DurableObject {
  write({ token, key, value }: Write) {
    if (!Number.isSafeInteger(token))
      throw new TypeError("invalid token");
    for (const text of [key, value])
      if (typeof text !== "string")
        throw new TypeError("not a string");
    const { kv } = this.ctx.storage;
    const mark = kv.get<number>("mark") ?? 0; // fix
    if (token < mark) return "fenced"; // fix
    kv.put("mark", token); // fix
    kv.put(`value:${key}`, value);
    return "applied";
  }
  // Omits: claiming before a read, and safe
  // retries. One lease per object, one
  // write in flight.
}

export class FencePerLease extends DurableObject {
  write({ lease, token, key, value }: Write) {
    if (!Number.isSafeInteger(token))
      throw new TypeError("invalid token");
    for (const text of [lease, key, value])
      if (typeof text !== "string")
        throw new TypeError("not a string");
    if (!lease)
      throw new TypeError("empty lease name");
    const { kv } = this.ctx.storage;
    // was: const scope = `mark:${key}`;
    const scope = `mark:${lease}`; // fix
    const mark = kv.get<number>(scope) ?? 0;
    if (token < mark) return "fenced";
    kv.put(scope, token);
    kv.put(`value:${key}`, value);
    return "applied";
  }
  // Omits: claims, idempotency keys, and
  // checking that the lease covers the key.
  // Keep one write in flight.
}

export class NonStrictFence extends DurableObject {
  write({ token, key, value }: Write) {
    if (!Number.isSafeInteger(token))
      throw new TypeError("invalid token");
    for (const text of [key, value])
      if (typeof text !== "string")
        throw new TypeError("not a string");
    const { kv } = this.ctx.storage;
    const mark = kv.get<number>("mark") ?? 0;
    // was: if (token <= mark) return "fenced";
    if (token < mark) return "fenced"; // fix
    kv.put("mark", token);
    kv.put(`value:${key}`, value);
    return "applied";
  }
  // Omits: claiming before a read, and
  // idempotency keys. One lease per object,
  // one write in flight.
}

export class Claim extends DurableObject {
  claim(token: number) {
    if (!Number.isSafeInteger(token))
      throw new TypeError("invalid token");
    const { kv } = this.ctx.storage;
    const mark = kv.get<number>("mark") ?? 0;
    if (token < mark) return "fenced";
    kv.put("mark", token); // fix
    return "claimed";
  }
  // Omits: write(), which must check this
  // same mark. One lease per object.
}

export class ClaimedWrite extends DurableObject {
  write({ token, key, value }: Write) {
    if (!Number.isSafeInteger(token))
      throw new TypeError("invalid token");
    for (const text of [key, value])
      if (typeof text !== "string")
        throw new TypeError("not a string");
    const { kv } = this.ctx.storage;
    const claimed = kv.get<number>("mark"); // fix
    if (token !== claimed) return "fenced"; // fix
    kv.put(`value:${key}`, value);
    return "applied";
  }
  // Omits: claim(), which stores the mark,
  // and safe retries. One lease per object,
  // one write in flight.
}

export class IdempotentWrite extends DurableObject {
  write(req: Write) {
    const { id, token, key, value } = req;
    const { operation } = req; // "refund 20"
    if (!Number.isSafeInteger(token))
      throw new TypeError("invalid token");
    for (const text of [key, value])
      if (typeof text !== "string")
        throw new TypeError("not a string");
    for (const text of [id, operation])
      if (typeof text !== "string" || !text)
        throw new TypeError("invalid string");
    const { kv } = this.ctx.storage;
    const parts = [key, operation]; // fix
    const args = JSON.stringify(parts); // fix
    const seen = kv.get(`write:${id}`); // fix
    if (seen === args) return "duplicate"; // fix
    if (seen) return "conflict"; // fix
    const claimed = kv.get<number>("mark");
    if (token !== claimed) return "fenced";
    this.ctx.storage.transactionSync(() => {
      kv.put(`write:${id}`, args); // fix
      kv.put(`value:${key}`, value);
    });
    return "applied";
  }
  // Omits: claim(), which stores the mark,
  // and cleanup. One lease per object, one
  // write in flight, globally unique IDs.
}

export class AtomicWrite extends DurableObject<Env> {
  async write({ token, key, value }: Write) {
    if (!Number.isSafeInteger(token))
      throw new TypeError("invalid token");
    for (const text of [key, value])
      if (typeof text !== "string")
        throw new TypeError("not a string");
    const { storage } = this.ctx;
    const { kv } = storage;
    const due = await storage.getAlarm(); // fix
    const claimed = kv.get<number>("mark");
    if (token !== claimed) return "fenced";
    const id = crypto.randomUUID();
    const body = { token, key, value };
    // was: await this.env.AUDIT.record(id, body);
    storage.transactionSync(() => {
      kv.put(`value:${key}`, value);
      kv.put(`outbox:${id}`, body); // fix
    });
    const now = Date.now(); // fix
    if (!due) await storage.setAlarm(now); // fix
    return "applied";
  }
  // Omits: claim(), idempotency keys, and
  // alarm(), which sends the outbox. One
  // lease per object, one write in flight.
}

export class Outbox extends DurableObject<Env> {
  async alarm() {
    const { storage } = this.ctx;
    const { kv } = storage;
    const prefix = "outbox:";
    const outbox = [...kv.list({ prefix })];
    if (outbox.length === 0) return;
    await storage.setAlarm(Date.now() + 5000); // fix
    const sends = outbox.map(async (row) => {
      const [id, body] = row;
      try {
        await this.env.AUDIT.record(id, body);
        kv.delete(id); // fix
      } catch (error) {
        console.error(id, error);
      }
    });
    // A hung call would block every alarm.
    const timeout = scheduler.wait(3000);
    const sent = Promise.all(sends);
    await Promise.race([sent, timeout]);
  }
  // Omits: ordering, paging and backoff.
  // record() must deduplicate by ID, and
  // throw unless it stored the message.
}

export class RetryPut extends DurableObject<Env> {
  async put(
    key: string,
    body: string,
    etag: string | null,
  ) {
    const tags = etag === null ? [] : [etag];
    for (const text of [key, body, ...tags])
      if (typeof text !== "string" || !text)
        throw new TypeError("invalid string");
    const { BUCKET } = this.env;
    const onlyIf = etag
      ? { etagMatches: etag }
      : { etagDoesNotMatch: "*" };
    for (let tries = 1; ; tries++) {
      try {
        const put = BUCKET.put(key, body, {
          onlyIf,
        });
        return (await put) !== null;
      } catch (e) {
        // was: throw e;
        const busy = /\(10058\)/.test(`${e}`); // fix
        if (!busy || tries === 4) throw e; // fix
        await scheduler.wait(1000); // fix
      }
    }
  }
  // Omits: reading the file's ETag. Pass
  // null to create the file.
}

export class ClaimFile extends RetryPut {
  async claim(key: string, token: number) {
    if (!Number.isSafeInteger(token))
      throw new TypeError("invalid token");
    if (typeof key !== "string" || !key)
      throw new TypeError("invalid key");
    const { BUCKET } = this.env;
    const file = await BUCKET.get(key);
    const old = file
      ? await file.json<Stored>()
      : { token: 0, value: null };
    if (!Number.isSafeInteger(old.token))
      throw new Error("file has no token");
    if (token < old.token) return "fenced"; // fix
    // was: const next = old;
    const next = { ...old, token }; // fix
    const body = JSON.stringify(next);
    const tag = file?.etag ?? null;
    const ok = await this.put(key, body, tag);
    return ok ? next : "changed";
  }
  // Omits: put(), and retrying after
  // "changed". Each file has its own fence,
  // which is lost if you delete the file.
}

export class TokenInFile extends RetryPut {
  async write({ token, key, value }: Write) {
    if (!Number.isSafeInteger(token))
      throw new TypeError("invalid token");
    for (const text of [key, value])
      if (typeof text !== "string")
        throw new TypeError("not a string");
    const { BUCKET } = this.env;
    const file = await BUCKET.get(key);
    if (!file?.etag) return "fenced";
    // was: const next = { value };
    const old = await file.json<Stored>(); // fix
    if (old.token !== token) return "fenced"; // fix
    const next = { ...old, value }; // fix
    const body = JSON.stringify(next);
    const tag = file.etag;
    const ok = await this.put(key, body, tag);
    return ok ? "applied" : "changed";
  }
  // Omits: claim(), which stores the token,
  // put(), and idempotency keys for retries.
  // Keep one write in flight.
}

export class Shard extends DurableObject {
  apply({ id, epoch, key, delta }: Op) {
    for (const text of [id, key])
      if (typeof text !== "string" || !text)
        throw new TypeError("invalid string");
    for (const number of [epoch, delta])
      if (!Number.isSafeInteger(number))
        throw new TypeError("not an integer");
    const { kv } = this.ctx.storage;
    const args = JSON.stringify([key, delta]);
    const seen = kv.get(`data:op:${id}`);
    if (seen === args) return "duplicate";
    if (seen) return "conflict";
    if (kv.get("sealed")) return "sealed"; // fix
    const own = kv.get<number>("epoch"); // fix
    if (epoch !== own) return "wrong_epoch"; // fix
    const row = `data:count:${key}`;
    const count = kv.get<number>(row) ?? 0;
    if (!Number.isSafeInteger(count + delta))
      throw new RangeError("count overflows");
    this.ctx.storage.transactionSync(() => {
      kv.put(`data:op:${id}`, args);
      kv.put(row, count + delta);
    });
    return "applied";
  }
  // Omits: seal(), open(), cleanup, and
  // checking that this shard owns the key.
  // IDs are globally unique. Clients send
  // the epoch that this shard opened with.
}

export class Reshard extends DurableObject {
  seal() {
    const { kv } = this.ctx.storage;
    if (!kv.get("id")) return "not_open";
    kv.put("sealed", true); // fix
    // was: const prefix = "data:count:";
    const prefix = "data:"; // fix
    const rows = [...kv.list({ prefix })];
    const from = this.ctx.id.toString();
    const epoch = Number(kv.get("epoch")) + 1;
    return { from, epoch, rows };
  }

  open({ from, epoch, rows }: Copy) {
    if (!Number.isSafeInteger(epoch))
      throw new TypeError("invalid epoch");
    if (typeof from !== "string" || !from)
      throw new TypeError("invalid source");
    const { kv } = this.ctx.storage;
    const id = [from, rows.length, rows[0]];
    if (kv.get("id") === `${id}`) return "ok";
    if (kv.get("id")) return "conflict";
    this.ctx.storage.transactionSync(() => {
      rows.forEach(([k, v]) => kv.put(k, v));
      kv.put("id", `${id}`);
      kv.put("epoch", epoch);
    });
    return "ok";
  }
  // Omits: paging, so the copy must fit one
  // RPC (32 MiB). Give it to only one shard.
}
