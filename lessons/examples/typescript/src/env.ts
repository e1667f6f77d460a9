import type { Account } from "./account";
import type { TransactionCoordinator } from "./coordinator";
import type { LeaseAuthority } from "./lease";
import type { FencedResource } from "./resource";
import type { Shard } from "./shard";

/** The bindings in wrangler.toml, plus the `API_TOKEN` secret. */
export interface Env {
  SHARD: DurableObjectNamespace<Shard>;
  LEASE: DurableObjectNamespace<LeaseAuthority>;
  RESOURCE: DurableObjectNamespace<FencedResource>;
  ACCOUNT: DurableObjectNamespace<Account>;
  COORDINATOR: DurableObjectNamespace<TransactionCoordinator>;
  API_TOKEN?: string;
  RETENTION_MS?: string;
}
