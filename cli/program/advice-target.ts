/** Makes advised commands reach their cluster. Managers word them, and can't know the way from here. */
import type { Subject } from "../../shared/domain/verdict/problem.ts";
import { shellWord } from "../../shared/util/plain-text.ts";
import { chooseEndpoint, type GlobalOptions, isRemote } from "../connection/endpoint.ts";
import { knownLogins } from "../connection/known-clusters.ts";
import { isOneOf } from "../connection/wrong-target.ts";
import { HEADINGS } from "./help.ts";

/** @param node where the text has to run, if it is one command and no client of the cluster */
export type Advise = (text: string, node?: Subject) => string;

/** The words of others: a task's output has a bar before it, and a user's value has double quotes. */
const QUOTED = /^ *\| .*|"[^"\n]*"/;
/** A command may begin at any word that is no argument of another command. */
const PROGRAM = /(?<=^|[ `(])(skep|docker) (?:swarm (?=join-token|unlock-key))?/;
const ARGUMENT = /(?:(?:^ *|`)(?:skep|docker|ssh) [^`&|(]*|--context )$/;
const QUOTED_OR_PROGRAM = new RegExp(`${QUOTED.source}|${PROGRAM.source}`, "gm");
const OF_SKEP = Object.values(HEADINGS).join(" ").split(" ");
/** A sentence names these when the machine that was asked is no working manager. */
const FOR_A_MANAGER = /^`skep\s(?:join-token|unlock-key)/;
/** A sentence sends the reader to another machine than the one that was asked. */
const ELSEWHERE = /^[^`\n]*` there\b/;
/** No login may run these. */
const OF_ROOT = ["access confirm"];
/** skep has these too, and needs neither a docker CLI nor the context's own manager. */
const LIKE_SKEP = /^(?:(?:node|service|secret) (?:create|update|rm|inspect)|join-token|unlock-key)/;
const OF_DOCKER = ["network", "volume create", "volume inspect", "swarm ca", "stack deploy"];
/** These need no cluster, or could change the manager instead of the machine that is meant. */
const UNTOUCHED = [
  ...["login", "context", "setup", "local", "join", "leave", "reconnect", "info"],
  ...["raft resume", "init"],
];

/**
 * Returns undefined for a script at a local socket, unless a plain `skep` may go to another machine.
 * @param isMigration true if docker's commands are for a Swarm
 */
export function adviserFor(
  flags: GlobalOptions,
  env: NodeJS.ProcessEnv,
  isTerminal: boolean,
  isMigration = false,
): Advise | undefined {
  const { endpoint, context, source } = chooseEndpoint(flags, env);
  const logins = knownLogins(env);
  const isNamed = source === "-H" || source === "--context";
  if (!isRemote(endpoint) && !(isNamed && (isTerminal || logins.size > 0))) return undefined;
  const skep = `skep ${flagsText(flags)}`;
  const docker = `docker ${flagsText(context === undefined ? endpoint : { context })}`;
  const [, loginHost] = (endpoint.tlscacert && /^tcp:\/\/(.+):\d+$/.exec(endpoint.host)) || [];
  return (text, node) => {
    const advised = text.replace(QUOTED_OR_PROGRAM, (found, program = "", at: number) => {
      const rest = text.slice(at + found.length);
      if (isOneOf(rest, UNTOUCHED) || FOR_A_MANAGER.test(text.slice(at - 1))) return found;
      const before = text.slice(text.lastIndexOf("\n", at) + 1, at);
      if (ELSEWHERE.test(rest) || ARGUMENT.test(before)) return found;
      if (loginHost && isOneOf(rest, OF_ROOT))
        return `skep ${flagsText({ host: `ssh://root@${loginHost}` })}`;
      if (program === "skep" && isOneOf(rest, OF_SKEP)) return skep;
      if (program !== "docker" || isMigration) return found;
      if (LIKE_SKEP.test(rest)) return skep;
      return isOneOf(rest, OF_DOCKER) ? docker : found;
    });
    if (!node || !isRemote(endpoint) || advised !== text || text.startsWith("skep "))
      return advised;
    // A command that is no client of the cluster, such as `du`, is about the node's own system.
    const login = logins.get(node.id) ?? `root@${node.name}`;
    const [terminal, sudo] = login.startsWith("root@") ? ["", ""] : ["-t ", "sudo "];
    return `ssh ${terminal}${shellWord(`ssh://${login}`)} ${shellWord(sudo + text)}`;
  };
}

function flagsText(flags: GlobalOptions): string {
  const words = Object.entries(flags).flatMap(([name, value]) => [
    name === "host" ? "-H " : `--${name} `,
    typeof value === "string" ? `${shellWord(value)} ` : "",
  ]);
  return words.join("");
}
