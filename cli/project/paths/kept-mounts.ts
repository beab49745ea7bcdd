/** Decides which bind mounts stay as the cluster has stored them, so that no service loses its folder. */

import { relative } from "node:path/posix";
import { isBind } from "../../../shared/domain/labels/api-access.ts";
import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import { noteOfConstraint } from "../../../shared/domain/migration/pinned-paths.ts";
import type { Mount, ServiceSpec } from "../../../shared/domain/spec.ts";
import { hasOneTask } from "../../../shared/domain/specs/replica-range.ts";
import { isPerNode } from "../../../shared/domain/specs/service-mode.ts";
import { isAtOrIn, PATHS_LABEL, type PathNote } from "../../../shared/domain/volumes/folders.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { plainPath } from "../../../shared/util/plain-path.ts";
import {
  type Bind,
  type BindPlacing,
  homeOf,
  hostnameOf,
  isMade,
  mountsOf,
  notice,
} from "./binds.ts";
import type { Facts, PastTask, ProjectFile } from "./facts.ts";
import { digestOf } from "./travelling-files.ts";

/**
 * @param file set if the mount could become a config
 * @returns undefined if the mount is to be placed like a new one
 */
export function keptMount(
  facts: Facts,
  bind: Bind,
  file: ProjectFile | undefined,
): BindPlacing | undefined {
  const stored = facts.running.find(({ Name }) => Name === bind.service.Name);
  const mount = stored && storedMount(facts, bind, stored);
  if (stored === undefined || mount === undefined) return movedFromOtherStack(facts, bind);
  const source = mount.Source ?? "";
  const tasks = facts.tasks.filter(
    ({ service, sources }) => service === stored.Name && sources.includes(source),
  );
  const note = storedNote(bind, stored, source);
  const kept = { kind: "bind", source, isMade: isMade(mount) } as const;
  // The leader refuses the new path unless it is the same folder, or the old one had no data.
  if (hasMovedHere(facts, bind, source, note)) return undefined;
  if (file !== undefined) return keptFile(bind, { ...kept, note }, tasks, digestOf(file.data));
  const nodes = nodesOf(tasks);
  // A project's path that has served no task gets another chance, as from the right machine.
  const isPlaced = bind.scope === "project" ? note?.Node !== undefined : kept.isMade || note;
  // A service at zero has no task that could say where its data are.
  const isAtRest = bind.scope === "project" && tasks.length === 0 && !facts.seesProject;
  if (nodes.length === 0 && !isPlaced && !isAtRest) return undefined;
  const next = note ?? (kept.isMade ? undefined : adopted(facts, bind, nodes));
  const isNews = note === undefined || plainPath(source) !== plainPath(bind.source);
  return { ...kept, note: next, remark: isNews ? remarkOf(facts, bind, source, next) : undefined };
}

/** True if the stored source is gone from its node, and this checkout on that node has the path instead. */
function hasMovedHere(
  facts: Facts,
  bind: Bind,
  source: string,
  note: PathNote | undefined,
): boolean {
  const nodeId = homeOf(facts, bind.service, source) ?? note?.Node;
  const path = facts.paths.get(bind.source);
  if (nodeId !== facts.ownNodeId || !facts.goneSources?.has(source)) return false;
  if (path?.Kind !== "folder" && path?.Kind !== "file") return false;
  const isSameFolder = facts.homes.some(
    ({ Name, Identity }) => Name === plainPath(source) && Identity?.endsWith(`:${path.birth}`),
  );
  // A fresh clone has a folder with only `.gitkeep`, while the data may be on a disk that is not mounted.
  return isSameFolder || !(path.HasContent && facts.bareFolders.has(bind.source));
}

/**
 * A project's folder that is renamed gives the stack another name. The services of the old name
 * still write its folders, so the new ones would be second writers.
 */
function movedFromOtherStack(facts: Facts, bind: Bind): BindPlacing | undefined {
  const birth = facts.paths.get(bind.source)?.birth;
  const home = facts.homes.find(
    ({ Name, Identity }) => facts.goneSources?.has(Name) && Identity?.endsWith(`:${birth}`),
  );
  const [writer] = home?.Services.filter((name) => !name.startsWith(`${facts.stack}_`)) ?? [];
  if (home === undefined || writer === undefined || bind.mount.ReadOnly) return undefined;
  const own = bind.service.Name?.slice(facts.stack.length) ?? "";
  const stack = writer.endsWith(own) ? writer.slice(0, -own.length) : "STACK";
  const fact = `${bind.source} is the folder that ${writer} uses as ${home.Name}, and ${bind.service.Name} would write it too`;
  const message = `${fact}. If the project has moved, put "name: ${stack}" into the file, or run \`${sh`skep up -p ${stack}`}\`. Otherwise remove ${writer} first`;
  const remark = { verdict: "refused", message } as const;
  return { kind: "bind", source: bind.source, isMade: isMade(bind.mount), remark };
}

