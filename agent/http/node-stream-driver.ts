/** Opens a connection to another node's skepd, through the local manager. */
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import {
  FRAMED_HEADER,
  HANDED_OVER_HEADER,
  TASK_STREAM_PATH,
} from "../../shared/domain/api/docker-api.ts";
import { DirectStream } from "../../shared/node/direct-streams/direct-stream.ts";
import type { HandedStreams } from "../../shared/node/direct-streams/handed-streams.ts";
import { readRefusal } from "../../shared/node/docker-client/answers.ts";
import { DockerClient } from "../../shared/node/docker-client/docker-client.ts";
import { untilAborted } from "../../shared/node/until-aborted.ts";
import { ClusterError } from "../../shared/util/errors.ts";

/**
 * @param asksFor names a task's container, or a node whose images the caller wants
 * @returns undefined when there is no such container
 */
export async function openNodeStream(
  { apiSocket, handed }: { readonly apiSocket: string; readonly handed: HandedStreams },
  asksFor: { readonly container: string; readonly "task-ids": string } | { "images-of": string },
  signal: AbortSignal,
): Promise<{ readonly socket: Duplex; readonly taskId: string } | undefined> {
  const manager = new DockerClient({
    address: { kind: "unix", path: apiSocket },
    failure: (cause) =>
      new ClusterError("UNAVAILABLE", `the swarm's manager: ${cause.message}`, { cause }),
  });
  const expected = handed.expect();
  let stream: Duplex | undefined;
  try {
    const query = { ...asksFor, "hand-over": expected.id };
    const request = { method: "POST", path: TASK_STREAM_PATH, query, signal };
    const { answer, socket } = await manager.upgrade(request);
    if (socket === undefined) return await refused(answer);
    // The manager itself relays a stream that comes in gRPC's messages.
    if (answer.headers[HANDED_OVER_HEADER] !== undefined) {
      socket.destroy();
      stream = await untilAborted(expected.stream, signal);
    }
    const relayed = answer.headers[FRAMED_HEADER] === undefined ? socket : new DirectStream(socket);
    return { socket: stream ?? relayed, taskId: String(answer.headers["skep-task"] ?? "") };
  } finally {
    if (stream === undefined) expected.cancel();
  }
}

async function refused(answer: IncomingMessage): Promise<undefined> {
  if (answer.statusCode === 404) {
    answer.resume();
    return undefined;
  }
  const { status, message, reason } = await readRefusal(answer);
  throw new ClusterError(status === 400 ? "INVALID_ARGUMENT" : "UNAVAILABLE", message, { reason });
}
