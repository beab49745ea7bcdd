/** Rewrites the ids in a service's spec from the Swarm's to Skep's. */

import type { EndpointSpec, ServiceSpec } from "../../../../shared/domain/spec.ts";
import { parseConstraints } from "../../../../shared/domain/specs/constraint.ts";
import { originalSpec } from "../move/swarm-spec.ts";
import type { ObjectKind, Remark } from "../swarm/obstacles.ts";
import { hostnameOf, isPredefined, type SwarmService } from "../swarm/snapshot.ts";
import type { Sides } from "./plan.ts";

export interface Translation {
  readonly spec: ServiceSpec;
  /** The objects that Skep lacks, such as "secret key". The spec is of no use unless this is empty. */
  readonly missing: readonly string[];
}

/** @param left Skep may have an object of such a name, but it is not the Swarm's */
export function translate(
  { swarm, skep }: Sides,
  service: SwarmService,
  left: readonly Remark[],
): Translation {
  const missing = new Set<string>();
  const need = (kind: ObjectKind, name: string, id: string | undefined): string => {
    const isLeft = left.some((one) => one.kind === kind && one.name === name);
    if (id === undefined || isLeft) missing.add(`${kind} ${name}`);
    return id ?? "";
  };
  const fileId = (kind: "secret" | "config", name = ""): string =>
    need(kind, name, skep[`${kind}s`].find(({ Spec }) => Spec.Name === name)?.ID);
  const networkId = (target = ""): string => {
    const theirs = swarm.networks.find(({ Id, Name }) => Id === target || Name === target);
    if (theirs !== undefined && isPredefined(theirs)) return theirs.Name;
    const name = theirs?.Name ?? target;
    return need("network", name, skep.networks.find(({ Name }) => Name === name)?.Id);
  };
  const constraint = (text: string): string => {
    const parsed = parseConstraints([text]);
    const [one] = parsed.kind === "ok" ? parsed.constraints : [];
    if (one?.key.toLowerCase() !== "node.id") return text;
    const theirs = swarm.nodes.find(({ ID }) => ID === one.value.toLowerCase());
    if (theirs === undefined) return text;
    const ours = skep.nodes.find(({ swarmId }) => swarmId === theirs.ID);
    if (ours === undefined) missing.add(`node ${hostnameOf(theirs)}`);
    return `node.id${one.operator}${ours?.ID}`;
  };

  const { Networks: older, TaskTemplate: task = {}, ...rest } = originalSpec(service.Spec);
  const { ContainerSpec: container = {}, Placement } = task;
  const networks = task.Networks?.length ? task.Networks : older;
  const Secrets = container.Secrets?.map((one) => ({
    ...one,
    SecretID: fileId("secret", one.SecretName),
  }));
  const Configs = container.Configs?.map((one) => ({
    ...one,
    ConfigID: fileId("config", one.ConfigName),
  }));
  const Constraints = Placement?.Constraints?.map(constraint);
  const spec: ServiceSpec = {
    ...rest,
    TaskTemplate: {
      ...task,
      ContainerSpec: { ...container, ...(Secrets && { Secrets }), ...(Configs && { Configs }) },
      ...(Constraints && { Placement: { ...Placement, Constraints } }),
      ...(networks && {
        Networks: networks.map((one) => ({ ...one, Target: networkId(one.Target) })),
      }),
    },
    ...(rest.EndpointSpec && { EndpointSpec: withChosenPorts(rest.EndpointSpec, service) }),
  };
  return { spec, missing: [...missing] };
}

/** Clients know the numbers that the Swarm chose, so the service keeps them. */
function withChosenPorts(endpoint: EndpointSpec, { Endpoint }: SwarmService): EndpointSpec {
  if (endpoint.Ports === undefined) return endpoint;
  const given = endpoint.Ports;
  const chosen = (Endpoint?.Ports ?? []).filter(
    ({ PublishedPort, Protocol, PublishMode }) =>
      PublishMode !== "host" &&
      !given.some((port) => port.PublishedPort === PublishedPort && port.Protocol === Protocol),
  );
  const Ports = given.map((port) => {
    if (port.PublishedPort || port.PublishMode === "host") return port;
    const at = chosen.findIndex(
      ({ TargetPort, Protocol }) => TargetPort === port.TargetPort && Protocol === port.Protocol,
    );
    const PublishedPort = at < 0 ? undefined : chosen.splice(at, 1)[0]?.PublishedPort;
    return PublishedPort === undefined ? port : { ...port, PublishedPort };
  });
  return { ...endpoint, Ports };
}
