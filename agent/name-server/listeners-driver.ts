/** Reads queries from UDP and TCP sockets, and sends the answers. */
import type { Socket } from "node:net";
import { frame, readFrames } from "../network/dns-frames.ts";
import type { Place } from "./name-resolver-driver.ts";
import type { SocketUsers } from "./sockets/sockets-driver.ts";

export interface DnsListenersOptions {
  readonly answer: (question: Buffer, place: Place) => Promise<Buffer | undefined>;
  readonly onError: (error: unknown) => void;
}

const TCP_IDLE_MS = 10_000;
const MAX_TCP_CONNECTIONS = 1_024;
const MAX_PIPELINED = 64;

type Respond = (question: Buffer, place: Place, reply: (answer: Buffer) => void) => Promise<void>;

export function dnsListeners({ answer, onError }: DnsListenersOptions): SocketUsers {
  const respond: Respond = async (question, place, reply) => {
    try {
      const answered = await answer(question, place);
      if (answered !== undefined) reply(answered);
    } catch (error) {
      onError(error);
    }
  };
  return {
    udp: (socket) => {
      socket.on("error", onError);
      socket.on("message", (question, { address, port }) => {
        // Sending fails if the client has gone.
        const reply = (bytes: Buffer): void => socket.send(bytes, port, address, () => {});
        void respond(question, { source: address, transport: "udp" }, reply);
      });
    },
    tcp: (server) => {
      server.maxConnections = MAX_TCP_CONNECTIONS;
      server.on("error", onError);
      server.on("connection", (socket) => serveTcp(socket, respond));
    },
  };
}

function serveTcp(socket: Socket, respond: Respond): void {
  const place = { source: socket.remoteAddress ?? "", transport: "tcp" } as const;
  let pending = 0;
  socket.setTimeout(TCP_IDLE_MS, () => socket.destroy());
  socket.on("error", () => socket.destroy());
  const read = readFrames((question) => {
    if (++pending > MAX_PIPELINED) {
      socket.destroy();
      return;
    }
    void respond(question, place, (reply) => {
      if (socket.writable) socket.write(frame(reply));
    }).finally(() => pending--);
  });
  socket.on("data", read);
}
