import { expect, test } from "vitest";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { planOverlay } from "../overlay/plan-overlay.ts";
import { HostPlane } from "./host-plane-driver.ts";

const { signal } = new AbortController();
const networks = ["front", "broken", "back"].map((id, at) => ({
  id,
  networkId: id,
  name: id,
  vni: 4097 + at,
  subnets: [{ subnet: `10.0.${at}.0/24`, gateway: `10.0.${at}.2` }],
  options: {},
}));
const topology = { networks, peers: [], members: [], services: [] };
const underlay = { networkHost: "here", address: "192.0.2.1", mtu: 1500, ipv6: true };

test("an overlay that fails is left out alone, and the next passes leave the others as they are", async () => {
  let isBroken = true;
  let added = [];
  const commands = {
    ip: async (lines) => {
      const devices = lines.flatMap((line) => /^link add (skx\w+)/.exec(line)?.[1] ?? []);
      if (isBroken && devices.includes("skxbroken")) throw new Error("refused");
      added.push(...devices);
    },
    bridge: async () => {},
    nft: async () => {},
    list: async () => [],
    listIfAny: async () => [],
    must: async () => "",
    run: async () => ({ code: 0, stdout: "", stderr: "" }),
  };
  const plane = new HostPlane({
    commands,
    networkHost: "here",
    tunnels: { commands, host: "/proc/1/ns/net" },
    portsOf: async () => [],
    logger: silentLogger,
    edgeUser: async () => undefined,
  });
  const pass = async () => {
    added = [];
    const plans = networks.map((one) => planOverlay(one, topology, underlay));
    const { overlays } = await plane.apply(plans, topology, signal);
    return { added, failed: overlays.map(({ id }) => id) };
  };
  expect(await pass()).toEqual({ added: ["skxfront", "skxback"], failed: ["broken"] });
  expect(await pass()).toEqual({ added: [], failed: ["broken"] });
  isBroken = false;
  expect(await pass()).toEqual({ added: ["skxbroken"], failed: [] });
});
