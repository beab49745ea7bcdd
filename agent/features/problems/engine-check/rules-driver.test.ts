import { mkdirSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { tempFolder } from "../../../../test/lib/temp-folder.ts";
import { findLostRules } from "./rules-driver.ts";

const FORWARD = "-A FORWARD -j DOCKER-USER\n-A FORWARD -j DOCKER-FORWARD\n";
const NAT = "-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER\n";
const masquerade = (is: boolean) => ({
  "/networks/bridge": { Options: { "com.docker.network.bridge.enable_ip_masquerade": `${is}` } },
});
const NFTABLES = { "/info": { FirewallBackend: { Driver: "nftables" } } };
const podman = (Internal: boolean, driver = "nftables") => ({
  driver,
  "/containers/json": [{ NetworkSettings: { Networks: { podman: {} } } }],
  "/networks": [{ Name: "bridge", Driver: "bridge", Internal }],
});
const LEGACY = { stderr: "# Warning: iptables-legacy tables present" };

test.each([
  ["Docker's rules", {}, { iptables: { stdout: FORWARD + NAT } }, undefined],
  ["a flushed rule set", {}, {}, "restart"],
  ["a flushed filter table", {}, { iptables: { stdout: NAT } }, "restart"],
  ["a flushed nat table", {}, { iptables: { stdout: FORWARD } }, "restart"],
  ["the same with live-restore", { "/info": { LiveRestoreEnabled: true } }, {}, "live-restart"],
  ["an engine without iptables", masquerade(false), {}, undefined],
  ["an engine without a default bridge", { "/networks/bridge": undefined }, {}, undefined],
  ["a skepd without iptables", {}, { iptables: { code: 127 } }, undefined],
  ["iptables that fails", {}, { iptables: { code: 4 } }, undefined],
  [
    "rules in legacy iptables",
    {},
    { iptables: LEGACY, "iptables-legacy": { stdout: FORWARD + NAT } },
    undefined,
  ],
  ["Docker's nftables", NFTABLES, { nft: { stdout: "table ip docker-bridges\n" } }, undefined],
  ["its flushed nftables", NFTABLES, { iptables: { code: 127 } }, "restart"],
  ["Podman's rules", podman(false), { nft: { stdout: "table inet netavark\n" } }, undefined],
  ["its flushed rules", podman(false), { iptables: { code: 127 } }, "reload"],
  ["its flushed iptables", podman(false, "iptables"), {}, "reload"],
  ["Podman without a firewall driver", podman(false, "none"), {}, undefined],
  ["Podman that has named no driver", podman(false, ""), {}, undefined],
  ["Podman with only an internal network", podman(true), {}, undefined],
])("%s", async (_name, given, printed, repair) => {
  const answers = { "/info": {}, ...masquerade(true), ...given };
  const engine = {
    isPodman: async () => "driver" in given,
    call: async (_method, path) => answers[path],
  };
  const commands = {
    run: async (program) => ({ code: 0, stdout: "", stderr: "", ...printed[program] }),
  };
  const root = tempFolder();
  const folder = `${root}/run/containers/networks/firewall`;
  mkdirSync(folder, { recursive: true });
  if (given.driver) writeFileSync(`${folder}/firewall-driver`, given.driver);
  expect((await findLostRules(engine, commands, root, new AbortController().signal))?.repair).toBe(
    repair,
  );
});
