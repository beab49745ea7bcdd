/** Reads a task's requirements from its specs and from the networks that they name. */

import { isEncrypted } from "../../shared/domain/network/encrypted.ts";
import type { Network, Task } from "../../shared/domain/objects.ts";
import type { NetworkSpec, ServiceSpec, TaskSpec } from "../../shared/domain/spec.ts";
import { portsOf } from "../allocator/allocation.ts";
import { joinsIngress } from "../allocator/needs.ts";
import { hostPortsOf, parseRequirements, type Requirements } from "./requirements.ts";

/** No id or name looks like it. */
const INGRESS = "*ingress*";

function namesOf({ id, spec }: Network): readonly string[] {
  return [id, spec.Name, spec.Ingress && INGRESS].flatMap((name) => name || []);
}

export class RequirementsReader {
  /** By id and by name. */
  readonly #networks = new Map<string, Network>();

  putNetwork(network: Network): void {
    for (const name of namesOf(network)) this.#networks.set(name, network);
  }

  /** Another network may already have the name. */
  removeNetwork(network: Network): void {
    for (const name of namesOf(network)) {
      if (this.#networks.get(name)?.id === network.id) this.#networks.delete(name);
    }
  }

  read(spec: TaskSpec, service: ServiceSpec | undefined, task: Task): Requirements {
    const allocated = task.endpointPorts.length > 0;
    const ports = allocated ? task.endpointPorts : portsOf(service?.EndpointSpec);
    const attachments = spec.Networks ?? service?.Networks ?? [];
    const networks = attachments.map(({ Target = "" }) => this.#networkSpec(Target));
    const usesIngress = service !== undefined && joinsIngress(service);
    return parseRequirements(spec, hostPortsOf(ports), {
      networkDrivers: [
        ...networks.map(({ Driver = "" }) => Driver),
        ...(usesIngress ? ["overlay"] : []),
      ],
      encrypted:
        networks.some(isEncrypted) || (usesIngress && isEncrypted(this.#networkSpec(INGRESS))),
    });
  }

  #networkSpec(idOrName: string): NetworkSpec {
    return this.#networks.get(idOrName)?.spec ?? {};
  }
}
