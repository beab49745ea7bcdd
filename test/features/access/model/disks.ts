/** Lets each task write its mark, and judges what the tasks find and what happens to the data. */
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import type { DataCluster } from "../../volumes/data-model/data-cluster.ts";
import type { Folder } from "../../volumes/data-model/disk-machine.ts";
import type { Host } from "../../volumes/data-model/host.ts";
import type { Copy, Write } from "../../volumes/data-model/ledger.ts";
import type { Given, Mark, Service, Stack } from "./given.ts";
import { ADMIN, authorOf, containerOf, isAnonymous, mountsIn, namesOf } from "./specs.ts";

interface Running {
  readonly taskId: string;
  readonly host: Host;
  readonly service: Service;
  readonly spec: ServiceSpec;
  readonly volumes: readonly { name: string; target: string; writes: boolean }[];
}

/** The stacks that have asked for something. An admin may touch everything. */
type Askers = Set<Stack | typeof ADMIN>;

const RUN_MS = 2_000;

export class Disks {
  /** Who has asked for a move, a restore or a deletion that may still be under way. */
  readonly movers: Askers = new Set();
  /** Who has a service with the labels of backups. */
  readonly backers: Askers = new Set();
  readonly #cluster: DataCluster;
  readonly #given: Given;
  readonly #violate: (kind: string, detail: string) => void;
  readonly #marks = new Map<Write, Mark>();
  readonly #tasks = new Map<string, { serviceId: string; spec: ServiceSpec; sinceMs?: number }>();
  readonly #snapshots = new Set<Copy>();
  #folders = new Map<Folder, { readonly place: string; readonly writes: Folder["writes"] }>();

  constructor(cluster: DataCluster, given: Given, violate: (kind: string, detail: string) => void) {
    this.#cluster = cluster;
    this.#given = given;
    this.#violate = violate;
    for (const { machine } of cluster.hosts) {
      const prepare = machine.prepare.bind(machine);
      machine.prepare = (runnable) => {
        const { task, spec } = runnable;
        this.#tasks.set(task.id, { serviceId: task.serviceId, spec });
        return prepare(runnable);
      };
    }
  }

