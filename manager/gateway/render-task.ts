/** Renders a task for the API. */
import type { GenericResource, Network, Task, TaskStatus } from "../../shared/domain/objects.ts";
import type { TaskSpec } from "../../shared/domain/spec.ts";
import { type NetworkId, type ServiceId, specRevisionId } from "../../shared/ids.ts";
import type { ReadTx } from "../store/types.ts";
import { renderMeta, timestamp } from "./json.ts";
import { vniOptions } from "./render-network.ts";
import { renderPort, renderTaskSpec } from "./render-service.ts";

/** The service's spec when the task was created. */
export function specOf(tx: ReadTx, task: Task): TaskSpec {
  if (task.ownSpec !== undefined) return task.ownSpec;
  const serviceId = task.serviceId as ServiceId;
  const revision = tx.get("specRevision", specRevisionId(serviceId, task.specVersion));
  if (revision !== undefined) return revision.spec.TaskTemplate ?? {};
  const service = tx.get("service", serviceId);
  return service?.specVersion === task.specVersion ? (service.spec.TaskTemplate ?? {}) : {};
}

export function renderTask(tx: ReadTx, task: Task): object {
  return taskRenderer(tx, [task])(task);
}

/**
 * Reads the specs and networks of these tasks now, each once. The function that it returns renders
 * one of the tasks, also after the store has changed.
 */
export function taskRenderer(tx: ReadTx, tasks: readonly Task[]): (task: Task) => object {
  const specs = new Map<ServiceId, Map<number, object>>();
  const networks = new Map<NetworkId, object>();
  for (const task of tasks) {
    const { serviceId, specVersion } = task;
    const versions = specs.get(serviceId) ?? new Map<number, object>();
    if (task.ownSpec === undefined && !versions.has(specVersion)) {
      specs.set(serviceId, versions.set(specVersion, renderTaskSpec(specOf(tx, task))));
    }
    for (const { networkId } of task.networks) {
      if (!networks.has(networkId)) networks.set(networkId, renderNetworkOf(tx, networkId));
    }
  }
  return (task) => {
    const { ownSpec, serviceId, specVersion } = task;
    const spec = ownSpec ? renderTaskSpec(ownSpec) : specs.get(serviceId)?.get(specVersion);
    return render(task, spec, networks);
  };
}

/** JSON leaves out what is undefined. Spreading optional fields would take several times as long. */
function render(
  task: Task,
  Spec: object | undefined,
  networks: ReadonlyMap<NetworkId, object>,
): object {
  const { Version, CreatedAt, UpdatedAt } = renderMeta(task.meta);
  const attachments = task.networks.map(({ networkId, addresses }) => ({
    Network: networks.get(networkId),
    Addresses: addresses,
  }));
  return {
    ID: task.id,
    Version,
    CreatedAt,
    UpdatedAt,
    Labels: {},
    Spec,
    ServiceID: task.serviceId || undefined,
    Slot: task.slot || undefined,
    NodeID: task.nodeId || undefined,
    Status: renderStatus(task.status),
    DesiredState: task.desiredState,
    NetworksAttachments: unlessEmpty(attachments),
    GenericResources: unlessEmpty(renderGeneric(task.assignedGeneric)),
    JobIteration: task.jobIteration === undefined ? undefined : { Index: task.jobIteration },
    Volumes: [],
  };
}

function renderStatus({ timestampMs, state, message, err, container, ports }: TaskStatus): object {
  return {
    Timestamp: timestamp(timestampMs),
    State: state,
    Message: message,
    Err: err || undefined,
    ContainerStatus: container && {
      ContainerID: container.containerId,
      PID: container.pid,
      ExitCode: container.exitCode,
    },
    PortStatus: { Ports: ports && unlessEmpty(ports.map(renderPort)) },
  };
}

function unlessEmpty<Item>(items: readonly Item[]): readonly Item[] | undefined {
  return items.length > 0 ? items : undefined;
}

function renderNetworkOf(tx: ReadTx, id: NetworkId): object {
  const network = tx.get("network", id);
  return network ? renderClusterNetwork(network) : { ID: id, Spec: { Name: id, Scope: "swarm" } };
}

/** Swarm's own document, which differs from that of /networks. */
function renderClusterNetwork({ id, meta, spec, driverState, ipam }: Network): object {
  const driver = spec.Driver ?? "overlay";
  return {
    ID: id,
    ...renderMeta(meta),
    Spec: {
      Name: spec.Name ?? "",
      Labels: spec.Labels ?? {},
      DriverConfiguration: { Name: driver, Options: spec.Options ?? {} },
      ...(spec.EnableIPv6 === true && { IPv6Enabled: true }),
      ...(spec.Internal === true && { Internal: true }),
      ...(spec.Attachable === true && { Attachable: true }),
      ...(spec.Ingress === true && { Ingress: true }),
      IPAMOptions: { Driver: { Name: "default" } },
      Scope: "swarm",
    },
    DriverState: {
      Name: driver,
      Options: vniOptions(driverState),
    },
    IPAMOptions: {
      Driver: { Name: "default" },
      Configs: (ipam?.pools ?? []).map(({ subnet, gateway, ipRange }) => ({
        Subnet: subnet,
        ...(ipRange !== undefined && { Range: ipRange }),
        Gateway: gateway,
      })),
    },
  };
}

export function renderGeneric(resources: readonly GenericResource[]): readonly object[] {
  return resources.map((r) =>
    r.value !== undefined && r.value !== ""
      ? { NamedResourceSpec: { Kind: r.kind, Value: r.value } }
      : { DiscreteResourceSpec: { Kind: r.kind, Value: r.count } },
  );
}
