/** Adds the next step to refusals whose texts are Docker's, and therefore have none. */
import { SWARM_TEXTS } from "../../shared/domain/api/swarm-errors.ts";
import { NO_CLUSTER_YET } from "../base/system-errors.ts";
import type { TypedCommand } from "./field-names.ts";

const LISTS: Readonly<Record<string, string>> = {
  service: "skep service ls",
  stack: "skep stack ls",
  task: "skep ps --all",
  node: "skep node ls",
  secret: "skep secret ls",
  config: "skep config ls",
  network: "docker network ls",
  volume: "skep volume ls",
  token: "skep ui token ls",
};

const NOT_FOUND = new RegExp(
  `(?:^|: )(${Object.keys(LISTS).join("|")}) (?:(.+) not found|not found: (.+))$`,
);

const NO_LEADER =
  /^(?:no quorum of managers answered|the swarm does not have a leader|this manager (?:does not (?:lead$|lead,|reach a leader)|is not the leader|no longer leads))/i;

/** In a step, $1 and $2 stand for the pattern's groups. */
const STEPS: readonly (readonly [RegExp, step: string])[] = [
  [/service (\S+) already exists$/, "`skep service update $1` changes it"],
  [/^(secret|config) (\S+) already exists$/, "`skep $1 set $2` gives it new data"],
  [/^token (\S+) already exists$/, "Choose another name, or run `skep ui token rm $1`"],
  [/^service \S+ does not have a previous spec$/, "It was never updated, so it can't go back"],
  [/^service \S+ has no schedule$/, "`skep cron ls` lists the jobs that have one"],
  [/^(\S+) is not updated: /, "`skep why $1` shows its state"],
  [/^port '\d+' is already in use by service '(\S+)'/, "Choose another port, or take it from $1"],
  [
    /^(secret|config) '(\S+)' is in use by the following/,
    "Take it from there first, or give it new data with `skep $1 set $2`",
  ],
  [/^node (\S+) is not down and can't be removed$/, "Run `skep leave` on $1 first, or add --force"],
  [/^node (\S+) is a cluster manager and is a member/, "Run `skep node demote $1` first"],
  [/update out of sequence$/, "Someone changed it meanwhile: run the command again"],
  [/^swarm is not locked$/, "There is nothing to do"],
  [/invalid key provided$/, "`skep unlock-key` on an unlocked manager prints the key"],
  [/^invalid join token/, "`skep join-token worker` on a manager prints a whole command"],
  [/^This node is not part of a swarm$/, "`skep init` starts one, and `skep join` joins one"],
  [NO_LEADER, "If trying again does not help, `skep status` says which managers are missing"],
  [
    /^(?:(?:this|the) manager (?:is starting|is stopping|is not running)|skepd is stopping)$/,
    "Try again in a moment, or ask another manager with -H",
  ],
  [
    /outcome unknown$/,
    "An election came between: look whether the change was made, and repeat it if not",
  ],
  [/^(?:page )?not found$/, "The server is older than skep, or no skepd: see `skep version`"],
];

/** The person has `skep` at hand, and may have no `docker`. */
const DOCKER_COMMAND = /["`]docker (?:swarm )?(init|join|leave(?: --force)?|unlock|info)["`]/g;

export interface MissingObject {
  readonly kind: string;
  readonly name: string;
}

export function missingIn(message: string): MissingObject | undefined {
  const [, kind, before, after] = NOT_FOUND.exec(message) ?? [];
  return kind === undefined ? undefined : { kind, name: before ?? after ?? "" };
}

/** What the cluster knows that helps. */
export interface Hints {
  /** A name that is close to the one that was not found. */
  readonly similar?: string | undefined;
  /** The addresses of a worker's managers. */
  readonly managers?: readonly string[];
}

export function withNextStep(message: string, command: TypedCommand, hints: Hints = {}): string {
  if (message === SWARM_TEXTS.notManager) return workerText(command, hints.managers ?? []);
  if (isNoTask(message, command)) {
    const [name] = command.operands;
    return `there is no service or running task ${name}. \`skep ps\` lists the tasks.`;
  }
  const text = message.replace(DOCKER_COMMAND, "`skep $1`");
  const step = stepFor(message, hints);
  return step === undefined ? text : `${text.replace(/\.$/, "")}. ${step}.`;
}

function stepFor(message: string, { similar }: Hints): string | undefined {
  if (message === SWARM_TEXTS.notActive) return NO_CLUSTER_YET;
  const missing = missingIn(message);
  if (missing !== undefined) {
    const guess = similar === undefined ? "" : `Did you mean ${similar}? `;
    return `${guess}\`${LISTS[missing.kind]}\` lists the ${missing.kind}s`;
  }
  for (const [pattern, step] of STEPS) {
    const groups = pattern.exec(message);
    if (groups !== null) return step.replace(/\$(\d)/g, (_all, at) => groups[Number(at)] ?? "");
  }
  return undefined;
}

/** skepd asks its engine about a name that is no task's, so the engine's words come back. */
function isNoTask(message: string, { name }: TypedCommand): boolean {
  const fromEngine = /^(?:No such container|no container engine on this node)/;
  return ["exec", "forward"].includes(name) && fromEngine.test(message);
}

function workerText({ name }: TypedCommand, managers: readonly string[]): string {
  const [first = "MANAGER"] = managers;
  const where = managers.length === 0 ? "a manager" : `a manager (${managers.join(", ")})`;
  return (
    SWARM_TEXTS.notManager.replace(/Please run.*/, "") +
    `Run the command on ${where}, or from here: \`skep -H ssh://${first} ${name}\``
  );
}
