/** Finds the running tasks whose next start would mount other storage than they have. */

import { inUserShell, onSystem } from "../../../../shared/domain/advice.ts";
import { STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import type { Service } from "../../../../shared/domain/objects.ts";
import { isWanted } from "../../../../shared/domain/task-state.ts";
import type { NextStep, Notice, Subject } from "../../../../shared/domain/verdict/problem.ts";
import { mountsOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { boundFolderOf } from "../../../../shared/domain/volumes/local-volumes.ts";
import type { ChangedMount } from "../../../../shared/features/problems/changed-storage-topic.ts";
import { CHANGED_STORAGE_TOPIC } from "../../../../shared/features/problems/changed-storage-topic.ts";
import { inOrder, sh } from "../../../../shared/util/command-line.ts";
import {
  type Finding,
  newFinding,
  nodeSubject,
  ownedBy,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import { type NodeReports, nodeReports } from "../../../checks/node-reports.ts";

export const CHANGED_STORAGE: NodeReports<ChangedMount> = nodeReports(CHANGED_STORAGE_TOPIC);

export type Reported = ChangedMount & { readonly service: Service; readonly node: Subject };
type Changed = Exclude<Reported, { owner: number }>;

const MAX_CAUSES = 3;
/** By then, a node whose task or skepd has just started has reported. */
const SPLIT_MS = 30_000;
const NEXT_FINDS = { missing: "nothing", empty: "an empty folder", filled: "other files" } as const;

export function changedStorageFindings(scene: Scene): readonly Finding[] {
  return byService(
    changesIn(scene).filter((one) => isHarmful(scene, one)),
    (first, all) => {
      const { service } = first;
      const key = `changed-storage ${service.id}`;
      const losesWrites = all.some(({ writes, change }) => writes && change === "deleted");
      return newFinding({
        key,
        aliases: [key],
        kind: "left-data",
        severity: losesWrites ? "critical" : "warning",
        title: `${service.spec.Name} runs on other storage than its mounts name`,
        cause: [...new Set(all.map(causeOf))].slice(0, MAX_CAUSES).join(" "),
        startedMs: scene.now,
        next: nextStepOf(first),
        ...subjectsOf(service, all),
      });
    },
  );
}

/**
 * @notice outdated-mount A read-only mount's source has changed, or a volume's options don't apply.
 */
export function changedStorageNotices(scene: Scene): readonly Notice[] {
  const harmless = changesIn(scene).filter((changed) => !isHarmful(scene, changed));
  return byService(harmless, (first, all) => ({
    kind: "outdated-mount",
    text: `${causeOf(first)} ${adviceOf(first)}`,
    ...subjectsOf(first.service, all),
  }));
}

function adviceOf({ change, service }: Changed): string {
  const restart = sh`skep service restart ${service.spec.Name ?? ""}`;
  if (change !== "options" && change !== "plain") return `To use those: \`${restart}\`.`;
  return (
    "To keep these data, give the volume in your file the options that the node's volume has. " +
    `To switch to the storage that the file names, which copies nothing: \`${restart}\`. ` +
    "If the service still keeps the volume, as a job does, give the volume a new name."
  );
}

function isHarmful(scene: Scene, changed: Changed): boolean {
  const { writes, change, now, service } = changed;
  if (change === "options" || change === "plain")
    return writes && isSplit(scene, changed) && scene.hasLasted("left-data", service.id, SPLIT_MS);
  // A reader loses nothing when its path leads to a newer folder, as with a link to a release.
  return writes || change === "deleted" || now !== "filled";
}

/** True if the replicas should have one share, and one on another node has other storage. */
function isSplit({ tx, views }: Scene, { service, source, change, node }: Changed): boolean {
  const mount = mountsOf(service.spec).find(({ Source }) => Source === source);
  const { Name, Options } = mount?.VolumeOptions?.DriverConfig ?? {};
  const isOfNode = boundFolderOf(Name, Options) || Options?.["device"]?.startsWith("/dev/");
  if (mount === undefined || isOfNode) return false;
  return tx.by("task", "service", service.id).some((task) => {
    const other = tx.get("node", task.nodeId);
    if (other === undefined || other.id === node.id) return false;
    if (task.status.state !== "running" || !isWanted(task)) return false;
    const reports = [...(views.read(CHANGED_STORAGE)?.get(other.id)?.values() ?? [])];
    const hasShare =
      other.status.state === "ready" &&
      reports.every((one) => one.source !== source || "owner" in one);
    return change === "plain" || hasShare;
  });
}

function changesIn(scene: Scene): readonly Changed[] {
  return reportsIn(scene).filter((one): one is Changed => !("owner" in one));
}

/** Returns the reports that are about running tasks of the reporting node. */
export function reportsIn({ tx, views }: Scene): readonly Reported[] {
  return [...(views.read(CHANGED_STORAGE) ?? [])].flatMap(([nodeId, reports]) => {
    const node = tx.get("node", nodeId);
    if (node === undefined || node.status.state === "down") return [];
    return [...reports.values()].flatMap((report) => {
      const task = tx.get("task", report.task);
      const runs = task?.nodeId === nodeId && task.status.state === "running" && isWanted(task);
      const service = runs ? tx.get("service", task.serviceId) : undefined;
      return service === undefined ? [] : { ...report, service, node: nodeSubject(node) };
    });
  });
}

export function byService<Report extends Reported, Result>(
  changes: readonly Report[],
  describe: (first: Report, all: readonly Report[]) => Result,
): readonly Result[] {
  const groups = [...Map.groupBy(changes, ({ service }) => service.id).values()];
  return groups.flatMap((all) => (all[0] === undefined ? [] : [describe(all[0], all)]));
}

export function subjectsOf(
  service: Service,
  all: readonly Reported[],
): Pick<Notice, "services" | "nodes" | "owner"> {
  const nodes = new Map(all.map(({ node }) => [node.id, node]));
  return {
    services: [serviceSubject(service)],
    nodes: [...nodes.values()],
    ...ownedBy([service.owner]),
  };
}

function causeOf({ change, source, node, service, movedTo, now = "missing" }: Changed): string {
  const who = `${service.spec.Name} on ${node.name}`;
  if (change === "options")
    return `${who} has the volume ${source} with another device or server than the service names.`;
  if (change === "plain")
    return `${who} has ${source} as a volume on its own disk, without the device that the service names.`;
  const fate = {
    deleted: "was deleted",
    moved: `is at ${movedTo}`,
    hidden: "is on a file system that was unmounted, or that another mount now covers",
  }[change];
  return `${who} started with ${source}, but that storage ${fate}. A new task would find ${NEXT_FINDS[now]} at ${source}.`;
}

function nextStepOf(changed: Changed): NextStep {
  const { change, source, node, service, movedTo = "" } = changed;
  const restart = sh`skep service restart ${service.spec.Name ?? ""}`;
  const orRestart =
    "If the path is right as it is, restart the service. A task that then waits says why.";
  switch (change) {
    case "options":
    case "plain":
      return {
        text: `Its replicas don't share their data. ${adviceOf(changed)}`,
        command: sh`skep service ps ${service.spec.Name ?? ""}`,
      };
    case "deleted":
      return {
        text: `Make sure that ${source} has the right files, and then restart the service.`,
        command: restart,
      };
    case "hidden":
      return {
        text: `On ${node.name}, mount the earlier file system again, or unmount what covers it. ${orRestart}`,
        ...onSystem(node, sh`cat /proc/mounts`),
      };
    case "moved":
      return (
        deployOfMovedProject(changed) ?? {
          text: `On ${node.name}, put it back at ${source}, or change the mount to ${movedTo}. ${orRestart}`,
          ...onSystem(node, sh`ls -ld ${[source, movedTo]}`),
        }
      );
  }
}

/** The service knows only the name of its project's folder, from a file's name like `shop/compose.yaml`. */
function deployOfMovedProject({
  source,
  movedTo = "",
  now,
  node,
  service,
}: Changed): NextStep | undefined {
  const stack = service.spec.Labels?.[STACK_LABEL];
  const [name] = service.files?.[0]?.split("/") ?? [];
  if (stack === undefined || name === undefined || now !== "missing") return undefined;
  const [before, after] = [source.split("/"), movedTo.split("/")];
  const tail = before.slice(before.lastIndexOf(name) + 1);
  const folder = after.slice(0, after.length - tail.length).join("/");
  if (!before.includes(name) || [folder, ...tail].join("/") !== movedTo) return undefined;
  // Root's shell would lack the user's variables.
  return {
    text: `Move it back. Or, if the whole project has moved, deploy it from its new folder on ${node.name}, in the shell that you use for its deploys.`,
    ...inUserShell(node, inOrder([sh`cd ${folder}`, sh`skep up --project-name ${stack}`])),
  };
}
