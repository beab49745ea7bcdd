/**
 * Deploys that come service by service, while leaders die and agents crash: no task of the app gets
 * a version whose migration has not completed, and the last deploy reaches every replica.
 */
import { expect } from "vitest";
import { NO_BYTES, updateRequest } from "../../manager/api/requests.ts";
import type { Change } from "../../manager/store/types.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { testSeeds } from "./seeds.ts";
import { type Simulation, simulate } from "./simulation.ts";

const DEPLOYS = 4;
const DEPLOY_MS = 60_000;
const REPLICAS = 3;

function stackOf(version: number): readonly ServiceSpec[] {
  const exit = version === 2 ? 1 : 0;
  const container = (fake: string) => ({ Image: `v${version}`, Labels: { "skep.fake": fake } });
  return [
    {
      Name: "migrate",
      TaskTemplate: {
        ContainerSpec: container(`after=4s,exit=${exit}`),
        RestartPolicy: { Condition: "on-failure", MaxAttempts: 1, Delay: 5e8 },
      },
    },
    {
      Name: "app",
      Labels: { "skep.after": "migrate:completed", "skep.after.updates": "on" },
      Mode: { Replicated: { Replicas: REPLICAS } },
      TaskTemplate: { ContainerSpec: container("fast"), RestartPolicy: { Delay: 5e8 } },
    },
  ];
}

/** Asks the leader until it has answered. */
async function send({ world, managers }: Simulation, spec: ServiceSpec): Promise<void> {
  let isDone = false;
  while (!isDone) {
    const leader = managers.leader?.process;
    leader?.life.enter(() => {
      const writes = leader.duties?.control.writes;
      const [stored] = leader.store.view((tx) => tx.by("service", "name", spec.Name ?? ""));
      const request = { kind: "service", specJson: jsonBytes(spec) } as const;
      const { signal } = new AbortController();
      const known = stored && { id: stored.id, versionIndex: stored.meta.versionIndex };
      const call = known
        ? writes?.update(updateRequest({ ...request, ...known }), signal)
        : writes?.create({ ...request, registryAuth: NO_BYTES }, signal);
      call?.then(
        () => {
          isDone = true;
        },
        (error: Error) => world.note(`the deploy's call failed: ${error.message}`),
      );
    });
    await world.sleep(500);
  }
}

async function deploy(simulation: Simulation): Promise<void> {
  const { world, managers, services, clients } = simulation;
  services?.operator.stop();
  await world.sleep(1_000);
  clients.stop();
  for (let version = 1; version <= DEPLOYS; version++) {
    const specs = world.chance(0.5) ? stackOf(version) : stackOf(version).toReversed();
    for (const spec of specs) {
      await send(simulation, spec);
      if (world.chance(0.6)) managers.leader?.kill(world.between(0, 3_000));
      await world.sleep(world.between(0, 8_000));
    }
    world.pick(services?.agents ?? [])?.crash(world.between(1_000, 8_000));
    // The managers can't tell two deploys apart that come within 30 s.
    await world.sleep(world.between(31_000, 40_000));
  }
  // The checkers expect every replicated service to run at the end.
  await world.sleep(DEPLOY_MS);
  await send(simulation, { ...stackOf(DEPLOYS)[0], Mode: { Replicated: { Replicas: 0 } } });
}

testSeeds("keeps the order of deploys, seed %i", { early: [1], later: [2] }, async (seed) => {
  const wrong: string[] = [];
  const images = new Map<string, string | undefined>();
  const migrated = new Set<string | undefined>();
  const serving = new Map<string, string | undefined>();
  const note = ({ table, before, after }: Change): void => {
    if (table === "specRevision" && after) {
      images.set(after.id, after.spec.TaskTemplate?.ContainerSpec?.Image);
    }
    if (table !== "task") return;
    serving.delete((after ?? before).id);
    const image = after && images.get(`${after.serviceId}@${after.specVersion}`);
    if (after?.serviceName === "migrate" && after.status.state === "complete") migrated.add(image);
    if (after?.serviceName !== "app" || after.nodeId === "") return;
    if (!migrated.has(image)) wrong.push(`the app got ${image} before its migration`);
    if (after.status.state === "running") serving.set(after.id, image);
  };
  const { violation, trace } = await simulate({
    seed,
    faults: [],
    faultsMs: (DEPLOYS + 2) * DEPLOY_MS,
    managers: 3,
    workers: 3,
    plant: (simulation) => {
      deploy(simulation).catch((error: Error) => wrong.push(error.message));
    },
    onChanges: ({ changes }) => {
      for (const change of changes) note(change);
    },
  });
  if (violation) wrong.push(violation.message);
  expect(wrong.length > 0 ? [...trace, ...wrong].join("\n") : undefined).toBeUndefined();
  expect([...serving.values()]).toEqual(Array(REPLICAS).fill(`v${DEPLOYS}`));
});
