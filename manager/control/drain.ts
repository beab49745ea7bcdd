/** The rule that says which services a drain stops. */

import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { isOnNode, isWanted } from "../../shared/domain/task-state.ts";
import { shownName, titleOf } from "../../shared/domain/volumes/folders.ts";
import { localDataOf } from "../../shared/domain/volumes/plain-folders.ts";
import type { Harm } from "../../shared/node/judge.ts";
import { sh } from "../../shared/util/command-line.ts";
import type { ChangeRule } from "../judge/change.ts";
import { modeOf } from "../orchestrator/policy.ts";
import type { ReadTx } from "../store/types.ts";
import { Followers } from "../volumes/followers.ts";
import { binds } from "../volumes/home.ts";
import { needsHome, waitsFor } from "../volumes/policy.ts";

export const DRAIN: ChangeRule = {
  id: "drain",
  verdict: "asks",
  protects: "a running service",
  finds: "drain a node whose task can't run on another one",
  instead: "first move the task's volume, or let another node run the service",
  clients:
    "A drain loses no data, so the docker CLI is only warned, and so is `skep` unless it is careful",
  isMild: true,
  check: ({ written, after: tx }) =>
    written.flatMap(({ table, before, after }) =>
      table === "node" && before && !isDrained(before) && isDrained(after)
        ? stopsOn(tx, before)
        : [],
    ),
};

function isDrained(node: Node | undefined): boolean {
  return node?.spec.Availability === "drain";
}

function stopsOn(tx: ReadTx, node: Node): readonly Harm[] {
  const followers = new Followers();
  for (const service of tx.all("service")) followers.put(service.id, service);
  const tasks = tx.by("task", "node", node.id).filter((task) => isWanted(task) && isOnNode(task));
  const stops = tasks.flatMap((task) => {
    const service = tx.get("service", task.serviceId);
    if (service === undefined || modeOf(service.spec) !== "replicated") return [];
    if (followers.takeAlong(service)) return [];
    return stopOf(tx, node, service, task) ?? [];
  });
  return stops.sort((a, b) => (a.text < b.text ? -1 : 1));
}

function stopOf(tx: ReadTx, node: Node, { id, spec }: Service, task: Task): Harm | undefined {
  const { Name: name = "" } = spec;
  const host = hostnameOf(node);
  const isRefuge = (other: Node): boolean =>
    other.id !== node.id &&
    other.status.state === "ready" &&
    (other.spec.Availability ?? "active") === "active" &&
    nodeMeets(spec.TaskTemplate?.Placement?.Constraints, other);
  const stops = `stops until ${host} is active again`;
  if (![...tx.all("node")].some(isRefuge)) {
    const text = `${name} ${stops}, because no other node may run it`;
    return {
      name,
      text,
      ahead: "To keep it running, add an active node that meets its constraints",
    };
  }
  const volumes = localDataOf(spec, id, task.slot).filter(
    (volume) => needsHome(spec, volume) && binds(tx.get("volumeHome", volume.name)),
  );
  const [cluster] = tx.all("cluster");
  const awaited = volumes.find((one) => waitsFor(spec, one, cluster?.waitsForVolumes === true));
  if (awaited === undefined) return undefined;
  const move = sh`skep volume move ${awaited.name} NODE`;
  const why = `because the ${titleOf(awaited.name)} is stored there`;
  const copy = `To keep it running, copy that to another node, and run \`${sh`skep volume use ${shownName(awaited.name)} NODE`}\``;
  const ahead = awaited.folder ? copy : `\`${move}\` moves it`;
  return { name, text: `${name}.${task.slot} ${stops}, ${why}`, ahead };
}
