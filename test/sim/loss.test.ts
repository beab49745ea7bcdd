/** Cuts the power of one machine after another, and compares the engines with what was predicted. */
import { expect } from "vitest";
import { indispensableIn, tiesIn } from "../../manager/features/plan/indispensable.ts";
import { PlannedCluster } from "../../manager/features/plan/planned-cluster-driver.ts";
import { FEATURES } from "../../manager/process/features.ts";
import { SKEPD } from "../../shared/domain/api/api-caller.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import { askLeader } from "./scenario.ts";
import { testSeeds } from "./seeds.ts";
import { simulate } from "./simulation.ts";
import { Stage } from "./verdict-stage.ts";

const LOSSES = 3;
const OFF_MS = 40_000;
const REST_MS = 25_000;

function servicesOf(stage: Stage) {
  const spec = (Name, Replicas, task = {}, more = {}) => ({
    Name,
    Mode: { Replicated: { Replicas } },
    TaskTemplate: { ContainerSpec: { Image: "fake/app" }, ...task },
    ...more,
  });
  const mounting = (Source) => ({
    ContainerSpec: { Image: "fake/app", Mounts: [{ Type: "volume", Source, Target: "/d" }] },
  });
  const reserving = (cpus) => ({ Resources: { Reservations: { NanoCPUs: cpus * 1e9 } } });
  const Placement = { Constraints: [`node.id==${stage.one(...stage.workers).name}`] };
  return [
    spec("big", 1, reserving(3)),
    spec("wide", 1 + stage.count(2), reserving(2)),
    spec("web", 1 + stage.count(3)),
    spec("single", 1),
    spec("spread", 3, { Placement: { MaxReplicas: 1, Constraints: ["node.role==worker"] } }),
    spec("pinned", 1, { Placement }),
    spec("db", 1, mounting("data")),
    spec("members", 3, mounting("member-{{.Task.Slot}}")),
    spec("once", 1, {}, { Labels: { "skep.failover": "never" } }),
  ].filter(() => stage.world.chance(0.8));
}

/** Returns the state before the loss, and each service's containers before and after it. */
async function loseOne(stage: Stage, serviceOf: ReadonlyMap<string, string>) {
  const { world, simulation } = stage;
  const agents = [...stage.workers, ...stage.managerAgents];
  const lost = stage.one(...agents, ...stage.workers);
  const count = (some) => {
    const counts = Object.fromEntries([...stage.specs.keys()].map((name) => [name, 0]));
    for (const id of some.flatMap(({ runtime }) => runtime.running())) counts[serviceOf.get(id)]++;
    return counts;
  };
  const { store, consensus } = simulation.managers.leader.process;
  const { members, raftId } = consensus.status();
  const image = store.image();
  const now = store.view((tx) =>
    Math.max(...[...tx.all("task")].map(({ meta }) => meta.updatedMs)),
  );
  const origin = { now, index: image.index, raftId, nodeId: "m1", members, hostNetworks: [] };
  const chunks = [...image.chunks()];
  const notice = store.view((tx) => indispensableIn([tx, ""], tiesIn(tx, now), members));
  const before = count(agents);
  lost.crash(OFF_MS);
  simulation.managers.hosts.find(({ name }) => name === lost.name)?.crash(OFF_MS);
  await world.sleep(OFF_MS - 1_000);
  const after = count(agents.filter((one) => one !== lost));
  const hasLeader = simulation.managers.leader !== undefined;
  await world.sleep(REST_MS);
  return { node: lost.name, origin, chunks, notice, before, after, hasLeader };
}

async function predict({ origin, chunks, node }) {
  async function* image() {
    yield* chunks;
  }
  const plan = await PlannedCluster.open(origin, image(), FEATURES);
  const { value } = await plan.ask({ kind: "loss", caller: SKEPD, node, addresses: [] });
  plan.close();
  return value;
}

const SEEDS = { early: [1], later: [2, 3, 4, 5, 6] };

testSeeds("a lost machine costs what was predicted, seed %i", SEEDS, async (seed) => {
  const serviceOf = new Map<string, string>();
  const losses = [];
  let played: Promise<void> | undefined;
  let isOver = false;
  const play = async (stage: Stage): Promise<void> => {
    const policy = { action: "set-volume-policy", argumentsJson: jsonBytes({ Policy: "home" }) };
    await askLeader(stage.simulation, ({ writes }, signal) => writes.actOnCluster(policy, signal));
    for (const spec of servicesOf(stage)) expect(await stage.deploy(spec)).toBeUndefined();
    await stage.world.sleep(REST_MS);
    while (losses.length < LOSSES) losses.push(await loseOne(stage, serviceOf));
    await stage.end();
  };
  const { violation } = await simulate({
    seed,
    faults: [],
    faultsMs: 400_000,
    managers: seed % 2 === 0 ? 1 : 3,
    workers: 3,
    isOver: () => isOver,
    plant: (simulation) => {
      played = play(new Stage(simulation)).finally(() => {
        isOver = true;
      });
    },
    onChanges: ({ changes }) => {
      for (const { table, after } of changes) {
        if (table === "task" && after) serviceOf.set(after.id, after.serviceName);
      }
    },
  });
  expect(violation).toBeUndefined();
  await played;
  for (const loss of losses) {
    const { node, notice, before, after, hasLeader } = loss;
    const { costs, isIndispensable } = await predict(loss);
    const left = costs.filter(({ name }) => name in before).map(({ name, left }) => [name, left]);
    const told = `without ${node}: ${costs.map(({ text }) => text).join("\n")}`;
    expect(after, told).toEqual({ ...before, ...Object.fromEntries(left) });
    const isHit = !hasLeader || Object.keys(after).some((one) => before[one] > 0 && !after[one]);
    expect([isIndispensable, notice.nodes.includes(`host-${node}`)], told).toEqual([isHit, isHit]);
  }
});
