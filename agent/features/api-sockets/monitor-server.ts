/**
 * Serves the socket of a task with `skep.api=monitor`. It asks skepd's whole API in the task's place,
 * with none of the task's headers and no body, and passes on the allowed part of the answer.
 */
import type { Server } from "node:http";
import { type Duplex, PassThrough } from "node:stream";
import { ownErrors } from "../../../shared/node/owned/own-errors.ts";
import { toDuplex } from "../../../shared/node/to-duplex.ts";
import { sendLines } from "../../engine-proxy/adapters/raised-answers.ts";
import { relay, relayJson } from "../../http/forward-driver.ts";
import { Upstream } from "../../http/upstream-driver.ts";
import { createLimitedServer, type TaskLimits } from "./limited-server.ts";
import { shownEvent } from "./monitor-fields.ts";
import { parseMonitorRequest } from "./monitor-requests.ts";

/** A collector follows the logs and the stats of each container of its node. */
const LIMITS: TaskLimits = { connections: 2_048, openRequests: 2_048 };
const OK = 200;

/** @param wholeApi a server of skepd's Docker API that does not listen. It closes with the result. */
export function createMonitorServer(wholeApi: Server): Server {
  const server = createLimitedServer(LIMITS, async (incoming, response, signal) => {
    const { target, shown } = parseMonitorRequest(incoming.method ?? "", incoming.url ?? "/");
    const socket = connectTo(wholeApi);
    const api = new Upstream({ kind: "open", socket }, "skepd");
    const request = { method: "GET", target, headers: {}, signal };
    try {
      if (shown.kind === "document") {
        const answer = await api.json(request);
        const value = answer.status === OK ? shown.show(answer.value) : answer.value;
        return relayJson(response, { ...answer, value });
      }
      const answer = await api.ask(request);
      if (shown.kind !== "events" || answer.statusCode !== OK) return await relay(answer, response);
      const show = (line: string): string => JSON.stringify(shownEvent(JSON.parse(line)));
      await sendLines({ response, signal }, answer.headers["content-type"], [answer], show);
    } finally {
      socket.destroy();
    }
  });
  return server.once("close", () => wholeApi.close());
}

/** Returns the client's end of a connection within this process. Either end's close ends both. */
function connectTo(server: Server): Duplex {
  const [up, down] = [new PassThrough(), new PassThrough()];
  server.emit("connection", ownErrors(toDuplex(up, down)));
  return ownErrors(toDuplex(down, up));
}
