/** An operator who edits a Compose file, and deploys it with any client. */
import { isDeepStrictEqual } from "node:util";
import type { ApiService, ApiTask } from "../../../../../shared/domain/api/api-types.ts";
import {
  firstNameOf,
  isEngineName,
  isLasting,
} from "../../../../../shared/domain/volumes/image-volumes.ts";
import { mountsOf, withMounts } from "../../../../../shared/domain/volumes/kept-mounts.ts";
import { checkAlarm, isAtRest } from "../alarms.ts";
import { DataCluster } from "../data-cluster.ts";
import type { Host } from "../host.ts";
import { Operator } from "../operator.ts";
import type { Outcome } from "../terminal.ts";
import { Whereabouts } from "../whereabouts.ts";
import { Application } from "./application.ts";
import { type Checkout, Checkouts } from "./checkouts.ts";
import { type Client, type Deploy, deploy, sendsWholeStack, specOf, waysAhead } from "./clients.ts";
import {
  type ComposeFile,
  SERVICE_KEYS,
  STACK,
  serviceIn,
  volumesOfImage,
} from "./compose-file.ts";
import { Skepd } from "./skepd.ts";

/** What differs from `FIRST_FILE`, and the checkout and client of the first deploy. */
export const PROJECTS = {
  "up-plain": { image: "app:1", target: "/data" },
  "up-volume": {},
  "up-image": { source: "" },
  "up-folder": { source: "./data" },
  "up-laptop": { source: "./data", checkout: "laptop" },
  "up-path": { source: "/srv/data" },
  /** Compose has left its volume on host-b, and nothing is deployed yet. */
  "up-after-compose": {},
  "stack-image": { client: "stack", source: "" },
  "docker-volume": { client: "docker" },
  "docker-image": { client: "docker", source: "" },
  "docker-path": { client: "docker", source: "/srv/data" },
  "service-image": { client: "service", source: "" },
  "service-path": { client: "service", source: "/srv/data" },
} as const;
export type ProjectSetup = keyof typeof PROJECTS;

const FIRST_FILE: ComposeFile = {
  service: "db",
  image: "db:1",
  source: "data",
  target: "/var/lib/db/data",
  replicas: 1,
  labels: {},
};
export const ACCEPTING_LABELS = [
  ["skep.volume", "anywhere"],
  ["skep.image-volumes", "discard"],
] as const;
const ASKING: readonly Client[] = ["service", "page"];
const ACCEPTS = /volume (use|forget)|accept-data/;
const HARMLESS = /--availability|service update -d --force|service scale -d \S+=0/;

export class Developer extends Operator {
  readonly application: Application;
  readonly checkouts = new Checkouts();
  file: ComposeFile;
  checkout: Checkout;
  client: Client;
  /** The next command that can be guarded gets a yes. */
  saysYes = false;
  /** True while another deploy of the file would change nothing. */
  isDeployed = false;
  readonly #whereabouts: Whereabouts;
  #hasDeployed = false;
  #source = `${STACK}_data`;

  constructor(cluster: DataCluster, setup: ProjectSetup) {
    super(cluster, setup);
    const { checkout = "ann", client = "up", ...changes } = PROJECTS[setup];
    this.file = { ...FIRST_FILE, ...changes };
    this.checkout = checkout;
    this.client = client;
    this.application = new Application(cluster);
    this.#whereabouts = new Whereabouts(cluster.hosts, () => STACK);
    cluster.writeOnce = () => {
      this.application.step();
      this.#whereabouts.note();
    };
    this.terminal.skepd = new Skepd(cluster, this.checkouts, this.terminal.callManager);
    cluster.watchers.push(() => {
      this.#source = this.application.instances.find(({ isRun }) => !isRun)?.source ?? this.#source;
    });
  }

  static override async start(setup: ProjectSetup): Promise<Developer> {
    const cluster = await DataCluster.start();
    cluster.judgeProblems();
    for (const { machine } of cluster.hosts) machine.volumesOfImage = volumesOfImage;
    const developer = new Developer(cluster, setup);
    if (setup === "up-after-compose") developer.#runCompose();
    else await developer.#deployFirst();
    await cluster.run(12);
    if (!cluster.isGreen) throw new Error(`not green: ${JSON.stringify(cluster.problems.list())}`);
    return developer;
  }

