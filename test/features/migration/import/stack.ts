/** Fills a Swarm with one of each thing that an import must carry. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { WEB_IMAGE } from "../../../lib/engine.ts";
import type { Hosts } from "../../../lib/hosts.ts";
import { startHostsRegistry } from "../../../lib/registry.ts";

export const BINARY = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));

/** @returns the path of the stack file */
export async function fillSwarm(hosts: Hosts): Promise<string> {
  const { first, folder } = hosts;
  const write = (name: string, content: string | Buffer): string => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
  const image = `${(await startHostsRegistry(hosts)).address}/private:1`;
  await first.engine("tag", WEB_IMAGE, image);
  await first.engine("push", image);
  await first.engine("node", "update", "--label-add", "disk=ssd", "host-2");
  await first.engine("secret", "create", "unused", write("unused", BINARY));
  const template = write("template", "{{.Service.Name}}");
  await first.engine("secret", "create", "--template-driver", "golang", "templated", template);
  const quick = { image: WEB_IMAGE, stop_signal: "SIGKILL" };
  const stack = {
    version: "3.8",
    services: {
      web: {
        ...quick,
        image,
        networks: ["default", "fixed"],
        secrets: ["key", "templated"],
        configs: ["page"],
        deploy: { replicas: 2, endpoint_mode: "dnsrr" },
      },
      db: {
        ...quick,
        volumes: ["data:/data"],
        ports: [{ target: 8080 }],
        deploy: { placement: { constraints: ["node.labels.disk == ssd"] } },
      },
    },
    networks: { fixed: { ipam: { config: [{ subnet: "10.0.77.0/24" }] } } },
    volumes: { data: {} },
    secrets: { key: { file: write("key", BINARY) }, templated: { external: true } },
    configs: { page: { file: write("page", "hello") } },
  };
  const file = write("stack.yml", JSON.stringify(stack));
  await first.engine("stack", "deploy", "--with-registry-auth", "-c", file, "shop");
  const id = await first.engine("node", "inspect", "--format", "{{.ID}}", "host-2");
  const create = ["service", "create", "--detach", "--no-resolve-image", "--name"];
  await first.engine(...create, "pinned", "--constraint", `node.id==${id}`, WEB_IMAGE);
  await first.engine(...create, "agent", "--mode", "global", "--network", "host", WEB_IMAGE);
  await first.engine(
    ...create,
    "job",
    "--mode",
    "replicated-job",
    "--entrypoint",
    "true",
    WEB_IMAGE,
  );
  return file;
}