/** Finds the stored mount of the same path, or of the same line of the file in another checkout. */
function storedMount(facts: Facts, bind: Bind, stored: ServiceSpec): Mount | undefined {
  const binds = mountsOf(stored).filter(isBind);
  const atTarget = binds.find(
    ({ Target = "" }) => plainPath(Target) === plainPath(bind.mount.Target ?? ""),
  );
  const isSamePath = ({ Source = "" }: Mount): boolean =>
    plainPath(Source) === plainPath(bind.source);
  if (atTarget && (isSamePath(atTarget) || isOfOtherCheckout(facts, bind, stored, atTarget))) {
    return atTarget;
  }
  return binds.find(isSamePath);
}

/**
 * True if the mount has the same relative source, such as `./data` or `../data`, in another checkout.
 * The cluster does not store the project's folder, so this asks for all that such a mount would show.
 */
function isOfOtherCheckout(facts: Facts, bind: Bind, stored: ServiceSpec, mount: Mount): boolean {
  const [source, old] = [plainPath(bind.source), plainPath(mount.Source ?? "")];
  if (bind.scope === "node") return false;
  const tail = relative(facts.folder, source).replace(/^(?:\.\.(?:\/|$))+/, "");
  if (`/${tail}` === source || !(tail === "" || old.endsWith(`/${tail}`))) return false;
  // The file has changed `./mysql/data` to `./data`, unless `./mysql` is a checkout itself.
  const isInProject = plainPath(facts.folder) !== "/" && isAtOrIn(old, facts.folder);
  if (isInProject && !facts.innerCheckouts?.some((inner) => isAtOrIn(old, inner))) return false;
  // A path is inside the project in all checkouts, or in none.
  const note = storedNote(bind, stored, mount.Source ?? "");
  if (bind.scope === "outside") {
    const wasInProject = note?.Node !== undefined && note.Found !== true;
    return !wasInProject && facts.absoluteSources?.has(source) !== true;
  }
  if (note === undefined) return !isMade(mount);
  // Of a project's paths, only files and shared folders may be found on other nodes.
  return (
    !note.Found || note.Digest !== undefined || facts.paths.get(bind.source)?.IsShared === true
  );
}

function storedNote(bind: Bind, stored: ServiceSpec, source: string): PathNote | undefined {
  const note = labelOf(stored, PATHS_LABEL)?.[source];
  return note ?? (bind.scope === "project" ? noteOfConstraint(stored, bind.service) : undefined);
}

/** A config would restart a service that runs well, so the file travels once it has changed. */
function keptFile(
  bind: Bind,
  kept: BindPlacing,
  tasks: readonly PastTask[],
  Digest: string,
): BindPlacing | undefined {
  const current = tasks.filter(({ isCurrent }) => isCurrent);
  const isWell = current.length > 0 && current.every(({ outcome }) => outcome === "well");
  const stays = kept.note === undefined ? isWell && !kept.isMade : kept.note.Digest === Digest;
  if (!stays) return undefined;
  if (kept.note !== undefined) return kept;
  const [Node] = hasOneTask(bind.service) ? nodesOf(tasks) : [];
  const note = { ...(Node !== undefined && { Node, Found: true }), Digest };
  const message = `${kept.source} stays a bind mount until it changes, and is then copied as a config`;
  return { ...kept, note, remark: notice(message) };
}

/** Returns the nodes that run the tasks; without any, the last node that did. */
function nodesOf(tasks: readonly PastTask[]): readonly string[] {
  const well = tasks.filter(({ isCurrent, outcome }) => isCurrent && outcome === "well");
  const last = tasks.filter(({ outcome }) => outcome !== "never").slice(0, 1);
  return [...new Set((well.length > 0 ? well : last).map(({ nodeId }) => nodeId))];
}

/** Gives a home to a plain bind mount, such as one of `docker stack deploy`. That ends no task. */
function adopted(facts: Facts, bind: Bind, nodes: readonly string[]): PathNote | undefined {
  const { scope, service, source, mount } = bind;
  if (scope === "node" || (scope === "outside" && !isMade(mount))) return undefined;
  const [Node, ...others] = nodes;
  const path = facts.paths.get(source);
  if (Node === undefined || others.length > 0 || isPerNode(service)) return {};
  if (scope === "project" && path?.IsShared !== true) return { Node };
  return hasOneTask(service) && path?.Kind !== "other" ? { Node, Found: true } : {};
}

function remarkOf(
  facts: Facts,
  bind: Bind,
  source: string,
  note: PathNote | undefined,
): BindPlacing["remark"] {
  const isPinned = note?.Node !== undefined && note.Found !== true;
  const nodeId = homeOf(facts, bind.service, source) ?? note?.Node ?? "";
  const place = isPinned ? ` on ${hostnameOf(facts, nodeId)}` : "";
  if (plainPath(source) === plainPath(bind.source)) {
    return isPinned ? notice(`the service stays${place}, which has ${source}`) : undefined;
  }
  const remove = sh`docker service rm ${bind.service.Name ?? ""}`;
  const next = `To change to ${bind.source}, move the data, run \`${remove}\`, and deploy again`;
  return notice(`the service keeps ${source}${place}, where it runs. ${next}`);
}
