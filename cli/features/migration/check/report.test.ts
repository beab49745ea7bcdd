import { expect, test } from "vitest";
import { inProd } from "../../../../test/lib/addressed.ts";
import { file, network, node, service, swarmOf, task } from "../swarm/testing.ts";
import { reportOf } from "./report.ts";
import { reportText } from "./report-text.ts";

function check(swarm, more = {}) {
  const logins = new Map(swarm.services.map(({ ID }) => [ID, ""]));
  const hidden = { secrets: new Map(), logins };
  return reportOf({ swarm, hidden, skepNodes: [], hostSubnets: [], ...more });
}

const nodes = [node("one", { Role: "manager" }), node("two", { Addr: "192.0.2.2" })];

test("shows each group, each gap, and how to start Skep", () => {
  const Mounts = [{ Type: "volume", Source: "shop_data", Target: "/data" }];
  const services = [
    service("shop_db", { networks: ["back"], container: { Mounts } }),
    service("shop_web", { networks: ["back"], Mode: { Replicated: { Replicas: 2 } } }),
  ];
  const report = check(swarmOf(services, { nodes, networks: [network("back")] }));
  expect(reportText(report)).toMatchInlineSnapshot(`
    "NODE   ADDRESS     ROLE      AVAILABILITY   STATE   ENGINE   IN SKEP
    one    192.0.2.1   manager   active         ready   28.5.2   no
    two    192.0.2.2   worker    active         ready   28.5.2   no

    STACK   SERVICES
    shop    2

    Secrets that can be read: 0 of 0. Registry logins: 0.

    Group shop, on back: has a gap
    SERVICE    MOVES BY          GAP         BECAUSE IT
    shop_db    stop and start    5 to 15 s   has the volume shop_data; has one replica and no start-first
    shop_web   running in both   none        has no data, and 2 replicas

    Everything can move.

    To start Skep beside the Swarm on one, two:
    1. Open these ports:
         2387/tcp from all nodes to the managers
         7950/tcp between the managers
         4790/udp between all nodes
    2. Install Skep, add this to /etc/skep/skepd.json, and run \`systemctl restart skepd\`:
         "raft-port": 7950, "wireguard-port": 7950
    3. On this machine:
         skep init --advertise-addr 192.0.2.1 --listen-addr 0.0.0.0:2387 --data-path-port 4790 --default-addr-pool 172.16.0.0/16
    4. On each other node, with the token of \`skep join-token worker\`:
         skep join --token TOKEN --listen-addr 0.0.0.0:2387 192.0.2.1:2387
    5. On this machine:
         skep migrate import
    "
  `);
});

test("chooses ports and addresses that neither the Swarm nor the machine uses", () => {
  const web = { ...service("web"), Endpoint: { Ports: [{ PublishedPort: 2387 }] } };
  const swarm = swarmOf([web], { networks: [network("n", { Options: { encrypted: "" } })] });
  swarm.cluster.Spec = { EncryptionConfig: { AutoLockManagers: true } };
  const { init, ports } = check(swarm, { hostSubnets: ["172.16.4.2/24"] }).sideBySide;
  expect(init).toBe(
    "skep init --advertise-addr 192.0.2.1 --listen-addr 0.0.0.0:2388 --data-path-port 4790 " +
      "--default-addr-pool 172.31.0.0/16 --autolock",
  );
  expect(ports.map(({ port }) => port).join(" ")).toBe(
    "2388/tcp 7950/tcp 4790/udp 7950/udp 7951/udp",
  );
});

test("names all that can't move, and the groups that it holds back", () => {
  const mounting = (mount) => ({ container: { Mounts: [mount] } });
  const windows = node("win");
  windows.Description.Platform.OS = "windows";
  const swarm = swarmOf(
    [
      service("csi", mounting({ Type: "cluster", Source: "disk" })),
      service("fine"),
      service("iis"),
      service("named", mounting({ Type: "volume", Source: "data-{{.Node.ID}}" })),
      service("plugin", { task: { ContainerSpec: undefined, Runtime: "plugin" } }),
      service("vaulted", { container: { Secrets: [{ SecretID: "key-id", SecretName: "key" }] } }),
      service("woven", { networks: ["weave"] }),
    ],
    {
      nodes: [...nodes, windows],
      tasks: [task("iis", "running", { NodeID: "win-id" })],
      networks: [network("weave", { Driver: "weavemesh" })],
      secrets: [file("key", { Driver: { Name: "vault" } })],
      volumes: [{ Name: "disk", Driver: "hetzner", ClusterVolume: {} }],
    },
  );
  swarm.cluster.Spec = { CAConfig: { ExternalCAs: [{ URL: "https://ca.example.org" }] } };
  const { obstacles, groups } = check(swarm);
  expect(obstacles.map(({ kind, name }) => `${kind} ${name}`)).toEqual([
    ...["cluster swarm-id", "node win", "network weave", "volume disk", "service csi"],
    ...["service iis", "service named", "service plugin", "service woven", "secret key"],
  ]);
  expect(groups.filter(({ canMove }) => canMove).map(({ name }) => name)).toEqual(["fine"]);
});

test("warns of a paused update, and of containers that stay behind", () => {
  const web = { ...service("web"), UpdateStatus: { State: "paused" } };
  const attachments = [task("", "running", { NetworksAttachments: [{ Network: { ID: "n-id" } }] })];
  const { cautions } = check(swarmOf([web], { networks: [network("n")], attachments }));
  expect(cautions.map(({ text }) => text)).toEqual([
    expect.stringContaining("containers of `docker run` (1)"),
    expect.stringContaining("an update that is paused"),
  ]);
});

test.each([
  ["one", { lacksWg: true }],
  [
    "two",
    {
      lacksWg: true,
      skepNodes: nodes.map(({ ID }, at) => ({ swarmId: ID, hasWireGuard: at === 0 })),
    },
  ],
])("an encrypted network can't move while %s lacks WireGuard", (host, facts) => {
  const networks = [{ ...network("back"), Options: { encrypted: "" } }];
  const swarm = swarmOf([service("shop_web", { networks: ["back"] })], { nodes, networks });
  const text = reportText(check(swarm, facts));
  expect(text).toContain(`WireGuard is missing on ${host}. Install wireguard-tools`);
  expect(text).toContain("on back: can't move");
  expect(reportText(check(swarm))).toContain("Everything can move");
  expect(inProd(reportText(check(swarm)))).toContain("skep --context prod migrate import");
});
