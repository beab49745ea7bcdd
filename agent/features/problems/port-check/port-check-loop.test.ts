import { expect, onTestFinished, test } from "vitest";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { checkPorts } from "./port-check-loop.ts";

async function start(given = {}) {
  const clock = new HandClock();
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const Ports = [{ TargetPort: 80 }, { TargetPort: 81 }];
  const task = { state: "running", Ports, pid: 7, isSeen: true, sockets: {}, looks: 0, ...given };
  const reports = new Map();
  void checkPorts({
    clock,
    signal: life.signal,
    worker: {
      statuses: () => [["web", { state: task.state }]],
      withSpec: () => ({
        spec: {
          EndpointSpec: { Ports: task.Ports },
          TaskTemplate: { ContainerSpec: { FromLabels: task.FromLabels } },
        },
      }),
      described: () => ({ containerId: "c0ffee" }),
      pidOf: () => task.pid,
    },
    seesProcess: async () => task.isSeen,
    tcpSocketCountsOf: async () => String(Object.keys(task.sockets).length),
    async tcpPortsOf() {
      task.looks++;
      return new Map(Object.entries(task.sockets));
    },
    hostAddresses: () => ["203.0.113.1/24", "::1/128", task.hostAddress ?? "fe80::1/64"],
    reportIpv4Only: (_id, row) => Object.assign(task, { ipv4Only: row }),
    report: (id, row) => (row ? reports.set(id, row) : reports.delete(id)),
  });
  const after = async (seconds: number) => {
    for (let done = 0; done < seconds; done++) await clock.advance(1_000);
    return reports.get("web");
  };
  return { task, after };
}

test.each([
  ["listens on another port", { sockets: { "82/tcp": ["0.0.0.0"] } }, { addresses: [] }],
  ["listens on the loopback", { sockets: { "80/tcp": ["::1"] } }, { addresses: ["::1"] }],
  ["has no known process yet", { pid: undefined }, {}],
  ["listens on one of its ports", { sockets: { "81/tcp": ["0.0.0.0"] } }, undefined],
  ["publishes only UDP", { Ports: [{ TargetPort: 53, Protocol: "udp" }] }, undefined],
  ["is not healthy yet", { state: "starting" }, undefined],
  ["runs in a virtual machine", { isSeen: false }, undefined],
  ["runs in a sandbox", { FromLabels: { EngineOptions: '{"Runtime":"runsc"}' } }, undefined],
])("the report of a task that %s", async (_what, given, report) => {
  expect(await (await start(given)).after(6)).toEqual(report);
});

test("a report follows the task, and a task that listens is looked at once a minute", async () => {
  const { task, after } = await start();
  expect(await after(6)).toEqual({ addresses: [] });
  task.sockets = { "80/tcp": ["0.0.0.0"] };
  expect(await after(6)).toBeUndefined();
  Object.assign(task, { sockets: {}, looks: 0 });
  await after(40);
  expect(task.looks).toBe(0);
  expect(await after(25)).toEqual({ addresses: [] });
  task.state = "shutdown";
  expect(await after(6)).toBeUndefined();
});

test("the table of a task that listens is read every ten minutes while its sockets are as many", async () => {
  const { task, after } = await start({ sockets: { "80/tcp": ["0.0.0.0"] } });
  await after(6);
  task.sockets = { "82/tcp": ["0.0.0.0"] };
  expect([await after(580), task.looks]).toEqual([undefined, 1]);
  expect(await after(25)).toEqual({ addresses: [] });
});

test.each([
  ["2001:db8::1/64", { ports: [80] }],
  ["fd7a::1/128", { ports: [80] }],
  ["fe80::1/64", undefined],
])("reports the ports without IPv6 on a node with %s", async (hostAddress, report) => {
  const sockets = { "80/tcp": ["0.0.0.0"], "81/tcp": ["0.0.0.0", "::"], "82/tcp": ["0.0.0.0"] };
  const { task, after } = await start({ hostAddress, sockets });
  await after(70);
  expect(task.ipv4Only).toEqual(report);
  task.sockets = { "80/tcp": ["0.0.0.0", "::"] };
  await after(60);
  expect(task.ipv4Only).toBeUndefined();
});
