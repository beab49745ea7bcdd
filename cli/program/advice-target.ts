/** Makes advised commands reach their cluster. Managers word them, and can't know the way from here. */
import type { Subject } from "../../shared/domain/verdict/problem.ts";
import { shellWord } from "../../shared/util/plain-text.ts";
import { chooseEndpoint, type GlobalOptions, isRemote } from "../connection/endpoint.ts";
import { knownLogins } from "../connection/known-clusters.ts";
import { isOneOf } from "../connection/wrong-target.ts";
import { HEADINGS } from "./help.ts";

/** @param node for one whole command, which may have to run on that node */
export type Advise = (text: string, node?: Subject) => string;

/** In `docker --context skep node ls`, skep is no program. */
const COMMAND = /(?<=^|[ `])(?<!--context )(skep|docker) (?:swarm (?=join-token|unlock-key))?/g;
const OF_SKEP = new RegExp(`^(?:${Object.values(HEADINGS).join(" ").replaceAll(" ", "|")})\\b`);
/** skep has these too, and needs neither a docker CLI nor the context's own manager. */
const LIKE_SKEP = /^(?:(?:node|service|secret) (?:create|update|rm|inspect)|join-token|unlock-key)/;
const OF_DOCKER = ["network", "volume create", "volume inspect", "swarm ca", "stack deploy"];
/** These need no cluster, or their advice sends the reader to another machine. */
const ELSEWHERE =
  /^(?:login|context|setup|local|recover (?:--repository|\S+@)|[^`]*` (?:there|on)\b)/;
/** With this command's flags, these could change the manager instead of the machine that is meant. */
const OF_A_MACHINE = [
  "join",
  "leave",
  "reconnect",
  "info",
  "raft resume",
  "init --force-new-cluster",
];
/** A task's own output, as problem-text.ts marks it. */
const QUOTED = /^\s*(?:\w+: +)?\| /;

/** Returns undefined for a script at a local socket, unless a plain `skep` may go to another machine. */
export function adviserFor(
  flags: GlobalOptions,
  env: NodeJS.ProcessEnv,
  isTerminal: boolean,
): Advise | undefined {
  const { endpoint, context, source } = chooseEndpoint(flags, env);
  const logins = knownLogins(env);
  const isNamed = source === "-H" || source === "--context";
  if (!isRemote(endpoint) && !(isNamed && (isTerminal || logins.size > 0))) return undefined;
  const skep = `skep ${flagsText(flags)}`;
  const docker = `docker ${flagsText(context === undefined ? endpoint : { context })}`;
  const address = (line: string): string =>
    line.replace(COMMAND, (found, program: string, at: number) => {
      const rest = line.slice(at + found.length);
      if (QUOTED.test(line) || ELSEWHERE.test(rest) || isOneOf(rest, OF_A_MACHINE)) return found;
      if ((program === "skep" ? OF_SKEP : LIKE_SKEP).test(rest)) return skep;
      return program === "docker" && isOneOf(rest, OF_DOCKER) ? docker : found;
    });
  return (text, node) => {
    const advised = text.split("\n").map(address).join("\n");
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

/** True if the command's standard output is data, or has users' texts, which must stay as they are. */
export function printsData(command: string, options: Readonly<Record<string, unknown>>): boolean {
  const isData = /(?:^| )(?:logs|inspect|history|exec|run|events|audit|diff|plan|sheet)$/;
  return isData.test(command) || ["json", "format", "quiet"].some((name) => options[name]);
}
