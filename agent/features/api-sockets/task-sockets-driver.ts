/** Gives each task that asks for the Docker API a socket of its own, on which skepd answers. */
import { statSync } from "node:fs";
import type { Server } from "node:http";
import { join } from "node:path";
import { apiAccessOf } from "../../../shared/domain/labels/api-access.ts";
import { SerialQueue } from "../../../shared/node/slots.ts";
import { bounded } from "../../../shared/node/with-timeout.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { RunnableTask } from "../../runtime/runtime.ts";
import type { TaskHooks } from "../../task/task-hooks.ts";
import { findFile } from "./find-files-driver.ts";
import {
  type FoundFile,
  type FoundFiles,
  type HostPaths,
  mountsWith,
  pathsToFind,
  planSocket,
  type SocketKind,
  type SocketPlan,
} from "./plan-socket.ts";
import { SocketFiles, type SocketOwner } from "./socket-files-driver.ts";

export interface TaskSocketsOptions {
  readonly host: HostPaths;
  /** Of skepd's own sockets. */
  readonly owner: () => SocketOwner;
  readonly createServer: (kind: SocketKind) => Server;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface TaskSocket {
  /** TASK.KIND: the next skepd learns from the file's name which API to serve. */
  readonly name: string;
  readonly server: Server;
}

const FIND_BOUND_MS = 5_000;
/** Programs such as Prometheus run as nobody, and the label has already granted the right. */
const EVERYBODY = 0o666;

export class TaskSockets implements TaskHooks {
  readonly #options: TaskSocketsOptions;
  readonly #files: SocketFiles;
  readonly #sockets = new Map<TaskId, TaskSocket>();
  /** For all changes of files and mounts. */
  readonly #queue = new SerialQueue();
  /** Undefined until the first task needs the folder. */
  #isShared: boolean | undefined;

  constructor(options: TaskSocketsOptions) {
    this.#options = options;
    this.#files = new SocketFiles(join(options.host.execRoot, "api"));
  }

  /** Answers again on the sockets that an earlier skepd gave to tasks. */
  async restore(): Promise<void> {
    for (const name of this.#files.names()) {
      const [id, kind] = name.split(".") as [TaskId, string?];
      const server = this.#options.createServer(
        kind === "full" || kind === "monitor" ? kind : "read",
      );
      this.#sockets.set(id, { name, server });
      this.#isShared ??= await this.#share();
      try {
        await this.#files.createCover(server, name);
        await this.#files.cover(name);
      } catch (error) {
        this.#options.logger.warn(
          { task: id, error: messageOf(error) },
          "cannot renew a task's Docker socket: replace the task with `docker service update --force`",
        );
      }
    }
  }

  /** Returns the task with the mounts that the runtime must make. */
  async prepare(runnable: RunnableTask, signal: AbortSignal): Promise<RunnableTask> {
    const { task, spec } = runnable;
    const { host } = this.#options;
    const paths = pathsToFind(spec, host);
    if (paths.length === 0) return runnable;
    const plan = planSocket(spec, host, await this.#find(runnable, paths, signal));
    const name = `${task.id}.${plan.socket}`;
    if (plan.socket !== undefined) await this.#queue.run(() => this.#ensure(task.id, name, plan));
    const Mounts = mountsWith(plan, this.#files.pathOf(name), this.#isShared === true);
    const ContainerSpec = { ...spec.TaskTemplate?.ContainerSpec, Mounts };
    return {
      ...runnable,
      spec: { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } },
    };
  }

  /** Only a task with `skep.api=read` depends on a complete answer. Others go by the names. */
  async #find(
    { task, spec }: RunnableTask,
    paths: readonly string[],
    signal: AbortSignal,
  ): Promise<FoundFiles> {
    const { clock, host, logger } = this.#options;
    const isRead = apiAccessOf(spec) === "read";
    const found = new Map<string, FoundFile>();
    try {
      await bounded(clock, FIND_BOUND_MS, signal, async (bound) => {
        for (const path of paths) {
          const file = await findFile(path, bound);
          if (file !== undefined) found.set(path, file);
        }
      });
    } catch (cause) {
      signal.throwIfAborted();
      const message = `cannot check where the task's mounts lead: ${messageOf(cause)}`;
      if (isRead) throw new ClusterError("UNAVAILABLE", message, { cause });
      logger.warn({ task: task.id }, message);
    }
    // A link to the socket would pass for a missing file.
    if (isRead && host.engine !== undefined && !found.has(host.engine)) {
      throw new ClusterError("UNAVAILABLE", `the engine's socket ${host.engine} is missing`);
    }
    return found;
  }

  async #ensure(id: TaskId, name: string, plan: SocketPlan): Promise<void> {
    this.#files.ensureFolder();
    this.#isShared ??= await this.#share();
    if (this.#sockets.has(id)) return;
    const server = this.#options.createServer(plan.socket ?? "read");
    try {
      await this.#files.create(server, name, this.#ownerFor(plan));
    } catch (error) {
      server.close();
      throw error;
    }
    this.#sockets.set(id, { name, server });
  }

  async #share(): Promise<boolean> {
    try {
      await this.#files.ensureShared();
      return true;
    } catch (error) {
      this.#options.logger.warn(
        { error: messageOf(error) },
        "skepd cannot mount, so tasks will lose their Docker socket when it restarts",
      );
      return false;
    }
  }

  #ownerFor({ socket, replaces }: SocketPlan): SocketOwner {
    const { host, owner } = this.#options;
    const path = replaces === "engine" ? host.engine : undefined;
    const { uid, gid, mode } = path === undefined ? owner() : statSync(path);
    return { uid, gid, mode: socket === "read" ? EVERYBODY : mode };
  }

  /**
   * Runs the start of a task that an earlier skepd may have prepared. The task must mount the file
   * below the cover, because only a mount on that file reaches it after the next restart.
   */
  start<Result>(id: TaskId, start: () => Promise<Result>): Promise<Result> {
    const name = this.#sockets.get(id)?.name;
    return name !== undefined && this.#files.isCovered(name)
      ? this.#startUncovered(name, start)
      : start();
  }

  async #startUncovered<Result>(name: string, start: () => Promise<Result>): Promise<Result> {
    await this.#queue.run(() => this.#files.uncover(name));
    try {
      return await start();
    } finally {
      await this.#queue.run(() => this.#files.cover(name));
    }
  }

  /** For a task whose container is gone. */
  remove(id: TaskId): void {
    const socket = this.#sockets.get(id);
    if (socket === undefined) return;
    this.#sockets.delete(id);
    closeServer(socket.server);
    this.#queue
      .run(() => this.#files.remove(socket.name))
      .catch((error: unknown) => {
        const fields = { task: id, error: messageOf(error) };
        this.#options.logger.warn(fields, "cannot remove a task's Docker socket");
      });
  }

  keepOnly(isKnown: (id: TaskId) => boolean): void {
    for (const id of [...this.#sockets.keys()]) if (!isKnown(id)) this.remove(id);
  }

  /** Leaves the files, which running tasks have mounted. */
  close(): Promise<void> {
    return this.#queue.run(async () => {
      for (const { server } of this.#sockets.values()) closeServer(server);
      this.#sockets.clear();
    });
  }
}

function closeServer(server: Server): void {
  server.close();
  server.closeAllConnections();
}
