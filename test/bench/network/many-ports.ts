/** Publishes many ports, each leading to a running task. */
import { ApiClient, targetFrom } from "../../../cli/connection/api-client.ts";
import type { Hosts } from "../../lib/hosts.ts";
import { HTTP_IMAGE } from "../../lib/http-image/image.ts";
import { eventually } from "../../lib/wait.ts";

const FIRST_PORT = 10_001;
/** A machine has no room for a container per port. */
const PORTS_A_SERVICE = 1_000;
const BOUND_MS = 300_000;
/** Every engine has the image. Sharing it would be timed too, and `npm run bench -- images` measures that. */
const CREATE = "/services/create?resolveImage=never";

/** @returns milliseconds until the last port of each service answers on every node */
export async function publishMany(
  { first: manager, nodes, client }: Hosts,
  { from, to }: { readonly from: number; readonly to: number },
): Promise<number> {
  const since = performance.now();
  const api = new ApiClient(targetFrom(manager.host));
  const lastPorts: number[] = [];
  for (let first = from; first < to; first += PORTS_A_SERVICE) {
    const end = Math.min(to, first + PORTS_A_SERVICE);
    await api.call(CREATE, { method: "POST", body: serviceOf(first, end) });
    lastPorts.push(FIRST_PORT + end - 1);
  }
  for (const port of lastPorts) {
    for (const { address } of nodes) {
      const url = `http://${address}:${port}/`;
      await eventually(`${url} answers`, BOUND_MS, () => client.curl(url));
    }
  }
  return performance.now() - since;
}

function serviceOf(first: number, end: number): object {
  const ports = Array.from({ length: end - first }, (_, i) => FIRST_PORT + first + i);
  return {
    Name: `many-${first}`,
    TaskTemplate: { ContainerSpec: { Image: HTTP_IMAGE } },
    Mode: { Replicated: { Replicas: 1 } },
    EndpointSpec: {
      Ports: ports.map((port) => ({
        ...{ Protocol: "tcp", TargetPort: 8080, PublishedPort: port, PublishMode: "ingress" },
      })),
    },
  };
}
