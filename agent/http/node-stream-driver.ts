/** Opens a connection to another node's skepd, through the local manager. */
import type { Duplex } from "node:stream";
import { TASK_STREAM_PATH } from "../../shared/domain/docker-api.ts";
import { readRefusal } from "../../shared/node/docker-client/answers.ts";
import { DockerClient } from "../../shared/node/docker-client/docker-client.ts";
import { ClusterError } from "../../shared/util/errors.ts";

/**
 * @param socketPath the socket of the local manager
 * @param asksFor names a task's container, or a node whose images the caller wants
 * @returns undefined when there is no such container
 */
export async function openNodeStream(
  socketPath: string,
  asksFor: { readonly container: string; readonly "task-ids": string } | { "images-of": string },
  signal: AbortSignal,
): Promise<{ readonly socket: Duplex; readonly taskId: string } | undefined> {
  const manager = new DockerClient({
    address: { kind: "unix", path: socketPath },
    failure: (cause) =>
      new ClusterError("UNAVAILABLE", `the swarm's manager: ${cause.message}`, { cause }),
  });
  const request = { method: "POST", path: TASK_STREAM_PATH, query: asksFor, signal };
  const { answer, socket } = await manager.upgrade(request);
  if (socket !== undefined) return { socket, taskId: String(answer.headers["skep-task"] ?? "") };
  if (answer.statusCode === 404) {
    answer.resume();
    return undefined;
  }
  const { status, message } = await readRefusal(answer);
  throw new ClusterError(status === 400 ? "INVALID_ARGUMENT" : "UNAVAILABLE", message);
}
