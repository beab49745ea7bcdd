/** Whatever happens to nodes and services, a task runs with its data, and alone. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { START_FIRST } from "../../lib/volume-cases.ts";
import { mounting, VolumeCluster } from "../../lib/volume-cluster.ts";

const NODES = ["a", "b", "c"];
const DB = mounting(["data"], START_FIRST);

type Fault = (cluster: VolumeCluster, id: string) => unknown;

const FAULTS = {
  cut: (cluster, id) => cluster.setState(id, "down"),
  powerCut: (cluster, id) =>
    cluster.setState(id, "down").then(() => cluster.machine(id).endAll(255)),
  restartSkepd: (cluster, id) => cluster.setState(id, "disconnected"),
  heal: (cluster, id) => cluster.setState(id, "ready"),
  drain: (cluster, id) => cluster.setAvailability(id, "drain"),
  activate: (cluster, id) => cluster.setAvailability(id, "active"),
  crash: (cluster, id) => cluster.machine(id).endAll(1),
  slowStops: (cluster, id) => Object.assign(cluster.machine(id), { stopMs: 70_000 }),
  update: (cluster) => cluster.restart("db"),
  updateReader: (cluster) => cluster.restart("reader"),
  scaleDown: (cluster) => cluster.scale("db", 0),
  scaleUp: (cluster) => cluster.scale("db", 1),
  redeploy: (cluster) => cluster.remove("db").then(() => cluster.create("db", DB)),
  election: (cluster) => cluster.failOver(),
} satisfies Record<string, Fault>;

const STEP = fc.record({
  fault: fc.constantFrom(...(Object.keys(FAULTS) as (keyof typeof FAULTS)[])),
  /** From the home, which so gets most of the faults. */
  offset: fc.constantFrom(0, 0, 0, 1, 2),
  seconds: fc.constantFrom(0, 0.5, 2, 20),
});

test("safety: one volume and one writer; liveness: both services run in the end", async () => {
  await fc.assert(
    fc.property(fc.array(STEP, { minLength: 4, maxLength: 16 }), async (steps) => {
      const cluster = await VolumeCluster.start();
      await cluster.create("db", DB);
      await cluster.create("reader", mounting(["data"]));
      await cluster.run(4);
      const home = cluster.nodeOf("db");
      for (const { fault, offset, seconds } of steps) {
        await FAULTS[fault](cluster, NODES[(NODES.indexOf(home) + offset) % NODES.length] ?? home);
        await cluster.run(seconds);
      }
      for (const id of NODES) {
        await FAULTS.heal(cluster, id);
        await FAULTS.activate(cluster, id);
      }
      await FAULTS.scaleUp(cluster);
      await cluster.run(cluster.machine(home).stopMs === 0 ? 30 : 170);
      expect(NODES.filter((id) => cluster.machine(id).volumes.size > 0)).toEqual([home]);
      expect(cluster.machine(home).mostWriters).toBe(1);
      expect([cluster.nodeOf("db"), cluster.nodeOf("reader")]).toEqual([home, home]);
      expect(cluster.events).toEqual([]);
    }),
    { numRuns: 100 },
  );
});
