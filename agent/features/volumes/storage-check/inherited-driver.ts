/**
 * Under an earlier release, a task got the node's volume whatever device and server its mount named,
 * so that volume has the service's data. Such a mount is *inherited*, and gets no substitute until
 * the user changes its device or server, or restarts the service.
 */
import { join } from "node:path";
import type { Mount } from "../../../../shared/domain/spec.ts";
import { mountsOf, targetOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { originalName, wantedAddress } from "../../../../shared/domain/volumes/substitutes.ts";
import { SerialQueue } from "../../../../shared/node/slots.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { KnownTask } from "../../../task/worker-loop.ts";
import { type NotePorts, ownerOf } from "./notes-driver.ts";

type Ports = Pick<NotePorts, "folder" | "disk" | "logger">;

interface ServiceNote {
  /** The `ForceUpdate` of the last task that has started. */
  readonly restarts: number;
  /** See `keysOf`. This list only ever shrinks. */
  readonly inherited: readonly string[];
}

/** Each `mounts` has the task's mounts with their templates filled in. */
export class InheritedMounts {
  readonly #ports: Ports;
  readonly #writes = new SerialQueue();

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  /** Returns the targets of the task's inherited mounts. */
  async targetsOf(known: KnownTask, mounts: readonly Mount[]): Promise<readonly string[]> {
    if (!mounts.some(wantedAddress)) return [];
    const { inherited } = await this.#nextNote(known, mounts);
    const keys = keysOf(known);
    return mounts.filter((_, at) => inherited.includes(keys[at] ?? "")).map(targetOf);
  }

  /** For a task that has started. An update that fails earlier must change nothing. */
  async remember(known: KnownTask, mounts: readonly Mount[]): Promise<void> {
    const hasVolumes = mounts.some(({ Type, Source }) => Type === "volume" && Source);
    if (!hasVolumes || ownerOf(known) !== known.task.serviceName) return;
    await this.#writes.run(async () =>
      this.#write(`${ownerOf(known)}.service`, await this.#nextNote(known, mounts)),
    );
  }

  /** For a volume that is about to be made with its mount's options. No new service inherits it. */
  noteNewVolume(name: string): Promise<void> {
    return this.#writes.run(() => this.#write(`${originalName(name)}.volume`, {}));
  }

  async #nextNote(known: KnownTask, mounts: readonly Mount[]): Promise<ServiceNote> {
    const restarts = known.spec.TaskTemplate?.ForceUpdate ?? 0;
    const keys = keysOf(known);
    const last = await this.#read(`${ownerOf(known)}.service`);
    if (last && Array.isArray(last.inherited)) {
      const unchanged = last.inherited.filter((key) => keys.includes(key));
      const isRestarted = restarts > (last.restarts ?? 0) && !mayRunAgain(known);
      return { restarts, inherited: isRestarted ? [] : unchanged };
    }
    const inherited: string[] = [];
    for (const [at, mount] of mounts.entries()) {
      if (wantedAddress(mount) && !(await this.#read(`${mount.Source}.volume`)))
        inherited.push(keys[at] ?? "");
    }
    return { restarts, inherited };
  }

  /** A fault of skepd's own disk must not keep tasks from starting. */
  async #read(name: string): Promise<Partial<ServiceNote> | undefined> {
    const { folder, disk, logger } = this.#ports;
    const file = join(folder, encodeURIComponent(name));
    try {
      const text = await disk.readText(file);
      return text === undefined ? undefined : JSON.parse(text);
    } catch (error) {
      logger.warn({ file, error: messageOf(error) }, "cannot read the note of a mount");
      return undefined;
    }
  }

  async #write(name: string, note: Partial<ServiceNote>): Promise<void> {
    const { folder, disk, logger } = this.#ports;
    const file = join(folder, encodeURIComponent(name));
    const text = JSON.stringify(note);
    try {
      if ((await disk.readText(file)) !== text) await disk.writeText(file, text);
    } catch (error) {
      logger.warn({ file, error: messageOf(error) }, "cannot write the note of a mount");
    }
  }
}

/** A deploy raises the `ForceUpdate` of such a service by itself, as for a migration. */
function mayRunAgain({ spec: { Mode, TaskTemplate } }: KnownTask): boolean {
  const isJob = (Mode?.ReplicatedJob ?? Mode?.GlobalJob) !== undefined;
  return isJob || (TaskTemplate?.RestartPolicy?.Condition || "any") !== "any";
}

/** Templates stay as they are written, so all replicas have the same keys. */
function keysOf({ spec }: KnownTask): readonly string[] {
  return mountsOf(spec).map((mount) => `${mount.Source} ${wantedAddress(mount)}`);
}
