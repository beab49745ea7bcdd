/** Makes a cluster of 0.6.0 or later store what feature level 6 brought, and reads it back. */
import type { TestNode } from "../lib/cluster.ts";

/** Runs the `skep` of the manager's release. */
type Skep = (...args: readonly string[]) => Promise<unknown>;

const LABELS = {
  "skep.backup": "0 3 29 2 *",
  "skep.backup.dump-only": "on",
  "skep.backup.restore": "15m",
};

async function storeSettings(skep: Skep): Promise<void> {
  await skep("settings", "set", "careful", "on");
  await skep("settings", "set", "image-copies", "off");
  await skep("backup", "schedule", "--stacks");
}

/**
 * The service `NAME-restored` has every label, and fits no node. Needs the schedule that
 * `storeSettings` of level-4-objects.ts makes.
 */
export async function storeLevel6(manager: TestNode, skep: Skep, name: string): Promise<void> {
  if (name === "early") await storeSettings(skep);
  const Mounts = [{ Type: "volume", Source: `${name}-restored`, Target: "/data" }];
  const body = {
    Name: `${name}-restored`,
    Labels: LABELS,
    TaskTemplate: {
      ContainerSpec: { Image: "example/db:1", Mounts },
      Placement: { Constraints: ["node.labels.absent==true"] },
    },
  };
  await manager.api("/services/create", { method: "POST", body });
}

export async function readLevel6(manager: TestNode): Promise<Record<string, unknown>> {
  const { ClientDefaults, ImageCopies } = (await manager.api("/swarm")).Spec;
  return { "settings of level 6": { ClientDefaults, ImageCopies } };
}
