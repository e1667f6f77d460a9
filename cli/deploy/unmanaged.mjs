// The settings of a deployed Worker that `deploy` has no flag for. An upload would reset each of them.

/** @typedef {import("./account.mjs").Worker} Worker */

/** Wrangler keeps secrets, and `vars` carries the variables. */
const KEPT_ELSEWHERE = ["plain_text", "json", "secret_text", "secret_key"];

/**
 * Drops the nulls that the API returns for unset fields, because Wrangler rejects them.
 *
 * @template T
 * @param {T} value
 * @returns {T}
 */
export const withoutNulls = (value) => JSON.parse(JSON.stringify(value), (_, field) => field ?? undefined);

/**
 * Returns the part of a Wrangler configuration that keeps these settings.
 *
 * @param {Worker | undefined} worker
 * @param {string[]} managedBindings the names of the bindings that the upload defines or removes
 */
export function keepUnmanaged(worker, managedBindings) {
  if (!worker) return {};
  const { logpush, tail_consumers, limits, placement, cache_options } = worker.settings ?? {};
  // The other fields of `placement` are its settings. These two are read-only.
  const { status: _status, last_analyzed_at: _analyzedAt, ...placementSettings } = placement ?? {};
  // Wrangler passes `unsafe` to the API as it is, so these need no translation.
  const metadata = Object.entries({ limits, placement: placementSettings, cache_options }).filter(
    ([, value]) => Object.keys(value ?? {}).length > 0,
  );
  const bindings = worker.bindings
    .filter(({ name, type }) => !KEPT_ELSEWHERE.includes(type) && !managedBindings.includes(name))
    .map(({ name }) => ({ name, type: "inherit" }));
  return withoutNulls({
    logpush,
    tail_consumers,
    ...(metadata.length + bindings.length > 0 && { unsafe: { bindings, metadata: Object.fromEntries(metadata) } }),
  });
}

/**
 * @param {{ unsafe?: { bindings: { name: string }[] } }} config from `keepUnmanaged`
 * @param {string} name
 */
export function withoutBinding({ unsafe, ...rest }, name) {
  if (!unsafe) return rest;
  return { ...rest, unsafe: { ...unsafe, bindings: unsafe.bindings.filter((binding) => binding.name !== name) } };
}

/**
 * Names what receives request URLs even if logs and traces are off.
 *
 * @param {{ logpush?: boolean, tail_consumers?: { service: string }[] }} config from `keepUnmanaged`
 */
export function logExports({ logpush, tail_consumers: tails = [] }) {
  return [...(logpush ? ["Logpush"] : []), ...tails.map(({ service }) => `Tail Worker ${service}`)];
}
