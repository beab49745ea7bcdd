/** Finds the published ports that each network host keeps private. */

import { encodePort } from "../../shared/domain/gen/objects.ts";
import { isPrivatePort } from "../../shared/domain/network/private-ports.ts";
import { isPublicAddress } from "../../shared/domain/network/public-address.ts";
import { dataAddressOf } from "../../shared/domain/nodes/data-address.ts";
import type { Node, Port, Service, SpecRevision, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { portOf } from "../../shared/domain/specs/published-ports.ts";
import { publishedSpec } from "../../shared/domain/specs/served-spec.ts";
import { type NodeId, type SpecRevisionId, specRevisionId } from "../../shared/util/ids.ts";
import { bareAddress } from "../api/json.ts";
import type { Change, ReadTx } from "../store/types.ts";
import { networkHostOf } from "./network-nodes.ts";
import { isPlaced, type PrivatePortsRow } from "./network-wire.ts";

const isInHostMode = ({ publishMode }: Port): boolean => publishMode === "host";

export class PrivatePorts {
  /** Only those with private ports. */
  readonly #services = new Map<string, Service>();
  /** Only those with host-mode ports. */
  readonly #specs = new Map<SpecRevisionId, ServiceSpec>();
  /** The placed tasks with host-mode ports. A task keeps its service after that is removed. */
  readonly #tasks = new Map<string, { task: Task; service: Service | undefined }>();

  load(tx: ReadTx): void {
    tx.each("service", (one) => void this.#putService(one.id, one));
    tx.each("specRevision", (one) => this.#putRevision(one.id, one));
    tx.each("task", (one) => void this.#putTask(one.id, one));
  }

  /** Returns true if a host's row may have changed. */
  note({ table, before, after }: Change): boolean {
    if (table === "specRevision") this.#putRevision((after ?? before).id, after);
    if (table === "service") return this.#putService((after ?? before).id, after);
    return table === "task" && this.#putTask((after ?? before).id, after);
  }

  #putService(id: string, after: Service | undefined): boolean {
    const was = this.#services.delete(id);
    if (after?.privatePorts?.length) this.#services.set(id, after);
    if (!was && !this.#services.has(id)) return false;
    for (const entry of this.#tasks.values())
      if (after && entry.task.serviceId === id) entry.service = after;
    return true;
  }

  #putRevision(id: SpecRevisionId, after: SpecRevision | undefined): void {
    const { spec = {} } = after ?? {};
    if (spec.EndpointSpec?.Ports?.some((one) => one.PublishMode === "host"))
      this.#specs.set(id, spec);
    else this.#specs.delete(id);
  }

  #putTask(id: string, task: Task | undefined): boolean {
    const service = this.#tasks.get(id)?.service ?? this.#services.get(task?.serviceId ?? "");
    if (task?.endpointPorts.some(isInHostMode) && isPlaced(task))
      this.#tasks.set(id, { task, service });
    else if (!this.#tasks.delete(id)) return false;
    return service !== undefined;
  }

  /** The result is valid until the next change. */
  rowsFor(nodes: ReadonlyMap<NodeId, Node>): (networkHost: string) => PrivatePortsRow {
    const ingress = [...this.#services.values()].flatMap(ingressPortsOf);
    const own = [...this.#tasks.values()].flatMap(({ task, service }) =>
      this.#hostPortsOf(task, service).map((port) => ({ port, node: nodes.get(task.nodeId) })),
    );
    if (ingress.length + own.length === 0) return () => ({});
    const byHost = Map.groupBy(own, ({ node }) => networkHostOf(node));
    const addresses = [...new Set([...nodes.values()].flatMap(addressesOf))].sort();
    return (networkHost) => {
      const ports = [...ingress, ...(byHost.get(networkHost) ?? []).map(({ port }) => port)];
      return ports.length === 0 ? {} : { ports: ports.map(encodePort), nodes: addresses };
    };
  }

  #hostPortsOf(task: Task, service: Service | undefined): readonly Port[] {
    const spec = this.#specs.get(specRevisionId(task.serviceId, task.specVersion)) ?? {};
    return (spec.EndpointSpec?.Ports ?? [])
      .filter((port) => service && isPrivatePort(service, spec, port))
      .map(portOf)
      .filter(isInHostMode)
      .flatMap((port) =>
        // The engine chooses a missing number, and the node reports it.
        port.publishedPort > 0
          ? port
          : (task.status.ports ?? []).filter((one) => one.targetPort === port.targetPort),
      );
  }
}

function addressesOf(node: Node): readonly string[] {
  return [bareAddress(node.status.addr), dataAddressOf(node)].filter(isPublicAddress);
}

/** The endpoint lists the spec's ports in their order, with the numbers that the allocator chose. */
function ingressPortsOf(service: Service): readonly Port[] {
  const spec = publishedSpec(service);
  return (service.endpoint?.ports ?? []).filter((port, at) => {
    const given = spec.EndpointSpec?.Ports?.[at];
    return !isInHostMode(port) && given !== undefined && isPrivatePort(service, spec, given);
  });
}
