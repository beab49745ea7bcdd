/** What the operator on the laptop types, and what that has done to the machines. */
import { copyFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { INSTALLED } from "../../../cli/features/setup/packages/layout.ts";
import { bundledPackage } from "../../lib/bundled-package.ts";
import type { Laptop } from "../../lib/hosts/laptop.ts";
import {
  type Machine,
  type Machines,
  type MachinesOptions,
  PASSWORD,
  startMachines,
} from "../../lib/hosts/machines.ts";
import type { Answer } from "../../lib/hosts/terminal.ts";

export const SUDO: Answer = [/Password for sudo on \S+: $/, PASSWORD];
export const YES: Answer = [/\[y\/N\] $/, "y"];
export const NO: Answer = [/\[y\/N\] $/, "n"];

/** The laptop can't download Node's runtime, so a variable names a package of this build. */
export async function startServers(options: MachinesOptions): Promise<Machines> {
  const built = await bundledPackage();
  const servers = await startMachines(options);
  const file = join(servers.folder, "skep.deb");
  copyFileSync(built, file);
  servers.laptop.variables["SKEP_PACKAGE"] = file;
  return servers;
}

export function setupCommand(machines: readonly Machine[], ...flags: readonly string[]): string {
  return ["skep setup", ...machines.map(({ login }) => login), ...flags].join(" ");
}

/** Asks with the stock docker CLI. Returns lines like "a Ready manager 10.0.0.1". */
export async function nodesOf(laptop: Laptop, context = "skep"): Promise<readonly string[]> {
  const docker = (...args: readonly string[]): Promise<string> =>
    laptop.runOk("docker", "--context", context, "node", ...args);
  const ids = (await docker("ls", "--quiet")).split("\n");
  const format = "{{.Description.Hostname}} {{.Status.State}} {{.Spec.Role}} {{.Status.Addr}}";
  return (await docker("inspect", "--format", format, ...ids)).split("\n").toSorted();
}

export async function expectBundledRuntime(machine: Machine): Promise<void> {
  const pid = await machine.runOk("systemctl", "show", "--value", "-p", "MainPID", INSTALLED.unit);
  expect(readlinkSync(machine.file(`/proc/${pid}/exe`)), machine.name).toBe(INSTALLED.node);
}

const list = (...paths: readonly string[]): string =>
  `find ${paths.join(" ")} -printf '%p %T@\\n' 2>/dev/null | sort`;

const TRACES = `
${list("/etc", "/usr/lib/skep", "/var/cache/skep", "/var/lib/dpkg/status", "/var/lib/apt/lists")}
systemctl show -p MainPID -p ExecMainStartTimestampMonotonic skepd docker`;

/** Changes when a file of the system is written, a package is installed or a daemon restarts. */
export async function tracesOn({ laptop, machines }: Machines): Promise<readonly string[]> {
  const own = laptop.runOk("sh", "-c", list(".docker", ".config", ".ssh/known_hosts"));
  const others = machines.map((machine) => machine.runOk("sh", "-c", TRACES));
  return (await Promise.all([own, ...others])).flatMap((text) => text.split("\n"));
}

export async function expectNoChangeBy(servers: Machines, commandLine: string): Promise<void> {
  const versions = (): Promise<string> => {
    const docker = "docker --context skep";
    const script = `${docker} node inspect -f '{{.ID}} {{.Spec}}' $(${docker} node ls -q)`;
    return servers.laptop.runOk("sh", "-ec", `${script}; ${docker} swarm join-token -q manager`);
  };
  const before = [await versions(), await tracesOn(servers)];
  expect(await servers.laptop.terminal(commandLine, SUDO).succeeds()).toContain(
    "Nothing to change",
  );
  expect([await versions(), await tracesOn(servers)]).toEqual(before);
}
