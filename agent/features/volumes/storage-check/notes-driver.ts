/** Notes on the node's disk what each path of a service was, and holds back a task that would get something else. */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { runOf } from "../../../../shared/domain/labels/run-label.ts";
import { ownerOfStep } from "../../../../shared/domain/labels/step-label.ts";
import type { Mount } from "../../../../shared/domain/spec.ts";
import { type TaskError, taskError } from "../../../../shared/domain/task-reasons/words.ts";
import { shownName } from "../../../../shared/domain/volumes/folders.ts";
import { locationOf } from "../../../../shared/domain/volumes/mount-table.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import type { KnownTask } from "../../../task/worker-loop.ts";
import type { Disk } from "../../../volumes/disk.ts";
import { decideStart, type SeenSource, type SourceNote } from "./decisions.ts";
import type { Source } from "./sources-driver.ts";

export interface NotePorts {
  readonly folder: string;
  readonly hostname: string;
  readonly disk: Pick<Disk, "readText" | "writeText">;
  readonly logger: Logger;
  lookAtSource(path: string, signal: AbortSignal): Promise<SeenSource>;
}

/** A plain volume gets no note, because its home recognizes it. */
export class SourceNotes {
  readonly #ports: NotePorts;

  constructor(ports: NotePorts) {
    this.#ports = ports;
  }

  /** Returns why the task must not start with this mount now. */
  async obstacle(
    known: KnownTask,
    mount: Mount,
    { kind, path }: Source,
    signal: AbortSignal,
  ): Promise<TaskError | undefined> {
    const { hostname, lookAtSource } = this.#ports;
    const noteFile = this.#fileOf(known, path);
    const note = kind === "volume" ? undefined : await this.#read(noteFile);
    if (note === undefined) return undefined;
    const { serviceId, volumes: checks = [] } = known.task;
    const start = {
      serviceId,
      writes: mount.ReadOnly !== true,
      isBound: kind === "bound",
      isMade: mount.BindOptions?.CreateMountpoint === true,
      propagates: /shared|slave/.test(mount.BindOptions?.Propagation ?? ""),
      isReleased: checks.some(({ name, mustExist }) => shownName(name) === path && !mustExist),
    };
    const source = await lookAtSource(path, signal);
    const verdict = decideStart(start, note, source);
    if (verdict === "start") return undefined;
    return taskError({
      kind: "volume-fault",
      volumes: [path],
      fault: source.kind === "missing" ? "missing" : "replaced",
      hostname,
      noteFile,
      ...(verdict === "unmounted" && { unmounted: note.point }),
    });
  }

  /** For a path that the task is known to have mounted. */
  async remember(known: KnownTask, { kind, path }: Source, signal: AbortSignal): Promise<void> {
    if (kind === "volume" || ownerOf(known) !== known.task.serviceName) return;
    const { lookAtSource, disk } = this.#ports;
    const { table, realPath, birth } = await lookAtSource(path, signal);
    const point = locationOf(table, realPath)?.point;
    if (point === undefined || birth === "") return;
    const file = this.#fileOf(known, path);
    const note: SourceNote = { serviceId: known.task.serviceId, point, birth };
    const text = JSON.stringify(note);
    if ((await disk.readText(file)) !== text) await disk.writeText(file, text);
  }

  #fileOf(known: KnownTask, path: string): string {
    const digest = createHash("sha256").update(path).digest("hex").slice(0, 12);
    return join(this.#ports.folder, `${encodeURIComponent(ownerOf(known))}-${digest}`);
  }

  /** A fault of skepd's own disk must not keep tasks from starting. */
  async #read(file: string): Promise<SourceNote | undefined> {
    try {
      const note = JSON.parse((await this.#ports.disk.readText(file)) ?? "{}");
      return typeof note.point === "string" ? note : undefined;
    } catch (error) {
      this.#ports.logger.warn({ file, error: messageOf(error) }, "cannot read the note of a mount");
      return undefined;
    }
  }
}

/** A one-off run or a step goes by the notes of its service. */
export function ownerOf({ task, spec }: KnownTask): string {
  return runOf(spec)?.Service ?? ownerOfStep(spec) ?? task.serviceName;
}
