/** What a kind of fault or load declares, and the ways in which several kinds break a host. */
import { runCommand } from "../../../lib/cluster.ts";
import { outputOf } from "../../../lib/hosts/lan.ts";
import { processesOf } from "../../../lib/hosts/processes.ts";
import type { Host, Hosts } from "../../../lib/hosts.ts";
import { findCommand } from "../../../lib/machine.ts";

export interface Target {
  readonly hosts: Hosts;
  readonly victim: Host;
  /** The other end of a fault between two hosts. */
  readonly peer: Host;
  readonly leader: Host;
  readonly database: Host;
}

export type Repair = () => unknown;

export interface Kind {
  /** The drawn victim by default. `pair` adds its peer. */
  readonly hits?: "pair" | "database" | "all";
  readonly isHarmless?: true;
  /** The cluster works, and the application answers some requests with errors of its own. */
  readonly isOfApplication?: true;
  /** The application fails all requests, which the edges confirm after a minute. */
  readonly isConfirmed?: true;
  /** The service whose tasks a harmless load may replace. */
  readonly deploys?: string;
  cause(target: Target): Promise<Repair> | Repair;
}

export type Kinds = Readonly<Record<string, Kind>>;

/** Runs a script on the host now, and another as the repair. */
export async function change(host: Host, script: string, undo: string): Promise<Repair> {
  await host.runOk("sh", "-ec", script);
  return () => host.runOk("sh", "-ec", undo);
}

/** Adds a rule to the host's own firewall. */
export function addRule(host: Host, table: string, rule: string): Promise<Repair> {
  return change(host, `iptables -t ${table} -I ${rule}`, `iptables -t ${table} -D ${rule}`);
}

/** Runs a program in the switch's network, where no host can see its effect on the settings. */
export async function onSwitch(hosts: Hosts, program: string, line: string): Promise<void> {
  const [command, ...args] = [...hosts.enterRouter, findCommand(program), ...line.split(" ")];
  outputOf("the switch", args, await runCommand(command, args));
}

/** The switch drops the packets to the victim that fit an nftables match. */
export async function dropOnSwitch({ hosts, victim }: Target, match: string): Promise<Repair> {
  const hook = `type filter hook egress device "${victim.station.port}" priority 0`;
  await onSwitch(hosts, "nft", `table netdev drawn { chain drops { ${hook}; ${match} drop; }; }`);
  return () => onSwitch(hosts, "nft", "delete table netdev drawn");
}

/** Runs a command with the id of each process of a program. The repair skips those that have ended. */
export async function changeProcesses(
  host: Host,
  program: string,
  command: string,
  undo: string,
): Promise<Repair> {
  const pids = processesOf(host).flatMap(({ name, pid }) => (name === program ? [pid] : []));
  if (pids.length === 0) throw new Error(`${host.name} runs no ${program}`);
  const forEach = (words: string): string =>
    pids.map((pid) => `${words} ${pid} || test ! -e /proc/${pid}`).join("\n");
  return change(host, forEach(command), forEach(undo));
}

export function frozen(program: string): Kind {
  return { cause: ({ victim }) => changeProcesses(victim, program, "kill -STOP", "kill -CONT") };
}
