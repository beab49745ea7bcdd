import { expect, test } from "vitest";
import type { Finding } from "../../../shared/domain/api/node-reports.ts";
import type { EncryptionFacts } from "./encryption.ts";
import { type DoctorFacts, findingsOf, type KernelFacts } from "./findings.ts";
import { droppingChains } from "./firewall.ts";

const isSick = (findings: readonly Finding[]): boolean =>
  findings.some(({ level }) => level === "problem");
const KERNEL: KernelFacts = {
  vxlan: "",
  nft: "",
  nftBridge: "",
  ipForward: true,
  bridgeFilter: true,
  underlay: { device: "eth0", mtu: 1500 },
  networks: [
    {
      name: "front",
      bridge: "skbfront",
      hasBridge: true,
      vxlan: "skxfront",
      hasVxlan: true,
      mtu: 1450,
      rpFilter: 2,
      encrypted: false,
    },
  ],
  dropping: [],
  blocking: [],
};
const [FRONT] = KERNEL.networks;
const probe = (bytes: number, ms?: number) => ({
  network: "front",
  address: "10.0.1.9",
  bytes,
  ms,
});
const ASKED = { network: "front", name: "web", unanswered: [], reachesPeer: true };
const WELL: DoctorFacts = {
  runtime: "docker",
  lacking: "",
  failing: "",
  failed: [],
  leftOut: [],
  nodeAddr: "192.0.2.1",
  dataPathPort: 4789,
  kernel: KERNEL,
  managers: [{ addr: "192.0.2.2:2377", reason: "" }],
  peers: [{ name: "n2", addr: "192.0.2.2", probes: [probe(12, 1), probe(1422, 2)] }],
  asked: [ASKED],
  closedPorts: [],
  encryption: undefined,
};

test("finds no problem on a healthy node", () => {
  const findings = findingsOf(WELL);
  expect(isSick(findings)).toBe(false);
  expect(findings.map(({ level }) => level)).toEqual(["ok", "ok", "ok", "ok", "ok"]);
});

test.each([
  ["with", ""],
  ["without", "nft is missing"],
])("includes the capabilities' findings on a node %s networks", (_name, lacking) => {
  const finding = { level: "problem", subject: "names", message: "it does not run" } as const;
  expect(findingsOf({ ...WELL, lacking }, [finding])).toContain(finding);
});

const withKernel = (more: Partial<KernelFacts>): DoctorFacts => ({
  ...WELL,
  kernel: { ...KERNEL, ...more },
});

test("asks for no kernel settings before the node's first network", () => {
  const findings = findingsOf(withKernel({ networks: [], ipForward: false, bridgeFilter: false }));
  expect(findings.filter(({ level }) => level !== "ok")).toEqual([]);
});

const SECRET: EncryptionFacts = {
  ...{ lacking: "", failing: "", kind: "wireguard-go", device: "skw1a", namespace: "" },
  ports: [7946, 7947],
  networks: ["front"],
  peers: [{ name: "n2", addr: "192.0.2.2", port: 7946, hasKey: true, agoS: 25 }],
};
const [PEER] = SECRET.peers;
const encrypted = (more: Partial<EncryptionFacts>): DoctorFacts => ({
  ...WELL,
  encryption: { ...SECRET, ...more },
});
const withPeer = (more: object): DoctorFacts =>
  encrypted({ peers: PEER === undefined ? [] : [{ ...PEER, ...more }] });
const withNetwork = (more: object): DoctorFacts =>
  withKernel({ networks: FRONT === undefined ? [] : [{ ...FRONT, ...more }] });

