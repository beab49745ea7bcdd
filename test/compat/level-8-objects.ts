/**
 * Makes a cluster of 0.8.0 or later store what feature level 8 brought. The fields that only an
 * engine's containers fill, such as host names and the digests of images, are left to every-field.ts.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestNode } from "../lib/cluster.ts";
import { eventually } from "../lib/wait.ts";

/** Runs the `skep` of the manager's release. */
type Skep = (...args: readonly string[]) => Promise<unknown>;

const WAIT_MS = 30_000;

export const SOURCE = {
  Folder: "shop",
  FolderID: "f".repeat(16),
  ComposeFiles: ["compose.yaml"],
  EnvFiles: [".env"],
};

/** A service with this template fits no node. */
const pending = (Image: string): object => ({
  ContainerSpec: { Image },
  Placement: { Constraints: ["node.labels.absent==true"] },
});

/** The services have each new label, a database's port, and a protected route and port. */
function pendingServices(name: string): readonly object[] {
  const stack = `${name}-shop`;
  const [dbPort, adminPort] = name === "early" ? [15_432, 18_080] : [15_433, 18_081];
  const worker = {
    Name: `${stack}_worker`,
    Labels: {
      "skep.scale": "1..3",
      "skep.scale.queue": "bullmq:mail",
      "skep.scale.queue.prefix": "shop",
      "skep.scale.redis.url": "redis://127.0.0.1:1",
    },
    TaskTemplate: pending("example/worker:1"),
  };
  const report = {
    Name: `${stack}_report`,
    Labels: { "skep.cron": "0 3 29 2 *", "skep.cron.timeout": "10m" },
    Mode: { ReplicatedJob: {} },
    TaskTemplate: pending("example/report:1"),
  };
  const db = {
    Name: `${stack}_db`,
    Labels: { "skep.image-volumes": "discard" },
    TaskTemplate: pending("postgres:17"),
    EndpointSpec: { Ports: [{ PublishedPort: dbPort, TargetPort: 5432 }] },
  };
  const admin = {
    Name: `${stack}_admin`,
    Labels: {
      "skep.http": `${stack}.example.test:80`,
      "skep.http.auth": `secret:${name}-users`,
      "skep.publish.bind": `127.0.0.1:${adminPort}:9000/tcp`,
    },
    TaskTemplate: pending("example/admin:1"),
    EndpointSpec: { Ports: [{ PublishedPort: adminPort, TargetPort: 9000 }] },
  };
  return [worker, report, db, admin];
}

/** Two replicas of `app` come to share a volume's home, and the removed `admin` leaves its claims. */
async function storeShop(manager: TestNode, name: string): Promise<void> {
  const stack = `${name}-shop`;
  const Mounts = [{ Type: "volume", Source: `${stack}_uploads`, Target: "/data" }];
  for (const Replicas of [1, 2]) {
    const app = {
      Name: `${stack}_app`,
      Labels: { "skep.volume": "shared" },
      Mode: { Replicated: { Replicas } },
      TaskTemplate: { ContainerSpec: { Image: "host", Args: ["sleep", "3600"], Mounts } },
    };
    const body = {
      Spec: { Services: [app, ...pendingServices(name)] },
      Began: await manager.api("/skep/v1/command-start"),
      Source: SOURCE,
    };
    await manager.api(`/skep/v1/stacks/${stack}/deploy`, { method: "POST", body });
    await eventually("the replicas run", WAIT_MS, async () => {
      const tasks = await manager.dockerOk("service", "ps", app.Name);
      return tasks.match(/ Running \w+ .*ago/g)?.length === Replicas;
    });
  }
  await manager.api(`/services/${stack}_admin`, { method: "DELETE" });
}

/** The leader stores a node's memory and the sizes of its tasks from the same reports. */
async function waitForSizes(manager: TestNode): Promise<void> {
  const nodes = await manager.api("/nodes");
  await eventually("every node's memory is measured", WAIT_MS, async () => {
    const metrics = await (await fetch(`http://${manager.plan.metricsAddr}/metrics`)).text();
    return metrics.match(/^skep_node_memory_room_bytes/gm)?.length === nodes.length;
  });
}

/** Needs the secret of `storeServices` in level-4-objects.ts, and the stack of `storeLevel7`. */
export async function storeLevel8(
  manager: TestNode,
  skep: Skep,
  folder: string,
  name: string,
): Promise<void> {
  await storeShop(manager, name);
  const file = join(folder, `${name}-rotated`);
  for (const text of ["one", "two"]) {
    writeFileSync(file, text);
    await skep("secret", "set", `${name}-rotated`, file);
  }
  await skep("preview", "enable", `${name}-env`, "--open", "mail.example.test");
  const body = { Name: "pr-2", Empty: true };
  await manager.api(`/skep/v1/stacks/${name}-env/previews`, { method: "POST", body });
  await waitForSizes(manager);
}
