/** Says which services a drain stops. */

import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { isOnNode, isWanted } from "../../shared/domain/task-state.ts";
import { titleOf } from "../../shared/domain/volumes/folders.ts";
import { localDataOf } from "../../shared/domain/volumes/plain-folders.ts";
import { sh } from "../../shared/util/command-line.ts";
import { modeOf } from "../orchestrator/policy.ts";
import type { ReadTx } from "../store/types.ts";
import { Followers } from "../volumes/followers.ts";
import { binds } from "../volumes/home.ts";
import { needsHome, waitsFor } from "../volumes/policy.ts";

export function drainWarnings(tx: ReadTx, node: Node): readonly string[] {
  const followers = new Followers();
  for (const service of tx.all("service")) followers.put(service.id, service);
  const tasks = tx.by("task", "node", node.id).filter((task) => isWanted(task) && isOnNode(task));
  const warnings = tasks.flatMap((task) => {
    const service = tx.get("service", task.serviceId);
    if (service === undefined || modeOf(service.spec) !== "replicated") return [];
    if (followers.takeAlong(service)) return [];
    return warningFor(tx, node, service, task) ?? [];
  });
  const byText = new Map(warnings.map((warning) => [warning, warning]));
  return [...byText.keys()].sort().flatMap((text) => byText.get(text) ?? []);
}

function warningFor(tx: ReadTx, node: Node, { id, spec }: Service, task: Task): string | undefined {
  const host = hostnameOf(node);
  const isRefuge = (other: Node): boolean =>
    other.id !== node.id &&
    other.status.state === "ready" &&
    (other.spec.Availability ?? "active") === "active" &&
    nodeMeets(spec.TaskTemplate?.Placement?.Constraints, other);
  const stops = `stops until ${host} is active again`;
  if (![...tx.all("node")].some(isRefuge))
    return `${spec.Name} ${stops}, because no other node may run it`;
  const volumes = localDataOf(spec, id, task.slot).filter(
    (volume) => needsHome(spec, volume) && binds(tx.get("volumeHome", volume.name)),
  );
  const [cluster] = tx.all("cluster");
  const awaited = volumes.find((one) => waitsFor(spec, one, cluster?.waitsForVolumes === true));
  if (awaited === undefined) return undefined;
  const move = sh`skep volume move ${awaited.name} NODE`;
  const why = `because the ${titleOf(awaited.name)} is stored there`;
  const fact = `${spec.Name}.${task.slot} ${stops}, ${why}`;
  return awaited.folder ? fact : `${fact}. \`${move}\` moves it`;
}
