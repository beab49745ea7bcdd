/** Adds the next step to refusals whose texts are Docker's, and therefore have none. */

import type { Address } from "../../shared/domain/advice.ts";
import { ON_A_WORKER } from "../../shared/domain/api/swarm-errors.ts";
import type { ErrorReason, ReasonKind } from "../../shared/util/error-reason.ts";
import { advising, cmd, type Sentence } from "../../shared/util/sentence.ts";
import { NO_CLUSTER_YET } from "../base/system-errors.ts";
import type { TypedCommand } from "./field-names.ts";

const LISTS: Readonly<Record<string, Sentence>> = {
  service: cmd`skep service ls`,
  stack: cmd`skep stack ls`,
  task: cmd`skep ps --all`,
  node: cmd`skep node ls`,
  secret: cmd`skep secret ls`,
  config: cmd`skep config ls`,
  network: cmd`docker network ls`,
  volume: cmd`skep volume ls`,
  token: cmd`skep ui token ls`,
};

const STEPS: Readonly<Partial<Record<ReasonKind, Sentence>>> = {
  "no-previous-spec": "It was never updated, so it can't go back",
  "no-schedule": advising`${cmd`skep cron ls`} lists the jobs that have one`,
  "out-of-sequence": "Someone changed it meanwhile: run the command again",
  "not-locked": "There is nothing to do",
  "wrong-unlock-key": "`skep unlock-key` on an unlocked manager prints the key",
  "bad-join-token": "`skep join-token worker` on a manager prints a whole command",
  "no-swarm": NO_CLUSTER_YET,
  "not-in-swarm": "`skep init` starts one, and `skep join` joins one",
  "no-leader": advising`If trying again does not help, ${cmd`skep status`} says which managers are missing`,
  "not-running": "Try again in a moment, or ask another manager with -H",
  "outcome-unknown":
    "An election came between: look whether the change was made, and repeat it if not",
  "no-route": advising`The server is older than skep, or no skepd: see ${cmd`skep version`}`,
};

/** The person has `skep` at hand, and may have no `docker`. */
const DOCKER_COMMAND = /["`]docker (?:swarm )?(init|join|leave(?: --force)?|unlock|info)["`]/g;

/** What the cluster knows that helps. */
export interface Hints {
  /** A name that is close to the one that was not found. */
  readonly similar?: string | undefined;
  /** The addresses of a worker's managers. */
  readonly managers?: readonly string[];
}

export function withNextStep(
  message: string,
  reason: ErrorReason | undefined,
  command: TypedCommand,
  hints: Hints,
  address: Address = (line) => line,
): Sentence {
  if (reason?.kind === "is-worker") return workerText(command, hints.managers ?? []);
  if (isNoTask(reason, command)) {
    const [name = ""] = command.operands;
    return advising`there is no service or running task ${name}. ${cmd`skep ps`} lists the tasks.`;
  }
  // The machine that has refused is the one to unlock.
  const text = message.replace(
    DOCKER_COMMAND,
    (_, name: string) => `\`${name === "unlock" ? address("skep unlock") : `skep ${name}`}\``,
  );
  const step = reason && stepFor(reason, hints);
  return step === undefined ? text : advising`${text.replace(/\.$/, "")}. ${step}.`;
}

function stepFor(reason: ErrorReason, { similar }: Hints): Sentence | undefined {
  if (reason.kind === "not-found" && Object.hasOwn(LISTS, reason.object)) {
    const guess = similar === undefined ? "" : `Did you mean ${similar}? `;
    return advising`${guess}${LISTS[reason.object] ?? ""} lists the ${reason.object}s`;
  }
  if (reason.kind === "exists") {
    const { object, name } = reason;
    if (object === "service") return advising`${cmd`skep service update ${name}`} changes it`;
    if (object === "token")
      return advising`Choose another name, or run ${cmd`skep ui token rm ${name}`}`;
    return advising`${cmd`skep ${object} set ${name}`} gives it new data`;
  }
  if (reason.kind === "in-use" && reason.object !== "volume") {
    const set = cmd`skep ${reason.object} set ${reason.name}`;
    return advising`Take it from there first, or give it new data with ${set}`;
  }
  if (reason.kind === "no-update")
    return advising`${cmd`skep why ${reason.service}`} shows its state`;
  if (reason.kind === "port-taken") return `Choose another port, or take it from ${reason.service}`;
  if (reason.kind === "node-not-down")
    return `Run \`skep leave\` on ${reason.node} first, or add --force`;
  if (reason.kind === "node-is-manager")
    return advising`Run ${cmd`skep node demote ${reason.node}`} first`;
  return STEPS[reason.kind];
}

/** skepd asks its engine about a name that is no task's, so the engine's refusal comes back. */
function isNoTask(reason: ErrorReason | undefined, { name }: TypedCommand): boolean {
  const fromEngine = reason?.kind === "no-container" || reason?.kind === "no-engine";
  return fromEngine && ["exec", "forward"].includes(name);
}

function workerText({ name }: TypedCommand, managers: readonly string[]): string {
  const [first = "MANAGER"] = managers;
  const where = managers.length === 0 ? "a manager" : `a manager (${managers.join(", ")})`;
  return `${ON_A_WORKER} Run the command on ${where}, or from here: \`skep -H ssh://${first} ${name}\``;
}
