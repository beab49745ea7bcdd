/** Explains the errors of tasks that never began to run. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import {
  isLoginRefused,
  isRateLimited,
} from "../../../../shared/domain/images/registry-refusals.ts";
import { takenPortOf } from "../../../../shared/domain/tasks/taken-port.ts";
import type { Subject } from "../../../../shared/domain/verdict/problem.ts";
import { type CommandLine, sh } from "../../../../shared/util/command-line.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import { nodeSubject } from "../../../checks/finding.ts";
import { gistOf, namesOf, printedIn, reasonText } from "../../../checks/wording.ts";
import { repairOfEngine } from "../nodes/engine-faults.ts";
import type { Failure } from "./streak.ts";
import type { ServiceScene, Trouble } from "./trouble.ts";

type Advice = Pick<Trouble, "cause" | "next">;

/** These are the words of engines and registries. */
const UNKNOWN = /manifest unknown|not found|name unknown/i;
const UNREACHABLE = /dial tcp|timeout|timed out|deadline exceeded|no such host|connection re/i;
const MAX_IMAGE = 200;

export function cannotStart(scene: ServiceScene, failure: Failure): Omit<Trouble, "sinceMs"> {
  const { err, reason, nodeId, taskId } = failure;
  const node = scene.tx.get("node", nodeId);
  const subject = node && nodeSubject(node);
  const base = { kind: "rejected-tasks", says: ["cannot start", "cannot start"] } as const;
  const withError = { task: taskId, logLines: [plainLine(err)] };
  if (reason?.kind === "no-image") {
    const image = reason.image.replace(/@.*/, "");
    const advice = noImage(scene, subject, plainLine(image, MAX_IMAGE), reason.detail ?? "");
    return { ...base, ...advice, sharedKey: `image ${image}`, evidence: withError };
  }
  const port = takenPortOf(reason)?.port?.toString();
  if (port !== undefined) {
    const advice = portsTaken([port], subject ? [subject] : []);
    return { ...base, ...advice, sharedKey: "port", port, evidence: { task: taskId } };
  }
  return {
    ...base,
    sharedKey: `start ${gistOf(err)}`,
    cause: `Its task does not start on ${subject?.name ?? "its node"}: ${reasonText(err || "no reason given")}`,
    next: (node && repairOfEngine(scene, node)) ?? {
      text: "Fix what the error names.",
      command: showTasks(scene),
    },
    evidence: { task: taskId, ...printedIn(err) },
  };
}

function showTasks({ name }: ServiceScene): CommandLine {
  return sh`skep service ps --no-trunc ${name}`;
}

function noImage(
  scene: ServiceScene,
  node: Subject | undefined,
  image: string,
  words: string,
): Advice {
  const lacks = `The node does not have the image ${image}`;
  const check = "Check the image's name and tag";
  const command = showTasks(scene);
  if (isRateLimited(words)) {
    return {
      cause: `${lacks}, and has reached its registry's rate limit.`,
      next: {
        text: "Wait: Skep tries again, with growing pauses. Most registries have a higher rate limit after docker login, if you pass the login on.",
        command: sh`docker service update --with-registry-auth ${scene.name}`,
      },
    };
  }
  if (isLoginRefused(words)) {
    return {
      cause: `${lacks}, and its registry refuses the pull: it wants a login, or has no such image.`,
      next: {
        text: `${check}. If they are right, log in with docker login, and pass the login on.`,
        command: sh`docker service update --with-registry-auth --force ${scene.name}`,
      },
    };
  }
  if (UNREACHABLE.test(words)) {
    const text = `${check}, and try to pull it on the node.`;
    const next = { text, ...onSystem(node, sh`docker pull ${image}`) };
    return { cause: `${lacks}, and cannot reach its registry.`, next };
  }
  const why = UNKNOWN.test(words) ? "its registry has no such name or tag" : "cannot pull it";
  return { cause: `${lacks}, and ${why}.`, next: { text: `${check}.`, command } };
}

export function portsTaken(ports: readonly string[], nodes: readonly Subject[]): Advice {
  const where = namesOf(nodes.map(({ name }) => name)) || "its node";
  const isOne = ports.length === 1;
  return {
    cause: `${isOne ? "Port" : "Ports"} ${namesOf(ports)} ${isOne ? "is" : "are"} already in use on ${where}.`,
    next: {
      text: `On ${where}, find the program that listens there and stop it, or publish another port.`,
      ...onSystem(nodes[0], sh`ss -lntup ${isOne ? [`sport = :${ports[0]}`] : []}`),
    },
  };
}
