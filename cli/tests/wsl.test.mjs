import assert from "node:assert/strict";
import { test } from "node:test";

import { isBehindWslNat, wslAdvice } from "../serve/wsl.mjs";

const WSL_1 = "4.4.0-19041-Microsoft";
const WSL_2 = "6.6.87.2-microsoft-standard-WSL2";
const DISTRIBUTION = { WSL_DISTRO_NAME: "Ubuntu" };

test("only WSL 2 in NAT mode counts as behind NAT", () => {
  for (const [system, kernel, env, mode, expected] of [
    ["the default", WSL_2, DISTRIBUTION, "nat", true],
    ["sudo, which drops the variable", WSL_2, {}, "nat", true],
    ["a custom kernel", "6.9.0-custom", DISTRIBUTION, "nat", true],
    ["WSL 2 without wslinfo", "4.19.128-microsoft-standard", DISTRIBUTION, undefined, true],
    ["mirrored networking", WSL_2, DISTRIBUTION, "mirrored", false],
    ["bridged networking", WSL_2, DISTRIBUTION, "bridged", false],
    ["WSL 1", WSL_1, DISTRIBUTION, "wsl1", false],
    ["WSL 1 without wslinfo", WSL_1, DISTRIBUTION, undefined, false],
    ["a Docker container", WSL_2, {}, undefined, false],
  ]) {
    const readMode = () => mode;
    assert.equal(isBehindWslNat(kernel, env, readMode), expected, system);
  }
});

test("other systems start no wslinfo", () => {
  assert.equal(isBehindWslNat("6.8.0-generic", {}, assert.fail), false);
});

test("each firewall rule admits only local networks, and comes with the command that removes it", () => {
  const advice = wslAdvice("http://172.20.1.2:9000", 9000);
  assert.match(advice, /New-NetFirewallRule -Name Fencepost9000 .* -RemoteAddress LocalSubnet\n/);
  assert.match(advice, /New-NetFirewallHyperVRule -Name Fencepost9000 .* -RemoteAddresses 10\.0\.0\.0\/8,\S+\n/);
  assert.match(
    advice,
    /Remove-NetFirewallHyperVRule -Name Fencepost9000\n[^]*Remove-NetFirewallRule -Name Fencepost9000\n/,
  );
  assert.match(advice, /portproxy delete v4tov4 listenaddress=0\.0\.0\.0 listenport=9000$/);
});
