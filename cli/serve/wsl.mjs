// By default, WSL 2 is a virtual machine behind NAT, so other devices cannot reach any of its addresses.
// https://learn.microsoft.com/en-us/windows/wsl/networking

import { spawnSync } from "node:child_process";
import { release } from "node:os";

/** Identifies WSL to the Hyper-V firewall. */
const WSL_CREATOR_ID = "{40E0AC32-46A5-438A-A0B2-2B479E8F2E90}";
/** The RFC 1918 ranges. Unlike the Windows firewall, the Hyper-V firewall documents no `LocalSubnet` keyword. */
const PRIVATE_NETWORKS = "10.0.0.0/8,172.16.0.0/12,192.168.0.0/16";

/** @returns {string | undefined} such as `nat`, `mirrored` or `wsl1` */
function networkingMode() {
  const { status, stdout } = spawnSync("wslinfo", ["--networking-mode"], { encoding: "utf8", timeout: 5000 });
  return status === 0 ? stdout.trim() : undefined;
}

/** Whether this process runs in WSL 2, in NAT mode. */
export function isBehindWslNat(kernel = release(), env = process.env, readMode = networkingMode) {
  const isDistribution = Boolean(env.WSL_DISTRO_NAME);
  const hasWsl2Kernel = kernel.includes("microsoft-standard");
  if (!isDistribution && !hasWsl2Kernel) return false;
  const mode = readMode();
  // An old WSL has no `wslinfo`. Neither does a Docker container, which shares the kernel but is no distribution.
  return mode ? mode === "nat" : isDistribution && hasWsl2Kernel;
}

/**
 * Explains how to let other devices through the NAT.
 *
 * @param {string} url this server's URL on the virtual network
 * @param {number} port
 */
export const wslAdvice = (url, port) => `
Other devices can't reach this server, because WSL 2 is in NAT mode. Use one of these two fixes.
Run their commands in PowerShell, as an administrator.

On Windows 11 22H2 or later, turn on mirrored networking:
  1. In %UserProfile%\\.wslconfig, add networkingMode=mirrored under [wsl2].
  2. Open the port, and stop WSL with everything that runs in it:
       New-NetFirewallHyperVRule -Name Fencepost${port} -DisplayName Fencepost -Direction Inbound -VMCreatorId '${WSL_CREATOR_ID}' -Protocol TCP -LocalPorts ${port} -RemoteAddresses ${PRIVATE_NETWORKS}
       wsl --shutdown
  3. Start this server again with --host --port ${port}
  4. After the workshop, close the port:
       Remove-NetFirewallHyperVRule -Name Fencepost${port}

On any version of Windows, forward the port:
  1. Add a port proxy, and open the port. Repeat the first command if WSL restarts, because its address can change.
       netsh interface portproxy add v4tov4 listenaddress=0.0.0.0 listenport=${port} connectaddress=${new URL(url).hostname} connectport=${port}
       New-NetFirewallRule -Name Fencepost${port} -DisplayName Fencepost -Direction Inbound -Action Allow -Protocol TCP -LocalPort ${port} -RemoteAddress LocalSubnet
  2. Run ipconfig, and find the IPv4 address of your Wi-Fi or Ethernet adapter.
  3. Start this server again with --host --port ${port} --public-url http://ADDRESS:${port}
  4. After the workshop, close the port:
       Remove-NetFirewallRule -Name Fencepost${port}
       netsh interface portproxy delete v4tov4 listenaddress=0.0.0.0 listenport=${port}`;
