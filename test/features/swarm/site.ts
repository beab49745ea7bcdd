/** The three hosts that all scenarios share, and the steps that most of them take. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CommandResult } from "../../lib/cluster.ts";
import { closeFirewall, FIREWALLS, type Firewall } from "../../lib/hosts/firewall.ts";
import type { Orchestrator } from "../../lib/hosts/host.ts";
import { type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import { oneOf } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";

const { SCENARIOS_ON = "skep", SCENARIOS_FIREWALL = "ufw" } = process.env;

export const ORCHESTRATOR: Orchestrator = oneOf(["skep", "swarm"])(SCENARIOS_ON, "on");
/** `test.skipIf(ON_SWARM)` marks what Swarm lacks, or can't do on a kernel without IPVS. */
export const ON_SWARM: boolean = ORCHESTRATOR === "swarm";
export const FIREWALL: Firewall = oneOf(FIREWALLS)(SCENARIOS_FIREWALL, "firewall");
export const WAIT_MS = 30_000;

export class Site {
  #hosts: Hosts | undefined;

  get hosts(): Hosts {
    if (this.#hosts === undefined) throw new Error("the hosts have not started");
    return this.#hosts;
  }

  /** host-1 */
  get manager(): Host {
    return this.hosts.node(0);
  }

  /** host-2 */
  get worker(): Host {
    return this.hosts.node(1);
  }

  /** host-3, a worker whose firewall opens only the README's ports. */
  get guarded(): Host {
    return this.hosts.node(2);
  }

  async start(): Promise<void> {
    this.#hosts = await startHosts({ count: 3, orchestrator: ORCHESTRATOR });
    this.hosts.image();
    await closeFirewall(this.guarded, FIREWALL);
    await this.hosts.init();
  }

  stop(): void {
    this.#hosts?.stop();
  }

  /** Returns at once. The arguments end with the image and its command. */
  create(name: string, ...args: readonly string[]): Promise<string> {
    const flags = ["--detach", "--quiet", "--no-resolve-image", "--stop-signal", "SIGKILL"];
    return this.manager.dockerOk("service", "create", "--name", name, ...flags, ...args);
  }

  /** `docker stack deploy` of a stack file's text. Returns at once. */
  deploy(stack: string, text: string): Promise<string> {
    const file = join(this.hosts.folder, `${stack}.yaml`);
    writeFileSync(file, text);
    const flags = ["--detach", "--resolve-image", "never", "--compose-file", file];
    return this.manager.dockerOk("stack", "deploy", ...flags, stack);
  }

  /** Waits until that many of the service's tasks run. */
  async running(service: string, count: number): Promise<void> {
    const format = ["--format", "{{.CurrentState}} {{.Error}}", "--no-trunc"];
    await eventually(`${count} tasks of ${service} run`, WAIT_MS, async () => {
      const states = await this.manager.dockerOk("service", "ps", ...format, service);
      if (states.match(/^Running/gm)?.length !== count) throw new Error(states);
      return true;
    });
  }

  /** Waits for a running container of the service on that host, healthy or not. */
  container(host: Host, service: string): Promise<string> {
    const filter = `label=com.docker.swarm.service.name=${service}`;
    return eventually(`${host.name} has a container of ${service}`, WAIT_MS, async () => {
      const [id] = (await host.engine("ps", "--quiet", "--filter", filter)).split("\n");
      return id === "" ? undefined : id;
    });
  }

  /** Runs a shell script in a container of that host. */
  exec(host: Host, container: string, script: string): Promise<CommandResult> {
    return host.run("docker", "-H", host.engineAddress, "exec", container, "sh", "-c", script);
  }

  /** Leaves the hosts without tasks and published ports, for the next scenario. */
  async removeServices(): Promise<void> {
    const ids = await this.manager.dockerOk("service", "ls", "--quiet");
    if (ids !== "") await this.manager.dockerOk("service", "rm", ...ids.split("\n"));
    const tasks = ["ps", "--quiet", "--filter", "label=com.docker.swarm.service.name"];
    for (const host of this.hosts.nodes) {
      const isEmpty = async (): Promise<boolean> => (await host.engine(...tasks)) === "";
      await eventually(`${host.name} has no tasks`, WAIT_MS, isEmpty);
    }
  }
}

/** Flags that pin a service to a host. */
export function on(host: Host): readonly string[] {
  return ["--constraint", `node.hostname==${host.name}`];
}
