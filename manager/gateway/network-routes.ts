/** The swarm's part of /networks. Lists hide the predefined networks, as in Docker. */

import { isBefore } from "../../shared/domain/api/docker-api.ts";
import { notFound } from "../../shared/domain/api/refusals.ts";
import { booleanOf, filtersOf, givenFiltersOf } from "../../shared/node/docker-query.ts";
import {
  labelsAllowPrune,
  NETWORK_PRUNE_FILTERS,
  untilOf,
} from "../../shared/node/prune-filter.ts";
import { refuse } from "../../shared/util/document.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { PREDEFINED_NETWORKS } from "../allocator/needs.ts";
import { lookUp } from "../api/lookup.ts";
import type { GatewayPorts } from "../api/ports.ts";
import { asRpcError } from "../api/refusal.ts";
import { NO_BYTES } from "../api/requests.ts";
import { empty, type Handler, idOf, json, type Route, read, write } from "../api/route.ts";
import { checkNetworkFilters, NETWORK_FILTERS, networkMatches } from "./network-filter.ts";
import { renderInspected, renderNetwork, renderStatus } from "./render-network.ts";

const listNetworks: Handler = (request, ports) => {
  const filters = filtersOf(request.query, NETWORK_FILTERS);
  checkNetworkFilters(filters);
  return read(ports, request.signal, (tx) =>
    json(
      [...tx.all("network")]
        .filter((network) => networkMatches(tx, filters, network))
        .map(renderNetwork),
    ),
  );
};

const inspectNetwork: Handler = (request, ports) => {
  const input = idOf(request);
  const verbose = booleanOf(request.query, "verbose");
  const scope = request.query.get("scope") ?? "";
  return read(ports, request.signal, (tx) => {
    const name = PREDEFINED_NETWORKS.find((known) => known === input);
    if (name !== undefined) return json(predefined(name));
    if (scope !== "" && scope !== "swarm" && scope !== "global") {
      throw notFound("network", input);
    }
    const network = lookUp(tx, "network", input);
    return json({
      ...renderInspected(tx, network, selfOf(ports), verbose),
      ...(!isBefore(request.version, "1.52") && { Status: renderStatus(tx, network) }),
    });
  });
};

function selfOf({ consensus }: GatewayPorts): NodeId | undefined {
  const { members, raftId } = consensus.status();
  return members.find((member) => member.raftId === raftId)?.nodeId;
}

/** Its id is its name, so that nodes understand both. */
function predefined(name: (typeof PREDEFINED_NETWORKS)[number]): object {
  return {
    Name: name,
    Id: name,
    Created: "0001-01-01T00:00:00Z",
    Scope: "swarm",
    Driver: name === "none" ? "null" : name,
    EnableIPv4: true,
    EnableIPv6: false,
    IPAM: { Driver: "default", Options: null, Config: [] },
    Internal: false,
    Attachable: false,
    Ingress: false,
    ConfigFrom: { Network: "" },
    ConfigOnly: false,
    Containers: null,
    Options: null,
    Labels: { "com.docker.swarm.predefined": "true" },
  };
}

const createNetwork: Handler = async ({ body: specJson, signal }, ports) => {
  const asked = { kind: "network", specJson, registryAuth: NO_BYTES } as const;
  const result = await ports.control.create(asked, signal).catch((error: unknown) => {
    // dockerd adds no "rpc error" here.
    throw error instanceof ClusterError && error.code === "NOT_FOUND" ? error : asRpcError(error);
  });
  return json({ Id: result.id, Warning: result.warnings.join("; ") }, 201);
};

const removeNetwork: Handler = async (request, ports) => {
  const input = idOf(request);
  if (PREDEFINED_NETWORKS.some((known) => known === input)) {
    throw new ClusterError(
      "PERMISSION_DENIED",
      `${input} is a pre-defined network and cannot be removed`,
    );
  }
  const network = await read(ports, request.signal, (tx) => lookUp(tx, "network", input));
  await write(
    ports.control.remove({ kind: "network", id: network.id, force: false }, request.signal),
  );
  return empty(204);
};

/** In use, or already removed. */
const STAYS: ReadonlySet<string> = new Set(["FAILED_PRECONDITION", "NOT_FOUND"]);

const pruneNetworks: Handler = async (request, ports) => {
  const filters = givenFiltersOf(request.query, NETWORK_PRUNE_FILTERS);
  const before = untilOf(filters, request.now);
  const candidates = await read(ports, request.signal, (tx) =>
    [...tx.all("network")].filter(
      (network) =>
        network.spec.Ingress !== true &&
        network.meta.createdMs < before &&
        labelsAllowPrune(filters, network.spec.Labels),
    ),
  );
  const removed: string[] = [];
  for (const { id, spec } of candidates) {
    try {
      await ports.control.remove({ kind: "network", id, force: false }, request.signal);
      removed.push(spec.Name ?? id);
    } catch (error) {
      if (!(error instanceof ClusterError) || !STAYS.has(error.code)) throw asRpcError(error);
    }
  }
  return json({ NetworksDeleted: removed });
};

const refuseVolume: Handler = async () => {
  return refuse("ClusterVolumeSpec", "cluster volumes are not supported", "UNIMPLEMENTED");
};

export const NETWORK_ROUTES: readonly Route[] = [
  { method: "GET", path: "/networks", access: "read", handler: listNetworks, plan: true },
  { method: "GET", path: "/networks/:id", access: "read", handler: inspectNetwork, plan: true },
  {
    method: "POST",
    path: "/networks/create",
    access: "deploy",
    handler: createNetwork,
    plan: true,
  },
  { method: "POST", path: "/networks/prune", access: "admin", handler: pruneNetworks },
  { method: "DELETE", path: "/networks/:id", access: "deploy", handler: removeNetwork, plan: true },
  { method: "POST", path: "/volumes/create", access: "admin", handler: refuseVolume },
  { method: "PUT", path: "/volumes/:id", access: "admin", handler: refuseVolume },
];
