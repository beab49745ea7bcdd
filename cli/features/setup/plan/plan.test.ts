import { describe, expect, test } from "vitest";
import { parseCidr } from "../../../../shared/util/ip.ts";
import { address, clusterOf, machine, member, probesOf } from "../testing.ts";
import { chooseContext, contextHostOf } from "./context-name.ts";
import { hasSteps, planSetup } from "./plan.ts";

function planOf(machines, { cluster, isOpen, probes = [], ...wanted } = {}) {
  const all = [...probesOf(machines, isOpen), ...probes];
  return planSetup(machines, cluster, all, { version: "0.7.0", ...wanted });
}
const bare = (letters) => [...letters].map((letter) => machine(letter));
const cabled = (letters) =>
  [...letters].map((letter, at) => machine(letter, address(`10.0.0.${at + 1}/24`)));
const ipsOf = ({ machines }) => machines.map(({ ip }) => ip);
const rolesOf = ({ machines }) => machines.map(({ isManager }) => (isManager ? "M" : "w")).join("");
const refusalsOf = ({ refusals }) => Object.fromEntries(refusals);

describe("a new cluster", () => {
  test.each([
    ["a", undefined, "M"],
    ["ab", undefined, "Mw"],
    ["abcd", undefined, "MMMw"],
    ["abc", 1, "Mww"],
    ["abcdef", 5, "MMMMMw"],
  ])("of %s with %s managers has the roles %s", (letters, managers, roles) => {
    expect(rolesOf(planOf(bare(letters), { managers }))).toBe(roles);
  });

  test.each([
    [['os VERSION_ID="12"'], 1],
    [["has dockerd", 'engine {"ServerVersion":"20.10.24+dfsg1"}'], 1],
    [['os VERSION_ID="12"', "has dockerd", 'engine {"ServerVersion":"28.5.2"}'], 0],
  ])("says if a manager's engine is old: %j", (lines, count) => {
    const { warnings } = planOf([machine("a", ...lines)]);
    expect(warnings.filter((text) => text.includes("# syntax="))).toHaveLength(count);
  });

  test.each([
    [["memory MemTotal: 980000 kB", "memory SwapTotal: 0 kB"], 1],
    [["memory MemTotal: 980000 kB", "memory SwapTotal: 2000000 kB"], 0],
    [["memory MemTotal: 1960000 kB"], 0],
  ])("says if a manager has too little memory for builds: %j", (lines, count) => {
    const { warnings } = planOf([machine("a", ...lines)]);
    expect(warnings.filter((text) => text.includes("of memory and swap"))).toHaveLength(count);
  });

  test("on public addresses is encrypted, and gets WireGuard", () => {
    const plan = planOf([machine("a"), machine("b", "has dockerd", "has wg", "has wireguard")]);
    expect(plan).toMatchObject({ isEncrypted: true, pool: "10.240.0.0/12" });
    expect(plan.machines.map(({ entry, packages }) => [entry, ...packages])).toEqual([
      ["init", "docker.io", "wireguard-tools", "wireguard-go"],
      ["join"],
    ]);
    expect(plan.trustedLinks).toEqual([]);
    expect(planOf(bare("ab"), { encrypt: false })).toMatchObject({
      trustedLinks: ["203.0.113.1", "203.0.113.2"],
      warnings: [expect.stringContaining("not encrypted")],
    });
    expect(planOf(bare("a"), { version: "0.6.0" }).refusals.get("root@a")).toContain(
      "sets up Skep 0.7.0 or later",
    );
  });

  test.each([
    ["route 10.250.0.0/16 dev tailscale0 table 52", "10.224.0.0/12"],
    ["route 10.240.0.1 dev eth1 scope link", "10.224.0.0/12"],
    ["resolver  10.255.255.2", "10.224.0.0/12"],
    ["route 10.0.0.0/8 via 10.0.0.1 dev eth1", "172.16.0.0/16"],
    ["route 0.0.0.0/1 dev tun0", "10.240.0.0/12"],
    ['config { "default-address-pools": [{ "base": "10.20.0.0/16", "size": 24 }] }', undefined],
  ])("chooses the pool for a machine with %s", (line, pool) => {
    expect(planOf([machine("a", line)]).pool).toBe(pool);
  });

  test("prefers a private network, and keeps its own subnets out of it", () => {
    const plan = planOf(cabled("abc"));
    expect(ipsOf(plan)).toEqual(["10.0.0.1", "10.0.0.2", "10.0.0.3"]);
    expect(plan).toMatchObject({ isEncrypted: false, pool: "10.240.0.0/12" });
  });

  test.each([
    ["one machine is on another network with the same numbers", cabled("abc")],
    ["one machine has no private address", [...cabled("ab"), machine("c")]],
  ])("is public if %s", (_name, machines) => {
    const isOpen = ({ from, to, ip }) => !ip.startsWith("10.") || ![from, to].includes("root@c");
    const plan = planOf(machines, { isOpen });
    expect(ipsOf(plan)).toEqual(["203.0.113.1", "203.0.113.2", "203.0.113.3"]);
    expect(plan.isEncrypted).toBe(true);
  });

  test("takes the same one of two private networks on all machines", () => {
    const [lan, vpn] = [
      (n) => address(`10.0.0.${n}/24`),
      (n) => address(`100.64.0.${n}/32`, "tailscale0"),
    ];
    const machines = [machine("a", lan(1), vpn(1)), machine("b", vpn(2), lan(2))];
    expect(ipsOf(planOf(machines))).toEqual(["10.0.0.1", "10.0.0.2"]);
    const network = parseCidr("100.64.0.0/10");
    expect(ipsOf(planOf(machines, { network }))).toEqual(["100.64.0.1", "100.64.0.2"]);
    expect(planOf(bare("a"), { network }).refusals.get("root@a")).toContain("only 203.0.113.1");
  });

  test("takes a private address on the public device only if it has answered", () => {
    const machines = ["a", "b"].map((one, at) =>
      machine(one, address(`10.10.0.${at + 1}/16`, "eth0")),
    );
    expect(ipsOf(planOf(machines))).toEqual(["10.10.0.1", "10.10.0.2"]);
    expect(ipsOf(planOf(machines.slice(0, 1)))).toEqual(["203.0.113.1"]);
  });

  test("refuses a machine on which an older skepd from npm would go on running", () => {
    const withNpm = (version) => planOf([machine("a", "has other-skepd", `version ${version}`)]);
    expect(withNpm("0.6.0").refusals.get("root@a")).toContain("npm uninstall");
    expect(withNpm("0.7.0").refusals.size).toBe(0);
  });

  test("lets only a manager's login use the socket", () => {
    const plan = planOf(["a", "b"].map((letter) => machine(letter, "user admin")));
    expect(plan.machines.map(({ grantsSocket }) => grantsSocket)).toEqual([true, false]);
  });
});

