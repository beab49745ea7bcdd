/** A replica's host name stays with its data, with the real duties and agents on virtual time. */
import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { clusterForTest } from "../../../manager/gateway/testing/gateway.ts";
import { shortContainerId } from "../../../shared/domain/tasks/task-name.ts";
import { mounting, VolumeCluster } from "../../lib/volume-cluster.ts";

const START_FIRST = { Labels: { "skep.volume": "shared" }, UpdateConfig: { Order: "start-first" } };

function withContainer(spec, fields) {
  const ContainerSpec = { ...spec.TaskTemplate.ContainerSpec, ...fields };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
}

class Cluster extends VolumeCluster {
  /** Each set of host names that running containers had at the same time. */
  readonly sightings: string[][] = [];

  override async addNode(id: string): Promise<void> {
    await super.addNode(id);
    this.machine(id).containerIdOf = (task) => createHash("sha256").update(task).digest("hex");
  }

  protected override onStep(): void {
    this.sightings.push(this.hostnames());
  }

  #running(service?: string) {
    const tasks = this.store.view((tx) => [...tx.all("task")]).sort((a, b) => a.slot - b.slot);
    return tasks.filter(({ id, nodeId, serviceName }) => {
      const isRunning = nodeId && this.machine(nodeId).containers.get(id)?.state === "running";
      return isRunning && (service ?? serviceName) === serviceName;
    });
  }

  /** An engine names a container after its id, unless the task has a name. */
  hostnames(service?: string): string[] {
    return this.#running(service).map(
      ({ id, nodeId, hostname }) =>
        hostname ?? shortContainerId(this.machine(nodeId).containerIdOf(id)),
    );
  }

  async crash(): Promise<void> {
    for (const { id, nodeId } of this.#running()) this.machine(nodeId).end(id, 1);
    await this.run(20);
  }

  async deploy(name: string, spec): Promise<string[]> {
    await this.create(name, spec);
    await this.run(20);
    return this.hostnames(name);
  }

  get hasSharedAName(): boolean {
    return this.sightings.some((names) => new Set(names).size < names.length);
  }
}

/** The cluster is at the last release's level, whose tasks have their engines' names. */
class UpgradedCluster extends Cluster {
  override async found(_nodes, fields): Promise<void> {
    await this.store.update((tx) => tx.create("cluster", { ...clusterForTest(), ...fields }));
  }

  async raiseLevel(): Promise<void> {
    await this.store.update((tx) => tx.raiseLevel());
    await this.run(2);
  }
}

test.each(["home", "anywhere"] as const)(
  "a replica keeps its host name through a crash, an update, a scaling and a removal, under the policy %s",
  async (policy) => {
    const cluster = await Cluster.start(policy);
    const names = await cluster.deploy("mq", mounting(["data"]));
    await cluster.crash();
    expect(cluster.hostnames("mq")).toEqual(names);
    await cluster.restart("mq");
    await cluster.run(20);
    expect(cluster.hostnames("mq")).toEqual(names);
    for (const replicas of [0, 1]) {
      await cluster.scale("mq", replicas);
      await cluster.run(20);
    }
    expect(cluster.hostnames("mq")).toEqual(names);
    await cluster.remove("mq");
    await cluster.run(20);
    expect(await cluster.deploy("mq", mounting(["data"]))).toEqual(names);
    expect(cluster.hasSharedAName).toBe(false);
  },
);

test("a renamed service takes the name over, and another program does not", async () => {
  const cluster = await Cluster.start();
  const names = await cluster.deploy("mq", mounting(["data"]));
  await cluster.remove("mq");
  const sidecar = withContainer(mounting(["data"]), { Image: "backup" });
  expect(await cluster.deploy("sidecar", sidecar)).not.toEqual(names);
  expect(await cluster.deploy("queue", mounting(["data"]))).toEqual(names);
  expect(await cluster.deploy("mq", mounting(["data"]))).not.toEqual(names);
  await cluster.crash();
  expect(cluster.hostnames("queue")).toEqual(names);
  expect(cluster.hasSharedAName).toBe(false);
});

test("services that share a volume, and replicas with a volume each, keep their own names", async () => {
  const cluster = await Cluster.start();
  const three = { Mode: { Replicated: { Replicas: 3 } } };
  const before = [
    await cluster.deploy("web", mounting(["media"])),
    await cluster.deploy("worker", mounting(["media"])),
    await cluster.deploy("members", mounting(["data{{.Task.Slot}}"], three)),
  ];
  await cluster.crash();
  expect(["web", "worker", "members"].map((name) => cluster.hostnames(name))).toEqual(before);
  expect(new Set(before.flat()).size).toBe(5);
});

test("a task that starts beside its predecessor gets a new name, which its successors keep", async () => {
  const cluster = await Cluster.start();
  const first = await cluster.deploy("web", mounting(["media"], START_FIRST));
  await cluster.restart("web");
  await cluster.run(20);
  const second = cluster.hostnames("web");
  expect(cluster.sightings.map((names) => names.toSorted())).toContainEqual(
    [...first, ...second].sort(),
  );
  await cluster.crash();
  expect([cluster.hostnames("web"), cluster.hasSharedAName]).toEqual([second, false]);
});

test.each([
  ["has a host name of its own", withContainer(mounting(["data"]), { Hostname: "rabbit" })],
  [
    "writes no volume",
    mounting([{ Type: "volume", Source: "data", Target: "/d", ReadOnly: true }]),
  ],
  ["is global", mounting(["data"], { Mode: { Global: {} } })],
  ["is a job", mounting(["data"], { Mode: { ReplicatedJob: {} } })],
  [
    "uses the host's network",
    mounting(["data"], { TaskTemplate: { Networks: [{ Target: "host" }] } }),
  ],
])("a task gets no name if its service %s", async (_, spec) => {
  const cluster = await Cluster.start();
  expect(await cluster.deploy("app", spec)).not.toEqual([]);
  expect(cluster.tasks("app").flatMap(({ hostname }) => hostname ?? [])).toEqual([]);
});

test("a task of the last release runs on, and its name outlasts its service", async () => {
  const cluster = await UpgradedCluster.start();
  const names = await cluster.deploy("mq", mounting(["data"]));
  const tasks = cluster.tasks("mq");
  expect(tasks).toMatchObject([{ status: { state: "running" } }]);
  expect(tasks[0].hostname).toBeUndefined();
  await cluster.raiseLevel();
  expect(cluster.tasks("mq")).toEqual(tasks);
  await cluster.remove("mq");
  await cluster.run(20);
  expect(await cluster.deploy("mq", mounting(["data"]))).toEqual(names);
});
