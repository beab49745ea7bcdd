import { expect, test } from "vitest";
import { digestOf, STANDARD_PORTS } from "./haproxy/configuration.ts";
import { isSupported, planLaunch } from "./plan-launch.ts";
import { withNewPools } from "./plan-maps.ts";

const MACHINE = {
  programId: "one",
  user: { uid: 99, gid: 99 },
  adminSocket: "/run/admin.sock",
  jail: "/run/jail",
  addresses: ["0.0.0.0"],
  ports: STANDARD_PORTS,
  threads: 2,
  takenPorts: new Map(),
};
const pools = (count) => new Set(Array.from({ length: count }, (_, at) => `s${at}:80:http`));
const wanted = (count, files = []) => ({ pools: pools(count), tls: { files } });

function running(frame, count) {
  const owners = withNewPools(new Map(), pools(count), frame.backendCount);
  return { summary: { ...frame, digest: digestOf(frame) }, owners, certificates: new Set() };
}

const FIRST = running(planLaunch(MACHINE, wanted(1), undefined, new Map()), 1);
const LONG = [{ name: "long", pem: "x".repeat(20_000) }];
const NEWER = { ...MACHINE, programId: "two" };

test.each([
  ["routes that fit", MACHINE, wanted(512, [{ name: "short", pem: "x" }]), false],
  ["more routes than backends", MACHINE, wanted(513), true],
  ["a new program", NEWER, wanted(1), true],
  ["a new program while the keys are unknown", NEWER, { pools: pools(1) }, false],
  ["a certificate that fits no command", MACHINE, wanted(1, LONG), true],
])("decides on a reload for %s", (_name, machine, orders, reloads) => {
  expect(planLaunch(machine, orders, FIRST, new Map()) !== undefined).toBe(reloads);
});

test("does not reload again for a certificate that HAProxy has refused", () => {
  expect(planLaunch(MACHINE, wanted(1, LONG), FIRST, new Map([["long", "no"]]))).toBeUndefined();
});

test("reloads twice while a cluster grows to 2,000 routes", () => {
  let [now, reloads] = [FIRST, 0];
  for (let count = 1; count <= 2_000; count += 9) {
    const frame = planLaunch(MACHINE, wanted(count), now, new Map());
    if (frame !== undefined) [now, reloads] = [running(frame, count), reloads + 1];
  }
  expect(reloads).toBe(2);
});

test("starts nothing while both ports are taken", () => {
  const takenPorts = new Map([
    [80, "a"],
    [443, "b"],
  ]);
  expect(planLaunch({ ...MACHINE, takenPorts }, wanted(1), undefined, new Map())).toBeUndefined();
});

test("gives a new pool the first spare backend, and moves no other", () => {
  const owners = new Map([
    ["b0", "gone"],
    ["b2", "kept"],
  ]);
  expect(Object.fromEntries(withNewPools(owners, new Set(["kept", "x", "y", "z"]), 4))).toEqual({
    b0: "gone",
    b1: "x",
    b2: "kept",
    b3: "y",
  });
});

test("takes HAProxy from 2.6 on", () => {
  const versions = ["0", "1.8.19", "2.4.22", "2.6.0", "2.10", "3.0.11"];
  expect(versions.filter(isSupported)).toEqual(["2.6.0", "2.10", "3.0.11"]);
});
