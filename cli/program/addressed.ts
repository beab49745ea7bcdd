/** Finds the commands that a text advises, so that the reader can paste them. */
import type { Address } from "../../shared/domain/advice.ts";

/** A task's output has a bar before it, and a value has quotes. */
const QUOTED = /^ *\| .*|"[^"\n]*"|(?<=[ =])'[^'\n]*'/;
/** These say themselves where they run. So does a command that has `-H` or `--context`. */
const PLACED = /^ *(?:ssh|cd) .*|`(?:ssh|cd) [^`\n]*`/;
/** A command begins a line, or follows a backtick, a colon, `&&` or a pipe. */
const COMMAND = /(?<=^ *|`|: +|&& |\| )((?:skep|docker)(?: [a-z][\w-]*){1,2})/;
const PARTS = new RegExp(`${QUOTED.source}|${PLACED.source}|${COMMAND.source}`, "gm");

/** These act on one machine, which need not be the one that has answered. */
const OF_A_MACHINE = [
  "skep (?:login|context|setup|local|init|join|leave|reconnect|unlock|info)",
  "skep (?:raft resume|network doctor)",
  "docker (?!node|service|secret|config|stack|network|volume (?:create|inspect)|swarm (?:ca|join-token|unlock-key))[\\w-]+",
];
const STAYS = new RegExp(`^(?:${OF_A_MACHINE.join("|")})(?![\\w-])`);

/** Gives `address` the first words of each command for the cluster, and changes nothing else. */
export function addressed(text: string, address: Address): string {
  return text.replace(PARTS, (part, command: string | undefined) => {
    if (command === undefined || STAYS.test(command)) return part;
    return address(command, {
      kind: command === "skep access confirm" ? "manager-root" : "cluster",
    });
  });
}
