/** Checks or chooses a process task's host ports before its start. */
import { createSocket } from "../../../shared/node/owned/dgram.ts";
import { createServer } from "../../../shared/node/owned/net.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { TaskRejected } from "../runtime.ts";
import type { LaunchPort } from "./launch.ts";
import { isPrivileged } from "./port-relay-driver.ts";

/**
 * Refuses a port that is in use. If another program takes it before the task does, the task fails
 * and restarts.
 */
export async function bindablePorts(
  wanted: readonly LaunchPort[],
  taskIsRoot: boolean,
): Promise<LaunchPort[]> {
  const ports: LaunchPort[] = [];
  for (const port of wanted) {
    try {
      const publishedPort = await probe(port);
      const relayed = !taskIsRoot && isPrivileged(publishedPort);
      const listenPort = relayed ? await probe({ ...port, publishedPort: 0 }) : publishedPort;
      const targetPort = port.targetPort || publishedPort;
      ports.push({ ...port, publishedPort, listenPort, targetPort });
    } catch (error) {
      throw new TaskRejected(
        `EndpointSpec.Ports: host port ${port.publishedPort}/${port.protocol} is not free on this ` +
          `node (${messageOf(error)})`,
        { cause: error },
      );
    }
  }
  return ports;
}

function probe({ protocol, publishedPort }: LaunchPort): Promise<number> {
  if (protocol === "sctp") return Promise.reject(new Error("sctp is not supported"));
  return protocol === "udp" ? probeUdp(publishedPort) : probeTcp(publishedPort);
}

function probeTcp(port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once("error", reject);
    server.listen({ port, exclusive: true }, () => {
      const address = server.address();
      const chosen = typeof address === "object" && address !== null ? address.port : port;
      server.close(() => resolve(chosen));
    });
  });
}

function probeUdp(port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    const socket = createSocket("udp4");
    socket.once("error", reject);
    socket.bind({ port, exclusive: true }, () => {
      const { port: chosen } = socket.address();
      socket.close(() => resolve(chosen));
    });
  });
}
