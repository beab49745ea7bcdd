import { expect, test } from "vitest";
import { SKEPD } from "../../../shared/domain/api/api-caller.ts";
import type { PlannedService, PlanReport } from "../../../shared/domain/api/plan-report.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { on, withDb } from "../../../test/lib/volume-cases.ts";
import { mounting, VolumeCluster } from "../../../test/lib/volume-cluster.ts";
import { NODE_ID } from "../../gateway/testing/gateway.ts";
import { FEATURES } from "../../process/features.ts";
import { PlannedCluster } from "./planned-cluster-driver.ts";

/** Plans the creation of these services. */
async function plan(
  { store, clock }: VolumeCluster,
  ...specs: readonly ServiceSpec[]
): Promise<readonly PlannedService[]> {
  const image = store.image();
  const origin = { now: clock.now(), index: image.index, raftId: 1, nodeId: NODE_ID };
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield* image.chunks();
  }
  const copy = await PlannedCluster.open(
    { ...origin, members: [], hostNetworks: [] },
    chunks(),
    FEATURES,
  );
  for (const spec of specs) {
    const body = new TextEncoder().encode(JSON.stringify(spec));
    const url = "/services/create?guard=accept";
    await copy.ask({
      kind: "request",
      caller: SKEPD,
      method: "POST",
      url,
      registryAuth: undefined,
      body,
    });
  }
  const answer = await copy.ask({ kind: "report", caller: SKEPD });
  copy.close();
  if (answer.kind !== "json") throw new Error(`an answer of the kind ${answer.kind}`);
  return (answer.value as PlanReport).Objects as readonly PlannedService[];
}

test.each(["a", "b", "c"])("places services that share a volume together on %s", async (id) => {
  const services = await plan(
    await VolumeCluster.start(),
    mounting(["store"], { Name: "reader" }),
    mounting(["store"], { Name: "writer", ...on(id) }),
  );
  expect(services.map(({ Tasks }) => Tasks[0]?.To)).toEqual([`host-${id}`, `host-${id}`]);
});

test("says that a task would not run with a volume that is gone", async () => {
  const { cluster, home } = await withDb();
  cluster.machine(home).volumes.delete("data");
  await cluster.restart("db");
  await cluster.run();
  const [dump] = await plan(cluster, mounting(["data"], { Name: "dump" }));
  expect(dump).toMatchObject({ Name: "dump", Started: 0 });
  expect(dump?.Waiting[0]?.Reason).toContain(`volume data is gone from host-${home}`);
});

test("warns of a task that would start on a new volume", async () => {
  const { cluster } = await withDb({}, "anywhere");
  await cluster.addNode("d");
  const [dump] = await plan(cluster, mounting(["data"], { Name: "dump", ...on("d") }));
  expect(dump?.Warnings).toEqual(["dump.1 would start without the data of volume data"]);
});
