/** For 0.6.0: asks its cluster and the machines what the candidates of new-ties.ts have mounted. */

import { imageOf } from "../../../../shared/domain/specs/spec-parts.ts";
import {
  anonymousVolumesIn,
  covers,
  keepsImageVolumes,
  parseVolumePaths,
} from "../../../../shared/domain/volumes/image-volumes.ts";
import { isUnnamed, mountsOf, targetOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { boundFolderOf } from "../../../../shared/domain/volumes/local-volumes.ts";
import { isScratchPath } from "../../../../shared/domain/volumes/plain-folders.ts";
import { compareNames } from "../../../../shared/util/compare-names.ts";
import { CliError } from "../../../base/exit.ts";
import type { ApiClient } from "../../../connection/api-client.ts";
import { nameOf } from "../nodes.ts";
import { type Candidate, candidatesIn, type NewTie } from "./new-ties.ts";
import { type Cluster, versionOf } from "./plan.ts";

const ANSWER_MS = 10_000;

export interface TiePorts {
  readonly manager: ApiClient;
  /** Returns the skepd of a node whose machine is at hand. */
  readonly apiOf: (nodeId: string) => ApiClient | undefined;
  readonly signal: AbortSignal;
}

/** One request at a time, because sshd allows a connection only a few sessions. */
export async function findNewTies(
  ports: TiePorts,
  cluster: Pick<Cluster, "nodes" | "services" | "tasks">,
): Promise<readonly NewTie[]> {
  const { manager, signal } = ports;
  if (!cluster.nodes.some((node) => versionOf(node).startsWith("0.6."))) return [];
  const { Policy } = await manager.call("/skep/v1/volumes/policy", { signal });
  const reports = await manager.call("/skep/v1/volumes", { signal });
  const notLocal = reports.flatMap(({ Name, State }) => (State === "not local" ? Name : []));
  const ties: NewTie[] = [];
  for (const candidate of candidatesIn(cluster, Policy, notLocal)) {
    const folders = await localFoldersOf(ports, candidate);
    const volumes = await anonymousPathsOf(ports, candidate);
    if (folders.length + volumes.length === 0) continue;
    const node = cluster.nodes.find(({ ID }) => ID === candidate.task?.NodeID);
    const service = candidate.service.Spec.Name ?? candidate.service.ID;
    ties.push({ service, hostname: node ? nameOf(node) : "", folders, volumes });
  }
  return ties.sort((a, b) => compareNames(a.service, b.service));
}

/** Leaves out shares, sockets and devices. A path that its node does not describe stays listed. */
async function localFoldersOf(
  { apiOf, signal }: TiePorts,
  { task, folders, external }: Candidate,
): Promise<readonly string[]> {
  const api = task?.NodeID ? apiOf(task.NodeID) : undefined;
  const paths = [...folders];
  for (const name of external) {
    const volume = await api
      ?.call(`/volumes/${encodeURIComponent(name)}`, { signal, timeoutMs: ANSWER_MS })
      .catch(unanswered(signal));
    const { Driver, Options } = Object(volume);
    const path = boundFolderOf(Driver, Options ?? {});
    if (path !== undefined && !isScratchPath(path)) paths.push(path);
  }
  const local: string[] = [];
  for (const path of paths) {
    const request = { query: { path }, signal, timeoutMs: ANSWER_MS };
    const seen = await api?.call("/skep/v1/path", request).catch(unanswered(signal));
    if (!seen?.IsShared && seen?.Kind !== "other") local.push(path);
  }
  return local;
}

/** Without an answer about the container, the spec and the manager's copy of the image tell. */
async function anonymousPathsOf(
  { manager, signal }: TiePorts,
  { service: { Spec }, task }: Candidate,
): Promise<readonly string[]> {
  if (!keepsImageVolumes(Spec)) return [];
  const inspect = (kind: "containers" | "images", name: string): Promise<unknown> =>
    manager
      .call(`/${kind}/${encodeURIComponent(name)}/json`, { signal, timeoutMs: ANSWER_MS })
      .catch(unanswered(signal));
  const id = task?.Status.ContainerStatus?.ContainerID;
  const container = id ? await inspect("containers", id) : undefined;
  const paths = container
    ? Object.keys(anonymousVolumesIn(Object(container).Mounts))
    : parseVolumePaths([
        ...mountsOf(Spec).filter(isUnnamed).map(targetOf),
        ...Object.keys(Object(await inspect("images", imageOf(Spec))).Config?.Volumes ?? {}),
      ]);
  return paths.filter((path) => !covers(Spec, path));
}

/** A node that is down, or a share that hangs, must not stop the upgrade. */
function unanswered(signal: AbortSignal): (error: unknown) => undefined {
  return (error) => {
    if (!(error instanceof CliError) || signal.aborted) throw error;
  };
}
