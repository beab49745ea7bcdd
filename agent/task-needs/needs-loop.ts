/** Pulls the image or looks for the path that an order names, and says how that went. */

import { type NeedReport, TASK_NEEDS, type TaskNeed } from "../../shared/domain/needs-topic.ts";
import { MISSING } from "../../shared/domain/volumes/volume-identity.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { type Runtime, TaskRejected } from "../runtime/runtime.ts";
import type { NodeTopics } from "../session/node-topic.ts";
import { carryOutOrders } from "../session/orders-loop.ts";

export interface NeedsHost {
  readonly topics: NodeTopics;
  readonly runtime: Pick<Runtime, "pull" | "folderIdentity">;
  readonly clock: Clock;
}

/** The engine, or the manager that has the image, may be away for a moment. */
const ATTEMPTS = 6;
const RETRY_MS = 5_000;

export function followNeeds(host: NeedsHost, signal: AbortSignal): void {
  carryOutOrders(host.topics, TASK_NEEDS, (need, end) => meet(host, need, end), signal);
}

/** Never rejects. */
async function meet(host: NeedsHost, need: TaskNeed, signal: AbortSignal): Promise<NeedReport> {
  for (let attempt = 1; ; attempt++) {
    try {
      await tryToMeet(host.runtime, need, signal);
      return { state: "done", message: "" };
    } catch (error) {
      const isFinal = error instanceof TaskRejected || attempt === ATTEMPTS || signal.aborted;
      if (isFinal) return { state: "failed", message: messageOf(error) };
    }
    await sleep(host.clock, RETRY_MS, signal);
  }
}

async function tryToMeet(
  runtime: NeedsHost["runtime"],
  need: TaskNeed,
  signal: AbortSignal,
): Promise<void> {
  if (need.kind === "image") {
    const auth = need.registryAuth === undefined ? undefined : Buffer.from(need.registryAuth);
    await runtime.pull?.(need.image, auth, signal);
  } else if ((await runtime.folderIdentity?.(need.path, signal)) === MISSING) {
    const what = need.isDevice ? "device" : "bind source path";
    throw new TaskRejected(`${what} does not exist: ${need.path}`);
  }
}
