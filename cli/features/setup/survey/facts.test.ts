import { expect, test } from "vitest";
import { address, machine } from "../testing.ts";
import { parseFacts } from "./facts.ts";

const factsWith = (...lines) => machine("a", ...lines).facts;

test("takes the addresses that other machines may reach", () => {
  const { addresses } = factsWith(
    "address 2: eth0    inet6 2001:db8::1/64 scope global \\ valid_lft forever",
    "address 2: eth0    inet6 2001:db8::2/64 scope global temporary dynamic \\ valid_lft 5sec",
    "address 4: tun0    inet 10.8.0.2 peer 10.8.0.1/32 scope global tun0",
    ...["docker0", "br-0123456789ab", "skb4097", "virbr0"].map((one) =>
      address("172.17.0.1/16", one),
    ),
    address("10.0.0.1;reboot/24", "br-lan"),
    address("224.0.0.1/4"),
  );
  expect(addresses.map(({ ip }) => ip)).toEqual([
    "10.8.0.2",
    "10.0.0.1",
    "203.0.113.1",
    "2001:db8::1",
  ]);
});

test("reads skepd's configuration, but not its comments", () => {
  const facts = factsWith(
    'config { "hosts": ["unix:///run/skep/skep.sock"], "hostname": "db-1",',
    'config // "engine": "none",',
    'config /* "wireguard-port": 1, */ "raft-port": 7950, }',
  );
  expect(facts).toMatchObject({
    name: "db-1",
    engine: "none",
    raftPort: 7950,
    wireguardPort: 7946,
  });
});

test.each([
  [[], "none"],
  [["has dockerd"], "docker"],
  [['engine {"Swarm":{"LocalNodeState":"inactive"}}'], "docker"],
  [["podman podman version 4.3.1"], "none"],
  [["podman podman version 5.4.2"], "podman"],
  [['config {"engine": "none"}', "has dockerd"], "chosen"],
])("with %j the engine is %s", (lines, engine) => {
  expect(factsWith(...lines).engine).toBe(engine);
});

test.each([
  ["installed", "0.4.0"],
  ["", "0.4.0"],
  ["half-configured", undefined],
  ["triggers-pending", undefined],
])("a package that is %j has the version %s", (status, version) => {
  expect(factsWith(`package ${status}`, "version skepd 0.4.0").skepVersion).toBe(version);
});

test("hostile output gives plain words", () => {
  const lines = [
    "hostname a\u001b[2J",
    "os ID=\u001b]0;x",
    "skepd null",
    'engine {"Swarm":7}',
    "time x",
  ];
  const facts = parseFacts(lines.join("\n"), 5);
  expect(JSON.stringify(facts)).not.toContain("\\u001b");
  expect(facts).toMatchObject({ membership: undefined, isInSwarm: false, addresses: [] });
});
