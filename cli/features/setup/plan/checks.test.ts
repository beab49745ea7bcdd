import { expect, test } from "vitest";
import { clusterOf, machine, member } from "../testing.ts";
import { checkMachines } from "./checks.ts";

const refusalsOf = (...args) =>
  Object.fromEntries(
    [...checkMachines(...args).refusals].map(([login, why]) => [login, String(why)]),
  );

test.each([
  [['os VERSION_ID="11"'], "it runs debian 11. Use Debian 12"],
  [["os ID=ubuntu", 'os VERSION_ID="22.04"'], "it runs ubuntu 22.04"],
  [["os ID=fedora"], "it runs fedora"],
  [["architecture armhf"], "its architecture is armhf"],
  [["hostname A"], "it has the same name as root@a: A. Rename it"],
  [["identity boot-1 net:[1]"], "it is the same machine as root@a"],
  [["time 1600"], "its clock is 10m ahead of this computer's"],
  [["time 900"], "its clock is 1m40s behind"],
  [["disk /dev/sda1 4000000 3000000 1024000 75% /"], "its disk has 1000 MB free"],
  [["udp 7: 00000000:12B5 00000000:0000 07 0"], "another program uses 4789/udp"],
  [['engine {"Swarm":{"LocalNodeState":"active"}}'], "its engine is in a Docker Swarm"],
  [["has swarm-state"], "its engine is in a Docker Swarm"],
  [[member("x")], "it is in another Skep cluster"],
  [[member("x", false, "locked")], "Run `skep unlock`"],
  [[member("x", false, "pending")], "in the state pending"],
  [["has snap-docker"], "its Docker is a snap"],
  [["has cluster-state"], "its skepd does not answer"],
  [["hostname a", "time 0"], "NAME`. Also, its clock"],
])("refuses a machine with %j, and only that one", (lines, reason) => {
  const machines = [machine("a"), machine("b", ...lines), machine("c")];
  expect(refusalsOf(machines)).toEqual({ "root@b": expect.stringContaining(reason) });
});

test.each([
  [["os ID=ubuntu", 'os VERSION_ID="24.04"'], 0],
  [['os VERSION_ID=""', "architecture arm64", "time 1005"], 0],
  [["os ID=linuxmint", 'os ID_LIKE="ubuntu debian"'], 1],
  [["tcp 0: 00000000:0050 00000000:0000 0A 0"], 1],
  [[member("", false, "inactive"), "tcp 0: 0100007F:246B 00000000:0000 0A 0"], 0],
])("accepts a machine with %j", (lines, warnings) => {
  const checked = checkMachines([machine("a", ...lines)], undefined);
  expect([checked.refusals.size, checked.warnings.length]).toEqual([0, warnings]);
});

test("if the machines agree on the time, this computer is wrong", () => {
  const machines = ["a", "b"].map((name) => machine(name, "time 1060"));
  expect(checkMachines(machines, undefined)).toEqual({
    refusals: new Map(),
    warnings: ["this computer's clock is 1m behind the machines'"],
  });
});

test("a member passes, and keeps its name against a new machine", () => {
  const used = "udp 7: 00000000:12B5 00000000:0000 07 0";
  const machines = [machine("c", "hostname a"), machine("a", member("a"), used), machine("b")];
  const cluster = clusterOf([
    ["a", true],
    ["b", false],
  ]);
  cluster.nodes[1].isReady = false;
  expect(refusalsOf(machines, cluster)).toEqual({
    "root@c": expect.stringContaining("the same name as root@a"),
    "root@b": expect.stringContaining("`skep node rm b`"),
  });
});

test.each([
  ["beside the original", [machine("b", member("b"))], "hostname b", {}],
  ["with a name of its own", [], "", {}],
  ["of a node whose login is known", [], "hostname b", { b: "root@b" }],
])("refuses a copy %s", (_name, others, line, known) => {
  const machines = [machine("d", member("b"), line), ...others];
  expect(refusalsOf(machines, clusterOf([["b", true]]), known)).toEqual({
    "root@d": expect.stringContaining("the identity of the node b"),
  });
});

test("a member that has not reported yet is no copy", () => {
  const cluster = clusterOf([["b", true]]);
  Object.assign(cluster.nodes[0], { name: "", ip: "" });
  expect(refusalsOf([machine("b", member("b"))], cluster)).toEqual({});
});

test("a member behind a NAT is no copy", () => {
  const cluster = clusterOf([["b", true]], {}, "198.51.100");
  expect(refusalsOf([machine("b", member("b"))], cluster, { b: "root@b" })).toEqual({});
});
