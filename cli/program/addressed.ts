/** Finds the commands that a text advises, so that the reader can paste them. */
import type { Address } from "../../shared/domain/advice.ts";
import { HEADINGS } from "./help.ts";

/** A task's output has a bar before it, and a user's value has quotes. */
const QUOTED = /^ *(?:\S+ +)?\| .*|"[^"\n]*"|(?<=[ =])'[^'\n]*'/;
/** A command begins a line, or follows a backtick, a colon, `&&` or a pipe. */
const START = /(?<=^ *|`|: +|&& |\| )/;
/** After ssh or cd, a command says itself where it runs. So does one that has `-H` or `--context`. */
const COMMAND = /(?:ssh|cd) [^`\n]*|((?:skep|docker)(?: [a-z][\w-]*){1,2})/;
const PARTS = new RegExp(`${QUOTED.source}|${START.source}(?:${COMMAND.source})`, "gm");

const OF_THE_CLUSTER = [
  ...Object.values(HEADINGS).flatMap((names) => names.split(" ").map((name) => `skep ${name}`)),
  "docker (?:node|service|secret|config|stack|network|cp)",
  "docker (?:volume (?:create|inspect)|swarm (?:ca|join-token|unlock-key))",
];
/** These need no cluster, or act on one machine, which need not be the one that has answered. */
const OF_A_MACHINE = [
  "skep (?:login|context|setup|local|init|join|join-token|leave|reconnect|unlock|unlock-key|info)",
  "skep (?:raft resume|network doctor|backup create)",
];

function isOneOf(command: string, patterns: readonly string[]): boolean {
  return new RegExp(`^(?:${patterns.join("|")})(?: |$)`).test(command);
}

/** Passes the first words of each command for the cluster through `address`, and changes nothing else. */
export function addressed(text: string, address: Address): string {
  return text.replace(PARTS, (part, command: string = "") => {
    if (!isOneOf(command, OF_THE_CLUSTER) || isOneOf(command, OF_A_MACHINE)) return part;
    const kind = command === "skep access confirm" ? "manager-root" : "cluster";
    return address(command, { kind });
  });
}

/**
 * Leaves the commands alone that are not for the machine that has answered. A machine that may not
 * join advises commands for a manager, and during a migration docker's commands are for the Swarm.
 *
 * @param running like "migrate move"
 */
export function addressDuring(running: string, address: Address): Address {
  return (command, runsOn) => {
    const isForSwarm = running.startsWith("migrate") && command.startsWith("docker");
    return running === "join" || isForSwarm ? command : address(command, runsOn);
  };
}
