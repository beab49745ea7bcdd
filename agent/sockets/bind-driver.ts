/** Opens a port at one of the machine's addresses. */
import type { RemoteInfo } from "node:dgram";
import { isIPv6, type Server } from "node:net";
import { createSocket } from "../../shared/node/owned/dgram.ts";

export interface Listener {
  close(): void;
}

type OnError = (error: Error) => void;

/** @param reply ignored when the port is closed or the client has gone */
export type OnDatagram = (data: Buffer, from: RemoteInfo, reply: (answer: Buffer) => void) => void;

export function listenUdp(
  host: string,
  port: number,
  onDatagram: OnDatagram,
  onError: OnError = () => {},
): Promise<Listener> {
  return new Promise((resolve, reject) => {
    const socket = createSocket({ type: udpFamily(host), ipv6Only: host.includes(":") });
    let isOpen = true;
    const close = (): void => {
      isOpen = false;
      socket.close();
    };
    socket.once("error", (error) => {
      close();
      reject(error);
    });
    socket.on("message", (data, from) =>
      onDatagram(data, from, (answer) => {
        if (isOpen) socket.send(answer, from.port, from.address, () => {});
      }),
    );
    socket.bind({ address: host, port, exclusive: true }, () => {
      socket.removeAllListeners("error");
      socket.on("error", onError);
      resolve({ close });
    });
  });
}

export function listenTcp(
  host: string,
  port: number,
  server: Server,
  // Accepting may succeed again after file descriptors ran out.
  onError: OnError = () => {},
): Promise<Listener> {
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen({ host, port, exclusive: true, ipv6Only: host.includes(":") }, () => {
      server.off("error", reject);
      server.on("error", onError);
      resolve({ close: () => server.close() });
    });
  });
}

export function udpFamily(host: string): "udp4" | "udp6" {
  return isIPv6(host) ? "udp6" : "udp4";
}
