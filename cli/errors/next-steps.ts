/** Adds the next step to refusals whose texts are Docker's, and therefore have none. */

import type { Address } from "../../shared/domain/advice.ts";
import { ON_A_WORKER } from "../../shared/domain/api/swarm-errors.ts";
import { sh } from "../../shared/util/command-line.ts";
import type { ErrorReason, ReasonKind } from "../../shared/util/error-reason.ts";
import { NO_CLUSTER_YET } from "../base/system-errors.ts";
import type { TypedCommand } from "./field-names.ts";

const LISTS: Readonly<Record<string, string>> = {
  service: "`skep service ls`",
  stack: "`skep stack ls`",
  task: "`skep ps --all`",
  node: "`skep node ls`",
  secret: "`skep secret ls`",
  config: "`skep config ls`",
  network: "`docker network ls`",
  volume: "`skep volume ls`",
  token: "`skep ui token ls`",
};

const STEPS: Readonly<Partial<Record<ReasonKind, string>>> = {
  "no-previous-spec": "It was never updated, so it can't go back",
  "no-schedule": "`skep cron ls` lists the jobs that have one",
  "out-of-sequence": "Someone changed it meanwhile: run the command again",
  "not-locked": "There is nothing to do",
  "wrong-unlock-key": "`skep unlock-key` on an unlocked manager prints the key",
  "bad-join-token": "`skep join-token worker` on a manager prints a whole command",
  "no-swarm": NO_CLUSTER_YET,
  "not-in-swarm": "`skep init` starts one, and `skep join` joins one",
  "no-leader": "If trying again does not help, `skep status` says which managers are missing",
  "not-running": "Try again in a moment, or ask another manager with -H",
  "outcome-unknown":
    "The managers elected a new leader meanwhile: check whether the change was made, and repeat it if not",
  "no-route": "The server is older than skep, or no skepd: see `skep version`",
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
): string {
  if (reason?.kind === "is-worker") return workerText(command, hints.managers ?? []);
  if (isNoTask(reason, command)) {
    const [name = ""] = command.operands;
    return `there is no service or running task ${name}. \`skep ps\` lists the tasks.`;
  }
  // The machine that has refused is the one to unlock.
  const text = message.replace(
    DOCKER_COMMAND,
    (_, name: string) => `\`${name === "unlock" ? address("skep unlock") : `skep ${name}`}\``,
  );
  const step = reason && stepFor(reason, hints);
  return step === undefined ? text : `${text.replace(/\.$/, "")}. ${step}.`;
}

function stepFor(reason: ErrorReason, { similar }: Hints): string | undefined {
  if (reason.kind === "not-found" && Object.hasOwn(LISTS, reason.object)) {
    const guess = similar === undefined ? "" : `Did you mean ${similar}? `;
    return `${guess}${LISTS[reason.object] ?? ""} lists the ${reason.object}s`;
  }
  if (reason.kind === "exists") {
    const { object, name } = reason;
    if (object === "service") return `\`${sh`skep service update ${name}`}\` changes it`;
    if (object === "token")
      return `Choose another name, or run \`${sh`skep ui token rm ${name}`}\``;
    return `\`${sh`skep ${object} set ${name}`}\` gives it new data`;
  }
  if (reason.kind === "in-use" && reason.object !== "volume") {
    const set = sh`skep ${reason.object} set ${reason.name}`;
    return `Take it from there first, or give it new data with \`${set}\``;
  }
  if (reason.kind === "no-update") return `\`${sh`skep why ${reason.service}`}\` shows its state`;
  if (reason.kind === "port-taken") return `Choose another port, or take it from ${reason.service}`;
  if (reason.kind === "node-not-down")
    return `Run \`skep leave\` on ${reason.node} first, or add --force`;
  if (reason.kind === "node-is-manager")
    return `Run \`${sh`skep node demote ${reason.node}`}\` first`;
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
