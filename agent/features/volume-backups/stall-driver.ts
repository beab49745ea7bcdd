/** Adds to the reports of an order why it makes no progress. It never ends the work. */
import { parseFolderName } from "../../../shared/domain/volumes/folders.ts";
import type {
  BackupOrder,
  BackupReport,
} from "../../../shared/features/volume-backups/backups-topic.ts";
import type { RepositoryAccess } from "../../../shared/features/volume-backups/repository.ts";
import { hostRoot } from "../../../shared/node/host-root.ts";
import type { Clock, Timer } from "../../../shared/util/clock.ts";
import { awaitAnswer, lookAt } from "../../paths/look-driver.ts";

export type WatchedOrder =
  BackupOrder | { readonly action: "list" | "back-up-cluster"; readonly access: RepositoryAccess };

type Stall = Pick<BackupReport, "message" | "isPathSilent">;

const STALL_MS = 30_000;

function stallText({ state }: BackupReport): string {
  if (state === "command") return "the command of skep.backup.command neither reads nor writes";
  const what = state === "paused" ? "its pause" : state === "pruning" ? "pruning" : state;
  return `nothing is read or written during ${what}. Check the repository's storage, the node's disks and the engine`;
}

function localPathsOf(order: WatchedOrder): readonly string[] {
  const places =
    order.action !== "back-up"
      ? [order.access.location]
      : order.volumes.flatMap(({ name, access }) => [parseFolderName(name)?.path, access.location]);
  return places.flatMap((path) => (path?.startsWith("/") ? path : []));
}

export class StallWatch {
  /** Resolves when the work stalls for the first time. */
  readonly stalled: Promise<void>;
  readonly #clock: Clock;
  readonly #paths: readonly string[];
  readonly #send: (report: BackupReport) => void;
  #onStall: () => void = () => {};
  #report: BackupReport = { state: "opening" };
  #stall: Stall | undefined;
  #timer: Timer | undefined;
  /** Aborts at the end of a stall. */
  #search: AbortController | undefined;

  constructor(clock: Clock, order: WatchedOrder, send: (report: BackupReport) => void) {
    this.#clock = clock;
    this.#paths = localPathsOf(order);
    this.#send = send;
    this.stalled = new Promise((resolve) => {
      this.#onStall = resolve;
    });
    this.onActive();
  }

  /** restic repeats its status also while it hangs, so only a change is progress. */
  readonly onProgress = (report: BackupReport): void => {
    const isNew = JSON.stringify(report) !== JSON.stringify(this.#report);
    this.#report = report;
    if (isNew) this.onActive();
    this.#tell(this.#stall);
  };

  readonly onActive = (): void => {
    this.close();
    this.#timer = this.#clock.after(STALL_MS, () => void this.#explain());
    if (this.#stall !== undefined) this.#tell(undefined);
  };

  /** @param message names a path that does not answer */
  readonly onWait = (message: string | undefined): void => {
    this.close();
    if (message === undefined) this.onActive();
    else this.#tell({ message, isPathSilent: true });
  };

  close(): void {
    this.#timer?.cancel();
    this.#search?.abort();
    this.#search = undefined;
  }

  async #explain(): Promise<void> {
    this.#search = new AbortController();
    const { signal } = this.#search;
    const tell = (message?: string): void => {
      if (signal.aborted) return;
      this.#tell(message ? { message, isPathSilent: true } : { message: stallText(this.#report) });
    };
    tell();
    for (const path of this.#paths) {
      await awaitAnswer(this.#clock, path, lookAt({ root: hostRoot(), path }, signal), tell);
    }
  }

  #tell(stall: Stall | undefined): void {
    this.#stall = stall;
    if (stall !== undefined) this.#onStall();
    this.#send({ ...this.#report, ...stall });
  }
}
