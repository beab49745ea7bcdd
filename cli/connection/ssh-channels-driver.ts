/**
 * Opens ssh's channels before they are needed. Each connection to the forwarded socket is a channel,
 * and opening one takes a round trip, which can pass while ssh still starts its session.
 */
import { once } from "node:events";
import { existsSync, watch } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { basename, dirname, join } from "node:path";
import { joinStreams } from "../../shared/node/join-streams.ts";
import { DockerPings } from "./docker-pings-driver.ts";

/** A shared connection or a forwarding that works says something within this time. */
export const ANSWER_MS = 5_000;
/** As many as the requests that `skep up` sends at once. */
export const SPARE_CHANNELS = 6;
/** skepd closes a connection that sends no request for 30 s. */
const SPARE_MS = 10_000;
/** A build makes about ten connections, and at most this many within a round trip. */
const DOCKER_SPARES = 3;

export class SpareChannels {
  #sockets: Socket[] = [];

  /**
   * Tries the forwarding, and opens the spare channels, as soon as ssh has made its socket.
   * @returns a function to call once the session runs. It resolves with true if sshd forwards
   */
  prepare(path: string, ended: AbortSignal): () => Promise<boolean> {
    let early: Promise<boolean> | undefined;
    let hasSpares = false;
    const probe = async (): Promise<boolean> => {
      const works = await isForwarded(path, () => {
        if (!hasSpares) this.#fill(path, SPARE_CHANNELS);
        hasSpares = true;
      });
      if (!works) this.close();
      return works;
    };
    const onChange = (_event: string, name: string | null): void => {
      if (name === basename(path)) early ??= probe();
    };
    try {
      watch(dirname(path), { persistent: false, signal: ended }, onChange).on("error", () => {});
    } catch {
      // The system has no watches left. The channels then open after the session.
    }
    return async () => {
      early ??= Promise.resolve(false);
      // An early try may have come just before ssh listened, so only its success counts.
      return (await early) || probe();
    };
  }

  /**
   * Returns a socket for the docker CLI that leads to `path`. Each connection gets a spare channel.
   * @param interrupt ends the open connections, or a stalled upload would keep `skep` alive
   */
  async serveDocker(path: string, interrupt: AbortSignal): Promise<string> {
    const front = join(dirname(path), "docker.sock");
    this.#fill(path, DOCKER_SPARES);
    if (existsSync(front)) return front;
    const used = new Set<Socket>();
    interrupt.addEventListener("abort", () => {
      for (const channel of used) channel.destroy();
    });
    const forward = (client: Socket): Socket => {
      const channel = this.take() ?? connect(path);
      channel.allowHalfOpen = true;
      used.add(channel.once("close", () => used.delete(channel)));
      joinStreams(client, channel.unref());
      this.#fill(path, DOCKER_SPARES);
      return channel;
    };
    const pings = new DockerPings();
    const server = createServer({ allowHalfOpen: true }, (client) =>
      pings.serve(client.unref(), () => forward(client)),
    );
    await once(server.listen(front).unref(), "listening");
    return front;
  }

  #fill(path: string, count: number): void {
    this.#sockets = this.#sockets.filter(({ destroyed }) => !destroyed);
    while (this.#sockets.length < count) {
      const socket = connect(path).unref().setTimeout(SPARE_MS);
      this.#sockets.push(socket.on("error", discard).on("timeout", discard));
    }
  }

  take(): Socket | undefined {
    for (let socket = this.#sockets.shift(); socket; socket = this.#sockets.shift()) {
      const isSound = socket.readyState === "open" && socket.readableLength === 0;
      if (isSound) return socket.off("timeout", discard).setTimeout(0).ref();
      socket.destroy();
    }
    return undefined;
  }

  close(): void {
    for (const socket of this.#sockets.splice(0)) socket.destroy();
  }
}

function discard(this: Socket): void {
  this.destroy();
}

/** ssh closes a connection that sshd refuses to forward. skepd answers even one without a request. */
function isForwarded(path: string, onConnect: () => void): Promise<boolean> {
  const socket = connect(path, onConnect).unref().setTimeout(ANSWER_MS);
  socket.write("?\r\n\r\n");
  return new Promise<boolean>((resolve) => {
    for (const event of ["data", "timeout"]) socket.once(event, () => resolve(true));
    for (const event of ["error", "close"]) socket.on(event, () => resolve(false));
  }).finally(() => socket.destroy());
}
