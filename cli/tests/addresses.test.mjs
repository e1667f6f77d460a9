import assert from "node:assert/strict";
import { test } from "node:test";

import { addresses } from "../serve/addresses.mjs";

const ipv4 = (address, more) => [
  { address, family: "IPv4", netmask: "255.255.255.0", mac: "02:00:00:00:00:01", internal: false, ...more },
];

test("the address of the venue's network comes first, wherever the system lists it", () => {
  const others = {
    lo: ipv4("127.0.0.1", { internal: true }),
    utun3: ipv4("10.8.0.2"),
    docker0: ipv4("172.17.0.1"),
    "vEthernet (WSL (Hyper-V firewall))": ipv4("172.20.0.1"),
    "Office network": ipv4("10.9.0.2", { netmask: "255.255.255.255" }),
    Ethernet: ipv4("169.254.3.4"),
  };
  for (const name of ["wlp3s0", "Wi-Fi", "WLAN", "en0", "eth0"]) {
    const found = addresses(8787, { ...others, [name]: ipv4("192.168.1.5") });
    assert.deepEqual([found[0], found.length], ["http://192.168.1.5:8787", 6], name);
  }
  assert.equal(addresses(80, { eth0: ipv4("10.0.0.2"), wlan0: ipv4("10.0.1.2") })[0], "http://10.0.1.2:80");
});
