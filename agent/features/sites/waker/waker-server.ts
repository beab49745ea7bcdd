/**
 * Holds the requests of a site that has no task, until one is ready. HAProxy sends them here as to
 * a backup server. The waker reads no HTTP: it leaves a connection unread, and then passes its
 * bytes to a task, so uploads, WebSockets and gRPC wait alike and cost no memory.
 */
import { chmodSync, chownSync, rmSync } from "node:fs";
import type { Server, Socket } from "node:net";
import { join } from "node:path";
import type { Loop } from "../../../../shared/domain/nodes/failing-loop.ts";
import { clearFailures, noteLeftOut } from "../../../../shared/node/loop-health.ts";
import { createServer } from "../../../../shared/node/owned/net.ts";
import type { Clock, Instant, Timer } from "../../../../shared/util/clock.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { ServiceId, TaskId } from "../../../../shared/util/ids.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import type { Dial } from "../../../sockets/dial/dial-driver.ts";
import { NOT_READY_PAGE } from "../haproxy/global.ts";
import type { UsedTask } from "../plan-servers.ts";
import { type Pool, type PoolKey, shortHash } from "../wanted.ts";

/** HAProxy sees only this folder, and connects as a member of this group. */
export interface Jail {
  readonly folder: string;
  readonly gid: number;
}

export interface WakerOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly dial: Dial;
  /** Called when a service's first request begins to wait. */
  readonly onHeld: (serviceId: ServiceId) => void;
}

/** A request waits this long, unless its site says otherwise. */
export const HOLD_MS = 30_000;
export const MAX_HELD_OF_SITE = 1_000;
export const MAX_HELD = 5_000;
const RETRY_MS = 100;
const KEEP_ALIVE_MS = 15_000;
/** A refused request may send the rest of its body for this long. */
const LINGER_MS = 5_000;

const REFUSAL =
  "HTTP/1.1 503 Service Unavailable\r\ncontent-type: text/plain\r\nretry-after: 5\r\n" +
  `connection: close\r\ncontent-length: ${NOT_READY_PAGE.length}\r\n\r\n${NOT_READY_PAGE}`;

/** One pool's socket, and the connections that wait at it. */
interface Gate {
  readonly pool: Pool;
  readonly server: Server;
  readonly waiting: Set<Held>;
  tasks: readonly UsedTask[];
  holdMs: number;
  turn: number;
  retry: Timer | undefined;
}

interface Held {
  readonly client: Socket;
  readonly until: Instant;
  timer: Timer | undefined;
}

function loopOf({ serviceId, port }: Pool): Loop {
  return { name: `holding requests for port ${port} of ${serviceId}`, neededBy: [serviceId] };
}

export class Waker {
  readonly #options: WakerOptions;
  readonly #gates = new Map<PoolKey, Gate>();
  readonly #heldByService = new Map<ServiceId, number>();
  #held = 0;
  /** Holds the task of each connection that is being passed on. They outlast their gate. */
  readonly #passing = new Map<Socket, UsedTask>();

  constructor(options: WakerOptions) {
    this.#options = options;
  }

