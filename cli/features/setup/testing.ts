/** Machines, clusters and probes for the tests of plans. */
import { portsOf } from "./plan/ports.ts";
import { parseFacts } from "./survey/facts.ts";

/** A bare Debian 12 with the public address 203.0.113.N. `lines` come before its own. */
export function outputOf(name, number, ...lines) {
  return [
    ...lines,
    "time 1000",
    "os ID=debian",
    'os VERSION_ID="13"',
    "kernel Linux",
    "architecture amd64",
    `hostname ${name}`,
    `identity boot-${number} net:[1]`,
    "has systemd",
    "disk /dev/sda1 40000000 2000000 38000000 5% /",
    `address 2: eth0    inet 203.0.113.${number}/24 brd 203.0.113.255 scope global eth0\\ valid_lft forever`,
  ].join("\n");
}

/** "a" is machine 1, "b" machine 2. */
export function machine(letter, ...lines) {
  const number = letter.charCodeAt(0) - 96;
  return { login: `root@${letter}`, facts: parseFacts(outputOf(letter, number, ...lines), 1e6) };
}

export const address = (cidr, device = "eth1") => `address 3: ${device} inet ${cidr} scope global`;

export const member = (NodeID, ControlAvailable = true, LocalNodeState = "active") =>
  `skepd ${JSON.stringify({ Swarm: { NodeID, ControlAvailable, LocalNodeState } })}`;

/** Each node is `[letter, isManager]`, and its id is its letter. */
export function clusterOf(nodes, { links = {}, ...changes } = {}, prefix = "203.0.113") {
  const listed = nodes.map(([name, isManager]) => {
    const ip = `${prefix}.${name.charCodeAt(0) - 96}`;
    return { id: name, name, ip, isManager, isReady: true, version: "0.7.0" };
  });
  return {
    nodes: listed,
    managerAddresses: [`${prefix}.1:2377`],
    encryptsByDefault: true,
    hasEncryptedNetwork: true,
    links: {
      spec: { NetworkDefaults: { Encrypted: true } },
      plainNetworks: [],
      addresses: listed.map(({ ip }) => ip),
      formerAddresses: [],
      ...links,
    },
    dataPathPort: 4789,
    subnets: [],
    ...changes,
  };
}

/** From each machine to each port and address of the others. */
export function probesOf(machines, isOpen = (_probe) => true) {
  return machines.flatMap(({ login: from }) =>
    machines
      .filter(({ login }) => login !== from)
      .flatMap(({ login: to, facts }) =>
        facts.addresses.flatMap(({ ip }) =>
          portsOf(facts).all.map((port) => ({ from, to, ip, port })),
        ),
      )
      .map((probe) => ({ ...probe, isOpen: isOpen(probe) })),
  );
}
