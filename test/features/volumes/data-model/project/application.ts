/**
 * Checks that every running task has the application's newest writes, unless the operator has said
 * yes to other data. It follows the writes, whatever their service, volume or folder is called.
 */
import { relative } from "node:path/posix";
import { STEP_MS } from "../../../../lib/virtual-cluster.ts";
import type { DataCluster } from "../data-cluster.ts";
import type { Folder } from "../disk-machine.ts";
import type { Host } from "../host.ts";
import { lastOf, type Write } from "../ledger.ts";
import { IMAGES, SERVICE_KEYS, STACK } from "./compose-file.ts";

/** A running container, with the place where its program keeps the data. */
export interface Instance {
  readonly taskId: string;
  readonly service: string;
  readonly host: Host;
  /** The name of the volume, or the path of the folder. */
  readonly source: string;
  readonly folder: Folder;
  /** The program sees only the writes in this subfolder. */
  readonly subpath: string;
  readonly isReadOnly: boolean;
  /** True for a container of `skep run`. */
  readonly isRun: boolean;
}

/** The status must turn red within this time. The managers' slowest checks run every 5 s. */
const NOTICE_MS = 15_000;
const STAYS_GREEN = "the status is green while a task lacks the newest writes";

export class Application {
  /** While this is true, the operator accepts whatever data a task has. */
  acceptsAny = false;
  /** True once a yes or the label `skep.volume=shared` has said that several may write. */
  allowsWriters = false;
  /** True if a host that no manager heard had the data at the first deploy. Only the status can tell. */
  isUnforeseeable = false;
  readonly #cluster: DataCluster;
  /**
   * A task must have one of these writes, and its own write then takes that one's place. The writes
   * of a task that has none are not asked for later, so going back to the earlier data is fine.
   * There are several from an acceptance until the status has been green for a while.
   */
  #newest = new Set<Write>();
  /** By task: how long the status has been green while the task ran with or without the data. */
  #greenFor = new Map<string, { readonly hasData: boolean; readonly ms: number }>();

  constructor(cluster: DataCluster) {
    this.#cluster = cluster;
  }

  get instances(): readonly Instance[] {
    return this.#cluster.hosts.flatMap((host) =>
      [...host.machine.containers]
        .filter(([, { state }]) => state === "running")
        .map(([taskId, container]) => instanceOf(host, taskId, container)),
    );
  }

  /** True while the status is green although a task lacks the data, and the managers have time. */
  get isInDoubt(): boolean {
    return [...this.#greenFor.values()].some(({ hasData, ms }) => !hasData && ms < NOTICE_MS);
  }

  hasNewest({ writes }: Folder): boolean {
    return [...this.#newest].some((write) => writes.has(write));
  }

  /** Also for a container of Compose, before the first deploy. */
  write({ folder, subpath }: Pick<Instance, "folder" | "subpath">): void {
    const before = this.#newestIn(folder, subpath);
    const write = this.#cluster.ledger.write(subpath, folder);
    if (before === undefined && !this.acceptsAny && this.#newest.size > 0) return;
    this.#newest.delete(before);
    this.#newest.add(write);
  }

  #newestIn(folder: Folder, subpath: string): Write | undefined {
    const visible = (write: Write): boolean => write.volume === subpath && folder.writes.has(write);
    return folder.isTorn ? undefined : lastOf([...this.#newest].filter(visible));
  }

  /** Lets each task write once, and judges the status. */
  step(): void {
    const { instances } = this;
    const writers = instances.filter(({ isReadOnly }) => !isReadOnly);
    for (const writer of writers) this.write(writer);
    this.#checkWriters(writers.filter(({ isRun }) => !isRun));
    if (!this.acceptsAny && !this.isUnforeseeable) this.#checkConsent(instances);
    const judged = !this.acceptsAny && this.#cluster.isGreen ? instances : [];
    const before = this.#greenFor;
    this.#greenFor = new Map();
    for (const one of judged) {
      const newest = this.#newestIn(one.folder, one.subpath);
      const [hasData, last] = [newest !== undefined, before.get(one.taskId)];
      const ms = last?.hasData === hasData ? last.ms + STEP_MS : 0;
      this.#greenFor.set(one.taskId, { hasData, ms });
      if (ms < NOTICE_MS) continue;
      if (newest === undefined)
        this.#cluster.ledger.violate("status", STAYS_GREEN, this.#describe(one));
      else if (instances.length === 1) this.#newest = new Set([newest]);
    }
  }

  #checkConsent(instances: readonly Instance[]): void {
    const stray = instances.find(({ folder, subpath }) => !this.#newestIn(folder, subpath));
    const kind = "a task lacks the newest writes, and nobody has said yes";
    if (stray) this.#cluster.ledger.violate("consent", kind, this.#describe(stray));
  }

  /** The file has one service, so two services are the names before and after a rename. */
  #checkWriters(writers: readonly Instance[]): void {
    for (const { service, folder, source, host } of this.allowsWriters ? [] : writers) {
      const other = writers.find((one) => one.folder === folder && one.service !== service);
      if (other === undefined) continue;
      const detail = `${service} and ${other.service} write ${source} on ${host.name}`;
      this.#cluster.ledger.violate("consent", "two services write the same data", detail);
    }
  }

  #describe({ service, host, source }: Instance): string {
    return `${service} runs on ${host.name} with ${source}, which lacks write #${lastOf(this.#newest)?.number}`;
  }
}

/** The innermost mount around the program's path has the data. */
function instanceOf(host: Host, taskId: string, { service, image, mounts }): Instance {
  const path = IMAGES[image].dataPath ?? mounts[0].Target;
  const [mount] = mounts
    .filter(({ Target }) => `${path}/`.startsWith(`${Target}/`))
    .sort((a, b) => b.Target.length - a.Target.length);
  const { Type, Source: source, Target, ReadOnly: isReadOnly = false } = mount;
  const folder = Type === "bind" ? host.machine.folderAt(source) : host.machine.folderOf(source);
  if (folder === undefined) throw new Error(`${source} is gone from under its container`);
  const isRun = !SERVICE_KEYS.some((key) => service === `${STACK}_${key}`);
  const subpath = relative(Target, path);
  return { taskId, service, host, source, folder, subpath, isReadOnly, isRun };
}
