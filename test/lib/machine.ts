/** Commands that tests need. Tests that lack one are skipped, or fail under CI=true. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { findCommand } from "../../shared/node/programs/find.ts";

export { findCommand };

export interface Tool {
  readonly command: string;
  readonly debianPackage: string;
  readonly needsRoot: boolean;
  readonly why: string;
}

export type ToolName =
  | "dockerd"
  | "docker"
  | "busybox"
  | "registry"
  | "htpasswd"
  | "redis"
  | "prometheus"
  | "promtool"
  | "ip"
  | "iptables"
  | "nft"
  | "curl"
  | "mmdebstrap"
  | "wrk"
  | "wireguard-go"
  | "wg"
  | "tcpdump"
  | "openssl"
  | "git"
  | "chromium"
  | "haproxy"
  | "keepalived"
  | "pebble"
  | "rsync"
  | "restic";

const tool = (command: string, debianPackage: string, why: string, needsRoot = false): Tool => ({
  command,
  debianPackage,
  needsRoot,
  why,
});

export const TOOLS: Readonly<Record<ToolName, Tool>> = {
  dockerd: tool("dockerd", "docker.io", "real containers", true),
  docker: tool("docker", "docker.io", "the stock CLI, which drives the end-to-end tests"),
  busybox: tool("busybox", "busybox-static", "the images that the tests run"),
  registry: tool("docker-registry", "docker-registry", "pulls with a password"),
  htpasswd: tool("htpasswd", "apache2-utils", "pulls with a password"),
  redis: tool("redis-server", "redis-server", "the shared telemetry store"),
  prometheus: tool("prometheus", "prometheus", "discovery and queries by a real Prometheus"),
  promtool: tool("promtool", "prometheus", "checks of configuration and alert rules"),
  ip: tool("ip", "iproute2", "cut networks", true),
  iptables: tool("iptables", "iptables", "cut networks", true),
  nft: tool("nft", "nftables", "several hosts on this machine", true),
  mmdebstrap: tool("mmdebstrap", "mmdebstrap", "hosts with an engine of each age", true),
  curl: tool("curl", "curl", "requests from other hosts"),
  wrk: tool("wrk", "wrk", "load while services change"),
  "wireguard-go": tool("wireguard-go", "wireguard-go", "encrypted networks", true),
  wg: tool("wg", "wireguard-tools", "encrypted networks", true),
  tcpdump: tool("tcpdump", "tcpdump", "what passes between hosts", true),
  openssl: tool("openssl", "openssl", "a root certificate as an operator brings one"),
  git: tool("git", "git", "npm's install from a git URL"),
  chromium: tool("chromium", "chromium", "the web page in a browser"),
  haproxy: tool("haproxy", "haproxy", "HTTPS by label"),
  keepalived: tool("keepalived", "keepalived", "floating addresses"),
  pebble: tool("pebble", "pebble", "certificates from an ACME server of the tests' own"),
  rsync: tool("rsync", "rsync", "moves of volumes"),
  restic: tool("restic", "restic", "backups of volumes"),
};

const NAMES = Object.keys(TOOLS) as ToolName[];

export function isRoot(): boolean {
  return process.getuid?.() === 0;
}

/** Returns undefined if all can be used. */
export function missing(...names: readonly ToolName[]): string | undefined {
  for (const { command, debianPackage, needsRoot } of names.map((name) => TOOLS[name])) {
    if (findCommand(command) === undefined) {
      return `${command} is not installed (Debian package ${debianPackage})`;
    }
    if (needsRoot && !isRoot()) return `${command} needs root`;
  }
  return undefined;
}

/** Prints the reason, or throws it under CI=true. */
export function unavailable(...names: readonly ToolName[]): boolean {
  return skipBecause(missing(...names));
}

/** Like `unavailable`, for a program that the tests need not install. */
export function lacksProgram(command: string): boolean {
  return skipBecause(findCommand(command) ? undefined : `${command} is not installed`);
}

export function lacksRoot(): boolean {
  return skipBecause(isRoot() ? undefined : "needs root");
}

/** Returns false without a reason. Prints a reason, or throws it under CI=true. */
export function skipBecause(reason: string | undefined): boolean {
  if (reason === undefined) return false;
  if (process.env["CI"] === "true") throw new Error(`under CI nothing may be skipped: ${reason}`);
  console.warn(`skipped: ${reason}`);
  return true;
}

/** Returns undefined if tests can run in their own Debian. */
export function cannotInstall(): string | undefined {
  if (!existsSync("/etc/debian_version")) return "this machine is no Debian";
  return isRoot() ? undefined : "not root";
}

export function sayWhatIsMissing(print: (line: string) => void): void {
  for (const name of NAMES) {
    const reason = missing(name);
    if (reason !== undefined) print(`will be skipped: ${TOOLS[name].why}: ${reason}`);
  }
}

export function install(name: ToolName): void {
  installPackage(TOOLS[name].command, TOOLS[name].debianPackage);
}

export function installPackage(command: string, debianPackage: string): void {
  if (findCommand(command) !== undefined) return;
  // Keeps Debian's scripts from starting services.
  const env = { ...process.env, DEBIAN_FRONTEND: "noninteractive", RUNLEVEL: "1" };
  const steps = [
    ["update", "-qq"],
    ["install", "-y", "-qq", "--no-install-recommends", debianPackage],
  ];
  for (const args of steps) {
    const result = spawnSync("apt-get", args, { env, encoding: "utf8", timeout: 600_000 });
    if (result.status === 0) continue;
    throw new Error(`apt-get ${args[0]}: ${(result.stderr || String(result.error)).trim()}`);
  }
}