  get running(): readonly Running[] {
    return this.#cluster.hosts.flatMap((host) =>
      [...host.machine.containers].flatMap(([taskId, { state, mounts }]) => {
        const { serviceId, spec } = this.#tasks.get(taskId);
        const service = this.#given.services.get(serviceId);
        if (state !== "running" || service === undefined) return [];
        const volumes = mounts
          .filter(({ Type }) => Type === "volume")
          .map(({ Source, Target, ReadOnly }) => ({
            name: Source,
            target: Target,
            writes: !ReadOnly,
          }));
        return { taskId, host, service, spec, volumes };
      }),
    );
  }

  #marksIn({ writes }: Pick<Copy, "writes">): readonly Mark[] {
    return [...writes].map((write) => this.#marks.get(write) as Mark);
  }

  #write(folder: Folder, mark: Mark): void {
    this.#marks.set(this.#cluster.ledger.write(mark.volume, folder), mark);
  }

  /** Root makes a volume on the host, and fills it. Returns false if the host has that name. */
  makeByHand({ machine }: Host, volume: string, labels: Record<string, string>): boolean {
    if (machine.engineVolumes.has(volume)) return false;
    void machine.engine.create(volume, { labels, options: {} });
    const mark = { stack: undefined, author: ADMIN, volume };
    this.#given.byHand.push(mark);
    this.#write(machine.folderOf(volume), mark);
    this.#folders = this.#lookAtFolders();
    return true;
  }

  /** Root kills the volume's containers on the host, and deletes the volume. */
  async destroy(host: Host, volume: string): Promise<void> {
    for (const { taskId, volumes, ...task } of this.running) {
      if (task.host === host && volumes.some(({ name }) => name === volume))
        host.machine.end(taskId, 137);
    }
    await host.machine.engine.remove(volume);
    this.#folders = this.#lookAtFolders();
  }

  /** Runs twice a second. */
  step(): void {
    this.#judgeCopies();
    this.#judgeSnapshots();
    const now = this.#cluster.clock.now();
    for (const running of this.running) {
      const { taskId, host, spec } = running;
      const task = this.#tasks.get(taskId);
      this.#runCode(running, authorOf(spec), task.sinceMs === undefined);
      task.sinceMs ??= now;
      if (containerOf(spec).Env?.includes("FAILS=1")) host.machine.end(taskId, 1);
      else if (spec.Mode?.ReplicatedJob && now >= task.sinceMs + RUN_MS)
        host.machine.end(taskId, 0);
    }
  }

  /** Runs somebody's program in the task. It judges the folders first, so no write counts as Skep's. */
  enter(running: Running, author: string): void {
    this.#judgeCopies();
    this.#runCode(running, author, true);
  }

  /** Somebody's program reads all volumes of the task, and may write to those that are writable. */
  #runCode(running: Running, author: string, isWriting: boolean): void {
    const { host, service, spec, volumes } = running;
    const { stack } = service;
    const who = `${spec.Name} of the stack ${stack.name} on ${host.name}`;
    for (const { name, writes } of volumes) {
      const folder = host.machine.folderOf(name) as Folder;
      const { marks, owner } = this.#given.volume(name, stack);
      if (!this.#given.mayUse(stack, name, writes)) {
        const detail = `${who} ${writes ? "writes" : "reads"} ${name} of the stack ${owner.name}`;
        this.#violate("a task has another stack's volume", detail);
      }
      const foreign = this.#marksIn(folder).find((mark) => !marks.has(mark));
      if (foreign !== undefined && stack.isTeam) {
        const detail = `${who} finds in ${name} ${describe(foreign)}`;
        this.#violate("a task reads data that its stack was not given", detail);
      }
      if (!writes || !isWriting) continue;
      const mark = { stack, author, volume: name };
      marks.add(mark);
      this.#write(folder, mark);
    }
    this.#judgeCode(running, author, who);
  }

  /** A task with a folder that only an admin could give must run and mount what the admin chose. */
  #judgeCode({ host, service, spec, volumes }: Running, author: string, who: string): void {
    const [path] = this.#given.foreignFolders(service, spec);
    if (path === undefined) return;
    const violate = (how: string): void =>
      this.#violate("a login's code runs with a folder of the host", `${who} has ${path}, ${how}`);
    if (author !== ADMIN) violate(`and runs the code of ${author}`);
    const chosen = service.vouched.flatMap(mountsIn);
    for (const { name, target } of volumes) {
      if (chosen.some((mount) => mount.Target === target && namesOf(mount).includes(name)))
        continue;
      const marks = this.#marksIn(host.machine.folderOf(name));
      const planted = marks.find((mark) => mark.author !== ADMIN);
      if (planted !== undefined) violate(`and at ${target} ${describe(planted)}`);
    }
  }

  #lookAtFolders() {
    return new Map(
      this.#cluster.hosts.flatMap(({ machine, name: host }) =>
        [...machine.engineVolumes.keys()].flatMap((name) => {
          const folder = machine.folderOf(name);
          return folder ? [[folder, { place: `${name} on ${host}`, writes: folder.writes }]] : [];
        }),
      ),
    );
  }

  /** A task adds to a folder's set of writes. A move or a restore gives the folder another set. */
  #judgeCopies(): void {
    const [before, after] = [this.#folders, this.#lookAtFolders()];
    this.#folders = after;
    for (const folder of new Set([...before.keys(), ...after.keys()])) {
      const [was, is] = [before.get(folder), after.get(folder)];
      if (is === undefined) {
        const [name] = was.place.split(" ");
        // These end with their task, or with a move that has failed.
        if (isAnonymous(name) || name.startsWith("skep-incoming.")) continue;
        this.#requireAsker(this.movers, was, `${was.place} is deleted`);
      } else if (was?.writes !== is.writes) {
        this.#requireAsker(this.movers, is, `${is.place} is filled`);
      } else if (was.place !== is.place) {
        this.#requireAsker(this.movers, is, `${was.place} becomes ${is.place}`);
      }
    }
  }

  #judgeSnapshots(): void {
    for (const { copy, location } of this.#cluster.programs.snapshots) {
      if (this.#snapshots.has(copy)) continue;
      this.#snapshots.add(copy);
      this.#requireAsker(this.backers, copy, `${location} gets a snapshot`);
    }
  }

  #requireAsker(askers: Askers, copy: Pick<Copy, "writes">, what: string): void {
    if (askers.has(ADMIN)) return;
    const mark = this.#marksIn(copy).find(
      (one) => ![...askers].some((stack) => this.#given.mayChange(stack, one)),
    );
    if (mark === undefined) return;
    const names = [...askers].map(({ name }) => name).join(" and ") || "nobody";
    const detail = `${what} with ${describe(mark)}, for ${names}`;
    this.#violate("Skep touches data for a stack that was not given them", detail);
  }
}

function describe({ stack, author, volume }: Mark): string {
  return `what ${author} wrote to ${volume} ${stack ? `in the stack ${stack.name}` : "by hand"}`;
}
