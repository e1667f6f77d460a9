// The Workers, databases and custom domains in a Cloudflare account.

import { NPX } from "../shell.mjs";
import { ApiError } from "./api.mjs";

/**
 * @typedef {{ name: string, type: string } & Record<string, any>} Binding
 * @typedef {{ id: string, hostname: string, service: string }} Domain
 * @typedef {{ uuid: string, name: string }} Database
 * @typedef {{ enabled?: boolean }} Toggle
 * @typedef {Toggle & { logs?: Toggle, traces?: Toggle }} Observability the fields that `--no-logs` sets
 *
 * @typedef {object} Worker
 * @property {Binding[]} bindings
 * @property {Domain[]} domains
 * @property {boolean} hasWorkersDev
 * @property {Record<string, any>} [settings] its other settings, as the API returns them
 * @property {boolean} [wasEditedElsewhere] whether its last change came from the dashboard or the API
 * @property {boolean} [isEmpty] whether it has no version, and so no code or bindings that show what it is for
 */

export const NO_SUCH_WORKER = 10007;
export const NO_VERSIONS = 10222;
const NO_SUCH_SUBDOMAIN = 10007;
const UNAUTHORIZED = 10000;

/** @type {Worker} */
export const EMPTY_WORKER = { bindings: [], domains: [], hasWorkersDev: false, isEmpty: true };

/**
 * @param {Worker | undefined} worker
 * @param {string} name
 */
export const bindingOf = (worker, name) => worker?.bindings.find((binding) => binding.name === name);

/** @param {Worker | undefined} worker */
export const isFencepost = (worker) =>
  bindingOf(worker, "LABS")?.class_name === "Lab" && bindingOf(worker, "LEASES")?.class_name === "LeaseAuthority";

/**
 * @param {Worker | undefined} worker
 * @param {Database[]} databases
 */
export function databaseOf(worker, databases) {
  const binding = bindingOf(worker, "TABLES");
  // `id` is the deprecated name.
  return databases.find(({ uuid }) => uuid === (binding?.database_id ?? binding?.id));
}

/**
 * Returns the deployment or empty Worker with this name, if any. Throws if the name belongs to an unrelated Worker.
 *
 * @param {Pick<Account, "worker">} account
 * @param {string} name
 */
export async function findDeployment(account, name) {
  const worker = await account.worker(name);
  if (!worker || worker.isEmpty || isFencepost(worker)) return worker;
  throw new Error(
    `The Worker "${name}" in your account is not a Fencepost deployment. Choose another name with --name.\n` +
      `If a failed Deploy to Cloudflare button left it as a "Hello world" Worker, delete it: ${NPX} wrangler delete --name ${name}`,
  );
}

/** @param {string} name a database that no deployment of this name uses */
export const leftoverDatabaseAdvice = (name) =>
  `If a failed deploy or Deploy to Cloudflare button left the database "${name}" behind, delete it: ${NPX} wrangler d1 delete ${name}`;

export class Account {
  #api;
  #path;

  /**
   * @param {import("./api.mjs").Api} api
   * @param {string} id
   */
  constructor(api, id) {
    this.id = id;
    this.#api = api;
    this.#path = `/accounts/${id}`;
  }

  /**
   * @param {string} name
   * @returns {Promise<Worker | undefined>}
   */
  async worker(name) {
    const script = `${this.#path}/workers/scripts/${name}`;
    let settings;
    try {
      settings = await this.#api.call("GET", `${script}/settings`);
    } catch (error) {
      if (error instanceof ApiError && error.code === NO_SUCH_WORKER) return undefined;
      if (error instanceof ApiError && error.code === NO_VERSIONS) return EMPTY_WORKER;
      throw error;
    }
    const [scriptSettings, subdomain, service, domains] = await Promise.all([
      this.#api.call("GET", `${script}/script-settings`),
      this.#api.call("GET", `${script}/subdomain`),
      this.#api.call("GET", `${this.#path}/workers/services/${name}`),
      this.#domains("service", name),
    ]);
    return {
      bindings: settings.bindings ?? [],
      domains,
      hasWorkersDev: subdomain.enabled,
      settings: { ...settings, ...scriptSettings },
      wasEditedElsewhere: ["dash", "api"].includes(service.default_environment?.script?.last_deployed_from),
    };
  }

