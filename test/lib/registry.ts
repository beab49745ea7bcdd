/** A password-protected registry on loopback. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "./free-port.ts";
import type { Hosts } from "./hosts.ts";
import { findCommand } from "./machine.ts";
import { eventually } from "./wait.ts";

const LOOPBACK = "127.0.0.1";

export interface Registry {
  readonly address: string;
  readonly user: string;
  readonly password: string;
  /** Keeps the data. */
  kill(): void;
  stop(): void;
}

const [user, password] = ["skep", "correct horse"];

/** @returns the arguments of `docker-registry` */
function configure(folder: string, address: string, isPublic = false): readonly string[] {
  const made = spawnSync("htpasswd", ["-Bbn", user, password], { encoding: "utf8" });
  writeFileSync(join(folder, "htpasswd"), made.stdout);
  const lines = [
    "version: 0.1",
    `storage: { filesystem: { rootdirectory: ${join(folder, "data")} } }`,
    `http: { addr: "${address}" }`,
    isPublic ? "" : `auth: { htpasswd: { realm: skep, path: ${join(folder, "htpasswd")} } }`,
  ];
  writeFileSync(join(folder, "registry.yml"), lines.join("\n"));
  return ["serve", join(folder, "registry.yml")];
}

export async function startRegistry(): Promise<Registry> {
  const folder = mkdtempSync(join(tmpdir(), "skep-registry-"));
  const address = `${LOOPBACK}:${await freePort()}`;
  const program = findCommand("docker-registry") ?? "docker-registry";
  const args = configure(folder, address);
  const registry: ChildProcess = spawn(program, args, { stdio: "ignore" });
  const kill = (): void => void registry.kill("SIGKILL");
  await eventually("the registry answers", 20_000, async () => {
    return (await fetch(`http://${address}/v2/`)).status === 401;
  });
  const stop = (): void => {
    kill();
    rmSync(folder, { recursive: true, force: true });
  };
  return { address, user, password, kill, stop };
}

export interface HostsRegistry {
  readonly address: string;
  /** Of its servers. */
  readonly pids: readonly number[];
  /** As if its owner had deleted the tag. */
  removeTag(repository: string, tag: string): void;
  /** Refuses every login until `restorePassword`. */
  revokePassword(): void;
  restorePassword(): void;
}

/**
 * One registry for all hosts, which are logged in. Engines trust only loopback without TLS, so each
 * host runs a server there, on the same files. The servers end with their hosts.
 * @param isPublic true for a registry that asks for no login
 */
export async function startHostsRegistry(hosts: Hosts, isPublic = false): Promise<HostsRegistry> {
  const folder = join(hosts.folder, "registry");
  mkdirSync(folder);
  const address = `${LOOPBACK}:5000`;
  const args = configure(folder, address, isPublic);
  const pids: number[] = [];
  await Promise.all(
    hosts.nodes.map(async (host) => {
      // The program is this machine's, because a host with Docker 20.10 lacks it.
      const [enter = "", ...words] = [...host.station.enter, "docker-registry", ...args];
      const server = spawn(enter, words, { stdio: "ignore" });
      server.unref();
      if (server.pid !== undefined) pids.push(server.pid);
      await eventually("the registry answers", 20_000, async () => {
        return (await host.run("curl", "-s", `http://${address}/v2/`)).code === 0;
      });
      const auth = Buffer.from(`${user}:${password}`).toString("base64");
      const config = JSON.stringify({ auths: { [address]: { auth } } });
      await host.runOk("sh", "-c", 'mkdir -p ~/.docker; echo "$0" >~/.docker/config.json', config);
    }),
  );
  const setPassword = (text: string): void =>
    writeFileSync(join(folder, "htpasswd"), spawnSync("htpasswd", ["-Bbn", user, text]).stdout);
  const repositories = join(folder, "data/docker/registry/v2/repositories");
  return {
    address,
    pids,
    removeTag: (repository, tag) =>
      rmSync(join(repositories, repository, "_manifests/tags", tag), { recursive: true }),
    revokePassword: () => setPassword("another"),
    restorePassword: () => setPassword(password),
  };
}
