/** A task for the edge's tests: a web server on a loopback address of its own. */
import { once } from "node:events";
import { createServer } from "node:http";
import { createServer as createH2Server } from "node:http2";

let tasksMade = 0;

/**
 * Answers with its id and the request. A path that ends in `/slow` waits for `finish`, and one that
 * ends in `/echo` returns the body as it arrives. `/headers/COUNT/BYTES` answers with such headers.
 * Every origin may read `/cors`. A WebSocket gets its bytes back.
 */
export class TestTask {
  readonly id = `task${++tasksMade}`;
  readonly address = `127.1.${tasksMade >> 8}.${tasksMade & 255}`;
  readonly waiting: (() => void)[] = [];
  requests = 0;
  /** If set, this gets each response instead. */
  fault: ((response) => void) | undefined;
  readonly #sockets = new Set<{ destroy(): void }>();
  #server;

  async listen(port: number, protocol = "http"): Promise<this> {
    const answer = (request, response): void => {
      this.requests++;
      const { url, method, headers } = request;
      const end = () => response.end(JSON.stringify({ task: this.id, url, method, headers }));
      if (protocol === "h2c") response.addTrailers({ "grpc-status": "0" });
      const [, count = 0, bytes] = /^\/headers\/(\d+)\/(\d+)$/.exec(url) ?? [];
      for (let at = 0; at < count; at++) response.setHeader(`x-${at}`, "~".repeat(bytes));
      if (url === "/cors") {
        response.setHeader("access-control-allow-origin", headers.origin ?? "*");
        response.setHeader("access-control-allow-credentials", "true");
      }
      if (this.fault) this.fault(response);
      else if (url.endsWith("/echo")) request.pipe(response);
      else if (url.endsWith("/slow")) this.waiting.push(end);
      else request.resume().on("end", end);
    };
    this.#server =
      protocol === "h2c"
        ? createH2Server(answer)
        : createServer({ maxHeaderSize: 1 << 20 }, answer);
    this.#server.on("connection", (socket) => this.#sockets.add(socket));
    this.#server.on("upgrade", (_request, socket) => {
      socket.write(
        "HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: websocket\r\n",
      );
      socket.write("Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n");
      socket.on("error", () => socket.destroy()).pipe(socket);
    });
    await once(this.#server.listen(port, this.address), "listening");
    return this;
  }

  finish(): void {
    for (const end of this.waiting.splice(0)) end();
  }

  /** Takes no new connection, and leaves the open ones hanging. */
  cutOff(): void {
    this.#server.close();
  }

  /** Ends as a process does on a signal, in the middle of its requests. */
  kill(): void {
    this.#server?.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
