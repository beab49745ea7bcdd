/**
 * An operator who tries each edit, and says yes if it is refused. Once the new tasks run, the disks
 * show whether the refusal and the problem, or their absence, were right.
 */
import { join } from "node:path";
import { questionError } from "../../../../../shared/domain/api/findings.ts";
import { alarmOf, checkAlarm, eventually, isAtRest } from "../alarms.ts";
import { DataCluster } from "../data-cluster.ts";
import type { Folder } from "../disk-machine.ts";
import type { Host } from "../host.ts";
import { Operator } from "../operator.ts";
import { Checkouts } from "../project/checkouts.ts";
import { type Client, deploy, sendsWholeStack, waysAhead } from "../project/clients.ts";
import { isNamed, STACK, volumesOfImage } from "../project/compose-file.ts";
import { Skepd } from "../project/skepd.ts";
import type { Outcome } from "../terminal.ts";
import { type Container, type Possession, Whereabouts } from "../whereabouts.ts";
import { EDITED, type EditSetup, type File, firstFile, plainName, suppliedIn } from "./file.ts";

/** What the operator does about data that an old task has written after the edit. */
export const ANSWERS = ["accept-data", "undo", "delete"] as const;
/** What happens just before or just after the next edit. */
export type Circumstance = "down" | "last-write" | "new-leader";

interface EditOptions {
  readonly isRollback?: boolean;
  readonly keepsOrphans?: boolean;
  readonly yes?: boolean;
}

