// A write-through cache with a 4-second grace period. An alarm clears expired grants but keeps the counter.
import { DurableObject } from "cloudflare:workers";

type Acquire = { holder: string; requestId: string; ttlMs: number };
type Renew = { holder: string; token: number; ttlMs: number };
type Release = { holder: string; token: number };

type State = { token: number; grant: { requestId: string; reservedUntil: number } | null };
const GRACE_MS = 4000;

export class LeaseAuthority extends DurableObject {
  #state: State = { token: 0, grant: null };

  constructor(ctx: DurableObjectState, env: Cloudflare.Env) {
    super(ctx, env);
    void ctx.blockConcurrencyWhile(async () => {
      this.#state = (await ctx.storage.get<State>("state")) ?? this.#state;
    });
  }

  async acquire({ requestId, ttlMs }: Acquire) {
    const { token, grant } = this.#state;
    if (grant && Date.now() < grant.reservedUntil) {
      return grant.requestId === requestId ? { outcome: "granted", token } : { outcome: "held" };
    }
    await this.#save({ token: token + 1, grant: { requestId, reservedUntil: Date.now() + ttlMs + GRACE_MS } });
    return { outcome: "granted", token: token + 1 };
  }

  async renew({ token, ttlMs }: Renew) {
    const { grant } = this.#state;
    if (!grant || token !== this.#state.token) return { outcome: "lost" };
    const reservedUntil = Math.max(grant.reservedUntil, Date.now() + ttlMs + GRACE_MS);
    await this.#save({ token, grant: { ...grant, reservedUntil } });
    return { outcome: "renewed", token };
  }

  async release({ token }: Release) {
    if (token !== this.#state.token) return { outcome: "lost" };
    await this.#save({ token, grant: null });
    return { outcome: "released" };
  }

  override async alarm() {
    const { token, grant } = this.#state;
    await this.#save({ token, grant: grant && Date.now() < grant.reservedUntil ? grant : null });
  }

  async #save(state: State) {
    this.#state = state;
    const { storage } = this.ctx;
    await Promise.all([
      storage.put("state", state),
      state.grant ? storage.setAlarm(state.grant.reservedUntil) : storage.deleteAlarm(),
    ]);
  }
}
