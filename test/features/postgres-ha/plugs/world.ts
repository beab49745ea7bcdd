/** Three machines with the replicated database, an application and a floating address, and a laptop. */
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CommandResult } from "../../../lib/cluster.ts";
import { layOutBusybox } from "../../../lib/engine.ts";
import { aptRepository, aptSources } from "../../../lib/hosts/apt-repository.ts";
import { TRIXIE } from "../../../lib/hosts/engines.ts";
import { outputOf } from "../../../lib/hosts/lan.ts";
import type { Machine, Machines } from "../../../lib/hosts/machines.ts";
import { eventually } from "../../../lib/wait.ts";
import { setupCommand, startServers } from "../../setup/operator.ts";
import { copyProject, loadBaseImage, SECRETS } from "../stack.ts";

export const [ADDRESS, SITE] = ["203.0.113.50", "shop.test"];
export const WAIT_MS = 60_000;

const SHOP = {
  services: {
    app: {
      image: "pg-postgres",
      configs: ["app.py"],
      init: true,
      command: ["python3", "/app.py"],
      environment: { PGHOST: "db", PGUSER: "app", PASSWORD_FILE: "/run/secrets/password" },
      secrets: ["password"],
      networks: ["pg_default"],
      deploy: { replicas: 2, labels: { "skep.http": `${SITE}:8000` } },
    },
  },
  networks: { pg_default: { external: true } },
  configs: { "app.py": { file: "app.py" } },
  secrets: { password: { file: "password" } },
};
const NOTES = { services: { notes: { build: ".", init: true, command: ["sleep", "1d"] } } };

export interface Task {
  readonly id: string;
  readonly service: string;
  readonly machine: Machine;
  readonly serves: boolean;
}

export class World {
  readonly servers: Machines;
  /** Answers the questions of the test. */
  witness: Machine;

  private constructor(servers: Machines) {
    this.servers = servers;
    [this.witness] = servers.machines;
  }

  static async boot(): Promise<World> {
    const machines = ["a", "b", "c"].map((name) => ({ name, system: "prepared" as const }));
    const repositories = new Map([["edge", await aptRepository(TRIXIE, ["keepalived"])]]);
    return new World(await startServers({ machines, repositories, realDisks: true }));
  }

  async deploy(note: (what: string) => void): Promise<void> {
    const { laptop, machines, folder } = this.servers;
    const root = layOutBusybox(mkdtempSync(join(folder, "image-")));
    await this.witness.runOk("tar", "-C", root, "-cf", `${root}.tar`, ".");
    for (const machine of machines) {
      machine.write("/etc/apt/sources.list", aptSources("edge"));
      await machine.runOk("sh", "-c", "apt-get update && apt-get install -y keepalived");
      await machine.engine("import", `${root}.tar`, "busybox:1");
    }
    await loadBaseImage([this.witness]);
    for (const machine of machines) machine.realDisk?.sync();
    await laptop.terminal(setupCommand(machines, "--yes")).succeeds();
    note("the cluster is set up");
    copyProject(folder, "pg");
    await this.up("pg");
    note("the database runs");
    await this.up("shop", {
      "compose.yaml": JSON.stringify(SHOP),
      "app.py": readFileSync(new URL("./app.py", import.meta.url), "utf8"),
      password: SECRETS.app_password,
    });
    await this.upNotes("first");
    await laptop.runOk("skep", "http", "address", "add", `${ADDRESS}/24`);
    await eventually("the site answers", WAIT_MS, () => this.ask("table"));
  }

  /** Writes these files into the project, and runs `skep up` there, from the laptop. */
  async up(project: string, files: Readonly<Record<string, string>> = {}): Promise<CommandResult> {
    const folder = join(this.servers.folder, project);
    mkdirSync(folder, { recursive: true });
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    const result = await this.servers.laptop.run("env", "-C", folder, "skep", "up");
    outputOf(project, ["skep up"], result);
    return result;
  }