  #runCompose(): void {
    const { machine } = this.cluster.host("b") as Host;
    const labels = { "com.docker.compose.project": STACK, "com.docker.compose.volume": "data" };
    void machine.engine.create(this.#source, { labels, options: {} });
    const folder = machine.folderOf(this.#source);
    const { image, target } = this.file;
    this.application.write({ folder, subpath: "" });
    this.#whereabouts.note([{ program: STACK, image, machine, mounts: [{ target, folder }] }]);
    this.transcript.push("host-b$ docker compose up -d && docker compose down");
  }

  /** The service begins on host-b, where faults can hit it, unless its folder is the manager's. */
  async #deployFirst(): Promise<void> {
    const { cluster } = this;
    const paused = this.setup === "up-folder" ? [] : [cluster.manager, cluster.host("c")];
    await cluster.run(1);
    for (const { nodeId } of paused) await cluster.setAvailability(nodeId, "pause");
    await this.up();
    await cluster.run(6);
    for (const { nodeId } of paused) await cluster.setAvailability(nodeId, "active");
    if (this.application.instances.length !== 1) throw new Error(`no start: ${this.transcript}`);
  }

  /** The volume or the folder that a task has used last. */
  override get volumes(): readonly string[] {
    return [this.#source];
  }

  /**
   * True if a client that sends single services gives a renamed one the storage that its program
   * writes. `./data` may have been deployed as a volume, or from another checkout.
   */
  async sharesStorage(): Promise<boolean> {
    const { target, image } = this.file;
    const [sent] = mountsOf(specOf(serviceIn(this.file), this.checkouts.folderOf(this.checkout)));
    if (sent === undefined || volumesOfImage(image).some((path) => path !== target)) return false;
    const services = await this.services();
    return services.every(({ Spec }) =>
      mountsOf(Spec).some(({ Source }) => Source === sent.Source),
    );
  }

  override homeOf(): Host | undefined {
    const { cluster, application } = this;
    return cluster.hosts.find(({ machine }) =>
      machine.copies.some((one) => application.hasNewest(one)),
    );
  }

  /** Leaves out the services of `skep run`. */
  async services(): Promise<readonly ApiService[]> {
    const all = await this.terminal.api.call<ApiService[]>("/services");
    return all.filter(({ Spec }) => SERVICE_KEYS.some((key) => Spec.Name === `${STACK}_${key}`));
  }

  /** Edits the file and deploys it. A refused edit is taken back. */
  async up(edit: Partial<ComposeFile> = {}, options: Partial<Deploy> = {}): Promise<void> {
    // Nobody but the developer knows that another volume was meant to have Compose's data.
    const file = this.#hasDeployed ? { ...this.file, ...edit } : this.file;
    const services = await this.services();
    // An orphan of an earlier deploy goes now, so that no two services share a volume on purpose.
    const hasOrphan = services.some(({ Spec }) => Spec.Name !== `${STACK}_${this.file.service}`);
    const { prune = hasOrphan, renewAnonVolumes } = options;
    const { client } = this;
    const folder = this.checkouts.folderOf(this.checkout);
    const request = { client, services: [serviceIn(file)], folder, prune, renewAnonVolumes };
    const isHarmless = this.isDeployed && !renewAnonVolumes && isDeepStrictEqual(file, this.file);
    this.checkouts.mirror(this.cluster.manager.machine);
    const send = async (yes: boolean): Promise<Outcome> => {
      const outcome = await deploy(this, { ...request, yes: yes && client !== "docker" });
      const commands = yes ? waysAhead(outcome) : [];
      if (outcome.exitCode === 0 || commands.length === 0) return outcome;
      for (const line of commands) await this.type(line);
      return deploy(this, request);
    };
    // These clients ask before they add a second writer, and a yes is the answer.
    const addsWriter = !prune && file.service !== this.file.service && ASKING.includes(client);
    this.application.allowsWriters ||= addsWriter && this.saysYes;
    const { exitCode, text } = await this.#guarded(send, sendsWholeStack(client) || !prune);
    if (exitCode !== 0 && isHarmless)
      this.cluster.ledger.violate("refusals", "an unchanged deploy is refused", text);
    if (exitCode !== 0) return;
    this.file = file;
    this.isDeployed = true;
    this.application.allowsWriters ||= file.labels["skep.volume"] === "shared";
    if (!this.#hasDeployed && this.#isComposeGone()) this.application.acceptsAny = true;
    if (!this.#hasDeployed && this.setup === "up-after-compose")
      this.application.isUnforeseeable = !isAtRest(this.cluster);
    this.#hasDeployed = true;
    if (renewAnonVolumes) this.application.acceptsAny = true;
  }

  /** No manager can know of Compose's volume if its disk is lost, or its host is no node any more. */
  #isComposeGone(): boolean {
    const nodeId = this.homeOf()?.nodeId;
    return (
      this.setup === "up-after-compose" && !this.cluster.nodes().some(({ id }) => id === nodeId)
    );
  }

  /** Types a command that takes `--yes`. */
  typeGuarded(line: string): Promise<Outcome> {
    return this.#guarded((yes) => this.type(yes ? `${line} --yes` : line));
  }

  /** @param isWhole false if the client removes services before it sends a request that is refused */
  async #guarded(command: (yes: boolean) => Promise<Outcome>, isWhole = true): Promise<Outcome> {
    const { saysYes } = this;
    const specs = async () => (await this.services()).map(({ ID, Spec }) => ({ ID, Spec }));
    const before = await specs();
    const outcome = await command(saysYes);
    const after = await specs();
    if (outcome.exitCode !== 0 && !isDeepStrictEqual(before, withoutAdopted(after, before))) {
      const { ledger } = this.cluster;
      if (isWhole) ledger.violate("consent", "a refused command changes a service", outcome.text);
      else this.note("the client has pruned before the refusal");
      this.isDeployed = false;
    }
    // A step that is refused leaves no trace, so that a sequence plays the same without it.
    if (outcome.exitCode !== 0) return outcome;
    this.saysYes = false;
    if (saysYes || after.some(hasAcceptingLabel)) this.application.acceptsAny = true;
    return outcome;
  }

  override async type(line: string): Promise<Outcome> {
    const outcome = await this.checkouts.withOwnSettings(() => super.type(line));
    if (outcome.exitCode === 0 && ACCEPTS.test(line)) this.application.acceptsAny = true;
    if (outcome.exitCode === 0 && !line.startsWith("skep node")) this.isDeployed = false;
    if (outcome.exitCode !== 0 && HARMLESS.test(line) && (await this.services()).length > 0)
      this.cluster.ledger.violate("refusals", "a harmless command is refused", outcome.text);
    return outcome;
  }

  /** After a long pause, waits until the managers have had their time to notice a stray task. */
  override async afterStep(isCalm: boolean): Promise<void> {
    if (!isCalm) return;
    const { application } = this;
    if (application.acceptsAny && (await this.#hasOneSettledTask())) application.acceptsAny = false;
    while (application.isInDoubt) await this.sleep(1);
    await checkAlarm(this, this.#whereabouts);
  }

  async acceptData(): Promise<void> {
    const exitCodes: number[] = [];
    for (const { Spec } of await this.services()) {
      exitCodes.push((await this.type(`skep service accept-data ${Spec.Name}`)).exitCode);
    }
    if (exitCodes.includes(0) && isAtRest(this.cluster)) this.#whereabouts.accept();
  }

  /** Outlasts the silence of a new leader, whose status is neither green nor red. */
  async finish(): Promise<void> {
    await this.sleep(12);
    await this.afterStep(true);
  }

  /** An acceptance lasts until one replica runs as it was last deployed. */
  async #hasOneSettledTask(): Promise<boolean> {
    const [service, ...orphans] = await this.services();
    const [instance, ...others] = this.application.instances;
    if (!service || !instance || orphans.length + others.length > 0) return false;
    if (service.Spec.Mode?.Replicated?.Replicas !== 1 || hasAcceptingLabel(service)) return false;
    // An anonymous volume that the spec does not name ends with its task, which was accepted too.
    if (!mountsOf(service.Spec).some(({ Source }) => Source?.includes(instance.source)))
      return false;
    const task = await this.terminal.api.find<ApiTask>(`/tasks/${instance.taskId}`);
    const isCurrent = isDeepStrictEqual(
      task?.Spec.ContainerSpec,
      service.Spec.TaskTemplate?.ContainerSpec,
    );
    return isCurrent && task?.DesiredState === "running" && task.ServiceID === service.ID;
  }

  override close(): void {
    super.close();
    this.checkouts.remove();
  }
}

function hasAcceptingLabel({ Spec }: Pick<ApiService, "Spec">): boolean {
  return ACCEPTING_LABELS.some(([name, value]) => Spec.Labels?.[name] === value);
}

type Specs = readonly Pick<ApiService, "ID" | "Spec">[];

/** Skep adopts a task's anonymous volume whenever it learns of the first write, also during a command. */
function withoutAdopted(after: Specs, before: Specs): Specs {
  return after.map(({ ID, Spec }) => {
    const earlier = before.find((one) => one.ID === ID)?.Spec ?? {};
    const isAdopted = (mount) =>
      isLasting(mount) &&
      isEngineName(firstNameOf(mount)) &&
      !mountsOf(earlier).some(({ Target }) => Target === mount.Target);
    const kept = mountsOf(Spec).filter((mount) => !isAdopted(mount));
    const rest = withMounts(Spec, kept);
    const isSame = isDeepStrictEqual(rest, withMounts(earlier, mountsOf(earlier)));
    return { ID, Spec: isSame ? earlier : Spec };
  });
}
