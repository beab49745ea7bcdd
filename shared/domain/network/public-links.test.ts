import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  mayJoinAnyWith,
  plainNetworksAmong,
  whyJoinIsRefused,
  withEncryptionFor,
} from "./public-links.ts";
import { checkTrustedLinks } from "./trusted-links.ts";

const [A, B, C] = ["203.0.113.1", "203.0.113.2", "2001:db8::3"];
const [LAN, VPN] = ["10.0.9.1", "100.64.0.2"];
const ON = { NetworkDefaults: { Encrypted: true } };
const ENCRYPTED = { spec: ON, plainNetworks: [] };
const NO_WIREGUARD = { overlays: { kind: "plain", why: "wg is not installed" } };
const trusting = (value) => ({ Labels: { "skep.trusted-links": value } });
const machine = (address, more = {}) => ({
  address,
  overlays: { kind: "encrypted" },
  isBesideSwarm: false,
  ...more,
});

describe("a new cluster", () => {
  test.for([A, C])("on %s encrypts its networks", (address) => {
    expect(withEncryptionFor(machine(address), { Labels: {} })).toEqual({ Labels: {}, ...ON });
  });

  test.each([
    ["on a private address", machine(LAN), {}],
    ["in a VPN", machine(VPN), {}],
    ["without WireGuard", machine(A, NO_WIREGUARD), {}],
    ["without overlays", machine(A, { overlays: { kind: "none" } }), {}],
    ["beside a Docker Swarm", machine(A, { isBesideSwarm: true }), {}],
    ["on a trusted address", machine(A), trusting("203.0.113.0/24")],
    ["that asks for none", machine(A), { NetworkDefaults: { Encrypted: false } }],
  ])("%s gets no encryption", (_name, founder, spec) => {
    expect(withEncryptionFor(founder, spec)).toBe(spec);
  });
});

describe("a join", () => {
  const refusalOf = (newcomer, addresses, more = {}) => {
    const cluster = { spec: {}, plainNetworks: ["ingress"], formerAddresses: [], ...more };
    return whyJoinIsRefused(newcomer, { ...cluster, addresses })?.toString();
  };

  test.each([
    ["A: among private addresses", machine(VPN, NO_WIREGUARD), [LAN], {}],
    ["A: of a machine without overlays", machine(B, { overlays: { kind: "none" } }), [A], {}],
    ["A: of the first node with overlays", machine(B), [], {}],
    ["A: of a second node on one machine", machine(A), [A], {}],
    ["A: over trusted links", machine(B), [A], { spec: trusting(`${A}, ${B}/32`) }],
    ["A: where all links are trusted", machine(C), [A], { spec: trusting("all") }],
    ["B: into an encrypted cluster", machine(B), [A], ENCRYPTED],
    ["C: in a migration", machine(B, { isBesideSwarm: true }), [A], {}],
    ["D: of a node that has left", machine(B), [A], { formerAddresses: [B] }],
    ["D: of a machine that was installed again", machine(B), [A, B], {}],
    ["F: of a third public node", machine(C), [A, B], {}],
    ["F: of a second node behind a NAT", machine(VPN), [A, LAN], {}],
  ])("%s is allowed", (_name, newcomer, addresses, more) => {
    expect(refusalOf(newcomer, addresses, more)).toBeUndefined();
  });

  test.each([
    ["of a second public node", machine(B), [A], {}],
    ["of a public node to private ones", machine(C), [LAN, VPN], {}],
    ["of a node behind a NAT to a public one", machine(LAN), [A], {}],
    ["of a second public node beside private ones", machine(B), [A, LAN], {}],
    ["after a restore on another address", machine(C), [B], { formerAddresses: [A] }],
    ["while only new networks are encrypted", machine(B), [A], { spec: ON }],
    ["while new networks are not encrypted", machine(B), [A], { plainNetworks: [] }],
    ["where the label is invalid", machine(B), [A], { spec: trusting("yes") }],
  ])("E: %s is refused, and names the fix", (_name, newcomer, addresses, more) => {
    expect(refusalOf(newcomer, addresses, more)).toMatch(
      /`skep settings set network-encryption on`.*`skep settings set trusted-links /,
    );
  });

  test("from outside the trusted range is refused, with a command that keeps the range", () => {
    expect(refusalOf(machine(C), [A, B], { spec: trusting("203.0.113.0/24") })).toContain(
      `trusted-links 203.0.113.0/24,${C}\``,
    );
  });

  test("B: without WireGuard into an encrypted cluster is refused, and says what is missing", () => {
    expect(refusalOf(machine(B, NO_WIREGUARD), [A], ENCRYPTED)).toMatch(
      /wg is not installed.*wireguard-tools/,
    );
  });
});

test("a network that says encrypted=false is plain on purpose", () => {
  const networks = [
    { Name: "plain", Driver: "overlay" },
    { Name: "chosen", Driver: "overlay", Options: { encrypted: "false" } },
    { Name: "tunnelled", Driver: "overlay", Options: { encrypted: "" } },
    { Name: "host", Driver: "host" },
  ];
  expect(plainNetworksAmong(networks)).toEqual(["plain"]);
});

test.for(["", "yes", "203.0.113.0/33", `${A},`])("%j is refused as trusted links", (value) => {
  expect(() => checkTrustedLinks(trusting(value))).toThrow(
    /^Labels.skep.trusted-links: .*expected/,
  );
  expect(() => checkTrustedLinks(trusting(value), trusting(value))).not.toThrow();
});

test("a machine that may join by a look at some nodes is not refused by a look at all", async () => {
  const address = fc.constantFrom("10.0.0.1", "10.0.0.2", "203.0.113.1", "203.0.113.2");
  const addresses = fc.array(address, { maxLength: 3 });
  const overlays = fc.constantFrom({ kind: "none" }, { kind: "encrypted" }, { kind: "plain" });
  const newcomer = fc.record({ address, overlays, isBesideSwarm: fc.boolean() });
  const spec = fc.record({
    NetworkDefaults: fc.record({ Encrypted: fc.boolean() }),
    Labels: fc.record({ "skep.trusted-links": fc.constantFrom("none", "203.0.113.1") }),
  });
  const plainNetworks = fc.subarray(["ingress"]);
  const some = fc.record({ spec, plainNetworks, addresses, formerAddresses: addresses });
  await fc.assert(
    fc.property(newcomer, some, addresses, (machine, links, others) => {
      fc.pre(mayJoinAnyWith(machine, links));
      const all = { ...links, addresses: [...links.addresses, ...others] };
      expect(whyJoinIsRefused(machine, all)).toBeUndefined();
    }),
    { numRuns: 1_000 },
  );
});