  /** Builds and deploys another version of a stack that the application does not need. */
  upNotes(version: string): Promise<CommandResult> {
    const Dockerfile = `FROM busybox:1\nENV VERSION="${version}"\n`;
    return this.up("notes", { "compose.yaml": JSON.stringify(NOTES), Dockerfile });
  }

  /** Runs one of the queries of app.py. */
  async ask(query: string): Promise<readonly unknown[]> {
    const flags = ["--insecure", "-X", "POST", "--resolve", `${SITE}:443:${ADDRESS}`];
    return JSON.parse(await this.servers.laptop.station.curl(`https://${SITE}/${query}`, ...flags));
  }

  async #read(path: string) {
    const via = ["--unix-socket", "/run/skep/skep.sock", `http://localhost${path}`];
    return JSON.parse(await this.witness.runOk("curl", "-sSf", "--max-time", "10", ...via));
  }

  #named(name: string): Machine {
    return this.servers.machines.find((machine) => machine.name === name);
  }

  async managers(): Promise<{ leader: Machine; reachable: number }> {
    const nodes = await this.#read("/nodes");
    return {
      leader: this.#named(nodes.find((one) => one.ManagerStatus.Leader).Description.Hostname),
      reachable: nodes.filter((one) => one.ManagerStatus.Reachability === "reachable").length,
    };
  }

  /** The tasks that run, as the managers know them. */
  async tasks(): Promise<readonly Task[]> {
    const paths = ["/tasks", "/services", "/nodes"];
    const [tasks, services, nodes] = await Promise.all(paths.map((path) => this.#read(path)));
    return tasks
      .filter(({ Status }) => Status.State === "running")
      .map(({ ID, ServiceID, NodeID, Status }) => ({
        id: ID,
        service: services.find((one) => one.ID === ServiceID).Spec.Name,
        machine: this.#named(nodes.find((one) => one.ID === NodeID).Description.Hostname),
        serves: Status.SkepCheck?.Passes === true,
      }));
  }

  async primary(): Promise<Machine> {
    const all = (await this.tasks()).filter(({ service, serves }) => service === "pg_db" && serves);
    if (all.length !== 1) throw new Error(`${all.length} members of the database serve`);
    return all[0].machine;
  }

  async holder(among: readonly Machine[] = this.servers.machines): Promise<Machine | undefined> {
    for (const machine of among)
      if ((await machine.runOk("ip", "addr", "show", "to", ADDRESS)) !== "") return machine;
  }

  /** Resolves when `skep status` is green, and the database has both standbys. */
  async well(): Promise<void> {
    await eventually("all is well", 2 * WAIT_MS, async () => {
      const { machine, id } = (await this.tasks()).find(
        (task) => task.service === "pg_db" && task.serves,
      );
      const container = await machine.engine("ps", "-q", "--filter", `name=${id}`);
      const sql = "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'";
      const standbys = await machine.engine("exec", container, "psql", "-Atc", sql);
      if (standbys !== "2") throw new Error(`${standbys} standbys follow`);
      return this.witness.runOk("skep", "status");
    });
  }

  async words(): Promise<string> {
    const script = `skep status; skep service ps pg_db pg_etcd shop_app
      journalctl -u skepd -n 40 -o cat | cut -c 12-260
      export DOCKER_HOST=
      for id in $(docker ps -q -f name=pg_db); do docker logs -n 40 $id 2>&1 | cut -c 1-200; done`;
    const all = this.servers.machines.map(async (machine) => {
      const { stdout, stderr } = await machine.run("timeout", "30", "sh", "-c", `(${script}) 2>&1`);
      return `--- ${machine.name}\n${stdout}${stderr}`;
    });
    const ends = await Promise.allSettled(all);
    return ends.map((end) => (end.status === "fulfilled" ? end.value : end.reason)).join("\n");
  }
}
