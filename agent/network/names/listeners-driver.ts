/** Listens for queries on UDP and TCP port 53 of our own addresses. */
import { createServer, type Socket } from "node:net";
import type { Clock } from "../../../shared/clock.ts";
import { type Listener, listenTcp, listenUdp, type OnDatagram } from "../../sockets/bind-driver.ts";
import { ListenerSet } from "../../sockets/listener-set-driver.ts";
import { frame, readFrames } from "./frames.ts";
import type { Place } from "./name-resolver-driver.ts";

export interface DnsListenersOptions {
  readonly clock: Clock;
  readonly answer: (question: Buffer, place: Place) => Promise<Buffer | undefined>;
  readonly onChange: () => void;
  readonly onError: (error: unknown) => void;
}

const DNS_PORT = 53;
/** A bridge may appear shortly after the state that names it, and its IPv6 address later. */
const RETRY_MS = 250;
const TCP_IDLE_MS = 10_000;
const MAX_TCP_CONNECTIONS = 256;
const MAX_PIPELINED = 64;

type Respond = (
  question: Buffer,
  place: Pick<Place, "source" | "transport">,
  reply: (answer: Buffer) => void,
) => Promise<void>;

/** The keys of the set are addresses. */
export function dnsListeners(options: DnsListenersOptions): ListenerSet {
  const { clock, onChange } = options;
  return new ListenerSet({
    open: (address) => listen(address, options),
    onChange,
    retryMs: RETRY_MS,
    clock,
  });
}

async function listen(askedAt: string, options: DnsListenersOptions): Promise<Listener> {
  const { answer, onError } = options;
  const respond: Respond = async (question, place, reply) => {
    try {
      const answered = await answer(question, { ...place, askedAt });
      if (answered !== undefined) reply(answered);
    } catch (error) {
      onError(error);
    }
  };
  const onDatagram: OnDatagram = (question, { address }, reply) => {
    void respond(question, { source: address, transport: "udp" }, reply);
  };
  const udp = await listenUdp(askedAt, DNS_PORT, onDatagram, onError);
  try {
    const server = createServer((socket) => serveTcp(socket, respond));
    server.maxConnections = MAX_TCP_CONNECTIONS;
    const tcp = await listenTcp(askedAt, DNS_PORT, server, onError);
    return {
      close: () => {
        udp.close();
        tcp.close();
      },
    };
  } catch (error) {
    udp.close();
    throw error;
  }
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
