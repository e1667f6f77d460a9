// Evicts a lab and its objects, as the runtime does after ten idle seconds.

/** The Durable Object class of each kind of object. */
export const CLASSES = {
  acceptor: "Acceptor",
  account: "Account",
  apiserver: "ApiServer",
  cache: "KeyValueCache",
  database: "Database",
  lease: "LeaseAuthority",
  provider: "Provider",
  resource: "FencedResource",
  server: "LockServer",
  shard: "ShardCoordinator",
  transaction: "TxnCoordinator",
};

/** Evicts one Durable Object, unless it is already out of memory. */
export async function evict(server, className, name) {
  try {
    await server.sleep(className, name);
  } catch (error) {
    if (!/not currently running/.test(error.message)) throw error;
  }
}

/** Evicts every object of a lab, and then the lab. */
export async function evictAll(lab) {
  for (const { kind, name } of (await lab.inspect()).objects) {
    await evict(lab.server, CLASSES[kind], `${lab.id}/${kind}/${name}`);
  }
  await evict(lab.server, "Lab", lab.id);
}
