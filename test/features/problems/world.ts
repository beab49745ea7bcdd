/** Three managers with a healthy stack, and an operator's browser, CLI and webhook. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Browser, Page } from "playwright-core";
import type { ProblemList } from "../../../shared/domain/verdict/problem.ts";
import { SKEP } from "../../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../../lib/engine.ts";
import { loadProgramImage } from "../../lib/hosts/program-image.ts";
import { type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import { openBrowser } from "../../lib/page/browser.ts";
import { eventually } from "../../lib/wait.ts";
import { Receiver } from "./receiver.ts";

export const WAIT_MS = 45_000;
export const SCREEN = { width: 1440, height: 900 } as const;
const SHOP = fileURLToPath(new URL("shop.yaml", import.meta.url));
/** All of these are busybox. */
const IMAGES = ["shop/web:1.4.2", "shop/worker:2.0.1", "shop/worker:2.1.0"];

export class TroubleWorld {
  readonly hosts: Hosts;
  receiver!: Receiver;
  page!: Page;
  #browser: Browser | undefined;
  #ui: ChildProcess | undefined;

  constructor(hosts: Hosts) {
    this.hosts = hosts;
  }

  /** The operator asks this manager. It never fails, and it does not lead at first. */
  get manager(): Host {
    return this.hosts.node(2);
  }

  async start(): Promise<void> {
    const { hosts, manager } = this;
    // A disk of its own can be filled without harm to the machine.
    await manager.stop();
    await manager.runOk("mount", "-t", "tmpfs", "-o", "size=40g", "tmpfs", manager.plan.dataRoot);
    await manager.start();
    await Promise.all([hosts.init(), this.#loadImages()]);
    this.receiver = await Receiver.start(hosts);
    await manager.skepOk("settings", "set", "cluster-name", "production");
    await manager.skepOk("notify", "add", this.receiver.url);
    await this.deploy(SHOP, "shop");
    await this.#openPage();
  }

  async #loadImages(): Promise<void> {
    this.hosts.image();
    const tags = this.hosts.nodes.flatMap((host) =>
      IMAGES.map((image) => host.engine("tag", BUSYBOX_IMAGE, image)),
    );
    await Promise.all([...tags, loadProgramImage(this.hosts.nodes, "redis:7", ["redis-server"])]);
  }

  async #openPage(): Promise<void> {
    const command = [SKEP, "-H", this.manager.host, "ui", "--no-open"];
    const ui = spawn(process.execPath, command, { stdio: ["ignore", "pipe", "inherit"] });
    this.#ui = ui;
    const [address = ""] = String((await once(ui.stdout, "data"))[0]).split("\n");
    this.#browser = await openBrowser();
    this.page = await this.#browser.newPage({ viewport: SCREEN });
    await this.page.goto(address);
  }

  async stop(): Promise<void> {
    await this.#browser?.close();
    this.#ui?.kill();
    this.receiver?.stop();
    this.hosts.stop();
  }

  async open(path: string): Promise<void> {
    await this.page.goto(new URL(path, this.page.url()).href);
  }

  docker(...args: readonly string[]): Promise<string> {
    return this.manager.dockerOk(...args);
  }

  create(name: string, ...args: readonly string[]): Promise<string> {
    return this.docker("service", "create", "-d", "--no-resolve-image", "--name", name, ...args);
  }

  update(name: string, ...args: readonly string[]): Promise<string> {
    return this.docker("service", "update", "-d", "--no-resolve-image", ...args, name);
  }

  async deploy(file: string, stack: string, variables = ""): Promise<void> {
    const envFile = this.write("variables", variables);
    await this.manager.skepOk("up", "-c", file, "--env-file", envFile, stack);
  }

  async setSecret(name: string, text: string): Promise<void> {
    await this.manager.skepOk("secret", "set", name, this.write(name, text));
  }

  /** Runs a line in a shell on the manager, in the folder of `write`. It must succeed. */
  paste(line: string): Promise<string> {
    const { manager, hosts } = this;
    const skep = `skep() { ${process.execPath} ${SKEP} -H ${manager.host} "$@"; }`;
    const script = `${skep}; export DOCKER_HOST=${manager.host}; exec 2>&1; cd ${hosts.folder} && ${line}`;
    return manager.runOk("sh", "-c", script);
  }

  /** Runs `skep up` with these services, which may mount the volume `data`. It may fail. */
  async up(stack: string, services: object): Promise<{ code: number; output: string }> {
    const file = this.write(`${stack}.yaml`, JSON.stringify({ services, volumes: { data: {} } }));
    const { code, stdout, stderr } = await this.manager.skep("up", "-c", file, stack);
    return { code, output: stdout + stderr };
  }

  /** Waits until the service's only container runs on the host, and returns its id. */
  container(service: string, host: Host): Promise<string> {
    const filter = `--filter=label=com.docker.swarm.service.name=${service}`;
    return eventually(`${service} runs on ${host.name}`, WAIT_MS, async () => {
      const id = await host.engine("ps", "-q", filter);
      return /^\w+$/.test(id) && id;
    });
  }

  async exec(service: string, host: Host, script: string): Promise<string> {
    return host.engine("exec", await this.container(service, host), "sh", "-c", script);
  }

  /** Keeps what a failed test has left from failing the next ones. */
  async removeAllButShop(): Promise<void> {
    const names = (await this.docker("service", "ls", "--format", "{{.Name}}")).split("\n");
    const others = names.filter((name) => !name.startsWith("shop_"));
    if (others.length > 0) await this.docker("service", "rm", ...others);
  }

  /** Returns the path of the file, which all hosts see. */
  write(name: string, text: string): string {
    const file = join(this.hosts.folder, name);
    writeFileSync(file, text);
    return file;
  }

  async runs(name: string, replicas: string): Promise<void> {
    const list = ["service", "ls", "--filter", `name=${name}`, "--format", "{{.Replicas}}"];
    await eventually(`${name} runs ${replicas}`, WAIT_MS, async () =>
      (await this.docker(...list)).startsWith(replicas),
    );
  }

  problems(host: Host = this.manager): Promise<ProblemList> {
    return host.api<ProblemList>("/skep/v1/problems");
  }
}

export async function startWorld(): Promise<TroubleWorld> {
  const world = new TroubleWorld(await startHosts({ count: 3, managers: 3 }));
  try {
    await world.start();
    return world;
  } catch (error) {
    console.error(world.hosts.words());
    await world.stop();
    throw error;
  }
}
