import { expect, onTestFinished, test } from "vitest";
import { CLOSED_PORTS_TOPIC } from "../../../../shared/features/problems/ports-topic.ts";
import { on, ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";
import { CLOSED_PORTS } from "./closed-ports.ts";

const EndpointSpec = { Ports: [{ TargetPort: 80, PublishedPort: 8080, PublishMode: "host" }] };

async function start(spec = {}) {
  const cluster = await ProblemCluster.withManagers();
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const reports = new Map();
  cluster.views.publish(CLOSED_PORTS, reports, life.signal);
  await cluster.create("web", on("a", { EndpointSpec, ...spec }));
  await cluster.run(12);
  const report = (row, node = "a") =>
    reports.set(node, new Map([[cluster.tasks("web")[0].id, row]]));
  return { cluster, reports, report };
}

test("closed ports are a warning after a minute, through a restart and an election, until the task listens", async () => {
  const { cluster, reports, report } = await start({ Labels: { "skep.start.timeout": "10m" } });
  report({ addresses: [] });
  await cluster.run(55);
  expect(cluster.problems()).toEqual([]);
  await cluster.run(10);
  const cause = "In 1 running task, nothing listens on port 80.";
  expect(cluster.problems()).toMatchObject([{ cause, severity: "warning", nodes: [] }]);
  expect(cluster.manager().verdicts()).toMatchObject([{ isOk: true }]);
  report({});
  await cluster.run(10);
  reports.clear();
  cluster.leader = "b";
  await cluster.run(5);
  report({ addresses: ["127.0.0.1"] });
  await cluster.run(20);
  expect(cluster.news).toEqual(["+ web listens on none of its published ports"]);
  expect(cluster.problems()[0].next.text).toBe("Make it listen on 0.0.0.0.");
  reports.clear();
  await cluster.run(6);
  expect(cluster.problems()).toEqual([]);
});

test.each([
  ["a job", { Mode: { ReplicatedJob: {} } }, { addresses: [] }, "a"],
  ["a task that its node has not looked at", {}, {}, "a"],
  ["an address that the engine may use", {}, { addresses: ["172.18.0.2"] }, "a"],
  ["another node's claim", {}, { addresses: [] }, "b"],
])("%s is no problem", async (_what, spec, row, node) => {
  const { cluster, report } = await start(spec);
  expect(cluster.tasks("web")).toMatchObject([{ status: { state: "running" } }]);
  report(row, node);
  await cluster.run(70);
  expect(cluster.news).toEqual([]);
});

test.each([[["\u001b[2J"]], [[7]], [Array(17).fill("127.0.0.1")]])(
  "a bad report is refused: %#",
  (addresses) => {
    expect(() => CLOSED_PORTS_TOPIC.parseReport({ addresses }, "task")).toThrow(/addresses/);
  },
);
