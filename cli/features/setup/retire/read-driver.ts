/** Asks the managers and the node what `skep node retire` must know. It changes nothing. */

import type { EnginePath } from "../../../../shared/contract/docker.ts";
import type { KnownPath } from "../../../../shared/contract/lookup.ts";
import type { ApiMount, ApiVolume } from "../../../../shared/domain/api/api-types.ts";
import type { FolderRepository } from "../../../../shared/features/volume-backups/backup-report.ts";
import type { MoveReport } from "../../../../shared/features/volume-moves/move-report.ts";
import { isBecause } from "../../../../shared/util/error-reason.ts";
import { isSame } from "../../../../shared/util/is-same.ts";
import type { Prefix } from "../../../api/node-calls.ts";
import { updateNode } from "../../../api/node-calls.ts";
import { surveyCopies } from "../../../api/survey.ts";
import { CliError, EXIT, RefusalError } from "../../../base/exit.ts";
import type { AnswerAt } from "../../../connection/api-client.ts";
import type { CliContext } from "../../../context/context.ts";
import { engineOfNode } from "../../migration/nodes-driver.ts";
import { MOVES_PATH } from "../../volume-moves/follow-move.ts";
import { isReady, nameOf } from "../nodes.ts";
import { inPlan } from "../rehearsal-driver.ts";
import {
  type ClusterFacts,
  type Holdings,
  homesOn,
  isFolder,
  isRunning,
  mountedVolumes,
  type NodeCopy,
  type Rehearsal,
  tasksOn,
} from "./facts.ts";

const SURVEY_MS = 120_000;

interface EngineImage {
  readonly RootFS?: { readonly Layers?: readonly string[] };
  readonly RepoDigests?: readonly string[] | null;
  /** Only in the containerd store, which gives a digest to a build too. */
  readonly Descriptor?: object;
}

export async function readCluster(context: CliContext, nodeId: string): Promise<ClusterFacts> {
  const get = <Path extends string>(path: KnownPath<"GET", Path>): Promise<AnswerAt<"GET", Path>> =>
    context.api().call<Path>(path, { signal: context.signal });
  const [nodes, info, services, tasks, volumes, http] = await Promise.all([
    get("/nodes"),
    get("/info"),
    get("/services"),
    get("/tasks"),
    get("/skep/v1/volumes"),
    get("/skep/v1/http"),
  ]);
  const node = nodes.find(({ ID }) => ID === nodeId);
  if (node === undefined) throw new CliError(EXIT.notFound, `node ${nodeId} was removed meanwhile`);
  const others = nodes.filter((other) => other !== node);
  return { node, others, selfId: info.Swarm.NodeID, services, tasks, volumes, http };
}

export async function readHoldings(context: CliContext, facts: ClusterFacts): Promise<Holdings> {
  const { ID } = facts.node;
  // The engine comes first: a copy that is set aside in between is then known under both names.
  const listed = await askEngine<{ Volumes: ApiVolume[] | null }>(context, ID, "/volumes");
  const engineVolumes = listed === undefined ? mountedVolumes(facts) : (listed.Volumes ?? []);
  const [copies, mounts, builtImages, repositories, keptImages] = await Promise.all([
    readCopies(context, facts),
    readMounts(context, facts),
    readBuiltImages(context, facts),
    readRepositories(context, ID),
    context.api().call(`/skep/v1/images/missing?node=${ID}`),
  ]);
  return { engineVolumes, copies, mounts, builtImages, repositories, keptImages };
}

/** The managers know these without the node. */
export async function readRepositories(
  { api }: CliContext,
  nodeId: string,
): Promise<readonly FolderRepository[]> {
  const all = await api().call("/skep/v1/volumes/backup/folders");
  return all.filter(({ NodeID }) => NodeID === nodeId);
}

/** Undefined for what the engine lacks, and on a node whose tasks are processes. */
async function askEngine<Answer>(
  context: CliContext,
  nodeId: string,
  path: EnginePath,
): Promise<Answer | undefined> {
  try {
    return await engineOfNode(context.api(), nodeId).call<Answer>(path, { signal: context.signal });
  } catch (error) {
    if (!(error instanceof RefusalError)) throw error;
    if (error.exitCode === EXIT.notFound || isBecause(error, "no-engine")) {
      return undefined;
    }
    throw error;
  }
}

