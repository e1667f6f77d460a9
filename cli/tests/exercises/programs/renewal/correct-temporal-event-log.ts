// An append-only event log, read backward to the latest grant. Temporal computes the deadlines.
import { DurableObject } from "cloudflare:workers";

type Acquire = { holder: string; requestId: string; ttlMs: number };
type Renew = { holder: string; token: number; ttlMs: number };
type Release = { holder: string; token: number };

type LeaseEvent =
  | { kind: "granted"; token: number; requestId: string; until: string }
  | { kind: "renewed"; until: string }
  | { kind: "released" };

const deadline = (milliseconds: number) => Temporal.Now.instant().add({ milliseconds }).toString();
const hasPassed = (until: string) => Temporal.Instant.compare(Temporal.Now.instant(), Temporal.Instant.from(until)) > 0;

export class LeaseAuthority extends DurableObject {
  acquire({ requestId, ttlMs }: Acquire) {
    const state = this.#state();
    if (!state.released && !state.deadlines.every(hasPassed)) {
      return state.requestId === requestId ? { outcome: "granted", token: state.token } : { outcome: "held" };
    }
    const token = state.token + 1;
    this.#append({ kind: "granted", token, requestId, until: deadline(ttlMs) });
    return { outcome: "granted", token };
  }

  renew({ token, ttlMs }: Renew) {
    if (!this.#isCurrent(token)) return { outcome: "lost" };
    this.#append({ kind: "renewed", until: deadline(ttlMs) });
    return { outcome: "renewed", token };
  }

  release({ token }: Release) {
    if (!this.#isCurrent(token)) return { outcome: "lost" };
    this.#append({ kind: "released" });
    return { outcome: "released" };
  }

  #isCurrent(token: number) {
    const state = this.#state();
    return state.token === token && !state.released;
  }

  #state() {
    const deadlines: string[] = [];
    let released = false;
    for (const event of this.#newestFirst()) {
      if (event.kind === "released") released = true;
      else deadlines.push(event.until);
      if (event.kind === "granted") return { token: event.token, requestId: event.requestId, released, deadlines };
    }
    return { token: 0, requestId: null, released: true, deadlines };
  }

  *#newestFirst(): Generator<LeaseEvent> {
    const { kv } = this.ctx.storage;
    for (let index = kv.get<number>("length") ?? 0; index > 0; index--) yield kv.get<LeaseEvent>(`event:${index}`)!;
  }

  #append(event: LeaseEvent) {
    const { kv } = this.ctx.storage;
    const length = (kv.get<number>("length") ?? 0) + 1;
    kv.put(`event:${length}`, event);
    kv.put("length", length);
  }
}
