/** The benchmark's tasks as a job of Nomad: the first host is server and client, the others are clients. */
import { WEB_IMAGE } from "../../lib/engine.ts";
import { startNomad } from "../../lib/hosts/nomad.ts";
import type { Hosts } from "../../lib/hosts.ts";

/** Nomad pulls the tag `latest` at every start. */
const IMAGE = WEB_IMAGE.replace(":latest", ":1");

/** Nomad has no overlay and no routing mesh, so each task publishes a port of its own host. */
function job(hosts: Hosts, tasksANode: number): string {
  const groups = hosts.nodes.map(
    ({ name }) => `
  group "${name}" {
    count = ${tasksANode}
    constraint {
      attribute = "\${node.unique.name}"
      value     = "${name}"
    }
    network {
      port "http" { to = 8080 }
    }
    task "web" {
      driver = "docker"
      config {
        image = "${IMAGE}"
        ports = ["http"]
      }
      resources {
        cpu    = 20
        memory = 32
      }
    }
  }`,
  );
  return `job "web" {${groups.join("")}\n}\n`;
}

/** Nomad ends with the hosts. */
export async function deployOnNomad(hosts: Hosts, tasksANode: number): Promise<void> {
  for (const host of hosts.nodes) await host.engine("tag", WEB_IMAGE, IMAGE);
  const nomad = await startNomad(hosts.first, ...hosts.nodes.slice(1));
  await nomad.run(job(hosts, tasksANode));
}
