/** Answers a request for an upgrade with an error. Node has no response object for those. */

import { STATUS_CODES } from "node:http";
import type { Duplex } from "node:stream";
import type { Refusal } from "../util/errors.ts";

export function refuseUpgrade(socket: Duplex, { status, message, reason }: Refusal): void {
  const body = `${JSON.stringify({ message, reason })}\n`;
  // Unread input would hide the client's end, and the socket would stay open for ever.
  socket
    .resume()
    .end(
      `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ""}\r\nContent-Type: application/json\r\n` +
        `Content-Length: ${Buffer.byteLength(body)}\r\nConnection: close\r\n\r\n${body}`,
    );
}
