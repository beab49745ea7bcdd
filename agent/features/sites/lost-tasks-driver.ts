/**
 * Ends the requests at tasks whose node is down, which would otherwise hang until TCP gives up. The
 * leader's word alone ends none, because this edge may still reach a node that the managers can't.
 */
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";
import type { Dial } from "../../sockets/dial/dial-driver.ts";
import { readRequests } from "./haproxy/answers.ts";
import { endRequest, endRequests } from "./haproxy/commands.ts";
import type { Instance } from "./instance-driver.ts";
import { taskAt, taskOf, type UsedTask } from "./plan-servers.ts";
import type { Processes } from "./processes-driver.ts";
import type { Waker } from "./waker/waker-server.ts";
import type { Wanted } from "./wanted.ts";

export interface LostTasksOptions {
  readonly processes: Processes;
  readonly waker: Waker;
  readonly dial: Dial;
}

/** One lost packet must not end a request. */
const FAILED_CONNECTS = 2;

export class LostTasks {
  readonly #options: LostTasksOptions;
  /** Holds each lost task that has open requests, with its failed connects in a row. */
  #probes = new Map<TaskId, { failures: number; isRunning: boolean }>();

  constructor(options: LostTasksOptions) {
    this.#options = options;
  }

  /** The owner calls this once a second. It does not wait for the connects. */
  async tick({ sites }: Wanted): Promise<void> {
    const before = this.#probes;
    this.#probes = new Map();
    for (const { id, lost } of sites.values()) {
      if (lost === undefined) continue;
      for (const task of await this.#busyTasks(id)) {
        if (!lost.includes(task.taskId) || this.#probes.has(task.taskId)) continue;
        const probe = before.get(task.taskId) ?? { failures: 0, isRunning: false };
        this.#probes.set(task.taskId, probe);
        if (probe.failures >= FAILED_CONNECTS) await this.#endRequests(id, task.taskId);
        if (probe.isRunning) continue;
        probe.isRunning = true;
        void this.#options.dial(task).then((socket) => {
          socket?.destroy();
          probe.failures = socket === undefined ? probe.failures + 1 : 0;
          probe.isRunning = false;
        });
      }
    }
  }

  async #busyTasks(id: ServiceId): Promise<readonly UsedTask[]> {
    const { processes, waker } = this.#options;
    await processes.current?.instance.readService(id);
    await processes.eachStopping(({ instance }) => instance.readService(id));
    const servers = processes.all.flatMap(({ instance }) => instance.serversOf(id));
    const busy = servers.flatMap(({ name, open }) => (open > 0 && taskAt(name)) || []);
    return [...busy, ...waker.passedTo];
  }

  async #endRequests(id: ServiceId, taskId: TaskId): Promise<void> {
    const { processes, waker } = this.#options;
    waker.endRequestsOf(taskId);
    const current = processes.current?.instance;
    await current?.socket.run(current.pathsOf(id, taskId).map(endRequests));
    await processes.eachStopping(({ instance }) => endOneByOne(instance, taskId));
  }
}

async function endOneByOne({ socket }: Instance, taskId: TaskId): Promise<void> {
  const requests = readRequests(await socket.ask("show sess"));
  const own = requests.filter(({ server }) => taskOf(server) === taskId);
  await Promise.all(own.map(({ id }) => socket.run([endRequest(id)])));
}
