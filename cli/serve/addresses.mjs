// The URLs at which other devices can reach this computer.

import { networkInterfaces } from "node:os";

/** Tunnels, and the switches of virtual machines and containers. Phones are on none of these networks. */
const VIRTUAL =
  /^(u?tun|tap|wg|ppp|ipsec|zt|br-|bridge|veth|virbr|vmnet|vboxnet|lx[cd]br|cni)|vpn|virtual|vmware|docker|podman|tailscale|wireguard|zerotier|wsl/i;
const WIRELESS = /^wl|wi-?fi|wireless/i;

/**
 * Lower is better: Wi-Fi, then other physical interfaces, then virtual ones, then those without a DHCP lease.
 *
 * @param {string} name
 * @param {import("node:os").NetworkInterfaceInfo} info
 * @returns {number}
 */
function rank(name, { address, netmask, mac }) {
  if (address.startsWith("169.254.")) return 3;
  // A tunnel can have any name, but it has no hardware address or no neighbors.
  if (VIRTUAL.test(name) || mac === "00:00:00:00:00:00" || netmask === "255.255.255.255") return 2;
  return WIRELESS.test(name) ? 0 : 1;
}

/**
 * Returns the current URLs, with the one that phones are most likely to reach first.
 *
 * @param {number} port
 * @param {ReturnType<typeof networkInterfaces>} [interfaces]
 * @returns {string[]}
 */
export function addresses(port, interfaces = networkInterfaces()) {
  return Object.entries(interfaces)
    .flatMap(([name, infos = []]) => infos.map((info) => ({ info, order: rank(name, info) })))
    .filter(({ info }) => info.family === "IPv4" && !info.internal)
    .sort((a, b) => a.order - b.order)
    .map(({ info }) => `http://${info.address}:${port}`);
}
