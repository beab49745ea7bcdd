/** Finds the services that publish the edges' ports. The mesh would take the sites' requests. */

import { boundAddresses } from "../../../shared/domain/network/port-bindings.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { type PortConfig, portKey, portOf } from "../../../shared/domain/specs/published-ports.ts";
import { HTTP_LABEL } from "../../../shared/features/sites/labels.ts";
import { HTTP_PORT, HTTPS_PORT } from "../../../shared/features/sites/route.ts";
import { refuse } from "../../../shared/util/document.ts";
import { shown } from "../../store/shown.ts";
import { sitesIn } from "../../store/sites.ts";
import type { ReadTx } from "../../store/types.ts";

const EDGE_PORTS: readonly number[] = [HTTP_PORT, HTTPS_PORT];

function edgePortsOf(spec: ServiceSpec): readonly PortConfig[] {
  return (spec.EndpointSpec?.Ports ?? []).filter((given) => {
    const { protocol, publishedPort } = portOf(given);
    return protocol === "tcp" && EDGE_PORTS.includes(publishedPort);
  });
}

/** A port in host mode may stay off the edges, and a bound port leaves them the other addresses. */
function isEverywhere(spec: ServiceSpec, port: PortConfig): boolean {
  return portOf(port).publishMode === "ingress" && boundAddresses(spec, port) === undefined;
}

function conflictsOf(tx: ReadTx, spec: ServiceSpec): readonly string[] {
  const name = shown(tx, "service", spec.Name);
  return edgePortsOf(spec)
    .filter((port) => isEverywhere(spec, port))
    .map(
      ({ PublishedPort }) =>
        `the service ${name} publishes port ${PublishedPort}, so it gets the requests of ` +
        `all sites there. Remove that port from ${name}`,
    );
}

/** @param changed replaces the stored spec of the service with its name */
export function portConflicts(tx: ReadTx, changed?: ServiceSpec): readonly string[] {
  const publishers = EDGE_PORTS.flatMap((port) => tx.by("service", "port", portKey(port, "tcp")));
  const specs = [...new Set(publishers)].map(({ spec }) => spec);
  const others = specs.filter(({ Name }) => Name !== changed?.Name);
  return [...others, ...(changed ? [changed] : [])].flatMap((spec) => conflictsOf(tx, spec));
}

/** Refuses a new port that would take the requests of other services' sites, or warns of it. */
export function checkNewPorts(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
): readonly string[] {
  const before = stored?.spec ?? {};
  const added = edgePortsOf(spec).filter((port) =>
    edgePortsOf(before).every(
      (old) =>
        old.PublishedPort !== port.PublishedPort ||
        (isEverywhere(spec, port) && !isEverywhere(before, old)),
    ),
  );
  const site = added.length === 0 ? undefined : sitesIn(tx).find(({ id }) => id !== stored?.id);
  if (site === undefined) return [];
  return added.map((port) => {
    const used = `the edges serve ${shown(tx, "service", site.spec.Name)} on port ${port.PublishedPort}`;
    if (!isEverywhere(spec, port)) return `${used}, so keep this service's port off the edges`;
    const expected = `expected another port, or the label ${HTTP_LABEL.name} instead`;
    return refuse("EndpointSpec.Ports", `${used}: ${expected}`, "FAILED_PRECONDITION");
  });
}
