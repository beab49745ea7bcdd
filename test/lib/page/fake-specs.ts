/** The specs of a FakeCluster's services and the versions of its stacks, worded by the real code. */
import { settingsOf } from "../../../manager/features/settings/settings.ts";
import { differenceOf, withoutPrivateValues } from "../../../manager/features/stacks/difference.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { LiveService } from "../../../shared/features/live/protocol.ts";
import type { FakeCluster } from "./fake-cluster.ts";

const HOUR = 3_600_000;
const SECOND_NS = 1e9;
const NEWEST = 4;
const DIGEST = `sha256:${"4f1c9be07a52d3e8".repeat(4)}`;
const NO_STORE = { get: () => undefined };

/** @param age how many of its stack's versions ago */
function specOf(service: LiveService, age = 0): ServiceSpec {
  const { name, stack, image, labels, replicas, reservedCpus, reservedBytes, limitBytes } = service;
  const tagged = image.replace(/\d+$/, (tag) => String(Math.max(0, Number(tag) - age)));
  return {
    Name: name,
    Labels: labels,
    Mode: { Replicated: { Replicas: replicas } },
    UpdateConfig: { Parallelism: 1, Delay: 10 * SECOND_NS, FailureAction: "rollback" },
    TaskTemplate: {
      ContainerSpec: {
        Image: `${tagged}@${DIGEST}`,
        Args: ["serve", "--port", "80"],
        Env: [
          `DATABASE_URL=postgres://${stack}:hunter2@db:5432/${stack}`,
          `LOG_LEVEL=${age === 0 ? "debug" : "info"}`,
          ...(age === 0 ? ["CACHE_SIZE=512"] : []),
        ],
        Mounts: [{ Source: "/etc/ssl/certs", Target: "/etc/ssl/certs", ReadOnly: true }],
        Secrets: [{ SecretName: `${stack}_session-key`, File: { Name: "session-key" } }],
        Healthcheck: { Test: ["CMD-SHELL", "curl -f localhost/health"], Interval: 5 * SECOND_NS },
      },
      Networks: [{ Target: `${stack}_default`, Aliases: [name.split("_")[1]] }],
      Placement: { Constraints: ["node.role==worker"] },
      Resources: {
        Reservations: { NanoCPUs: reservedCpus * 1e9, MemoryBytes: reservedBytes },
        Limits: { MemoryBytes: age > 1 ? limitBytes / 2 : limitBytes },
      },
    },
  };
}

export function fakeSettings(service: LiveService, age = 0) {
  return settingsOf(specOf(service, age), { network: (id) => id, dataVersion: () => 1 });
}

function membersOf({ services }: FakeCluster, stack: string): readonly LiveService[] {
  return [...services.values()].filter((service) => service.stack === stack);
}

/** Each version changes the first service, and the second version adds the last one. */
function contentsOf(cluster: FakeCluster, stack: string, version: number) {
  const members = membersOf(cluster, stack).slice(0, version === 1 ? -1 : undefined);
  const services = members.map((one, at) => ({
    spec: specOf(one, at === 0 ? NEWEST - version : 0),
  }));
  return { services, networks: [] };
}

export function fakeDifference(
  cluster: FakeCluster,
  stack: string,
  from: number,
  to: number,
  isWhole: boolean,
) {
  const [before, after] = [from, to].map((version) => contentsOf(cluster, stack, version));
  const difference = differenceOf(NO_STORE, before, after);
  return isWhole ? difference : difference.map(withoutPrivateValues);
}

export function fakeRollback(cluster: FakeCluster, stack: string, To = NEWEST - 1) {
  const Difference = fakeDifference(cluster, stack, NEWEST, To, true);
  const Changes = Difference.map(({ Service, Action }) => ({
    Kind: "service",
    Name: Service,
    Action: Action === "remove" ? "remove" : "update",
  }));
  return {
    To,
    Basis: `${NEWEST}`,
    Version: NEWEST + 1,
    Changes,
    Warnings: [],
    Refusals: [],
    Difference,
  };
}

export function fakeStackHistory(cluster: FakeCluster, stack: string) {
  const names = membersOf(cluster, stack).map(({ name }) => name);
  const version = (Version: number, hours: number, Client: string, Changes: readonly string[]) => {
    const CreatedAt = new Date(Date.now() - hours * HOUR).toISOString();
    return { Version, CreatedAt, Cause: "deploy", Client, Changes };
  };
  return [
    version(NEWEST, 2.5, "ci", [`${names[0]}: Image a:1 → a:2, Env`]),
    version(3, 27, "ops", [`${names[0]}: Image a:0 → a:1, Resources`]),
    version(2, 75, "ci", [`new service ${names.at(-1)}`]),
    version(
      1,
      300,
      "ops",
      names.slice(0, -1).map((name) => `new service ${name}`),
    ),
  ];
}