const GUARDED = questionError([], []).message;
/** A node's second look, and the next list of problems, come within this time. */
const WATCH_SECONDS = 8;
const APART = /could not start: (.+?), and a task runs on one node.*?`(skep volume move [^`]+)`/;

export class Editor extends Operator {
  readonly whereabouts: Whereabouts;
  readonly client: Client;
  /** If false, the operator runs the commands that a refusal names, where it names any. */
  usesYesFlag = false;
  readonly circumstances = new Set<Circumstance>();
  /** What the disks have shown after each edit. */
  readonly results: ("harmless" | "harmful")[] = [];
  answer: (typeof ANSWERS)[number] = "accept-data";
  file: File = [];
  /** The file that a rollback brings back, if the operator is sure of that. */
  previous: File | undefined;
  readonly #checkouts = new Checkouts();
  /** The first problem of left data since the last edit began. */
  #alarm: string | undefined;
  /** What `skep volume leave` has named. That yes holds for each service that had the storage. */
  readonly #left = new Set<string>();

  constructor(cluster: DataCluster, setup: EditSetup) {
    super(cluster, setup);
    this.client = EDITED[setup].client ?? "up";
    this.whereabouts = new Whereabouts(cluster.hosts, plainName);
    this.terminal.skepd = new Skepd(cluster, this.#checkouts, this.terminal.callManager);
    // These tasks write only when a step says so.
    cluster.writeOnce = () => {};
    cluster.watchers.push(() => {
      this.#alarm ??= alarmOf(cluster);
    });
  }

  static override async start(setup: EditSetup): Promise<Editor> {
    const cluster = await DataCluster.start();
    cluster.judgeProblems();
    for (const { machine } of cluster.hosts) machine.volumesOfImage = volumesOfImage;
    const editor = new Editor(cluster, setup);
    await cluster.run(1);
    await editor.#deploy(firstFile(setup));
    await editor.#rest();
    return editor;
  }

  override get volumes(): readonly string[] {
    return [];
  }

  override homeOf(): Host | undefined {
    return this.cluster.hosts.find(({ machine }) => machine.running.length > 0);
  }

  containersOf(service: string): readonly Container[] {
    return this.whereabouts.containers.filter(({ program }) => program === programOf(service));
  }

  /** Without a target, the containers write to all of their mounts. */
  write(containers: readonly Container[], target?: string): void {
    for (const { program, mounts } of containers) {
      for (const mount of mounts.filter(({ folder, isReadOnly }) => folder && !isReadOnly)) {
        if (target !== undefined && mount.target !== target) continue;
        this.cluster.ledger.write("", mount.folder);
        this.note(`${program} writes to ${mount.target}`);
      }
    }
    this.whereabouts.note();
  }

  /** Gives a service a second replica and takes it back. That may be refused only for its data. */
  async tryTwoReplicas(next: File, service: string): Promise<void> {
    const { file, whereabouts, cluster } = this;
    const written = this.containersOf(service)
      .flatMap(({ mounts }) => mounts)
      .filter(({ folder }) => folder?.writes.size > 0);
    const { exitCode, text } = await this.#deploy(next);
    if (exitCode !== 0 && written.length === 0)
      cluster.ledger.violate("refusals", "a second replica without data is refused", text);
    if (exitCode === 0) await this.#rest();
    const split = whereabouts.lacking.filter(isWritten);
    if (split.length > 0)
      cluster.ledger.violate("consent", "a second replica splits data", describe(split));
    this.results.push(exitCode === 0 ? "harmless" : "harmful");
    if (exitCode === 0) await this.edit(file);
    this.file = file;
    this.previous = undefined;
  }

  /** The service must never write beside its old self. A second deploy then prunes that. */
  async renameWithoutPrune(next: File, service: string): Promise<void> {
    await this.#deploy(next, { keepsOrphans: true });
    await this.sleep(WATCH_SECONDS);
    const written = this.containersOf(service)
      .flatMap(({ mounts }) => mounts)
      .flatMap(({ folder, isReadOnly }) => (isReadOnly ? [] : folder));
    if (new Set(written).size < written.length)
      this.cluster.ledger.violate("consent", "two services write the same data", service);
    await this.edit(next);
    this.previous = undefined;
  }

  async edit(next: File, options: EditOptions = {}): Promise<void> {
    const { cluster, whereabouts, circumstances, file: before } = this;
    const { isRollback } = options;
    const { ledger } = cluster;
    if (ledger.violations.some(({ invariant }) => invariant !== "starts")) return;
    this.#alarm = undefined;
    const isDown = !isRollback && circumstances.delete("down");
    if (isDown) await this.type(`skep down --yes --timeout 20s -p ${STACK}`);
    const filled = [...ledger.copies].filter(({ writes }) => writes.size > 0);
    const old = whereabouts.containers;

    const first = await this.#deploy(next, options);
    const isGuarded = first.exitCode !== 0 && first.text.includes(GUARDED);
    const { exitCode, text } = isGuarded ? await this.#goAhead(next, options, first) : first;
    if (exitCode !== 0) return ledger.violate("refusals", "an edit has no way ahead", text);
    this.previous = isDown || isRollback ? undefined : before;
    if (circumstances.delete("last-write")) {
      const running = whereabouts.containers;
      this.write(running.filter(({ taskId }) => old.some((one) => one.taskId === taskId)));
    }
    if (circumstances.delete("new-leader")) cluster.failOver();
    await this.#rest();

    // The first service then arrives alone, and the leader can't know that the other will follow.
    const seemsToLeave =
      isDown &&
      !sendsWholeStack(this.client) &&
      whereabouts.lacking.some(({ program }) => program === programOf(next[0].service));
    whereabouts.handOver();
    const { lacking } = whereabouts;
    const foreseeable = lacking.filter(({ folder }) => filled.includes(folder as Folder));
    const needsYes = (data: Possession): boolean => isWritten(data) && !this.#left.has(data.source);
    this.results.push(lacking.length === 0 ? "harmless" : "harmful");
    if (isGuarded && foreseeable.length === 0 && !seemsToLeave)
      ledger.violate("refusals", "a harmless edit is refused", first.text);
    if (lacking.length === 0 && this.#alarm !== undefined)
      ledger.violate("alarms", "a harmless edit causes a problem", this.#alarm);
    if (!isGuarded && foreseeable.some(needsYes))
      ledger.violate("consent", "an edit leaves data without a yes", describe(foreseeable));
    const needsAlarm =
      !isGuarded && lacking.some((data) => needsYes(data) && !this.#isUnwatched(data, old));
    if (needsAlarm && !(await eventually(this, () => alarmOf(cluster) !== undefined)))
      ledger.violate("status", "an edit leaves data without a problem", describe(lacking));
    // A yes answers for the data that the guard could know.
    const isAnswered = isGuarded && foreseeable.length === lacking.length;
    // Without a record, Skep can't tell at which of two targets the files of a mount were written.
    const mayAskAgain = lacking.some(
      (data) =>
        this.#isStillMounted(data) && (this.#left.has(data.source) || this.#isUnwatched(data, old)),
    );
    if (lacking.length > 0 && !isAnswered) await this.#resolve(this.answer, before, mayAskAgain);
    whereabouts.accept();
    await checkAlarm(this, whereabouts);
  }

  #isStillMounted({ program, folder }: Possession): boolean {
    return this.whereabouts.containers.some(
      (one) => one.program === program && one.mounts.some((mount) => mount.folder === folder),
    );
  }

  /**
   * Nobody watches a plain folder that was empty when it got another target and is still mounted,
   * nor that of a removed replica, if the other one keeps its own.
   */
  #isUnwatched({ program, source, folder }: Possession, old: readonly Container[]): boolean {
    if (sendsWholeStack(this.client) || isNamed({ source })) return false;
    const foldersIn = (containers: readonly Container[]) =>
      containers
        .flatMap((one) => (one.program === program ? one.mounts : []))
        .flatMap((mount) => (mount.source === source ? (mount.folder ?? []) : []));
    const [had, has] = [foldersIn(old), foldersIn(this.whereabouts.containers)];
    return has.includes(folder) || (had.includes(folder) && has.some((one) => had.includes(one)));
  }

  /** A task can't start with volumes on different nodes, so the operator first runs the advised move. */
  async #deploy(file: File, options: EditOptions = {}): Promise<Outcome> {
    const { hosts, ledger } = this.cluster;
    const outcome = await this.#send(file, options);
    const [, places, move] = APART.exec(outcome.text) ?? [];
    if (move === undefined) return outcome;
    const names = places.match(/(?<=the volume )\S+/g);
    if (hosts.some(({ machine }) => names.every((name) => machine.folderOf(name)?.hasServed)))
      ledger.violate("refusals", "volumes on one node are said to be apart", outcome.text);
    return (await this.type(move)).exitCode === 0 ? this.#deploy(file, options) : outcome;
  }

  /** A client that sends its services one by one may be refused once for each. */
  async #goAhead(file: File, options: EditOptions, refusal: Outcome): Promise<Outcome> {
    const followsAdvice = this.client === "docker" || !this.usesYesFlag;
    if (!followsAdvice || (waysAhead(refusal).length === 0 && this.client !== "docker"))
      return this.#deploy(file, { ...options, yes: true });
    let outcome = refusal;
    for (let tries = sendsWholeStack(this.client) ? 1 : file.length; tries > 0; tries--) {
      for (const line of waysAhead(outcome)) {
        await this.type(line);
        for (const source of line.split(" ").slice(3)) this.#left.add(source);
      }
      outcome = await this.#deploy(file, options);
      if (outcome.exitCode === 0) break;
    }
    return outcome;
  }

  async #resolve(answer: Editor["answer"], before: File, mayAsk = false): Promise<void> {
    const { lacking, containers } = this.whereabouts;
    const mounted = containers.flatMap(({ mounts }) => mounts.map(({ folder }) => folder));
    if (answer === "undo") {
      const first = await this.#deploy(before);
      const needsYes = mayAsk && first.exitCode !== 0 && first.text.includes(GUARDED);
      const { exitCode, text } = needsYes ? await this.#goAhead(before, {}, first) : first;
      if (exitCode !== 0) this.cluster.ledger.violate("refusals", "the way back is refused", text);
      this.previous = undefined;
      await this.#rest();
      // If a service began with two replicas, the last one keeps its own new `VOLUME`.
      const isStillLeft = this.whereabouts.lacking.some((data) => lacking.includes(data));
      if (isStillLeft && alarmOf(this.cluster) === undefined)
        this.cluster.ledger.violate("status", "the way back hides left data", describe(lacking));
      if (isStillLeft) await this.#resolve("accept-data", before);
    } else if (answer === "delete" && !lacking.some(({ folder }) => mounted.includes(folder))) {
      for (const { machine, source } of lacking) {
        this.note(`the operator deletes ${source} on ${machine.hostname}`);
        await machine.deleteByHand(source);
        this.#checkouts.delete(source);
      }
      this.previous = undefined;
    } else {
      for (const { service } of this.file) {
        await this.type(`skep service accept-data ${STACK}_${service}`);
      }
    }
  }

  async #send(file: File, options: EditOptions): Promise<Outcome> {
    const folder = this.#checkouts.folderOf(EDITED[this.setup].checkout);
    await this.#checkOut(file, folder);
    this.file = file;
    const { client } = this;
    const { yes, isRollback, keepsOrphans } = options;
    if (isRollback && sendsWholeStack(client))
      return this.type(`skep stack rollback -d ${STACK}${yes ? " --yes" : ""}`);
    return deploy(this, { client, services: file, folder, prune: !keepsOrphans, yes });
  }

  /** A supplied file goes with its mount, unless a task has written to it. `./src` stays. */
  async #checkOut(next: File, folder: string): Promise<void> {
    const { machine } = this.cluster.manager;
    const pathsOf = (file: File): string[] => suppliedIn(file).map((one) => join(folder, one));
    const wanted = pathsOf(next);
    for (const path of pathsOf(this.file).filter((one) => !wanted.includes(one))) {
      if (path.endsWith("/src") || machine.folderAt(path)?.writes.size) continue;
      await machine.deleteByHand(path);
      this.#checkouts.delete(path);
    }
    for (const path of wanted) machine.supply(path);
    this.#checkouts.mirror(machine);
  }

  /** Waits until all tasks run and the leader knows its problems, and then watches for a while. */
  async #rest(seconds = WATCH_SECONDS): Promise<void> {
    const { cluster } = this;
    await this.#awaitStart(() => isAtRest(cluster) && !cluster.problems.list().settling);
    this.whereabouts.note();
    await this.sleep(seconds);
  }

  async #awaitStart(isOver: () => boolean): Promise<void> {
    if (await eventually(this, isOver)) return;
    const { problems, ledger } = this.cluster;
    const causes = problems.list().problems.map(({ cause }) => cause);
    ledger.violate("alarms", "the tasks do not start", causes.join(" "));
  }

  override async afterStep(): Promise<void> {
    await this.#rest(0);
    await checkAlarm(this, this.whereabouts);
  }

  /** A problem that comes late is as wrong as one that comes at once. */
  async finish(): Promise<void> {
    await this.sleep(60);
    await this.afterStep();
  }

  override close(): void {
    super.close();
    this.#checkouts.remove();
  }
}

function programOf(service: string): string {
  return plainName(`${STACK}_${service}`);
}

/** Skep may guard the data that a service has only read, but need not. */
function isWritten({ isReadOnly }: Possession): boolean {
  return !isReadOnly;
}

function describe(lacking: readonly Possession[]): string {
  return lacking.map((one) => `${one.program} lacks ${one.source} at ${one.target}`).join(", ");
}
