/** A real Docker Swarm on test hosts, and Skep beside it. `host.engine` drives the Swarm. */

import { SKEP, SKEPD } from "../../lib/cluster.ts";
import type { EngineName } from "../../lib/hosts/engines.ts";
import { type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import { choice } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";

const WAIT_MS = 120_000;
const CONTROL_PORT = 2387;
/** These are the flags that `skep migrate check` names beside a Swarm with the defaults. */
const SKEPD_FLAGS = ["--raft-port", "7950", "--wireguard-port", "7950"];
const CLUSTER_FLAGS = ["--data-path-port", "4790", "--default-addr-pool", "172.16.0.0/16"];
const LISTEN = ["--listen-addr", `0.0.0.0:${CONTROL_PORT}`];

export interface SwarmOptions {
  /** One for each host. */
  readonly engines: readonly EngineName[];
  readonly managers?: number;
  readonly autolock?: boolean;
  /** The current build by default. */
  readonly program?: string;
}

/** Each host runs a skepd, which is in no cluster yet. */
export async function startSwarmHosts(options: SwarmOptions): Promise<Hosts> {
  const { engines, managers = 1, autolock = false, program = SKEPD } = options;
  const count = engines.length;
  const hosts = await startHosts({ count, managers, engine: engines, flags: SKEPD_FLAGS, program });
  try {
    const { first, nodes } = hosts;
    await first.engine(
      "swarm",
      "init",
      "--advertise-addr",
      first.address,
      `--autolock=${autolock}`,
    );
    for (const host of nodes.slice(1)) {
      const token = await first.engine("swarm", "join-token", "-q", host.plan.role);
      const flags = ["--token", token, "--advertise-addr", host.address];
      await host.engine("swarm", "join", ...flags, first.controlAddr);
    }
    await allReady(count, (...args) => first.engine(...args));
    return hosts;
  } catch (error) {
    hosts.stop();
    throw error;
  }
}

/** The other hosts join as workers. The import gives them their roles. */
export async function formSkepBeside({ first, nodes }: Hosts): Promise<void> {
  await first.dockerOk("swarm", "init", ...LISTEN, ...CLUSTER_FLAGS);
  const token = await first.dockerOk("swarm", "join-token", "-q", "worker");
  const join = ["swarm", "join", "--token", token, ...LISTEN, `${first.address}:${CONTROL_PORT}`];
  await Promise.all(nodes.slice(1).map((host) => host.dockerOk(...join)));
  await allReady(nodes.length, (...args) => first.dockerOk(...args));
}

/** The command line of `skep migrate` for `host.run`. It must run there, to read the Raft files. */
export function migrateCommand(host: Host, ...args: readonly string[]): [string, ...string[]] {
  return [process.execPath, SKEP, "-H", host.host, "migrate", ...args];
}

function allReady(count: number, docker: (...args: string[]) => Promise<string>) {
  return eventually("all nodes are ready", WAIT_MS, async () => {
    const states = (await docker("node", "ls", "--format", "{{.Status}}")).split("\n");
    return states.filter((state) => state === "Ready").length === count;
  });
}

export const MANAGER_ENGINE = choice("the managers' engine; the worker has the other", [
  "docker-28",
  "docker-20",
]);

export function otherEngine(engine: EngineName): EngineName {
  return engine === "docker-20" ? "docker-28" : "docker-20";
}
