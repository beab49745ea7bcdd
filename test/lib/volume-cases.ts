/** The specs and the cluster that tests of volumes begin with. */
import type { Node, NodeDescription } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { mounting, VolumeCluster } from "./volume-cluster.ts";

export const GIB: number = 2 ** 30;
export const START_FIRST: ServiceSpec = { UpdateConfig: { Order: "start-first" } };
export const labelled = (value: string): ServiceSpec => ({ Labels: { "skep.volume": value } });
export const on = (id: string): ServiceSpec => ({
  TaskTemplate: { Placement: { Constraints: [`node.id==${id}`] } },
});
export const ANY_NODE: ServiceSpec = { TaskTemplate: { Placement: {} } };
export const reserving = (gib: number): ServiceSpec => ({
  TaskTemplate: { Resources: { Reservations: { MemoryBytes: gib * GIB } } },
});
export const described =
  (change: Partial<NodeDescription>) =>
  (node: Node): Partial<Node> => ({
    description: { ...(node.description as NodeDescription), ...change },
  });

/** The service db runs with the volume data. Its home is the busiest node, so the last choice. */
export async function withDb(
  spec: ServiceSpec = {},
  policy: "home" | "anywhere" = "home",
): Promise<{ cluster: VolumeCluster; home: string }> {
  const cluster = await VolumeCluster.start(policy);
  await cluster.create("db", mounting(["data"], spec));
  await cluster.run(4);
  const home = cluster.nodeOf("db");
  await cluster.create(
    "busy",
    mounting([], { ...on(home), Mode: { Replicated: { Replicas: 2 } } }),
  );
  await cluster.run(2);
  return { cluster, home };
}
