/** Makes a cluster of 0.7.0 or later store what feature level 7 brought, and reads it back. */
import type { TestNode } from "../lib/cluster.ts";

/**
 * Deploys the stack `NAME-env` with its variables, and makes its preview `pr-1`. Its service has
 * the labels' new values, and fits no node. Needs the secret that `storeServices` of
 * level-4-objects.ts makes.
 */
export async function storeLevel7(manager: TestNode, name: string): Promise<void> {
  const stack = `${name}-env`;
  const path = `/skep/v1/stacks/${stack}`;
  const post = (route: string, body: object): Promise<unknown> =>
    manager.api(`${path}/${route}`, { method: "POST", body });
  await post("variables", { IsImport: true, Set: [{ Name: "KEY", Value: name }] });
  await post("variables", { ForPreviews: true, Set: [{ Name: "KEY", Value: "of previews" }] });
  const { Revision } = await manager.api(`${path}/variables`);
  const Mounts = [{ Type: "volume", Source: `${stack}_data`, Target: "/data" }];
  const service = {
    Name: `${stack}_web`,
    Labels: { "skep.api": "monitor", "skep.volume": "shared,follow" },
    TaskTemplate: {
      ContainerSpec: { Image: "example/web:1", Env: [`KEY=${name}`], Mounts },
      Placement: { Constraints: ["node.labels.absent==true"] },
    },
  };
  const Uses = { Services: [{ Name: service.Name, Environment: [{ Name: "KEY" }] }] };
  await post("deploy", { Spec: { Services: [service] }, Variables: { Revision, Uses } });
  await post("preview-settings", { Domain: `${name}.preview.test`, AuthSecret: `${name}-users` });
  await post("previews", { Name: "pr-1", Empty: true });
}

export async function readLevel7(manager: TestNode): Promise<Record<string, unknown>> {
  const paths = ["early-env", "early-env-pr-1", "late-env", "late-env-pr-1"].map(
    (stack) => `/skep/v1/stacks/${stack}/variables/values`,
  );
  return { variables: await Promise.all(paths.map((path) => manager.api(path))) };
}
