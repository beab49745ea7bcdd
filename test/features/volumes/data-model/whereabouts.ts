/**
 * Knows which data each program has had at which path, and which of them a running task lacks now.
 * It reads only the hosts' containers and disks.
 */
import { join } from "node:path/posix";
import type { DiskMachine, Folder } from "./disk-machine.ts";
import type { Host } from "./host.ts";
import type { Write } from "./ledger.ts";

export interface Mounted {
  readonly source: string;
  readonly target: string;
  readonly isReadOnly: boolean;
  /** Undefined if a person has deleted it. */
  readonly folder: Folder | undefined;
}

export interface Container {
  readonly taskId: string;
  /** Stays the same when the service is renamed. */
  readonly program: string;
  readonly image: string;
  readonly machine: DiskMachine;
  readonly mounts: readonly Mounted[];
}

/** The newest write that a program has had in one subfolder of a mount. */
export interface Possession extends Omit<Container, "mounts">, Mounted {
  readonly write: Write;
}

export class Whereabouts {
  readonly #hosts: readonly Host[];
  readonly #programOf: (service: string) => string;
  readonly #possessions = new Map<string, Possession>();

  constructor(hosts: readonly Host[], programOf: (service: string) => string) {
    this.#hosts = hosts;
    this.#programOf = programOf;
  }

  get containers(): readonly Container[] {
    return this.#hosts.flatMap(({ machine }) =>
      [...machine.containers]
        .filter(([, { state }]) => state === "running")
        .map(([taskId, { service, image, mounts }]) => ({
          taskId,
          program: this.#programOf(service),
          image,
          machine,
          mounts: mounts.map(({ Type, Source, Target, ReadOnly = false }) => ({
            source: Source,
            target: Target,
            isReadOnly: ReadOnly,
            folder: Type === "bind" ? machine.folderAt(Source) : machine.folderOf(Source),
          })),
        })),
    );
  }

  /** The data that are really left or split. */
  get lacking(): readonly Possession[] {
    const { containers } = this;
    return [...this.#possessions.values()].filter((data) => {
      const own = containers.filter(({ program }) => program === data.program);
      return this.#mayExist(data) && !own.every((container) => has(container, data));
    });
  }

  /** Call it after each write and each start. */
  note(containers: readonly Container[] = this.containers): void {
    for (const { mounts, ...container } of containers) {
      const { program, image, machine } = container;
      for (const mount of mounts) {
        const { target, isReadOnly, folder } = mount;
        const newest = new Map<string, Write>();
        for (const write of folder?.writes ?? []) newest.set(write.volume, write);
        for (const [subpath, write] of newest) {
          const key = [program, image, target, isReadOnly, machine.hostname, folder.id, subpath];
          this.#possessions.set(key.join(" "), { ...container, ...mount, write });
        }
      }
    }
  }

  /** The operator accepts that the tasks lack what they lack. */
  accept(): void {
    this.#forget(this.lacking);
  }

  /** A program that has only dropped a mount leaves its data to another one that writes them. */
  handOver(): void {
    const { containers } = this;
    const isHandedOver = ({ program, target, folder }: Possession): boolean => {
      const own = containers.flatMap((one) => (one.program === program ? one.mounts : []));
      if (own.some((mount) => mount.target === target || mount.folder === folder)) return false;
      const all = containers.flatMap(({ mounts }) => mounts);
      return all.some((mount) => mount.folder === folder && !mount.isReadOnly);
    };
    this.#forget(this.lacking.filter(isHandedOver));
  }

  #forget(some: readonly Possession[]): void {
    for (const [key, data] of this.#possessions) {
      if (some.includes(data)) this.#possessions.delete(key);
    }
  }

  /** No node can report that a lost disk is lost. */
  #mayExist({ machine, write }: Possession): boolean {
    const machines = this.#hosts.map((host) => host.machine);
    const copies = machines.flatMap((one) => one.copies);
    return !machines.includes(machine) || copies.some(({ writes }) => writes.has(write));
  }
}

/** Each image of the model has another `VOLUME`, so nobody can know where another image looks. */
function has({ image, mounts }: Container, data: Possession): boolean {
  const path = join(data.target, data.write.volume);
  const [innermost] = mounts
    .filter(({ target }) => `${path}/`.startsWith(`${target}/`))
    .sort((a, b) => b.target.length - a.target.length);
  if (image !== data.image || innermost?.target !== data.target) return false;
  return innermost.folder?.writes.has(data.write) === true;
}
