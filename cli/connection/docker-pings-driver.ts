/** Answers the docker CLI's repeated pings here. A build sends five, each a round trip over ssh. */
import type { Socket } from "node:net";

/** Each matches a chunk that is one whole message. The answer to HEAD has no body. */
const PING = /^HEAD \/_ping HTTP\/1\.1\r\n(?:[^\r\n]+\r\n)*\r\n$/;
const PONG = /^HTTP\/1\.1 200 OK\r\n(?:[^\r\n]+\r\n)*\r\n$/;

export class DockerPings {
  /** skepd's answer to the first ping. Its versions don't change during a command. */
  #answer: Buffer | undefined;

  /**
   * Repeats that answer until the client sends something else, and then calls `forward`.
   * @param forward joins the client to skepd, and returns the connection to it
   */
  serve(client: Socket, forward: () => Socket): void {
    const onEnd = (): void => void client.end();
    const onData = (chunk: Buffer): void => {
      const isPing = PING.test(chunk.toString("latin1"));
      if (isPing && this.#answer !== undefined) {
        client.write(this.#answer);
        return;
      }
      client.off("data", onData).off("end", onEnd).pause().unshift(chunk);
      const channel = forward();
      if (isPing) channel.once("data", (answer: Buffer) => this.#remember(answer));
    };
    client.on("data", onData).on("end", onEnd);
    client.on("error", () => client.destroy());
  }

  #remember(answer: Buffer): void {
    // The pipe overwrites its chunks.
    if (PONG.test(answer.toString("latin1"))) this.#answer = Buffer.from(answer);
  }
}
