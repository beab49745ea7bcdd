/** /swarm and /nodes. */

import { unavailable } from "../../shared/domain/api/swarm-errors.ts";
import { BASE_LEVEL } from "../../shared/domain/feature-level.ts";
import { formatUnlockKey } from "../../shared/domain/nodes/join-token.ts";
import { booleanOf, filtersOf, versionOf } from "../../shared/node/docker-query.ts";
import { lookUpNode } from "../api/lookup.ts";
import { updateRequest } from "../api/requests.ts";
import {
  empty,
  type Handler,
  type HandlerOf,
  idOf,
  json,
  list,
  type Route,
  read,
  write,
} from "../api/route.ts";
import { describeRise } from "../store/cluster-level.ts";
import { LEVEL_TRIAL } from "../store/level-loop.ts";
import { onlyCluster } from "../store/the-cluster.ts";
import { prometheusTargets } from "../telemetry/prometheus-targets.ts";
import { policyWarnings } from "../volumes/warnings.ts";
import { checkNodeFilters, NODE_FILTERS, nodeMatches } from "./list-filters.ts";
import { renderNode } from "./render-node.ts";
import { renderClusterInfo, renderSwarm, signerOf } from "./render-swarm.ts";
import { taskLimitWarnings } from "./task-limit-routes.ts";

const inspectSwarm: Handler = (request, ports) =>
  read(ports, request.signal, (tx) => {
    const cluster = onlyCluster(tx);
    return json(renderSwarm(cluster, ports.issuerOf(signerOf(cluster))));
  });

const updateSwarm: Handler = async (request, ports) => {
  const versionIndex = versionOf(request.query, "swarm");
  const cluster = await read(ports, request.signal, onlyCluster);
  await write(
    ports.control.update(
      updateRequest({
        kind: "cluster",
        id: cluster.id,
        versionIndex,
        specJson: request.body,
        rotateWorkerToken: booleanOf(request.query, "rotateWorkerToken"),
        rotateManagerToken: booleanOf(request.query, "rotateManagerToken"),
        rotateManagerUnlockKey: booleanOf(request.query, "rotateManagerUnlockKey"),
      }),
      request.signal,
    ),
  );
  return empty(200);
};

const unlockKey: Handler = (request, ports) =>
  read(ports, request.signal, (tx) =>
    json({ UnlockKey: formatUnlockKey(onlyCluster(tx).unlockKey) }),
  );

/** Without a swarm, skepd answers itself. */
const alreadyInSwarm: Handler = async () => {
  throw unavailable("alreadyInSwarm");
};

const listNodes: Handler = (request, ports) => {
  const filters = filtersOf(request.query, NODE_FILTERS);
  checkNodeFilters(filters);
  return read(ports, request.signal, (tx) => {
    const raft = ports.consensus.status();
    const nodes = [...tx.all("node")].filter((node) => nodeMatches(filters, node));
    return list(nodes, (node) => JSON.stringify(renderNode(node, raft)));
  });
};

const inspectNode: Handler = (request, ports) =>
  read(ports, request.signal, (tx) =>
    json(renderNode(lookUpNode(tx, idOf(request)), ports.consensus.status())),
  );

const updateNode: Handler = async (request, ports) => {
  const versionIndex = versionOf(request.query, "node");
  const node = await read(ports, request.signal, (tx) => lookUpNode(tx, idOf(request)));
  const { warnings } = await write(
    ports.control.update(
      updateRequest({ kind: "node", id: node.id, versionIndex, specJson: request.body }),
      request.signal,
    ),
  );
  return request.query.get("warnings") === "1" ? json({ Warnings: warnings }) : empty(200);
};

const removeNode: Handler = async (request, ports) => {
  const node = await read(ports, request.signal, (tx) => lookUpNode(tx, idOf(request)));
  const force = booleanOf(request.query, "force");
  await write(ports.control.remove({ kind: "node", id: node.id, force }, request.signal));
  return empty(200);
};

/** For skepd's GET /info. */
const swarmInfo: HandlerOf<"GET /skep/v1/swarm-info"> = (request, ports) =>
  read(ports, request.signal, (tx) => {
    const cluster = onlyCluster(tx);
    let managers = 0;
    for (const node of tx.all("node")) if (node.spec.Role === "manager") managers++;
    const warnings = [
      ...managerWarning(managers),
      ...policyWarnings(tx),
      ...taskLimitWarnings(tx, ports),
    ];
    const rise = describeRise(tx, ports.views?.read(LEVEL_TRIAL)?.());
    return json({
      Nodes: tx.count("node"),
      Managers: managers,
      Cluster: renderClusterInfo(cluster, ports.issuerOf(signerOf(cluster))),
      FeatureLevel: Math.max(BASE_LEVEL, tx.level),
      ...(rise !== undefined && { FeatureLevelRise: rise }),
      Warnings: warnings.length > 0 ? warnings : null,
    });
  });

function managerWarning(managers: number): readonly string[] {
  if (managers !== 2) return [];
  return [
    "WARNING: Running Swarm in a two-manager configuration. This configuration provides no fault " +
      "tolerance, and poses a high risk to lose control over the cluster.",
  ];
}

/** Prometheus' HTTP discovery. */
const targets: HandlerOf<"GET /skep/v1/prometheus/targets"> = (request, ports) => {
  const { members, raftId } = ports.consensus.status();
  const self = members.find((member) => member.raftId === raftId)?.nodeId;
  return read(ports, request.signal, (tx) => json(prometheusTargets(tx, self)));
};

export const SWARM_ROUTES: readonly Route[] = [
  { method: "GET", path: "/swarm", access: "admin", handler: inspectSwarm, plan: true },
  { method: "POST", path: "/swarm/update", access: "admin", handler: updateSwarm, plan: true },
  { method: "GET", path: "/swarm/unlockkey", access: "admin", handler: unlockKey, plan: true },
  { method: "POST", path: "/swarm/init", access: "admin", handler: alreadyInSwarm },
  { method: "POST", path: "/swarm/join", access: "admin", handler: alreadyInSwarm },
  {
    method: "GET",
    path: "/nodes",
    access: "read",
    handler: listNodes,
    page: true,
    plan: true,
  },
  {
    method: "GET",
    path: "/nodes/:id",
    access: "read",
    handler: inspectNode,
    page: true,
    plan: true,
  },
  // The page may change only the availability: shared/node/page-server/node-update.ts.
  {
    method: "POST",
    path: "/nodes/:id/update",
    access: "admin",
    handler: updateNode,
    page: true,
    plan: true,
  },
  { method: "DELETE", path: "/nodes/:id", access: "admin", handler: removeNode, plan: true },
  {
    method: "GET",
    path: "/skep/v1/swarm-info",
    access: "admin",
    handler: swarmInfo,
    about: "Returns the cluster's part of `docker info`, for skepd.",
  },
  {
    method: "GET",
    path: "/skep/v1/prometheus/targets",
    access: "admin",
    handler: targets,
    about: "Lists the targets for Prometheus' HTTP discovery.",
  },
];
