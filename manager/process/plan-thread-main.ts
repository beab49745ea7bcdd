/** Entry point of a plan's thread. */

import { getPriority, setPriority } from "node:os";
import { parentPort, workerData } from "node:worker_threads";
import type { Content } from "../../shared/domain/volumes/looks-topic.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { PlannedCluster, type PlanOrigin } from "../features/plan/planned-cluster-driver.ts";
import type { FromPlan, ToPlan } from "../features/plan/plans-driver.ts";
import type { AskNode } from "../features/volumes/plan-looks-driver.ts";
import { ChunkQueue } from "../raft/host/chunk-queue.ts";
import { FEATURES } from "./features.ts";

/** The manager's own threads go first. */
const NICE = 5;

const port = parentPort;
if (port === null) throw new Error("this file is the entry of a worker thread");
const post = (message: FromPlan): void => port.postMessage(message);

// Of this thread only. Raising it would need a privilege.
setPriority(0, Math.max(getPriority(), NICE));
const image = new ChunkQueue(() => post({ kind: "pull" }));
/** Takes the answer to each look, by its number. */
const looks: ((content: Content) => void)[] = [];
const askNode: AskNode = (look) =>
  new Promise((resolve) => {
    post({ kind: "look", seq: looks.length, look });
    looks.push(resolve);
  });
const opening = PlannedCluster.open(workerData as PlanOrigin, image, FEATURES, askNode);
opening.then(
  () => post({ kind: "open" }),
  (error: unknown) => post({ kind: "failed", message: messageOf(error) }),
);
port.on("message", (message: ToPlan) => {
  if (message.kind === "chunk") {
    image.push(message.chunk);
    return;
  }
  if (message.kind === "content") {
    looks[message.seq]?.(message.content);
    return;
  }
  const { seq, question } = message;
  void opening
    .then((plan) => plan.ask(question))
    .then((answer) => post({ kind: "answer", seq, answer }));
});