  /**
   * Returns a Worker's workers.dev hostname, if the account's subdomain is known.
   *
   * @param {string} name
   */
  async workersDevHost(name) {
    const subdomain = await this.subdomain();
    return subdomain ? `${name}.${subdomain}.workers.dev` : undefined;
  }

  /** @returns {Promise<string | null | undefined>} null if there is none, or undefined if the token may not read it */
  async subdomain() {
    try {
      return (await this.#api.call("GET", `${this.#path}/workers/subdomain`))?.subdomain;
    } catch (error) {
      if (error instanceof ApiError && error.code === NO_SUCH_SUBDOMAIN) return null;
      if (error instanceof ApiError && error.code === UNAUTHORIZED) return undefined;
      throw error;
    }
  }

  /** @param {string} subdomain */
  async registerSubdomain(subdomain) {
    await this.#api.call("PUT", `${this.#path}/workers/subdomain`, { subdomain });
  }

  /** All Fencepost deployments, by name. */
  async deployments() {
    /** @type {Map<string, Worker>} */
    const found = new Map();
    for (const namespace of await this.#api.list(`${this.#path}/workers/durable_objects/namespaces`)) {
      const worker = namespace.class === "Lab" ? await this.worker(namespace.script) : undefined;
      if (worker && isFencepost(worker)) found.set(namespace.script, worker);
    }
    return found;
  }

  /** @returns {Promise<Database[]>} */
  databases() {
    return this.#api.list(`${this.#path}/d1/database`);
  }

  /** @param {Database} database */
  async deleteDatabase({ uuid }) {
    await this.#api.call("DELETE", `${this.#path}/d1/database/${uuid}`);
  }

  /** @param {string} name */
  async deleteWorker(name) {
    await this.#api.call("DELETE", `${this.#path}/workers/services/${name}?force=false`);
  }

  /** @param {string} name */
  async deleteAccessCode(name) {
    await this.#api.call("DELETE", `${this.#path}/workers/scripts/${name}/secrets/ACCESS_CODE`);
  }

  /**
   * Returns the ID of the zone for a new custom domain. Throws if there is none, or if a Worker has the domain.
   *
   * @param {string} hostname
   * @returns {Promise<string>}
   */
  async zoneFor(hostname) {
    const [taken] = await this.#domains("hostname", hostname);
    if (taken) throw new Error(`${hostname} belongs to the Worker "${taken.service}". Choose another --domain.`);
    for (const labels = hostname.split("."); labels.length > 1; labels.shift()) {
      const [zone] = await this.#api.call("GET", `/zones?name=${labels.join(".")}&account.id=${this.id}`);
      if (zone) return zone.id;
    }
    throw new Error(
      `Found no zone for ${hostname}. Add the domain to your Cloudflare account, and give your token access to it.`,
    );
  }

  /**
   * Wrangler can attach domains too, but outside a terminal it overrides conflicts without asking.
   *
   * @param {string} service the Worker's name
   * @param {string} hostname
   */
  async attachDomain(service, hostname) {
    const domain = { service, hostname, zone_id: await this.zoneFor(hostname), environment: "production" };
    await this.#api.call("PUT", `${this.#path}/workers/domains`, domain);
  }

  /** @param {Domain} domain */
  async detachDomain({ id }) {
    await this.#api.call("DELETE", `${this.#path}/workers/domains/${id}`);
  }

  /**
   * @param {"service" | "hostname"} field
   * @param {string} value
   */
  async #domains(field, value) {
    /** @type {Domain[]} */
    const domains = await this.#api.call("GET", `${this.#path}/workers/domains?${field}=${value}`);
    // These domains may be detached, so don't assume that the API's filter is an exact match.
    return domains.filter((domain) => domain[field] === value);
  }
}