test.each<[string, DoctorFacts, string]>([
  ["no networks", { ...WELL, lacking: "nft is not installed" }, "nft is not installed"],
  ["no forwarding", withKernel({ ipForward: false }), "ip_forward is 0"],
  ["no VXLAN", withKernel({ vxlan: "Operation not supported" }), "no VXLAN devices"],
  ["no nftables", withKernel({ nft: "not found" }), "nftables does not work"],
  ["none for bridges", withKernel({ nftBridge: "not supported" }), "no tables for bridges"],
  ["no bridge", withNetwork({ hasBridge: false }), "its bridge skbfront is missing"],
  ["no device", withNetwork({ hasVxlan: false }), "its device skxfront is missing"],
  ["MTU too large over IPv6", { ...WELL, nodeAddr: "2001:db8::1" }, "do not fit the 1500"],
  ["strict filter", withNetwork({ rpFilter: 1 }), "rp_filter of skbfront is strict"],
  ["MTU too large, encrypted", withNetwork({ mtu: 65_535, encrypted: true }), "above 65370"],
  [
    "no WireGuard",
    encrypted({ lacking: "wireguard-go is not installed" }),
    "encrypted networks are unavailable: wireguard-go is not installed",
  ],
  ["a tunnel that fails", encrypted({ failing: "wg: in use" }), "nothing is sent to other nodes"],
  ["a peer without a key", withPeer({ hasKey: false }), "192.0.2.2 has no WireGuard"],
  ["never a handshake", withPeer({ agoS: undefined }), "no handshake yet: 7946/udp of 192.0.2.2"],
  ["an old handshake", withPeer({ agoS: 181 }), "the last handshake was 181 s ago"],
  [
    "peer silent, encrypted",
    { ...encrypted({}), peers: [{ name: "n2", addr: "192.0.2.2", probes: [probe(12)] }] },
    "no answer through WireGuard: 7946 or 7947/udp",
  ],
  [
    "manager away",
    { ...WELL, managers: [{ addr: "192.0.2.2:2377", reason: "refused" }] },
    "does not answer (refused)",
  ],
  [
    "peer silent",
    { ...WELL, peers: [{ name: "n2", addr: "192.0.2.2", probes: [probe(12), probe(1422)] }] },
    "4789/udp",
  ],
  [
    "large packets lost",
    { ...WELL, peers: [{ name: "n2", addr: "192.0.2.2", probes: [probe(12, 1), probe(1422)] }] },
    "those of 1422 bytes do not",
  ],
  [
    "a container gets no answer",
    { ...WELL, asked: [{ ...ASKED, unanswered: ["udp", "tcp"] }] },
    "network front: a container here does not resolve web over UDP or TCP",
  ],
  [
    "a container is cut off from a node that the host reaches",
    { ...WELL, asked: [{ ...ASKED, reachesPeer: false }] },
    "drops forwarded packets",
  ],
  [
    "a failing pass",
    { ...WELL, failing: "ip: no" },
    "the managers' network state is not applied: ip: no",
  ],
  [
    "a network that is not in force",
    { ...WELL, failed: [{ row: "network clash", why: "its subnet has the router" }] },
    "its subnet has the router",
  ],
  [
    "a port taken",
    { ...WELL, closedPorts: [{ port: "80/tcp", reason: "EADDRINUSE" }] },
    "80/tcp is not open here",
  ],
])("reports a problem: %s", (_name, facts, expected) => {
  const problems = findingsOf(facts).filter(({ level }) => level === "problem");
  expect(problems.map(({ message }) => message).join("\n")).toContain(expected);
});

test("a peer's invalid address is a warning, not a problem", () => {
  const why = "its address 10.0.0.7 is in subnet 10.0.0.0/24 of network ingress";
  const findings = findingsOf({ ...WELL, leftOut: [{ row: "node n9", why }] });
  expect(isSick(findings)).toBe(false);
  const warned = findings.filter(({ level }) => level === "warning");
  expect(warned).toEqual([
    { level: "warning", subject: "node n9", message: `skipped on this node: ${why}` },
  ]);
});

test("reports encrypted sessions, and warns early when encryption cannot work", () => {
  const told = (facts: DoctorFacts): string =>
    findingsOf(facts)
      .filter(({ subject }) => subject === "encryption")
      .map(({ level, message }) => `${level}: ${message}`)
      .join();
  expect(told(encrypted({}))).toBe(
    "ok: front: 1 peers have a session (wireguard-go, 7946 and 7947/udp)",
  );
  expect(told(encrypted({ networks: [] }))).toBe("");
  expect(told(encrypted({ networks: [], lacking: "no wg" }))).toContain(
    "warning: encrypted networks are unavailable",
  );
});

test("names a dropping firewall chain when a peer is silent", () => {
  const facts: DoctorFacts = {
    ...withKernel({ dropping: ["chain inet filter input (policy drop)"] }),
    peers: [{ name: "n2", addr: "192.0.2.2", probes: [probe(12)] }],
  };
  const texts = findingsOf(facts).map(({ message }) => message);
  expect(texts.some((text) => text.includes("Here, chain inet filter input"))).toBe(true);
});

test("finds foreign firewall chains with a DROP policy", () => {
  const chain = (table: string, hook: string, policy: string): object => ({
    chain: { family: "inet", table, name: "c", hook, policy },
  });
  const ruleset = JSON.stringify({
    nftables: [
      { metainfo: {} },
      chain("filter", "input", "drop"),
      chain("filter", "forward", "drop"),
      {
        chain: { family: "ip", table: "filter", name: "FORWARD", hook: "forward", policy: "drop" },
      },
      chain("other", "input", "accept"),
      chain("skep", "input", "drop"),
    ],
  });
  expect(droppingChains(ruleset, "input")).toEqual(["chain inet filter c (policy drop)"]);
  const words = "chain inet filter c (policy drop) drops packets by default";
  expect(droppingChains(ruleset, "forward")).toEqual(["chain inet filter c (policy drop)"]);
  const facts = { ...withKernel({ blocking: droppingChains(ruleset, "forward") }), asked: [] };
  const warned = findingsOf(facts).filter(({ level }) => level === "warning");
  expect(warned.map(({ message }) => message).join()).toContain(words);
});
