// The types of the snippets. Readers don't see this file, so it must contain no behavior.

export type Write = { id: string; lease: string; token: number; key: string; value: string; operation: string };
export type Renewal = { holder: string; token: number; ttlMs: number };
export type Grant = { holder: string; token: number; until: number };
export type Stored = { token: number; value: string | null };
export type Op = { id: string; epoch: number; key: string; delta: number };
export type Copy = { from: string; epoch: number; rows: [string, unknown][] };
export type Decision = "commit" | "abort";
export type Leg = { account: string; delta: number };
export type Txn = { id: string; legs: Leg[]; args: string };
export type Pay = { job: string; due: string; from: string; to: string; cents: number };

type Namespace<Stub> = { getByName(name: string): Stub };

export type Env = {
  AUDIT: { record(id: string, entry: unknown): Promise<void> };
  BUCKET: R2Bucket;
  ACCOUNT: Namespace<{
    prepare(id: string, delta: number): Promise<string>;
    commit(id: string): Promise<string>;
    abort(id: string): Promise<string>;
  }>;
  COORDINATOR: Namespace<{ run(id: string, legs: Leg[]): Promise<string> }>;
};
