/** Leads an advised command to the machine that its author has named. Only the reader knows the way. */

import type { Address } from "../../shared/domain/advice.ts";
import type { Subject } from "../../shared/domain/verdict/problem.ts";
import { shellWord } from "../../shared/util/plain-text.ts";
import { chooseEndpoint, type GlobalOptions, hostText, isRemote } from "../connection/endpoint.ts";
import { knownLogins } from "../connection/known-clusters.ts";

/** skep has these too, and needs neither a docker CLI nor the context's own manager. */
const LIKE_SKEP =
  /docker (?:(?=(?:node|service|secret) (?:create|update|rm|inspect))|swarm (?=join-token|unlock-key))/;
/** Finds the program of each command in a line, and passes over what `shellWord` has quoted. */
const PROGRAM = new RegExp(
  `'[^']*'|\\\\'|(?<=^| && )(?:(skep |${LIKE_SKEP.source})|(docker ))`,
  "g",
);

/** Returns undefined for a script at a local socket, unless a plain `skep` may go to another machine. */
export function addressFrom(
  flags: GlobalOptions,
  env: NodeJS.ProcessEnv,
  isTerminal: boolean,
): Address | undefined {
  const { endpoint, context, source } = chooseEndpoint(flags, env);
  const logins = knownLogins(env);
  const isNamed = source === "-H" || source === "--context";
  if (!isRemote(endpoint) && !(isNamed && (isTerminal || logins.size > 0))) return undefined;
  const docker = context === undefined ? endpoint : { context };
  const [, loginHost] = (endpoint.tlscacert && /^tcp:\/\/(.+):\d+$/.exec(endpoint.host)) || [];
  // A reader at a local socket is on a node already, and the advice names the node to go to.
  const hostOf = (node: Subject | undefined): string | undefined =>
    node && isRemote(endpoint) ? `ssh://${logins.get(node.id) ?? `root@${node.name}`}` : undefined;
  return (command, runsOn = { kind: "cluster" }) => {
    if (runsOn.kind === "cluster") return withFlags(command, flags, docker);
    if (runsOn.kind === "manager-root")
      return withFlags(command, loginHost ? { host: `ssh://root@${loginHost}` } : flags);
    if (runsOn.kind === "user-shell") return command;
    const host = hostOf(runsOn.node);
    if (host === undefined) return withFlags(command, flags);
    if (runsOn.kind === "system") return overSsh(host, command);
    return withFlags(command, host === hostText(endpoint.host) ? flags : { host });
  };
}

/** @param docker undefined if docker's commands are for the machine's own engine */
function withFlags(line: string, skep: GlobalOptions, docker?: GlobalOptions): string {
  return line.replace(PROGRAM, (found, ofSkep?: string, ofDocker?: string) => {
    if (ofSkep !== undefined) return `skep ${flagsText(skep)}`;
    return ofDocker !== undefined && docker !== undefined ? `docker ${flagsText(docker)}` : found;
  });
}

function overSsh(host: string, line: string): string {
  if (host.startsWith("ssh://root@")) return `ssh ${shellWord(host)} ${shellWord(line)}`;
  const asRoot = line.includes(" && ") ? `sudo sh -c ${shellWord(line)}` : `sudo ${line}`;
  return `ssh -t ${shellWord(host)} ${shellWord(asRoot)}`;
}

function flagsText(flags: GlobalOptions): string {
  const words = Object.entries(flags).flatMap(([name, value]) => [
    name === "host" ? "-H " : `--${name} `,
    typeof value === "string" ? `${shellWord(value)} ` : "",
  ]);
  return words.join("");
}
