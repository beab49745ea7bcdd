/** Says why a node can't be retired. Each obstacle is whole sentences, and names its remedy. */

import type { ApiNode, ApiService } from "../../../../shared/domain/api/api-types.ts";
import { LABELS } from "../../../../shared/domain/gen/labels.ts";
import { nodeFrom } from "../../../../shared/domain/specs/api-node.ts";
import { nodeMeets } from "../../../../shared/domain/specs/constraint.ts";
import type { ProblemList } from "../../../../shared/domain/verdict/problem.ts";
import { describeVerdict } from "../../../../shared/domain/verdict/verdict.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { paragraphOf } from "../../../../shared/util/plain-text.ts";
import { isJob } from "../../../api/api-verdict.ts";
import { tooOldAmong } from "../../../api/node-versions.ts";
import { capital } from "../../../base/output.ts";
import { isManager, isReady, nameOf } from "../nodes.ts";
import {
  type ClusterFacts,
  type Holdings,
  homesOn,
  isFolder,
  isRunning,
  type NodeCopy,
  type Rehearsal,
  servicesOn,
  usersOf,
} from "./facts.ts";

/** With one of these, the node's holdings can't be read, or must not be trusted. */
export function obstaclesToAsking(facts: ClusterFacts): readonly string[] {
  const { node, others } = facts;
  if (!isReady(node)) return [absenceText(facts)];
  return tooOldAmong([node, ...others.filter(isManager)]);
}

function absenceText(facts: ClusterFacts): string {
  const { node } = facts;
  const homes = homesOn(facts).map(({ Name }) => Name);
  const single = servicesOn(facts)
    .filter(({ Spec }) => Spec.Labels?.[LABELS.failover.name] === "never")
    .map(({ Spec }) => Spec.Name);
  const demote = isManager(node) ? `\`${sh`skep node demote ${node.ID}`}\`, then ` : "";
  const sentences = [
    `${nameOf(node)} is ${node.Status.State}, so Skep can neither move its data nor stop its tasks.`,
    homes.length > 0 && `It is the home of ${homes.join(", ")}, which would be lost.`,
    single.length > 0 &&
      `If it still runs, its removal starts a second task of ${single.join(", ")}.`,
    `Start it again. If it is off for good: ${demote}\`${sh`skep node rm ${node.ID}`}\`.`,
    "`skep node replace` puts another machine in its place.",
  ];
  return paragraphOf(sentences);
}

/** What the cluster needs the node for, whatever it stores. */
export function roleObstacles(facts: ClusterFacts): readonly string[] {
  const obstacles = [managerObstacle(facts), edgeObstacle(facts)];
  return obstacles.filter((one) => one !== undefined);
}

function managerObstacle({ node, others, selfId }: ClusterFacts): string | undefined {
  if (!isManager(node)) return undefined;
  const name = nameOf(node);
  const staying = others.filter(({ Spec }) => Spec.Role === "manager");
  const up = staying.filter(({ ManagerStatus }) => ManagerStatus?.Reachability === "reachable");
  if (staying.length === 0) {
    const next = others.find(isReady);
    const remedy = next
      ? `Run \`${sh`skep node promote ${nameOf(next)}`}\`, and then this command at that node.`
      : "Add another node first.";
    return `${name} is the last manager, and has the only copy of the cluster's state. ${remedy}`;
  }
  if (up.length * 2 <= staying.length) {
    const away = staying.filter((one) => !up.includes(one)).map(nameOf);
    return (
      `Without ${name}, only ${up.length} of ${staying.length} managers would be reachable, which ` +
      `is no quorum. Start or remove ${away.join(", ")} first.`
    );
  }
  if (node.ID !== selfId) return undefined;
  return (
    `This command reaches the cluster through ${name}, and would cut itself off. Run it at ` +
    `${up.map(nameOf).join(" or ")}, or name one of them with -H ssh://USER@HOST.`
  );
}

function edgeObstacle({ node, http: { Routes, Edges } }: ClusterFacts): string | undefined {
  if (!Edges.some(({ NodeID }) => NodeID === node.ID)) return undefined;
  if (Edges.some(({ NodeID, State }) => NodeID !== node.ID && State === "running"))
    return undefined;
  const hosts = [...new Set(Routes.map(({ Host }) => Host))];
  const label = "`skep node update --label-add skep.edge=on NODE`";
  const remedy = `Make one with ${label}, and check it with \`skep http edges\`.`;
  return `No other edge than ${nameOf(node)} serves ${hosts.join(", ")}. ${remedy}`;
}

export function homeObstacles(facts: ClusterFacts, { refusals }: Rehearsal): readonly string[] {
  const folders = homesOn(facts).filter(isFolder);
  const used = folders.filter(({ Services }) => Services.length > 0);
  return [
    ...used.map(
      ({ Name, Services }) =>
        `The folder ${Name} has the data of ${Services.join(", ")}, and Skep moves no folders. ` +
        "Stop the service, copy the folder to another node, " +
        `run \`${sh`skep volume forget ${Name}`}\`, and deploy with a constraint for that node.`,
    ),
    ...refusals.map((refusal) => `${capital(refusal)}.`),
  ];
}