  /** Returns the name of the pool's socket in the jail. The socket listens on return. */
  open(pool: Pool, { folder, gid }: Jail, holdMs: number = HOLD_MS): string {
    const name = `w${shortHash(pool.key).slice(0, 12)}`;
    const known = this.#gates.get(pool.key);
    if (known !== undefined) {
      known.holdMs = holdMs;
      return name;
    }
    const server = createServer({ pauseOnConnect: true, allowHalfOpen: true });
    const gate: Gate = {
      pool,
      server,
      waiting: new Set(),
      tasks: [],
      holdMs,
      turn: 0,
      retry: undefined,
    };
    server.on("connection", (client) => this.#admit(gate, client));
    server.on("error", (error) => {
      this.#options.logger.warn({ err: messageOf(error) }, "the edge cannot hold requests");
      if (!server.listening) noteLeftOut(loopOf(pool), error);
    });
    const path = join(folder, name);
    // A skepd that was killed has left its socket.
    rmSync(path, { force: true });
    server.listen({ path, backlog: MAX_HELD_OF_SITE });
    if (!server.listening) return name;
    clearFailures(loopOf(pool));
    this.#gates.set(pool.key, gate);
    chownSync(path, -1, gid);
    chmodSync(path, 0o660);
    return name;
  }

  /** Call this when HAProxy has the change, with the tasks that get the pool's requests. */
  follow({ key }: Pool, tasks: readonly UsedTask[]): void {
    const gate = this.#gates.get(key);
    if (gate === undefined) return;
    gate.tasks = tasks;
    this.#release(gate);
  }

  /** Call this when HAProxy no longer uses the pool's socket. Waiting requests get a 503. */
  forget(pool: Pool): void {
    const { key } = pool;
    clearFailures(loopOf(pool));
    const gate = this.#gates.get(key);
    if (gate === undefined) return;
    this.#gates.delete(key);
    gate.server.close();
    gate.retry?.cancel();
    for (const held of [...gate.waiting]) this.#giveUp(gate, held);
  }

  heldOf(serviceId: ServiceId): number {
    return this.#heldByService.get(serviceId) ?? 0;
  }

  /** True while a request that waited here is open at the task. HAProxy does not know that. */
  uses(taskId: TaskId): boolean {
    return this.passedTo.some((task) => task.taskId === taskId);
  }

  /** The task of each request that waited here and is still open. */
  get passedTo(): readonly UsedTask[] {
    return [...this.#passing.values()];
  }

  endRequestsOf(taskId: TaskId): void {
    for (const [client, task] of this.#passing) if (task.taskId === taskId) client.destroy();
  }

  close(): void {
    for (const { pool } of [...this.#gates.values()]) this.forget(pool);
    for (const client of this.#passing.keys()) client.destroy();
  }

  #admit(gate: Gate, client: Socket): void {
    const isFull = this.heldOf(gate.pool.serviceId) >= MAX_HELD_OF_SITE || this.#held >= MAX_HELD;
    if (isFull) {
      this.#refuse(gate, client);
      return;
    }
    this.#hold(gate, { client, until: this.#options.clock.now() + gate.holdMs, timer: undefined });
    if (gate.retry === undefined) this.#release(gate);
  }

  #hold(gate: Gate, held: Held): void {
    const { clock, onHeld } = this.#options;
    const { serviceId } = gate.pool;
    held.timer = clock.after(Math.max(0, held.until - clock.now()), () => this.#giveUp(gate, held));
    gate.waiting.add(held);
    if (this.#count(serviceId, 1) === 1) onHeld(serviceId);
  }

  #unhold(gate: Gate, held: Held): void {
    held.timer?.cancel();
    gate.waiting.delete(held);
    this.#count(gate.pool.serviceId, -1);
  }

  #count(serviceId: ServiceId, change: number): number {
    const count = this.heldOf(serviceId) + change;
    this.#held += change;
    if (count === 0) this.#heldByService.delete(serviceId);
    else this.#heldByService.set(serviceId, count);
    return count;
  }

  #release(gate: Gate): void {
    for (const held of [...gate.waiting]) {
      const task = gate.tasks[gate.turn++ % gate.tasks.length];
      if (task === undefined) return;
      this.#unhold(gate, held);
      void this.#pass(gate, held, task);
    }
  }

  /** No byte is read before the task has accepted, so a failed connect loses nothing. */
  async #pass(gate: Gate, held: Held, to: UsedTask): Promise<void> {
    const { client } = held;
    this.#passing.set(client, to);
    const task = await this.#options.dial(to);
    if (task === undefined) {
      this.#passing.delete(client);
      this.#holdAgain(gate, held);
      return;
    }
    // This finds a dead node while no manager says so.
    task.setKeepAlive(true, KEEP_ALIVE_MS);
    task.once("close", () => {
      this.#passing.delete(client);
      client.destroySoon();
    });
    client.once("close", () => task.destroy());
    if (client.destroyed) task.destroy();
    else client.pipe(task).pipe(client);
  }

  #holdAgain(gate: Gate, held: Held): void {
    if (this.#gates.get(gate.pool.key) !== gate) {
      this.#refuse(gate, held.client);
      return;
    }
    this.#hold(gate, held);
    gate.retry ??= this.#options.clock.after(RETRY_MS, () => {
      gate.retry = undefined;
      this.#release(gate);
    });
  }

  #giveUp(gate: Gate, held: Held): void {
    this.#unhold(gate, held);
    this.#refuse(gate, held.client);
  }

  /** For a closed HTTP/2 connection HAProxy answers 502, which gRPC reads as UNAVAILABLE too. */
  #refuse({ pool }: Gate, client: Socket): void {
    if (pool.protocol === "h2c") {
      client.destroy();
      return;
    }
    // Closing a socket with unread bytes would reset it, and lose the answer.
    client.resume().end(REFUSAL);
    const linger = this.#options.clock.after(LINGER_MS, () => client.destroy());
    client.once("close", () => linger.cancel());
  }
}
