/** Decides on a bind mount that can't become a config, and that the cluster has not stored. */

import { join, relative } from "node:path/posix";
import { nodeMeets } from "../../../shared/domain/specs/constraint.ts";
import { hasOneTask, mostReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { isPerNode } from "../../../shared/domain/specs/service-mode.ts";
import {
  type FolderName,
  overlap,
  parseFolderName,
} from "../../../shared/domain/volumes/folders.ts";
import type { PathReport } from "../../../shared/domain/volumes/path-report.ts";
import type { Remark } from "../remark.ts";
import {
  type Bind,
  type BindPlacing,
  homeOf,
  hostnameOf,
  isMade,
  lost,
  mountsOf,
  notice,
  obstacleAt,
} from "./binds.ts";
import type { Facts } from "./facts.ts";
import { wasFile } from "./travelling-files.ts";

/** The stack's mounts that stay bind mounts, each with its placing if the cluster has stored it. */
export type Peers = readonly { readonly bind: Bind; readonly kept: BindPlacing | undefined }[];

const UNKNOWN: PathReport = { Kind: "unknown", HasContent: false, IsShared: false, Stamp: "" };
const WAYS_OUT =
  "copy it into the image, use a named volume, or name a path outside the project that the nodes have";

export function placeNewMount(facts: Facts, bind: Bind, peers: Peers): BindPlacing {
  const given = { kind: "bind", source: bind.source, isMade: isMade(bind.mount) } as const;
  if (bind.scope === "node") return given;
  const path = facts.paths.get(bind.source) ?? UNKNOWN;
  const choice =
    besidePeer(facts, bind, peers) ??
    (bind.scope === "project" ? inProject(facts, bind, path, peers) : outside(facts, bind, path));
  return { ...given, ...choice };
}

type Choice = Partial<Omit<BindPlacing, "kind">>;

/** A service that shares a folder with a running one gets that one's, also from another checkout. */
function besidePeer(facts: Facts, bind: Bind, peers: Peers): Choice | undefined {
  const peer = peers.find(
    (one) => one.kept && one.bind.scope === bind.scope && overlap(one.bind.source, bind.source),
  );
  if (peer?.kept === undefined || isPerNode(bind.service)) return undefined;
  const source = join(peer.kept.source, relative(peer.bind.source, bind.source));
  if (bind.scope !== "project") return source === bind.source ? undefined : { source };
  const { Node, Found } = peer.kept.note ?? {};
  // Without a node in the label, the scheduler follows the peer's home.
  if (Node === undefined || Found) return { source, note: {} };
  return pinned(facts, bind, homeOf(facts, peer.bind.service, peer.kept.source) ?? Node, source);
}

function pinned(facts: Facts, bind: Bind, Node: string, source = bind.source): Choice {
  const host = hostnameOf(facts, Node);
  const obstacle = obstacleAt(facts, Node, bind.service);
  const remark =
    obstacle === undefined
      ? notice(`the service stays on ${host}, which has ${source}`)
      : lost(`the service must wait, because ${source} is on ${host}, which ${obstacle}`);
  return { source, note: { Node }, remark };
}

/** The folders that services have written, with their nodes. They outlast `stack rm`. */
export function writtenFolders({
  homes,
}: Facts): readonly (FolderName & { readonly nodeId: string })[] {
  return homes
    .filter(({ NodeID }) => NodeID !== "")
    .flatMap(({ Homes = [], NodeID: nodeId }) =>
      Homes.flatMap((name) => parseFolderName(name) ?? []).map((one) => ({ ...one, nodeId })),
    )
    .filter(({ writes }) => writes);
}

function inProject(facts: Facts, bind: Bind, path: PathReport, peers: Peers): Choice {
  const { source, service } = bind;
  const earlier = writtenFolders(facts).find(
    (one) => one.service.startsWith(`${facts.stack}_`) && overlap(one.path, source),
  );
  if (earlier !== undefined && !isPerNode(service)) return pinned(facts, bind, earlier.nodeId);
  // A node that lacks a path with content must reject the task instead of making an empty folder.
  const unplaced = { note: {}, ...(path.HasContent && { isMade: false }) };
  if (path.Kind === "missing" && !isMade(bind.mount)) {
    return { ...unplaced, remark: lost(`${source} does not exist: make it, or remove the mount`) };
  }
  if (path.Kind === "missing" && wasFile(facts, source)) {
    const message = `${source} does not exist, so the service would get an empty folder in place of its file. Bring the file back, or remove the mount`;
    return { ...unplaced, remark: { verdict: "refused", message } };
  }
  const what = `${source} ${whyItStays(bind, path)}`;
  const host = hostnameOf(facts, facts.ownNodeId);
  const thing = path.Kind === "file" ? "file" : "folder";
  const isWritableFile = path.Kind === "file" && bind.mount.ReadOnly !== true;
  // For a writable file, the simplest fix comes first.
  const refusal = (why: string, ways = WAYS_OUT): Omit<Remark, "path"> =>
    lost(
      isWritableFile
        ? `${source} is a writable file. If the service only reads it, add :ro, and it is copied to every node. Without :ro, ${why}: ${ways}`
        : `${what}, and ${why}: ${ways}`,
    );
  if (facts.isLimited) {
    const why = `only an admin can give a service a ${thing} of a manager's own checkout`;
    return { ...unplaced, remark: { ...refusal(why), isDenied: true } };
  }
  if (!facts.seesProject) {
    const remedy = `deploy from a manager that has the project, ${WAYS_OUT}`;
    return { ...unplaced, remark: refusal(`${host} does not have this ${thing}`, remedy) };
  }
  const obstacle = obstacleFor(facts, bind);
  // The scheduler finds a node for an empty folder that suits all who share it.
  const isWantedElsewhere = peers.some(
    ({ bind: other }) =>
      !path.HasContent &&
      !isPerNode(other.service) &&
      overlap(other.source, source) &&
      obstacleFor(facts, other) !== undefined,
  );
  const settled = settledNode(facts, bind, peers);
  const isAway = settled !== undefined && settled !== facts.ownNodeId;
  if (obstacle === undefined && !isWantedElsewhere && !isAway) {
    if (isPerNode(service)) return unplaced;
    return {
      note: { Node: facts.ownNodeId },
      remark: notice(`${what}, so the service stays on ${host}`),
    };
  }
  if (!path.HasContent) return { ...unplaced, remark: madeRemark(bind) };
  if (path.IsShared) return { ...unplaced, remark: notice(`${what}, so each node must mount it`) };
  const why = obstacle ?? `the service has other data on ${hostnameOf(facts, settled ?? "")}`;
  return { ...unplaced, remark: refusal(`it is only on ${host}, but ${why}`) };
}

function whyItStays({ mount }: Bind, { Kind }: PathReport): string {
  if (Kind === "missing") return "is missing and becomes a folder of the project";
  if (Kind === "folder") return "is a folder of the project";
  if (Kind === "other") return "is a socket or a device";
  if (mount.ReadOnly !== true) return "is writable (with :ro, a file is copied to every node)";
  return "can't be copied as a config (it is too large, unreadable, or a service writes it)";
}

/** Says why the service does not run on the project's machine alone. */
function obstacleFor(facts: Facts, { service }: Bind): string | undefined {
  const { ownNodeId, nodes } = facts;
  const obstacle = obstacleAt(facts, ownNodeId, service);
  if (obstacle !== undefined) return `${hostnameOf(facts, ownNodeId)} ${obstacle}`;
  const { Constraints, MaxReplicas = 0 } = service.TaskTemplate?.Placement ?? {};
  if (nodes.every((node) => node.id === ownNodeId || !nodeMeets(Constraints, node)))
    return undefined;
  if (isPerNode(service)) return "a global service runs on other nodes too";
  const isTooMany = MaxReplicas > 0 && mostReplicas(service) > MaxReplicas;
  return isTooMany ? "max_replicas_per_node sends replicas to other nodes" : undefined;
}

/** Returns the node that the service's other folders or its volumes bind it to. */
function settledNode({ homes }: Facts, { service }: Bind, peers: Peers): string | undefined {
  const notes = peers.flatMap(({ bind, kept }) => (bind.service === service && kept?.note) || []);
  const volumes = mountsOf(service).filter(({ Type }) => Type === "volume" && hasOneTask(service));
  const home = homes.find(({ Name, NodeID, Services, Homes }) => {
    const isOwnFolder = Homes !== undefined && Services.includes(service.Name ?? "");
    return NodeID !== "" && (isOwnFolder || volumes.some(({ Source }) => Source === Name));
  });
  return home?.NodeID ?? notes.find(({ Node, Found }) => Node !== undefined && !Found)?.Node;
}

function madeRemark({ source, service, mount }: Bind): BindPlacing["remark"] {
  if (!hasOneTask(service)) return notice(`each node makes a folder ${source} of its own`);
  const stays = mount.ReadOnly === true ? "" : ", and the service stays there";
  return notice(`the node that runs the service makes ${source} if it is missing${stays}`);
}

function outside(facts: Facts, bind: Bind, path: PathReport): Choice {
  const { source, service, mount } = bind;
  // The scheduler takes the service to a folder that some service has written.
  if (!isMade(mount) || writtenFolders(facts).some((one) => overlap(one.path, source))) return {};
  const writes = mount.ReadOnly !== true;
  if (path.IsShared && path.Kind !== "missing") return { isMade: false, note: {} };
  const obstacle = obstacleAt(facts, facts.ownNodeId, service);
  const host = hostnameOf(facts, facts.ownNodeId);
  if (facts.uncopiedSources?.has(source) && obstacle === undefined) {
    const copy = "To have it copied, mount it with :ro by a relative path";
    const message = `${source} is on this machine but not on ${host}, so the service would get an empty folder. ${copy}. If other nodes have it, write the mount with type: bind`;
    return { remark: { verdict: "refused", message } };
  }
  if (!path.HasContent) return writes ? { remark: madeRemark(bind) } : {};
  if (isPerNode(service) && writes && path.Kind === "folder") return {};
  // The path has content on this node, so an empty folder on another node would be wrong.
  if (obstacle === undefined && hasOneTask(service) && path.Kind !== "other") {
    return { isMade: false, note: { Node: facts.ownNodeId, Found: true } };
  }
  const remark = notice(
    `${source} exists on ${host}, so the service runs only on nodes that have it`,
  );
  return { isMade: false, note: {}, remark };
}
