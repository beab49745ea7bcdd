import { expect, test } from "vitest";
import { liveNode, liveProblem, liveService, liveTask } from "../../testing.ts";
import { latestDeploys, summaryOf } from "./summary.ts";

const services = [
  liveService({ id: "s0", name: "alone" }),
  liveService({ id: "s1", name: "mail_smtp", stack: "mail" }),
  liveService({ id: "s2", name: "shop_api", stack: "shop" }),
  liveService({ id: "s3", name: "shop_web", stack: "shop" }),
];
const tasks = services.map(({ id }) => liveTask({ id: `t-${id}`, service: id }));
const calm = { nodes: [liveNode()], services, tasks, problems: [] };

test("healthy stacks are in the order of their names, before the services without a stack", () => {
  const { stacks, nodes } = summaryOf(calm);
  expect(stacks.map(({ name, word }) => `${name} ${word}`)).toEqual([
    "mail Healthy",
    "shop Healthy",
    " Healthy",
  ]);
  expect(nodes).toMatchObject([{ word: "Ready", tasks: 4 }]);
});

test("a crashing service and its stack come first, also while its task runs", () => {
  const problems = [
    liveProblem({ services: [{ id: "s3", name: "shop_web" }], evidence: { exitCode: 3 } }),
  ];
  const [first] = summaryOf({ ...calm, problems }).stacks;
  expect(first).toMatchObject({ name: "shop", word: "1 crashing", tone: "critical" });
  expect(first?.services.map(({ service }) => service.name)).toEqual(["shop_web", "shop_api"]);
});

test("the latest deploys are the events that brought a spec or removed a service", () => {
  const deploy = { version: 2, changed: [] };
  const event = (id: string, service: string, atMs: number, more = {}) =>
    ({ id, service, atMs, kind: "deploy", text: "", ...more }) as const;
  const events = [
    event("updating-a", "a", 1, { deploy }),
    event("updating-b", "b", 2, { deploy }),
    event("completed-a", "a", 3),
    event("removed-b", "b", 4),
    event("scaled-c", "c", 5),
    event("failure-c", "c", 6, { kind: "failure" }),
  ];
  expect(latestDeploys(events).map(({ id }) => id)).toEqual([
    "scaled-c",
    "removed-b",
    "updating-a",
  ]);
});
