/** Sends a task the edge's own GET. It goes past HAProxy, so it needs no password and counts nowhere. */
import type { IncomingHttpHeaders } from "node:http";
import type { Socket } from "node:net";
import { type HttpRoute, ROOT_PATH } from "../../../../shared/features/sites/route.ts";
import type { SiteOrder } from "../../../../shared/features/sites/sites-topic.ts";
import { request } from "../../../../shared/node/owned/http.ts";
import { connect } from "../../../../shared/node/owned/http2.ts";
import { bounded } from "../../../../shared/node/with-timeout.ts";
import type { HostPort } from "../../../../shared/util/host-port.ts";
import type { KnockPorts } from "./knock-driver.ts";
import type { Reply } from "./outage.ts";

const REQUEST_MS = 10_000;
const HEADERS = { "user-agent": "Skep", accept: "*/*", "x-forwarded-proto": "https" };

/** Returns the route as its tasks see it. */
export function askedRouteOf(route: HttpRoute, { strips }: SiteOrder): HttpRoute {
  return strips ? { ...route, path: ROOT_PATH } : route;
}

export async function askTask(
  { dial, clock, signal }: KnockPorts,
  to: HostPort,
  route: HttpRoute,
): Promise<Reply> {
  const socket = await dial(to);
  if (socket === undefined) return "silent";
  // HTTP/2 learns that the task has hung up only when the socket closes.
  socket.allowHalfOpen = false;
  const replied = bounded(clock, REQUEST_MS, signal, (limit) => replyOn(socket, route, limit));
  return replied.finally(() => socket.destroy());
}

function replyOn(socket: Socket, route: HttpRoute, limit: AbortSignal): Promise<Reply> {
  const { path, protocol } = route;
  const host = route.host.replace("*", "www");
  const createConnection = (): Socket => socket.resume();
  return new Promise((resolve) => {
    limit.addEventListener("abort", () => resolve("silent"));
    const fail = (): void => resolve("broken");
    if (protocol === "h2c") {
      connect(`http://${host}`, { createConnection })
        .request({ ":authority": host, ":path": path, ...HEADERS })
        .on("response", (headers) => resolve(replyOf(headers[":status"], headers)))
        .on("error", fail)
        .on("close", fail);
    } else {
      request({ createConnection, path, headers: { host, ...HEADERS } })
        .on("response", ({ statusCode, headers }) => resolve(replyOf(statusCode, headers)))
        .on("error", fail)
        .end();
    }
  });
}

function replyOf(status = 500, headers: IncomingHttpHeaders): Reply {
  // A server that only takes POST may answer any GET with 501, however well it works.
  if (status === 404 || status === 501) return "absent";
  if (status < 500) return "works";
  return status === 503 && headers["retry-after"] !== undefined ? "maintenance" : "error";
}
