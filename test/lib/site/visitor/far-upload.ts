/** Uploads over a link with a delay. The test machines' kernels lack netem, so a relay makes it. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { Connection, type Visit } from "./request.ts";

function delay(from: Socket, to: Socket, ms: number): void {
  from.on("data", (part) => setTimeout(() => to.write(part), ms));
  from.on("close", () => setTimeout(() => to.destroy(), ms));
  from.on("error", () => from.destroy());
}

/** Returns the time from the connect until the answer, in milliseconds. */
export async function farUpload(visit: Visit, roundTripMs: number): Promise<number> {
  const url = new URL(visit.url);
  const target = { host: visit.via, port: Number(url.port || 443), noDelay: true };
  const relay = createServer({ noDelay: true }, (client) => {
    const server = connect(target);
    delay(client, server, roundTripMs / 2);
    delay(server, client, roundTripMs / 2);
  });
  await once(relay.listen(0, "127.0.0.1"), "listening");
  url.port = String((relay.address() as AddressInfo).port);
  const near = { ...visit, url: url.href, via: "127.0.0.1", method: "POST" };
  const connection = new Connection(near, false);
  try {
    const startedMs = performance.now();
    const { status, body } = await connection.send();
    const isWhole = status === 200 && JSON.parse(body).bytes === visit.bytes;
    if (!isWhole) throw new Error(`the upload has failed: HTTP ${status} ${body}`);
    return performance.now() - startedMs;
  } finally {
    connection.close();
    relay.close();
  }
}
