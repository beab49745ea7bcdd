/** Servers as a hoster delivers them, and a laptop that can log in to them. See README.md. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { aptRepository, aptSources, serveRepositories } from "./apt-repository.ts";
import { debianRoot } from "./debian.ts";
import {
  BARE_BOOKWORM,
  BARE_TRIXIE,
  type DebianRelease,
  FOR_SKEP,
  PODMAN_SETTINGS,
  TRIXIE,
  TRIXIE_PODMAN,
} from "./engines.ts";
import { type Hoster, Lan } from "./lan.ts";
import { Laptop } from "./laptop.ts";
import { Sandbox } from "./sandbox.ts";
import { StockMachine, type StockPlan } from "./stock-machine.ts";

/** sudo asks a machine's `user` for it. */
export const PASSWORD = "it's a $ecret";

export type SystemName = "debian-12" | "debian-13" | "prepared" | "podman";

const OFFERED = [...FOR_SKEP, "conntrack", "keepalived"];

/** With what their repository offers. A prepared machine has an empty one. */
const SYSTEMS: Readonly<Record<SystemName, readonly [DebianRelease, (readonly string[])?]>> = {
  "debian-12": [BARE_BOOKWORM, OFFERED],
  "debian-13": [BARE_TRIXIE, [...OFFERED, "docker-cli", "docker-compose", "nodejs"]],
  prepared: [TRIXIE],
  podman: [TRIXIE_PODMAN],
};

export interface MachineOptions {
  /** The laptop resolves it, and knows the machine's host key. */
  readonly name: string;
  readonly system: SystemName;
  /** The part of `name` before the first dot by default. */
  readonly hostname?: string;
  /** Only this user can log in, and needs `PASSWORD` for sudo. Without one, root can. */
  readonly user?: string;
}

export interface MachinesOptions {
  readonly machines: readonly MachineOptions[];
  /** Each machine also gets an address in 10.0.0.0/24. */
  readonly privateNetwork?: boolean;
  /** Adds a hoster's private network in 10.0.0.0/16, which has the name server. */
  readonly hoster?: Hoster;
  /** A power cut loses what a machine has not synced, in all of its files. */
  readonly realDisks?: boolean;
  /** More folders of `aptRepository` to serve, by the name for `aptSources`. */
  readonly repositories?: ReadonlyMap<string, string>;
}

export interface Machines {
  readonly laptop: Laptop;
  readonly machines: readonly Machine[];
  readonly lan: Lan;
  /** Has the same path here, on the laptop and on every machine. */
  readonly folder: string;
  /** The command prefix for a server on the router. */
  readonly enterRouter: readonly string[];
  stop(): void;
}

export class Machine extends StockMachine {
  /** For ssh, such as "root@a". */
  readonly login: string;
  readonly #socket: string;

  constructor(sandbox: Sandbox, lan: Lan, plan: StockPlan & MachineOptions) {
    super(sandbox, lan, plan);
    this.login = `${plan.user ?? "root"}@${plan.name}`;
    this.#socket = plan.system === "podman" ? "/run/podman/podman.sock" : "/run/docker.sock";
  }

  /** Calls the engine itself. */
  engine(...args: readonly string[]): Promise<string> {
    return this.runOk("docker", "-H", `unix://${this.#socket}`, ...args);
  }

  /**
   * From now on, programs that start on this machine see another time, such as "+10m". The kernel's
   * clock, which all machines share, stays as it is.
   */
  async fakeClock(offset: string | undefined): Promise<void> {
    const library = await this.runOk("sh", "-c", "echo /usr/lib/*/faketime/libfaketime.so.1");
    this.write("/etc/faketimerc", `${offset ?? "+0"}\n`);
    this.write("/etc/ld.so.preload", offset === undefined ? "" : `${library}\n`);
  }
}

const ADD_USER = `
useradd --create-home --shell /bin/bash --groups sudo "$1"
echo "$1:$2" | chpasswd
mv /root/.ssh "/home/$1"
chown -R "$1:" "/home/$1/.ssh"
`;

/** Returns the system's root and repository. The first call builds and downloads them. */
export async function prepareSystem(name: SystemName): Promise<readonly [string, string?]> {
  const [release, offered] = SYSTEMS[name];
  const root = await debianRoot(release);
  return offered === undefined ? [root] : [root, await aptRepository(release, offered)];
}

/** Resolves when the laptop can log in to every machine. */
export async function startMachines(options: MachinesOptions): Promise<Machines> {
  const systems = await Promise.all(options.machines.map(({ system }) => prepareSystem(system)));
  const sandbox = new Sandbox();
  try {
    const { folder } = sandbox;
    const lan = new Lan(sandbox, options.hoster);
    const repositories = new Map<string, string | undefined>(options.repositories);
    for (const [at, { system }] of options.machines.entries())
      repositories.set(system, systems[at][1]);
    await serveRepositories(lan, join(folder, "apt"), repositories);
    const laptop = await Laptop.boot(sandbox, lan);
    await laptop.runOk("mkdir", "-p", "-m", "700", ".ssh");
    const login = await makeKey(laptop, "/root/.ssh/id_ed25519");

    const starts = options.machines.map(async (given, at) => {
      const { name, system, user, hostname = name.split(".")[0] } = given;
      const place = {
        number: at + 1,
        base: systems[at][0],
        hasPrivateCable: options.privateNetwork,
        hasRealDisk: options.realDisks,
      };
      const machine = new Machine(sandbox, lan, { ...given, hostname, ...place });
      // The machines of one root would share its host keys.
      const host = await makeKey(laptop, `/tmp/${name}.key`);
      machine.write("/etc/ssh/own_key", host.secret, 0o600);
      machine.write("/etc/ssh/sshd_config.d/key.conf", "HostKey /etc/ssh/own_key\n");
      machine.write("/root/.ssh/authorized_keys", login.shown);
      machine.write("/etc/apt/sources.list", aptSources(system));
      // Podman's default limit needs the controller pids, which the outer machine may use in version 1.
      const settings = `${readFileSync(PODMAN_SETTINGS, "utf8")}pids_limit = 0\n`;
      if (system === "podman") machine.write("/etc/containers/containers.conf", settings);
      laptop.append("/etc/hosts", `${machine.station.address} ${name}\n`);
      laptop.append("/root/.ssh/known_hosts", `${name},${machine.station.address} ${host.shown}`);
      await machine.powerOn();
      if (user !== undefined) await machine.runOk("sh", "-ec", ADD_USER, "sh", user, PASSWORD);
      return machine;
    });
    const machines = await Promise.all(starts);
    return { laptop, machines, lan, folder, enterRouter: lan.enter, stop: () => sandbox.remove() };
  } catch (error) {
    sandbox.remove();
    throw error;
  }
}

async function makeKey(laptop: Laptop, path: string): Promise<{ secret: string; shown: string }> {
  await laptop.runOk("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", path);
  const read = (file: string): string => readFileSync(laptop.file(file), "utf8");
  return { secret: read(path), shown: read(`${path}.pub`) };
}
