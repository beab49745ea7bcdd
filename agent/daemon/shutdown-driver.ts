/**
 * Stops the node's tasks in order before its machine goes down. The session and the networks stay
 * meanwhile: the managers replace the tasks of a node that is down, and its peers drop them.
 */

import { dependenciesOf } from "../../shared/domain/labels/after-labels.ts";
import { SHUTDOWN_TOPIC, type ShutdownOrder } from "../../shared/domain/nodes/shutdown-topic.ts";
import type { Rows } from "../../shared/domain/topic.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { Clock } from "../../shared/util/clock.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { AgentSession } from "../session/agent-session-loop.ts";
import { MAX_STOP_MS, nextToStop } from "../task/stop-order.ts";
import type { TaskWorker } from "../task/worker-loop.ts";

export interface ShutdownOptions {
  readonly worker: TaskWorker;
  readonly session: Pick<AgentSession, "topics" | "connected">;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

/** With time to drain and to kill. systemd forces a reboot that takes 30 minutes. */
export const SHUTDOWN_MS: number = 2 * MAX_STOP_MS + 120_000;
/** How long the tasks wait for the leader's orders, which may not come. */
const ORDERS_MS = 2_000;

/** Most tasks stop at once. */
function pauseAfter(waitedMs: number): number {
  return waitedMs < 5_000 ? 100 : 1_000;
}

/** Returns the function that stops the tasks. It resolves when they have ended, or at the limit. */
export function prepareShutdown(options: ShutdownOptions): () => Promise<void> {
  const { worker, session, clock, logger, signal } = options;
  let orders: Rows<ShutdownOrder> = new Map();
  const topic = session.topics.follow(SHUTDOWN_TOPIC, (given) => {
    orders = given;
  });
  const running = () =>
    worker.awaitedAtShutdown().map((id) => {
      const { task, spec = {} } = worker.known(id) ?? {};
      const own = { needs: dependenciesOf(spec).map(({ service }) => service), isMovable: false };
      return {
        id,
        service: task?.serviceName ?? "",
        ...(orders.get(task?.serviceId ?? "") ?? own),
      };
    });
  return async () => {
    worker.beginShutdown();
    topic.report("shutdown", {});
    logger.info({ tasks: running().length }, "the machine shuts down: stopping its tasks in order");
    // The clock may be set meanwhile, so the pauses are counted.
    for (let ms = 0; !signal.aborted; ms += pauseAfter(ms)) {
      const left = running();
      if (left.length === 0) return;
      if (ms >= SHUTDOWN_MS) {
        return logger.warn({ tasks: left.map(({ id }) => id) }, "tasks have not stopped in time");
      }
      if (!session.connected || orders.size > 0 || ms >= ORDERS_MS) {
        for (const { id, isMovable } of ms < MAX_STOP_MS ? nextToStop(left) : left)
          worker.interrupt(id, isMovable);
      }
      if (!session.connected) worker.skipDrains();
      await sleep(clock, pauseAfter(ms), signal);
    }
  };
}
