/** Validates a service against the cluster's secrets, configs, networks and ports. */

import type { BindAddress } from "../../shared/domain/network/bind-address.ts";
import { collide } from "../../shared/domain/network/bind-address.ts";
import { boundAddresses } from "../../shared/domain/network/port-bindings.ts";
import type { Network, Port, PublishMode, Service } from "../../shared/domain/objects.ts";
import {
  DEFAULTS,
  type NetworkAttachmentConfig,
  type ServiceSpec,
} from "../../shared/domain/spec.ts";
import { portKey } from "../../shared/domain/specs/published-ports.ts";
import { publishedSpec } from "../../shared/domain/specs/served-spec.ts";
import { cached } from "../../shared/util/cached.ts";
import { refuse } from "../../shared/util/document.ts";
import type { ConfigId, NetworkId, SecretId, ServiceId } from "../../shared/util/ids.ts";
import { portsOf } from "../allocator/allocation.ts";
import { isPredefined, joinsIngress } from "../allocator/needs.ts";
import { shown } from "../store/shown.ts";
import type { ReadTx } from "../store/types.ts";
import { type FileReference, idAndName } from "./container-rules.ts";
import type { FileKind } from "./file-versions.ts";

export function checkReferences(tx: ReadTx, spec: ServiceSpec): void {
  const container = spec.TaskTemplate?.ContainerSpec;
  checkFiles(tx, "secret", container?.Secrets ?? []);
  checkFiles(tx, "config", container?.Configs ?? []);
}

function checkFiles(tx: ReadTx, kind: FileKind, references: readonly FileReference[]): void {
  const missing = references
    .map((reference) => idAndName(kind, reference))
    // The name may belong to another object by now.
    .filter(([id, name]) => tx.get(kind, id as SecretId & ConfigId)?.spec.Name !== name);
  if (missing.length === 0) return;
  const name = missing.map(([, one]) => one).join(", ");
  if (missing.length > 1) refuse("", `${kind}s not found: ${name}`);
  const reason = { kind: "not-found", object: kind, name } as const;
  refuse("", `${kind} not found: ${name}`, "INVALID_ARGUMENT", reason);
}

export function checkNameIsFree(tx: ReadTx, name: string): void {
  const [other] = tx.by("service", "name", name);
  if (other === undefined) return;
  const taken = shown(tx, "service", other.spec.Name);
  const message = `name conflicts with an existing object: service ${taken} already exists`;
  refuse("", message, "ALREADY_EXISTS", { kind: "exists", object: "service", name: taken });
}

/**
 * A port published through the mesh is taken on every node, at the addresses that it is bound to.
 * In host mode two services may share one; the scheduler keeps them apart.
 */
export function checkPorts(tx: ReadTx, spec: ServiceSpec, self: ServiceId | undefined): void {
  const known = new Map<Service, PublishedAt>();
  for (const port of spec.EndpointSpec?.Ports ?? []) {
    const { PublishedPort: number = 0, Protocol: protocol = "tcp" } = port;
    if (number === 0) continue;
    const ingress = (port.PublishMode ?? DEFAULTS.port.PublishMode) === "ingress";
    const key = portKey(number, protocol);
    for (const other of tx.by("service", "port", key)) {
      if (other.id === self) continue;
      const modes = cached(known, other, () => publishedModes(other));
      const own = boundAddresses(spec, port) ?? EVERYWHERE;
      const isTaken = (mode: PublishMode): boolean =>
        (modes.get(`${key} ${mode}`) ?? []).some((its) => own.some((one) => collide(one, its)));
      if (isTaken("ingress")) conflict(tx, number, other, "an ingress port");
      if (ingress && isTaken("host")) conflict(tx, number, other, "a host-published port");
    }
  }
}

/** Replaces networks' names by ids, since names may be reused. */
export function resolveNetworks(tx: ReadTx, spec: ServiceSpec): ServiceSpec {
  if (joinsIngress(spec) && ![...tx.all("network")].some((n) => n.spec.Ingress === true)) {
    const message = "service needs ingress network, but no ingress network is present";
    refuse("", message, "FAILED_PRECONDITION");
  }
  const resolve = (
    networks: readonly NetworkAttachmentConfig[],
    field: string,
  ): readonly NetworkAttachmentConfig[] =>
    networks.map((network, i) => ({
      ...network,
      Target: networkId(tx, network.Target ?? "", `${field}[${i}].Target`),
    }));
  const task = spec.TaskTemplate;
  return {
    ...spec,
    ...(spec.Networks !== undefined && { Networks: resolve(spec.Networks, "Networks") }),
    ...(task?.Networks !== undefined && {
      TaskTemplate: { ...task, Networks: resolve(task.Networks, "TaskTemplate.Networks") },
    }),
  };
}

function networkId(tx: ReadTx, target: string, field: string): string {
  if (isPredefined(target)) return target;
  const missing = { kind: "not-found", object: "network", name: target } as const;
  const { id, spec } =
    findNetwork(tx, target) ?? refuse(field, `network ${target} not found`, "NOT_FOUND", missing);
  if (spec.Ingress === true) {
    const message = "Service cannot be explicitly attached to the ingress network";
    refuse(field, `${message} ${JSON.stringify(spec.Name)}`);
  }
  return id;
}

export function findNetwork(tx: ReadTx, target: string): Network | undefined {
  return tx.get("network", target as NetworkId) ?? tx.by("network", "name", target)[0];
}

/** Holds the addresses of each port, by keys such as `80/tcp ingress`. */
type PublishedAt = ReadonlyMap<string, readonly BindAddress[]>;

const EVERYWHERE: readonly BindAddress[] = ["0.0.0.0", "::"];

/** Includes ports that the allocator chose, whose numbers no other service may have anywhere. */
function publishedModes(service: Service): PublishedAt {
  const entriesOf = (spec: ServiceSpec, ports: readonly Port[]) =>
    ports.map((one, at) => {
      const given = spec.EndpointSpec?.Ports?.[at];
      const bound = given?.PublishedPort ? boundAddresses(spec, given) : undefined;
      const key = `${portKey(one.publishedPort, one.protocol)} ${one.publishMode}`;
      return [key, bound ?? EVERYWHERE] as const;
    });
  return new Map([
    ...entriesOf(service.spec, portsOf(service.spec.EndpointSpec)),
    ...entriesOf(publishedSpec(service), service.endpoint?.ports ?? []),
  ]);
}

function conflict(tx: ReadTx, port: number, other: Service, as: string): never {
  const [service, id] = [shown(tx, "service", other.spec.Name), shown(tx, "service", other.id)];
  const message = `port '${port}' is already in use by service '${service}' (${id}) as ${as}`;
  return refuse("", message, "INVALID_ARGUMENT", { kind: "port-taken", service });
}
