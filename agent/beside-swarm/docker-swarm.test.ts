import { expect, test } from "vitest";
import {
  type BesideSwarm,
  checkBesideSwarm,
  type DataPath,
  DEFAULT_DATA_PATH,
  findOverlaps,
} from "../../shared/domain/network/beside-swarm.ts";
import { swarmFinding } from "../network/doctor/docker-swarm.ts";
import { dockerSwarmOf, type EngineNetwork, isInSwarm, type SwarmFacts } from "./docker-swarm.ts";

const LOCKED: SwarmFacts = {
  info: {},
  networks: [],
  vxlanPort: undefined,
  hostPorts: [],
  hostSubnets: [],
};
const APART = { listenPort: 2387, raftPort: 7950, wireguardPort: 7950 };

function ingress(Subnet: string): EngineNetwork {
  return { Id: "id", Driver: "overlay", Ingress: true, IPAM: { Config: [{ Subnet }] } };
}

function beside(facts: Partial<SwarmFacts>, own: Partial<BesideSwarm> = {}): BesideSwarm {
  const ports = { listenPort: 2377, raftPort: 7946, wireguardPort: 7946 };
  return { swarm: dockerSwarmOf({ ...LOCKED, ...facts }), listenHost: "0.0.0.0", ...ports, ...own };
}

function advice(node: BesideSwarm, dataPath: Partial<DataPath> = {}): string {
  return findOverlaps(node, { ...DEFAULT_DATA_PATH, ...dataPath })
    .map(({ flags }) => flags)
    .join(" ");
}

test("an engine is in a Swarm while it is active, pending or locked", () => {
  const states = ["active", "pending", "locked", "inactive", ""];
  expect(states.filter((LocalNodeState) => isInSwarm({ LocalNodeState }))).toEqual(
    states.slice(0, 3),
  );
});

test("a refusal of init names all that is shared, and whose flags change it", () => {
  expect(() => checkBesideSwarm("init", beside({}), DEFAULT_DATA_PATH)).toThrow(
    "this node's engine is in a Docker Swarm, and both would use port 2377/tcp (control), port " +
      "7946/tcp (Raft), port 7946/udp (WireGuard), port 4789/udp (VXLAN, with the same network " +
      "numbers), addresses of 10.0.0.0/8. " +
      "Take the engine out of that Swarm, or keep the two apart:\n" +
      "- restart skepd with: --raft-port 7950 --wireguard-port 7950\n" +
      "- repeat this command with: --listen-addr 0.0.0.0:2387 --data-path-port 4790 " +
      "--default-addr-pool 172.16.0.0/16",
  );
  const apart = { port: 4790, pools: ["172.16.0.0/16"], ingress: [] };
  expect(() => checkBesideSwarm("init", beside({}, APART), apart)).not.toThrow();
});

test.each(["join", "restore"] as const)("%s has no flags for the cluster's port", (entry) => {
  expect(() => checkBesideSwarm(entry, beside({}, APART), DEFAULT_DATA_PATH)).toThrow(
    /:\n- use a cluster that was created with: --data-path-port 4790 --default-addr-pool \S+$/,
  );
});

test.each([
  [2387, 2387],
  [2378, 2378],
  [2377, 2378],
])("a node that joins a manager on port %i gets port %i", (manager, port) => {
  const node = beside({}, { managerPorts: [manager] });
  expect(advice(node)).toContain(`--listen-addr 0.0.0.0:${port} `);
});

test("the advice avoids what the machine uses", () => {
  const used = { hostPorts: [2387, 4790, 7951], hostSubnets: ["172.16.5.1/24"] };
  expect(advice(beside(used, { listenHost: "::", advertiseHost: "eth0" }))).toBe(
    "--listen-addr [::]:2388 --advertise-addr eth0:2388 --raft-port 7950 --wireguard-port 7952 " +
      "--data-path-port 4791 --default-addr-pool 172.31.0.0/16",
  );
});

test("a key rotation's port and an ingress network outside the pool count too", () => {
  const dataPath = { port: 4790, pools: ["172.16.0.0/16"], ingress: ["10.9.0.0/24"] };
  expect(advice(beside({}, { ...APART, wireguardPort: 7945 }), dataPath)).toMatch(
    /^--wireguard-port 7950 --default-addr-pool/,
  );
});

test.each<[string, Partial<SwarmFacts>]>([
  ["manager", { info: { Cluster: { DataPathPort: 4800, DefaultAddrPool: ["172.20.0.0/16"] } } }],
  ["worker", { vxlanPort: 4800, networks: [ingress("172.20.0.0/24")] }],
])("a Swarm's %s with another port and pool leaves the defaults free", (_, facts) => {
  const node = beside(facts, APART);
  expect(advice(node)).toBe("");
  expect(advice(node, { port: 4800, pools: ["172.20.9.0/24"] })).toBe(
    "--data-path-port 4790 --default-addr-pool 172.16.0.0/16",
  );
});

test("a Swarm with another control port leaves 2377 free", () => {
  const info = { RemoteManagers: [{ Addr: "[2001:db8::1]:2387" }] };
  expect(advice(beside({ info }))).not.toContain("--listen-addr");
  expect(advice(beside({ info }, APART))).toContain("--listen-addr 0.0.0.0:2388");
});

test("the doctor warns of what is shared", () => {
  const { level, message } = swarmFinding({ node: beside({}), dataPath: DEFAULT_DATA_PATH });
  expect(level).toBe("warning");
  expect(message).toContain("skep reconnect --listen-addr 0.0.0.0:2387");
});
