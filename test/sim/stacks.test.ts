/** Deploys and rolls back a stack amid all faults: no entry holds a part of a version. */
import { expect } from "vitest";
import type { Change } from "../../manager/store/types.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import { testSeeds } from "./seeds.ts";
import { type Simulation, simulate } from "./simulation.ts";

const FAULTS_MS = 40_000;

/** The services swap their ports with each version, and all objects say which version they are. */
function shop(version: number): object {
  const Services = [0, 1].map((at) => ({
    Name: `shop_${at}`,
    EndpointSpec: {
      Ports: [{ TargetPort: 80, PublishedPort: 80 + ((version + at) % 2), PublishMode: "host" }],
    },
    UpdateConfig: { Monitor: 1e9, FailureAction: "continue" },
    TaskTemplate: {
      ContainerSpec: {
        Image: "fake/fast",
        Env: [`V=${version}`],
        Secrets: [{ SecretName: "shop_key", File: { Name: "key" } }],
      },
    },
  }));
  return { Spec: { Services, Secrets: [{ Name: "shop_key", Data: btoa(`V=${version}`) }] } };
}

async function keepDeploying({ world, services, managers }: Simulation): Promise<void> {
  services?.operator.stop();
  const until = world.now() + FAULTS_MS;
  for (let version = 1; world.now() < until; version++) {
    await world.sleep(world.between(1, 1_500));
    const [action, given] = world.chance(0.3)
      ? ["roll-back-stack", {}]
      : ["deploy-stack", shop(version)];
    const request = { action, subject: "shop", argumentsJson: jsonBytes(given) };
    const leader = managers.leader?.process;
    leader?.life.enter(() => {
      leader.duties?.control.writes
        .actOnCluster(request, new AbortController().signal)
        .catch((error: Error) => world.note(`${action} failed: ${error.message}`));
    });
  }
}

/** Lists the versions that an entry gives to the services, the newest secret and the history. */
function versionsIn(changes: readonly Change[]): readonly (string | undefined)[] {
  const envOf = ({ spec }) => spec.TaskTemplate.ContainerSpec.Env[0];
  const last = new Map<string, string>();
  for (const { table, before, after } of changes) {
    if (after === undefined) continue;
    if (table === "service" && after.specVersion !== before?.specVersion) {
      last.set(after.id, envOf(after));
    } else if (table === "secret" && after.spec.Name === "shop_key" && !after.replacedBy) {
      last.set(table, Buffer.from(after.data).toString());
    } else if (table === "stackVersion") last.set(table, envOf(after.services[0]));
  }
  return [...last.values()];
}

testSeeds("a stack changes as a whole, seed %i", { early: [2], later: [] }, async (seed) => {
  const entries: (readonly unknown[])[] = [];
  const { violation, trace } = await simulate({
    seed,
    faultsMs: FAULTS_MS,
    managers: 3,
    workers: 3,
    plant: (simulation) => void keepDeploying(simulation),
    onChanges: ({ changes }) => void entries.push(versionsIn(changes)),
  });
  expect(violation && [...trace, violation.message].join("\n")).toBeUndefined();
  const written = entries.filter(({ length }) => length > 0);
  expect(written.filter((one) => one.length !== 4 || new Set(one).size > 1)).toEqual([]);
  expect(written.length).toBeGreaterThan(5);
});
