import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { readRefusal, readText } from "./answers.ts";
import { DockerClient, SilenceError } from "./docker-client.ts";

interface Served {
  readonly server: Server;
  readonly address: { readonly kind: "tcp"; readonly host: string; readonly port: number };
}

async function serve(listener: RequestListener): Promise<Served> {
  const server = createServer(listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  return { server, address: { kind: "tcp", host: "127.0.0.1", port } };
}

const echo: RequestListener = (request, response) => {
  const { method, url, headers } = request;
  void text(request).then((body) => response.end(JSON.stringify({ method, url, headers, body })));
};

const GET = { method: "GET", path: "/x" };

test("encodes the query, and sends a document as JSON with any method", async () => {
  const client = new DockerClient(await serve(echo));
  const query = { name: "a&b", force: true, absent: undefined };
  const answer = await client.send({ method: "DELETE", path: "/x", query, document: { é: 1 } });
  expect(JSON.parse(await readText(answer))).toMatchObject({
    url: "/x?name=a%26b&force=true",
    headers: { "content-type": "application/json", "content-length": "8" },
    body: '{"é":1}',
  });
});

test("pipes a stream, and fails the request when the stream fails", async () => {
  const client = new DockerClient(await serve((request, response) => void request.pipe(response)));
  const post = (body: Readable) => client.send({ method: "POST", path: "/x", body });
  expect(await readText(await post(Readable.from(["a", "b"])))).toBe("ab");
  const broken = new Readable({ read: () => broken.destroy(new Error("bad disk")) });
  await expect(post(broken)).rejects.toThrow("bad disk");
});

test.each([
  { connections: "single", opened: 3, header: "close" },
  { connections: "proxy", opened: 3, header: "keep-alive" },
  { connections: "kept", opened: 1, header: "keep-alive" },
] as const)("$connections: three requests open $opened connections", async (row) => {
  const sockets = new Set<Socket>();
  const { address } = await serve(({ socket, headers }, response) => {
    sockets.add(socket);
    response.end(headers.connection);
  });
  const client = new DockerClient({ address, connections: row.connections });
  for (let round = 0; round < 3; round++) {
    expect(await readText(await client.send(GET))).toBe(row.header);
  }
  expect(sockets.size).toBe(row.opened);
});

test("does not repeat a request whose answer had begun", async () => {
  const sockets: Socket[] = [];
  const { address } = await serve(({ socket, url }, response) => {
    sockets.push(socket);
    if (url === "/broken") response.write("begun");
    else response.end();
  });
  const client = new DockerClient({ address, connections: "kept" });
  await readText(await client.send(GET));
  const answer = await client.send({ method: "POST", path: "/broken" });
  sockets[1]?.resetAndDestroy();
  await expect(readText(answer)).rejects.toThrow();
  await readText(await client.send(GET));
  expect(sockets).toHaveLength(3);
});

test("sends over a connection that exists, or that the caller dials", async () => {
  const { address } = await serve((_, response) => response.end("fine"));
  const open = (): Socket => connect(address.port, address.host);
  const clients = [
    new DockerClient({ address: { kind: "open", socket: open() }, connections: "proxy" }),
    new DockerClient({ address: { kind: "dial", dial: async () => open() } }),
  ];
  for (const client of clients) expect(await readText(await client.send(GET))).toBe("fine");
});

test("lets the caller word a failure", async () => {
  const client = new DockerClient({
    address: { kind: "dial", dial: () => Promise.reject(new Error("no tunnel")) },
    failure: (error, { path }) => new Error(`${path}: ${error.message}`),
  });
  await expect(client.send(GET)).rejects.toThrow("/x: no tunnel");
});

test("gives up after a silence, also on a dialled connection, and when the signal aborts", async () => {
  const { address } = await serve(() => {});
  const dial = async (): Promise<Socket> => connect(address.port, address.host);
  for (const each of [address, { kind: "dial", dial } as const]) {
    const client = new DockerClient({ address: each });
    await expect(client.send({ ...GET, timeoutMs: 20 })).rejects.toBeInstanceOf(SilenceError);
    await expect(client.send({ ...GET, signal: AbortSignal.timeout(20) })).rejects.toThrow("abort");
  }
});

test("an upgraded connection keeps its first bytes, and outlives the signal", async () => {
  const { server, address } = await serve(echo);
  server.on("upgrade", (_request, socket) => {
    socket.write("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\nfirst ");
    socket.pipe(socket);
  });
  const abort = new AbortController();
  const client = new DockerClient({ address, connections: "proxy" });
  const { socket } = await client.upgrade({ method: "POST", path: "/x", signal: abort.signal });
  abort.abort();
  client.close();
  expect(socket && (await text(socket.end("second")))).toBe("first second");
});

test("a refused upgrade gives the answer with Docker's message", async () => {
  const client = new DockerClient(
    await serve((_, response) => response.writeHead(409).end('{"message":"is not running"}')),
  );
  const { answer, socket } = await client.upgrade({ method: "POST", path: "/x" });
  expect(socket).toBeUndefined();
  expect(await readRefusal(answer)).toEqual({ status: 409, message: "is not running" });
});

test("refuses a body above the limit", async () => {
  const client = new DockerClient(await serve((_, response) => response.end("12345")));
  const tooLong = (): Error => new Error("too long");
  expect(await readText(await client.send(GET), { maxBytes: 5, tooLong })).toBe("12345");
  await expect(readText(await client.send(GET), { maxBytes: 4, tooLong })).rejects.toThrow("long");
});

test("an abort ends an answer that has arrived whole, also if its reader pauses it", async () => {
  const { address } = await serve((_, response) => response.end("unread"));
  const client = new DockerClient({ address, connections: "reused" });
  const end = new AbortController();
  const answer = await client.send({ ...GET, signal: end.signal });
  await expect.poll(() => answer.complete).toBe(true);
  const { socket } = answer;
  end.abort();
  answer.pause();
  await expect.poll(() => [answer.destroyed, socket.destroyed]).toEqual([true, true]);
});
