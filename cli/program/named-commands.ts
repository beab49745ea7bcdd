/**
 * Adds the reader's flags to the cluster's commands that a sentence names. Docker's API and the store
 * carry such a sentence as one string. Only a command's name decides here, never the words around it.
 */
import type { Address } from "../../shared/domain/advice.ts";
import { isOneOf } from "../connection/wrong-target.ts";
import { LIKE_SKEP } from "./advice-target.ts";
import { HEADINGS } from "./help.ts";

/** A task's output has a bar before it, a user's value has double quotes, and ssh and cd name a place. */
const QUOTED = /^ *(?:\||ssh|cd) .*|"[^"\n]*"/;
/** A command may begin at any word that is no argument of another command. */
const NAME = /(?<=^|[ `(])(skep|docker)(?: (?!skep |docker )[\w-]+){1,2}/;
const ARGUMENT = /(?:(?:^ *|`)(?:skep|docker|ssh) [^`&|(]*|--context )$/;
const QUOTED_OR_NAME = new RegExp(`${QUOTED.source}|${NAME.source}`, "gm");
const OF_SKEP = Object.values(HEADINGS).join(" ").split(" ");
/** No login may run these. */
const OF_ROOT = ["access confirm"];
const OF_DOCKER = ["network", "volume create", "volume inspect", "swarm ca", "stack deploy"];
/**
 * These need no cluster, or may be meant for another machine than the one that was asked. A message
 * that means the latter calls `CliContext.address`.
 */
const UNTOUCHED = [
  ...["login", "context", "setup", "local", "join", "leave", "reconnect", "info", "raft resume"],
  ...["init", "unlock", "unlock-key", "join-token", "network doctor"],
];

/** @param isMigration true if docker's commands are for a Swarm */
export function withNamedCommands(text: string, address: Address, isMigration = false): string {
  return text.replace(QUOTED_OR_NAME, (found, program: string | undefined, at: number) => {
    const before = text.slice(text.lastIndexOf("\n", at) + 1, at);
    if (program === undefined || ARGUMENT.test(before)) return found;
    const name = found.slice(program.length + 1);
    if (isOneOf(name, OF_ROOT)) return address(found, { kind: "manager-root" });
    const isForCluster =
      program === "skep"
        ? isOneOf(name, OF_SKEP) && !isOneOf(name, UNTOUCHED)
        : !isMigration && (LIKE_SKEP.test(found) || isOneOf(name, OF_DOCKER));
    return isForCluster ? address(found) : found;
  });
}