describe("a closed port", () => {
  test("leaves its machine out, instead of moving the cluster to public addresses", () => {
    const isOpen = ({ to, ip, port }) =>
      !(to === "root@b" && ip === "10.0.0.2" && port === "4789/udp");
    const plan = planOf(cabled("abc"), { isOpen });
    expect(refusalsOf(plan)).toEqual({
      "root@b": expect.stringContaining(
        "root@a, root@c cannot reach 4789/udp at its address 10.0.0.2",
      ),
    });
    expect([rolesOf(plan), plan.firewall.ips.length]).toEqual(["Mw", 3]);
  });

  test.each([
    ["sends nothing", ({ from }) => from !== "root@c"],
    ["is cut off both ways", ({ from, to }) => ![from, to].includes("root@c")],
  ])("is the fault of the machine that %s", (_name, isOpen) => {
    expect([...planOf(bare("abc"), { isOpen }).refusals.keys()]).toEqual(["root@c"]);
  });

  test("of managers does not matter on a worker", () => {
    const isOpen = ({ to, port }) => to !== "root@d" || port.endsWith("udp");
    expect(refusalsOf(planOf(bare("abcd"), { isOpen }))).toEqual({});
  });
});

describe("an existing cluster", () => {
  const joined = (letter, ...lines) => machine(letter, member(letter), "version 0.7.0", ...lines);
  const managers = (letters, ...rest) =>
    clusterOf(
      [...letters].map((one) => [one, true]),
      ...rest,
    );

  test("needs no step", () => {
    const plan = planOf(
      [..."abc"].map((one) => joined(one)),
      { cluster: managers("abc") },
    );
    expect([plan.machines.some(hasSteps), plan.warnings]).toEqual([false, []]);
  });

  test.each(["a", "ab"])(
    "that an interruption has left with %s gets the other managers",
    (done) => {
      const machines = [..."abcd"].map((one) =>
        done.includes(one) ? joined(one) : machine(one, "version 0.7.0"),
      );
      const plan = planOf(machines, { cluster: managers(done) });
      expect(rolesOf(plan)).toBe("MMMw");
      expect(
        plan.machines.some(({ installsSkep, entry }) => installsSkep || entry === "init"),
      ).toBe(false);
    },
  );

  test("never gets an even number of managers, unless the operator asks", () => {
    const cluster = clusterOf([
      ["a", true],
      ["b", false],
    ]);
    expect(rolesOf(planOf(bare("c"), { cluster }))).toBe("w");
    const asked = planOf(bare("c"), { cluster, role: "manager" });
    expect([rolesOf(asked), asked.warnings]).toEqual([
      "M",
      [expect.stringContaining("2 managers")],
    ]);
  });

  test("on public addresses gets a new machine's public address, and WireGuard on it", () => {
    const [added] = planOf([machine("b", address("10.0.0.2/24"))], {
      cluster: managers("a"),
    }).machines;
    expect(added).toMatchObject({
      ip: "203.0.113.2",
      packages: expect.arrayContaining(["wireguard-go"]),
    });
  });

  const PLAIN = { encryptsByDefault: false, links: { spec: {}, plainNetworks: ["ingress"] } };

  test("that an upgrade has left plain on public addresses gets another machine", () => {
    const { refusals, warnings } = planOf(bare("d"), { cluster: managers("abc", PLAIN) });
    expect([refusals.size, warnings]).toEqual([0, [expect.stringContaining("not encrypted")]]);
  });

  const closed = { ip: "203.0.113.2", port: "7947/udp", isOpen: false };
  test.each([
    [
      { cluster: managers("a", PLAIN, "10.0.0"), network: parseCidr("203.0.113.2/32") },
      "traffic on ingress would go unencrypted to the public address 203.0.113.2",
    ],
    [{ cluster: managers("a", PLAIN) }, "`skep settings set network-encryption on`"],
    [
      { cluster: managers("a", { subnets: [parseCidr("203.0.113.0/24")] }) },
      "a network of the cluster",
    ],
    [{ version: "0.8.0" }, "Run `skep upgrade` first"],
    [
      { probes: [{ ...closed, from: "root@a", member: {}, to: "root@b" }] },
      "root@a cannot reach 7947/udp",
    ],
    [
      { probes: [{ ...closed, from: "root@b", to: "", port: "2377/tcp" }] },
      "it cannot reach 2377/tcp",
    ],
  ])("refuses a new machine (%#)", (given, reason) => {
    expect(
      planOf(bare("b"), { cluster: managers("a"), ...given }).refusals.get("root@b"),
    ).toContain(reason);
  });
});

test.each([
  [{}, undefined, { name: "skep", login: "a", exists: false }],
  [{ skep: "ssh://x", "skep-2": "" }, undefined, { name: "skep-3", exists: false }],
  [{ skep: "ssh://a" }, undefined, { name: "skep-2", exists: false }],
  [{ prod: contextHostOf("b") }, undefined, { name: "prod", login: "b", exists: true }],
  [{ skep: contextHostOf("a") }, "prod", { name: "prod", exists: false }],
  [{ prod: "ssh://x" }, "prod", undefined],
])("beside the contexts %j and with the name %s, the context is %j", (contexts, name, expected) => {
  const chosen = chooseContext(
    [{ login: "a" }, { login: "b" }],
    new Map(Object.entries(contexts)),
    name,
  );
  expect(chosen).toEqual(expected && expect.objectContaining(expected));
});
