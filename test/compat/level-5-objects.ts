/** Makes a cluster of 0.5.0 or later store what feature level 5 brought, and reads it back. */
import type { TestNode } from "../lib/cluster.ts";
import { eventually } from "../lib/wait.ts";

export const CHECKOUT = {
  Commit: "c".repeat(40),
  Root: "a".repeat(40),
  Remotes: ["git.example.test/acme/shop"],
  IsDirty: true,
};

const LABELS = {
  "skep.http.auth.cookie": "on",
  "skep.http.auth.except": "192.0.2.0/24",
  "skep.http.auth.origins": "https://app.example.test",
  "skep.lb.check": "8008/primary",
  "skep.lb.check.interval": "5s",
  "skep.lb.check.standby": "8008/replica",
  "skep.lb.serve": "one",
  "skep.volume.replicated": "on",
};

/**
 * Deploys the stack `NAME-git` from a git checkout. Its service has every label, and fits no node.
 * Needs the secret that `storeServices` of level-4-objects.ts makes.
 */
async function storeGitStack(manager: TestNode, name: string): Promise<void> {
  const stack = `${name}-git`;
  const route = {
    "skep.http": `${stack}.example.test:80`,
    "skep.http.auth": `secret:${name}-users`,
  };
  const Mounts = [{ Type: "volume", Source: `${stack}_data-{{.Task.Slot}}`, Target: "/data" }];
  const service = {
    Name: `${stack}_db`,
    Labels: { ...route, ...LABELS },
    TaskTemplate: {
      ContainerSpec: { Image: "example/db:1", Mounts },
      Placement: { Constraints: ["node.labels.absent==true"] },
    },
  };
  const body = {
    Spec: { Services: [service] },
    Began: await manager.api("/skep/v1/command-start"),
    Files: ["shop/compose.yaml"],
    Checkout: CHECKOUT,
  };
  await manager.api(`/skep/v1/stacks/${stack}/deploy`, { method: "POST", body });
}

/** The stack `NAME-left` loses a service that has written its volume, which leaves a mount's record. */
async function storeLeftData(manager: TestNode, name: string): Promise<void> {
  const stack = `${name}-left`;
  const Mounts = [{ Type: "volume", Source: `${stack}_data`, Target: "/data" }];
  const ContainerSpec = { Image: "host", Args: ["sleep", "3600"], Mounts };
  const body = { Spec: { Services: [{ Name: `${stack}_db`, TaskTemplate: { ContainerSpec } }] } };
  await manager.api(`/skep/v1/stacks/${stack}/deploy`, { method: "POST", body });
  await eventually("the writer runs", 30_000, async () =>
    / Running \w+ .*ago/.test(await manager.dockerOk("service", "ps", `${stack}_db`)),
  );
  await manager.api(`/services/${stack}_db`, { method: "DELETE" });
}

export async function storeLevel5(manager: TestNode, name: string): Promise<void> {
  await Promise.all([storeLeftData(manager, name), storeGitStack(manager, name)]);
}

export async function readLevel5(manager: TestNode): Promise<Record<string, unknown>> {
  return {
    "early-git": await manager.api("/skep/v1/stacks/early-git/history"),
    "late-git": await manager.api("/skep/v1/stacks/late-git/history"),
  };
}