/**
 * A move, such as an earlier run's, may be why a service fails, and then the old copy is its way
 * back. `--abandon-data` does not cover that copy: a script repeats the flag that it gave for other
 * data. A service that only starts is waited for instead.
 */
export function oldCopyObstacles(
  facts: ClusterFacts,
  oldCopies: readonly NodeCopy[],
  { services = [] }: ProblemList,
): readonly string[] {
  const failing = services.filter(
    ({ isOk, state }) => !isOk && state !== "starting" && state !== "updating",
  );
  const name = nameOf(facts.node);
  return oldCopies.flatMap(({ ID, Volume }) => {
    const users = usersOf(facts, [Volume]);
    const verdict = failing.find(({ id }) => users.some((user) => user.ID === id));
    if (verdict === undefined) return [];
    const use = sh`skep volume use ${Volume} ${name} --copy ${ID}`;
    const discard = sh`skep volume discard ${Volume} --copy ${ID}`;
    return (
      `${describeVerdict(verdict)}. Its volume ${Volume} has moved away from ${name}, which has ` +
      "the copy from before the move. " +
      `Fix the service, go back with \`${use}\`, or give that copy up with \`${discard}\`.`
    );
  });
}

/** Names the services that would not run as before. */
export function serviceObstacles(facts: ClusterFacts, rehearsal: Rehearsal): readonly string[] {
  // A home that stays explains why its services can't leave.
  const moved = new Set(rehearsal.moves.flatMap(({ Volumes }) => Volumes));
  const held = homesOn(facts).flatMap(({ Name, Services }) => (moved.has(Name) ? [] : Services));
  return facts.services.flatMap((service) => {
    const { Name = "" } = service.Spec;
    const obstacle = held.includes(Name) ? undefined : whyNotElsewhere(facts, service, rehearsal);
    return obstacle === undefined ? [] : `${Name} ${obstacle}`;
  });
}

function whyNotElsewhere(
  { node, others, tasks }: ClusterFacts,
  { ID, Spec }: ApiService,
  { services }: Rehearsal,
): string | undefined {
  const remedy = "Change or remove the service, or add a node.";
  const constraints = Spec.TaskTemplate?.Placement?.Constraints ?? [];
  const meets = (one: ApiNode): boolean => nodeMeets(constraints, nodeFrom(one));
  if (meets(node) && !others.some(meets)) {
    const why = constraints.length > 0 ? ` meets ${constraints.join(", ")}` : " is there";
    return `can run only on ${nameOf(node)}: no other node${why}. ${remedy}`;
  }
  const planned = services.find((one) => one.ID === ID);
  const [waiting] = planned?.Waiting ?? [];
  if (waiting !== undefined) return `fits on no other node: ${waiting.Reason}. ${remedy}`;
  const [warning] = planned?.Warnings ?? [];
  if (warning !== undefined) return `would lose its data: ${warning}.`;
  if (planned === undefined || planned.Stopped === 0 || isJob(Spec)) return undefined;
  if (Spec.Mode?.Global === undefined) {
    return "would stop, and its restart policy starts no other task. Change that policy, or remove the service.";
  }
  const runsElsewhere = tasks.some(
    (task) => task.ServiceID === ID && task.NodeID !== node.ID && isRunning(task),
  );
  return runsElsewhere ? undefined : `runs on no other node. ${remedy}`;
}

export function imageObstacles(
  { node, services }: ClusterFacts,
  { builtImages, keptImages }: Holdings,
  rehearsal: Rehearsal,
): readonly string[] {
  const name = nameOf(node);
  const built = services.flatMap(({ ID, Spec }) => {
    const image = Spec.TaskTemplate?.ContainerSpec?.Image ?? "";
    const holders = builtImages.get(image);
    const constraints = Spec.TaskTemplate?.Placement?.Constraints;
    if (holders === undefined || !nodeMeets(constraints, nodeFrom(node))) return [];
    const planned = rehearsal.services.find((one) => one.ID === ID)?.Tasks ?? [];
    const lacking = planned.flatMap(({ To }) => (To && !holders.includes(To) ? To : []));
    if (holders.length > 0 && lacking.length === 0) return [];
    const lack = holders.length === 0 ? "no other node has it" : `${lacking[0]} lacks it`;
    const update = sh`skep service update --image ${image} ${Spec.Name ?? ID}`;
    return (
      `${Spec.Name} runs the image ${image}, which was built on ${name}, and ${lack}. ` +
      `Build or load it on a manager, then run \`${update}\`.`
    );
  });
  const kept = keptImages.map(
    (image) =>
      `${name} keeps the image ${image} for the cluster, and the manager that answers has no copy ` +
      "yet. Managers fetch it automatically if their disks have room; " +
      "`skep image ls` shows it then.",
  );
  return [...built, ...kept];
}
