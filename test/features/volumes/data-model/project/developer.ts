/** An operator who edits a Compose file, and deploys it with the code of `skep up`. */
import { isDeepStrictEqual } from "node:util";
import {
  type DeployOptions,
  deployProject,
} from "../../../../../cli/features/stacks/compose/deploy-driver.ts";
import type { ApiService, ApiTask } from "../../../../../shared/domain/api/api-types.ts";
import { mountsOf } from "../../../../../shared/domain/volumes/kept-mounts.ts";
import { checkAlarm, isAtRest } from "../alarms.ts";
import { DataCluster } from "../data-cluster.ts";
import type { Host } from "../host.ts";
import { Operator } from "../operator.ts";
import type { Outcome } from "../terminal.ts";
import { Whereabouts } from "../whereabouts.ts";
import { Application } from "./application.ts";
import { type Checkout, Checkouts } from "./checkouts.ts";
import {
  type ComposeFile,
  describeService,
  resolveFile,
  SERVICE_KEYS,
  STACK,
  serviceIn,
  volumesOfImage,
} from "./compose-file.ts";
import { Skepd } from "./skepd.ts";

/** What differs from `FIRST_FILE`, and where the first deploy comes from. */
export const PROJECTS = {
  "up-plain": { image: "app:1", target: "/data" },
  "up-volume": {},
  "up-image": { source: "" },
  "up-folder": { source: "./data" },
  "up-laptop": { source: "./data", checkout: "laptop" },
  "up-path": { source: "/srv/data" },
  /** Compose has left its volume on host-b, and nothing is deployed yet. */
  "up-after-compose": {},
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
const ACCEPTS = /volume (use|forget)|accept-data/;

type Flag = "yes" | "careful";

export class Developer extends Operator {
  readonly application: Application;
  readonly checkouts = new Checkouts();
  file: ComposeFile;
  checkout: Checkout;
  /** The next command that can be guarded gets this flag. */
  flag: Flag | undefined;
  readonly #whereabouts: Whereabouts;
  #hasDeployed = false;
  #source = `${STACK}_data`;

  constructor(cluster: DataCluster, setup: ProjectSetup) {
    super(cluster, setup);
    const { checkout = "ann", ...changes } = PROJECTS[setup];
    this.file = { ...FIRST_FILE, ...changes };
    this.checkout = checkout;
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
  async up(edit: Partial<ComposeFile> = {}, options: Partial<DeployOptions> = {}): Promise<void> {
    // Nobody but the developer knows that another volume was meant to have Compose's data.
    const file = this.#hasDeployed ? { ...this.file, ...edit } : this.file;
    const services = await this.services();
    // An orphan of an earlier deploy goes now, so that no two services share a volume on purpose.
    const hasOrphan = services.some(({ Spec }) => Spec.Name !== `${STACK}_${this.file.service}`);
    const { prune = hasOrphan, renewAnonVolumes } = options;
    const resolved = resolveFile([serviceIn(file)], this.checkouts.folderOf(this.checkout));
    this.checkouts.mirror(this.cluster.manager.machine);
    const { exitCode } = await this.#guarded(async (flag) => {
      const all = { isPlan: false, prune, renewAnonVolumes, ...(flag && { [flag]: true }) };
      const outcome = await this.terminal.run((context) => deployProject(context, resolved, all));
      const flags = [prune && "--prune", renewAnonVolumes && "-V", flag && `--${flag}`];
      const line = ["skep up", ...flags].filter(Boolean).join(" ");
      this.record(`${this.checkout}$ ${line}   # ${describeService(serviceIn(file))}`, outcome);
      return outcome;
    });
    if (exitCode !== 0) return;
    this.file = file;
    if (!this.#hasDeployed && this.#isComposeGone()) this.application.acceptsAny = true;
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

  /** Types a command that takes `--yes` and `--careful`. */
  typeGuarded(line: string): Promise<Outcome> {
    return this.#guarded((flag) => this.type(flag ? `${line} --${flag}` : line));
  }

  async #guarded(command: (flag: Flag | undefined) => Promise<Outcome>): Promise<Outcome> {
    const { flag } = this;
    const specs = async () => (await this.services()).map(({ ID, Spec }) => ({ ID, Spec }));
    const before = await specs();
    const outcome = await command(flag);
    const after = await specs();
    if (outcome.exitCode !== 0 && !isDeepStrictEqual(before, after)) {
      this.cluster.ledger.violate("status", "a refused command changes a service", outcome.text);
    }
    // A step that is refused leaves no trace, so that a sequence plays the same without it.
    if (outcome.exitCode !== 0) return outcome;
    this.flag = undefined;
    if (flag === "yes" || after.some(hasAcceptingLabel)) this.application.acceptsAny = true;
    return outcome;
  }

  override async type(line: string): Promise<Outcome> {
    const outcome = await this.checkouts.withOwnSettings(() => super.type(line));
    if (outcome.exitCode === 0 && ACCEPTS.test(line)) this.application.acceptsAny = true;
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
    this.checkouts.remove();
  }
}

function hasAcceptingLabel({ Spec }: Pick<ApiService, "Spec">): boolean {
  return ACCEPTING_LABELS.some(([name, value]) => Spec.Labels?.[name] === value);
}
