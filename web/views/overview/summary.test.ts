import { expect, test } from "vitest";
import { serviceRow, standingOf } from "../../service-state.ts";
import { liveNode, liveProblem, liveService, liveTask } from "../../testing.ts";
import { latestDeploys, summaryOf } from "./summary.ts";

const services = [
  liveService({ id: "s0", name: "alone" }),
  liveService({ id: "s1", name: "mail_smtp", stack: "mail" }),
  liveService({ id: "s2", name: "shop_api", stack: "shop" }),
  liveService({ id: "s3", name: "shop_web", stack: "shop" }),
];
const tasks = services.map(({ id }) => liveTask({ id: `t-${id}`, service: id }));
const nodeOf = () => liveNode();

function summary(tasks, problems = []) {
  const own = ({ id }) => tasks.filter(({ service }) => service === id);
  const rows = services.map((one) =>
    serviceRow(standingOf(one, own(one), nodeOf, false), nodeOf, problems),
  );
  return summaryOf({ nodes: [liveNode()], services: rows, tasks, problems });
}

test("healthy stacks are in the order of their names, before the services without a stack", () => {
  const { stacks, nodes } = summary(tasks);
  expect(stacks.map(({ name, word }) => `${name} ${word}`)).toEqual([
    "mail Healthy",
    "shop Healthy",
    " Healthy",
  ]);
  expect(nodes).toMatchObject([{ word: "Ready", tasks: 4 }]);
});

test("a crashing service and its stack come first, also while its task runs", () => {
  const crashing = { id: "s3", name: "shop_web", steadyReplicas: 0 };
  const problems = [liveProblem({ services: [crashing], evidence: { exitCode: 3 } })];
  const failed = liveTask({ id: "t0", service: "s3", state: "failed", desired: "shutdown" });
  const [first] = summary([...tasks, failed], problems).stacks;
  expect(first).toMatchObject({ name: "shop", word: "1 down", tone: "critical" });
  expect(first?.services.map(({ service }) => service.name)).toEqual(["shop_web", "shop_api"]);
});

test("a stack is starting while one of its services is", () => {
  const { stacks } = summary(tasks.slice(0, -1));
  expect(stacks[1]).toMatchObject({ name: "shop", word: "Starting", tone: "busy" });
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
