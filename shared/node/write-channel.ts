/**
 * The connection on which skepd passes small writes to its manager. As HTTP, that hop would cost
 * more than the write itself. Here each message is a line of JSON, and the messages of one turn of
 * the event loop leave together.
 */
import type { OutgoingHttpHeaders } from "node:http";
import type { Socket } from "node:net";

/** A request of the Docker API. */
export interface WriteRequest {
  readonly id: number;
  readonly method: string;
  readonly url: string;
  /** The names are in lower case. */
  readonly headers: OutgoingHttpHeaders;
  /** In base64. */
  readonly body: string;
}

/** The client of a request has gone. */
export interface WriteCancellation {
  readonly cancels: number;
}

export interface WriteAnswer {
  readonly id: number;
  readonly status: number;
  readonly headers: OutgoingHttpHeaders;
  readonly text: string;
}

/** Beside the socket of the manager's API. Not longer, for the limit of such paths. */
export function writeSocketOf(apiSocket: string): string {
  return `${apiSocket.replace(/\.sock$/, "")}.post`;
}

/**
 * Starts one end of the channel, and returns the function that sends. An unreadable line, or an
 * error of `receive`, destroys the socket with that error.
 */
export function openChannel<Sent, Received>(
  socket: Socket,
  receive: (message: Received) => void,
): (message: Sent) => void {
  let begun = "";
  socket.setEncoding("utf8").on("data", (part: string) => {
    const lines = part.split("\n");
    lines[0] = begun + lines[0];
    begun = lines.pop() ?? "";
    try {
      for (const line of lines) receive(JSON.parse(line) as Received);
    } catch (error) {
      socket.destroy(error as Error);
    }
  });
  let unsent = "";
  const flush = (): void => {
    if (socket.writable) socket.write(unsent);
    unsent = "";
  };
  return (message) => {
    if (unsent === "") setImmediate(flush);
    unsent += `${JSON.stringify(message)}\n`;
  };
}
