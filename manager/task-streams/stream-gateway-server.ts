/**
 * Connects skepd to another node: `POST /skep/v1/task-stream` with an upgrade. After the 101, the
 * connection carries HTTP to the API of a task's container (`?container=web.1`), or of the node's
 * images (`?images-of=NODE_ID`). With `&hand-over=ID`, skepd gets the node's own connection instead.
 */

import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import {
  FRAMED_HEADER,
  HANDED_OVER_HEADER,
  TASK_STREAM_PATH,
} from "../../shared/domain/api/docker-api.ts";
import { noRoute } from "../../shared/domain/api/refusals.ts";
import type { Task } from "../../shared/domain/objects.ts";
import { DirectStream } from "../../shared/node/direct-streams/direct-stream.ts";
import { joinStreams } from "../../shared/node/join-streams.ts";
import { refuseUpgrade } from "../../shared/node/refuse-upgrade.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import { ClusterError, refusalOf } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { isFault } from "../api/refusal.ts";
import type { Consensus } from "../raft/consensus.ts";
import type { Store } from "../store/types.ts";
import { findTask } from "./find-task.ts";
import { NodeConnection, type NodeStream } from "./node-stream-driver.ts";
import type { TaskStreams } from "./task-streams-server.ts";

export interface StreamGatewayOptions {
  readonly store: Store;
  readonly consensus: Pick<Consensus, "readBarrier">;
  readonly taskStreams: Pick<TaskStreams, "reach">;
  readonly logger: Logger;
}

const BARRIER_TIMEOUT_MS = 2_000;

type UpgradeListener = (request: IncomingMessage, socket: Duplex, head: Buffer) => void;

export function createStreamGateway(options: StreamGatewayOptions): UpgradeListener {
  return (request, socket, head) => {
    const gone = new AbortController();
    const reason = new ClusterError("CANCELLED", "the client disconnected");
    socket.on("error", () => socket.destroy());
    socket.once("close", () => gone.abort(reason));
    connect(options, request.url ?? "", gone.signal)
      .then(async ({ taskId = "", stream }) => {
        const upgraded =
          "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n" +
          `Skep-Task: ${taskId}\r\n`;
        const id = new URL(request.url ?? "", "http://manager").searchParams.get("hand-over");
        if (id !== null && stream instanceof NodeConnection) {
          await stream.toClient(id);
          socket.resume().end(`${upgraded}${HANDED_OVER_HEADER}: 1\r\n\r\n`);
          return;
        }
        const bytes = await stream.open();
        if (socket.destroyed) return void bytes.destroy();
        const isFramed = id !== null;
        socket.write(`${upgraded}${isFramed ? `${FRAMED_HEADER}: 1\r\n` : ""}\r\n`);
        if (head.length > 0) bytes.write(head);
        joinStreams(isFramed ? new DirectStream(socket) : socket, bytes);
      })
      .catch((error: unknown) => refuse(socket, error, options.logger));
  };
}

async function connect(
  options: StreamGatewayOptions,
  url: string,
  signal: AbortSignal,
): Promise<{ readonly taskId?: string; readonly stream: NodeStream }> {
  const { pathname, searchParams } = new URL(url, "http://manager");
  if (pathname !== TASK_STREAM_PATH) throw noRoute();
  const imagesOf = searchParams.get("images-of");
  if (imagesOf !== null) {
    return { stream: await options.taskStreams.reach({ nodeId: imagesOf as NodeId }, signal) };
  }
  const container = searchParams.get("container") ?? "";
  const task = await find(options, container, searchParams.get("task-ids") === "1", signal);
  if (task === undefined) throw new ClusterError("NOT_FOUND", `No such container: ${container}`);
  const { id: taskId, nodeId } = task;
  return { taskId, stream: await options.taskStreams.reach({ taskId, nodeId }, signal) };
}

/** Answers from the local state where it can, so that tasks are found without a leader too. */
async function find(
  { store, consensus }: StreamGatewayOptions,
  container: string,
  taskIds: boolean,
  signal: AbortSignal,
): Promise<Task | undefined> {
  const look = (): Task | undefined => store.view((tx) => findTask(tx, container, { taskIds }));
  const known = look();
  if (known !== undefined) return known;
  await consensus.readBarrier(withTimeout(signal, BARRIER_TIMEOUT_MS)).catch(() => {
    // Without a leader there is no newer task.
  });
  return look();
}

function refuse(socket: Duplex, error: unknown, logger: Logger): void {
  const refusal = refusalOf(error);
  if (isFault(refusal)) logger.error({ error: refusal.message }, "a stream to a task failed");
  refuseUpgrade(socket, refusal);
}
