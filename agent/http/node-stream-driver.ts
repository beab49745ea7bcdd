/** Opens a connection to another node's skepd, through the local manager. */
import { type IncomingMessage, request } from "node:http";
import type { Duplex } from "node:stream";
import { TASK_STREAM_PATH } from "../../shared/docker-api.ts";
import { ClusterError } from "../../shared/errors.ts";

/**
 * @param socketPath of the local manager
 * @param asksFor a task's container, or the images of a node
 * @returns undefined when there is no such container
 */
export function openNodeStream(
  socketPath: string,
  asksFor: { readonly container: string; readonly "task-ids": string } | { "images-of": string },
  signal: AbortSignal,
): Promise<{ readonly socket: Duplex; readonly taskId: string } | undefined> {
  const query = new URLSearchParams(asksFor);
  return new Promise((resolve, reject) => {
    const outgoing = request({
      socketPath,
      method: "POST",
      path: `${TASK_STREAM_PATH}?${query}`,
      headers: { connection: "Upgrade", upgrade: "tcp" },
      signal,
    });
    outgoing.once("upgrade", ({ headers }, socket, head) => {
      // Node stops handling errors of an upgraded socket.
      socket.on("error", () => socket.destroy());
      if (head.length > 0) socket.unshift(head);
      resolve({ socket, taskId: String(headers["skep-task"] ?? "") });
    });
    outgoing.once("response", (answer) => {
      if (answer.statusCode === 404) {
        answer.resume();
        resolve(undefined);
      } else refusalIn(answer).then(reject, reject);
    });
    outgoing.once("error", (cause) => {
      reject(new ClusterError("UNAVAILABLE", `the swarm's manager: ${cause.message}`, { cause }));
    });
    outgoing.end();
  });
}

async function refusalIn(answer: IncomingMessage): Promise<ClusterError> {
  const parts: Buffer[] = [];
  for await (const part of answer) parts.push(part);
  const { message } = JSON.parse(Buffer.concat(parts).toString()) as { readonly message?: string };
  const code = answer.statusCode === 400 ? "INVALID_ARGUMENT" : "UNAVAILABLE";
  return new ClusterError(code, message ?? "cannot parse the manager's response");
}
