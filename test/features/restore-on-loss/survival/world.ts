/** Three machines with the application, one with the backups, the spare ones, and a laptop. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { VolumeReport } from "../../../../shared/domain/api/volume-report.ts";
import type { Machine, Machines } from "../../../lib/hosts/machines.ts";
import { eventually } from "../../../lib/wait.ts";
import { setupCommand, startServers } from "../../setup/operator.ts";
import { loadImages } from "./images.ts";

export const WAIT_MS = 150_000;
export const PASSWORD = "only-for-this-test";
/** The laptop's key for the backups' machine. */
export const STORAGE_KEY = "/root/backup_key";

const SQLITE = `[database]
DB_TYPE = sqlite3
PATH = /data/gitea.db

[attachment]
PATH = /uploads

`;

export class World {
  readonly servers: Machines;
  readonly storage: Machine;
  readonly spares: Machine[];
  /** The cluster's machines that are up. The clients and the test's questions go to the first. */
  up: readonly Machine[];

  private constructor(servers: Machines) {
    this.servers = servers;
    this.up = servers.machines.slice(0, 3);
    [this.storage, ...this.spares] = servers.machines.slice(3);
  }

  static async boot(spares: number): Promise<World> {
    const names = ["a", "b", "c", "storage", ...["d", "e", "f"].slice(0, spares)];
    const machines = names.map((name) => ({ name, system: "prepared" as const }));
    return new World(await startServers({ machines, realDisks: true }));
  }

  skep(...args: readonly string[]): Promise<string> {
    return this.servers.laptop.runOk("skep", ...args);
  }

  async setUp(): Promise<void> {
    const { laptop } = this.servers;
    await loadImages(this.up[0]);
    this.up[0].realDisk.sync();
    await laptop.terminal(setupCommand(this.up, "--yes")).succeeds();
    const { address } = this.storage.station;
    await laptop.runOk("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", STORAGE_KEY);
    const key = readFileSync(laptop.file(`${STORAGE_KEY}.pub`), "utf8");
    this.storage.write("/root/.ssh/authorized_keys", key);
    laptop.write("/root/url", `sftp:root@${address}:/backups`);
    laptop.write("/root/password", PASSWORD);
    const files = {
      repository: "url",
      password: "password",
      "ssh-key": STORAGE_KEY,
      "known-hosts": ".ssh/known_hosts",
    };
    for (const [name, file] of Object.entries(files))
      await this.skep("secret", "create", name, file);
    const secrets = Object.keys(files).flatMap((name) => [`--${name}`, name]);
    await this.skep("backup", "schedule", "@daily", "--stacks", ...secrets);
  }

  async deploy(variables: Readonly<Record<string, string>>): Promise<void> {
    const folder = join(this.servers.folder, "forge");
    cpSync(new URL("./forge", import.meta.url), folder, { recursive: true });
    const settings = readFileSync(new URL("../../daily/forge/app.ini", import.meta.url), "utf8");
    writeFileSync(join(folder, "app.ini"), settings.replace(/\[database\][^[]*/, SQLITE));
    const lines = Object.entries(variables).map(([name, value]) => `${name}=${value}\n`);
    writeFileSync(join(folder, ".env"), lines.join(""));
    await this.servers.laptop.runOk("env", "-C", folder, "skep", "up");
  }

  async read(path: string) {
    const via = ["--unix-socket", "/run/skep/skep.sock", `http://localhost${path}`];
    return JSON.parse(await this.up[0].runOk("curl", "-sSf", "--max-time", "10", ...via));
  }

  #named(name: string): Machine {
    return this.servers.machines.find((machine) => machine.name === name);
  }

  async volume(name: string): Promise<VolumeReport> {
    const all = await eventually("a list of volumes", WAIT_MS, () => this.read("/skep/v1/volumes"));
    return all.find(({ Name }) => Name === name);
  }

  async homeOf(volume: string): Promise<Machine> {
    return this.#named((await this.volume(volume)).Node);
  }

  leader(): Promise<Machine> {
    return eventually("there is a leader", WAIT_MS, async () => {
      const nodes = await this.read("/nodes");
      const { Hostname } = nodes.find((one) => one.ManagerStatus?.Leader).Description;
      return this.up.find(({ name }) => name === Hostname);
    });
  }

  /** Resolves when the volume has a backup that is current as of that time. */
  async backedUp(volume: string, sinceMs: number, timeoutMs = WAIT_MS): Promise<VolumeReport> {
    return eventually(`${volume} is backed up`, timeoutMs, async () => {
      const report = await this.volume(volume);
      if (report.Backup?.Error) throw new Error(report.Backup.Error);
      return Date.parse(report.Backup?.Last?.Time) >= sinceMs && report;
    });
  }

  async words(): Promise<string> {
    const [first] = this.up;
    const ask = async (machine: Machine, script: string): Promise<string> => {
      const { stdout } = await machine.run("timeout", "60", "sh", "-c", `(${script}) 2>&1`);
      return `--- ${machine.name}\n${stdout}`;
    };
    const logs = `journalctl -u skepd -n 40 -o cat | cut -c 12-300; export DOCKER_HOST=
      for id in $(docker ps -aq -n 2); do docker logs -n 12 $id 2>&1 | cut -c 1-200; done`;
    const answers = await Promise.all([
      ask(first, "skep status; skep volume ls; skep stack ps forge"),
      ...this.up.map((machine) => ask(machine, logs)),
    ]);
    return answers.join("\n");
  }
}
