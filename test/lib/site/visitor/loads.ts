/** Clients that keep a site busy, and count what goes wrong. */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { WebSocket } from "ws";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { Echo } from "../app/echo.ts";
import { Connection, connectOptions, type Visit } from "./request.ts";

export interface Load extends Visit {
  /** Requests on one connection, requests on a new connection each, or messages on a WebSocket. */
  readonly kind: "kept" | "new" | "websocket";
  /** 1 by default. */
  readonly clients?: number;
  /** After each answer; 20 by default. */
  readonly pauseMs?: number;
}

export interface Tally {
  answers: number;
  /** When, where and why. A WebSocket that closes is a failure, and is not opened again. */
  readonly failures: string[];
  readonly byTask: Record<string, number>;
  readonly byVersion: Record<string, number>;
  slowestMs: number;
}

type Exchange = () => Promise<Partial<Echo>>;

interface Client {
  readonly exchange: Exchange;
  readonly close: () => void;
}

/** Resolves when every WebSocket is open. The returned function ends the loads. */
export async function startLoads(loads: readonly Load[]): Promise<() => Promise<Tally>> {
  const tally: Tally = { answers: 0, failures: [], byTask: {}, byVersion: {}, slowestMs: 0 };
  let isOver = false;

  async function run(load: Load, { exchange, close }: Client): Promise<void> {
    // The exchange after the end shows that a WebSocket has lived through the whole load.
    for (let isLast = false; !isLast; await sleep(load.pauseMs ?? 20)) {
      isLast = isOver;
      const startedAt = performance.now();
      try {
        const { task = "", version = "" } = await exchange();
        tally.answers++;
        tally.byTask[task] = (tally.byTask[task] ?? 0) + 1;
        tally.byVersion[version] = (tally.byVersion[version] ?? 0) + 1;
        tally.slowestMs = Math.max(tally.slowestMs, Math.round(performance.now() - startedAt));
      } catch (error) {
        const how = `${load.kind}${load.http2 === true ? " HTTP/2" : ""}`;
        const where = `${load.url} via ${load.via} (${how})`;
        tally.failures.push(`${new Date().toISOString()} ${where}: ${messageOf(error)}`);
        if (load.kind === "websocket") break;
      }
    }
    close();
  }

  const each = loads.flatMap((load) => Array.from({ length: load.clients ?? 1 }, () => load));
  const clients = await Promise.all(
    each.map(async (load) => ({
      load,
      client: load.kind === "websocket" ? await webSocketClient(load) : httpClient(load),
    })),
  );
  const running = Promise.all(clients.map(({ load, client }) => run(load, client)));
  return async () => {
    isOver = true;
    await running;
    return tally;
  };
}

/** Sends POSTs by default, because no proxy may repeat them. */
function httpClient(load: Load): Client {
  const visit = { method: "POST", bytes: 100, ...load };
  const connection = new Connection(visit, load.kind === "kept");
  const exchange: Exchange = async () => {
    try {
      const { status, body } = await connection.send();
      if (status !== 200) throw new Error(`HTTP ${status} ${body.slice(0, 80).trim()}`);
      const echo = JSON.parse(body) as Echo;
      if (echo.bytes !== visit.bytes) throw new Error(`the task got ${echo.bytes} bytes`);
      return echo;
    } finally {
      if (load.kind === "new") connection.close();
    }
  };
  return { exchange, close: () => connection.close() };
}

async function webSocketClient(load: Load): Promise<Client> {
  const socket = new WebSocket(load.url.replace(/^http/, "ws"), connectOptions(load));
  await once(socket, "open");
  const closed = new AbortController();
  socket.on("error", (error) => closed.abort(error));
  socket.once("close", (code) => closed.abort(new Error(`closed with code ${code}`)));
  const exchange: Exchange = async () => {
    closed.signal.throwIfAborted();
    socket.send("hello");
    const [message] = await once(socket, "message", { signal: closed.signal }).catch(() => {
      throw closed.signal.reason;
    });
    const [task = ""] = String(message).split(" ");
    return { task };
  };
  return { exchange, close: () => socket.terminate() };
}
