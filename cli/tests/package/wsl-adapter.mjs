// Preloaded into the CLI with `node --import`. Reports one network adapter, like WSL's.

import { syncBuiltinESMExports } from "node:module";
import os from "node:os";

const adapter = { address: "172.20.1.2", family: "IPv4", netmask: "255.255.240.0", mac: "00:15:5d:00:00:01" };
os.networkInterfaces = () => ({ eth0: [{ ...adapter, internal: false }] });
syncBuiltinESMExports();