/** Has the node look at its copies again, because somebody may have written to one. */
async function readCopies(context: CliContext, { node }: ClusterFacts): Promise<NodeCopy[]> {
  const survey = await surveyCopies(context, undefined, SURVEY_MS);
  const copies = survey.Volumes.flatMap(({ Name: Volume, Copies }) =>
    Copies.filter(({ NodeID }) => NodeID === node.ID).map((copy) => ({ ...copy, Volume })),
  );
  if (survey.IsDone || copies.every(({ Role }) => Role === "current")) return copies;
  const hint = "Try again when `skep volume ls` shows their sizes";
  throw new CliError(EXIT.unavailable, `the nodes still measure the copies of volumes. ${hint}`);
}

async function readMounts(context: CliContext, facts: ClusterFacts): Promise<Holdings["mounts"]> {
  type Container = { readonly Id: string; readonly Mounts?: ApiMount[] | null };
  const containers = await askEngine<Container[]>(context, facts.node.ID, "/containers/json");
  return new Map(
    tasksOn(facts)
      .filter(isRunning)
      .map(({ ID, Status }) => {
        const own = containers?.find(({ Id }) => Id === Status.ContainerStatus?.ContainerID);
        return [ID, own?.Mounts ?? []];
      }),
  );
}

/** An image with a digest comes from a registry or from the managers, so only the others count. */
async function readBuiltImages(
  context: CliContext,
  { node, others, services }: ClusterFacts,
): Promise<Holdings["builtImages"]> {
  const names = services.flatMap(({ Spec }) => Spec.TaskTemplate?.ContainerSpec?.Image ?? []);
  const built = new Map<string, string[]>();
  for (const name of new Set(names.filter((one) => !one.includes("@")))) {
    const path = `${encodeURI(name)}/json`;
    const image = await askEngine<EngineImage>(context, node.ID, `/images/${path}`);
    if (image === undefined || (await isPulled(context, image, path))) continue;
    const holders: string[] = [];
    for (const other of others.filter(isReady)) {
      const copy = await askEngine<EngineImage>(context, other.ID, `/images/${path}`);
      // Two imports of the same files have different ids.
      if (copy !== undefined && isSame(copy.RootFS, image.RootFS)) holders.push(nameOf(other));
    }
    built.set(name, holders);
  }
  return built;
}

async function isPulled(context: CliContext, image: EngineImage, path: string): Promise<boolean> {
  // Podman names its builds `localhost/…`, and the cluster's images come from `127.0.0.1:PORT/…`.
  const isForeign = (digest: string): boolean => !/^(localhost\/|127\.0\.0\.1:)/.test(digest);
  if (!image.RepoDigests?.some(isForeign)) return false;
  if (image.Descriptor === undefined) return true;
  try {
    await context.api().call(`/distribution/${path}`, { signal: context.signal });
    return true;
  } catch (error) {
    if (error instanceof RefusalError) return false;
    throw error;
  }
}

/**
 * Moves the volumes and drains the node in a plan, which is a copy of the cluster. So the managers'
 * own code chooses each volume's node, and counts the room that the earlier moves have taken.
 *
 * @param successorId the node that gets all volumes instead
 */
export function rehearse(
  context: CliContext,
  facts: ClusterFacts,
  successorId?: string,
): Promise<Rehearsal> {
  // A node that is drained already gets its waiting tasks back first, so that the report has them.
  const wasDrained = facts.node.Spec.Availability === "drain";
  const caller = { ...context, cancel: context.signal };
  return inPlan(context.api(), context.signal, async (prefix) => {
    const moved = await rehearseMoves(context, facts, prefix, successorId);
    for (const Availability of wasDrained ? (["active", "drain"] as const) : (["drain"] as const)) {
      await updateNode(caller, facts.node.ID, (spec) => ({ ...spec, Availability }), prefix);
    }
    return moved;
  });
}

async function rehearseMoves(
  { api, signal }: CliContext,
  facts: ClusterFacts,
  prefix: Prefix,
  successorId: string | undefined,
): Promise<Pick<Rehearsal, "moves" | "refusals">> {
  const moves: MoveReport[] = [];
  const refusals: string[] = [];
  for (const { Name } of homesOn(facts).filter((home) => !isFolder(home))) {
    if (moves.some(({ Volumes }) => Volumes.includes(Name))) continue;
    try {
      const body =
        successorId === undefined ? { Name, AnyNode: true } : { Name, Node: successorId };
      moves.push(await api().call(`${prefix}${MOVES_PATH}`, { method: "POST", body, signal }));
    } catch (error) {
      if (!(error instanceof RefusalError) || error.exitCode === EXIT.unavailable) throw error;
      refusals.push(error.message);
    }
  }
  return { moves, refusals };
}
