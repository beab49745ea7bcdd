import { setMaxListeners } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { DISKS_TOPIC } from "../../../shared/features/problems/disks-topic.ts";
import { SILENT_ENGINE_TOPIC } from "../../../shared/features/problems/engine-topic.ts";
import { CLOSED_PORTS_TOPIC } from "../../../shared/features/problems/ports-topic.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { ProblemCluster } from "../../../test/features/problems/problem-cluster.ts";
import { HandTopics } from "../../../test/lib/hand-topics.ts";
import { PROBLEMS } from "./feature.ts";
import { SILENT_ENGINES } from "./nodes/engine-faults.ts";
import { PROBLEMS_VIEW } from "./source.ts";
import { CLOSED_PORTS } from "./tasks/closed-ports.ts";

test("the leader keeps a node's last reports without a session, and forgets them with the node", async () => {
  const cluster = await ProblemCluster.withManagers();
  const { store, clock, views } = cluster;
  const [life, topics, keeper] = [new AbortController(), new HandTopics(), cluster.manager("a")];
  setMaxListeners(0, life.signal);
  onTestFinished(() => life.abort());
  views.publish(PROBLEMS_VIEW, keeper, life.signal);
  const ports = { store, clock, views, topics: topics.leader, logger: silentLogger };
  PROBLEMS.actingDuty(ports, life.signal);
  for (const topic of [DISKS_TOPIC, SILENT_ENGINE_TOPIC, CLOSED_PORTS_TOPIC]) {
    const { reports, onChange } = topics.of(topic);
    for (const id of ["c", "d"]) {
      reports.set(id, new Map([["row", {}]]));
      onChange(id);
      reports.delete(id);
      onChange(id);
    }
  }
  const known = () =>
    [keeper.disks, views.read(SILENT_ENGINES), views.read(CLOSED_PORTS)].map((one) => [
      ...one.keys(),
    ]);
  expect(known()).toEqual(Array(3).fill(["c", "d"]));
  await cluster.removeNode("d");
  expect(known()).toEqual(Array(3).fill(["c"]));
});
