/** Clients that speak HTTP on bare sockets, so that they can leave or stall at any byte. */
import type { Socket } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import type { Rng } from "../../../shared/util/rng.ts";
import type { Call, Request } from "./calls.ts";
import type { Stage } from "./stage.ts";

const KINDS = ["drop", "drop-in-request", "drop-in-answer", "half-close", "stall", "stay"] as const;

export interface Mishap {
  readonly kind: (typeof KINDS)[number];
  /** From 0 to 1: how much of the call's usual time, or of its request, comes before the mishap. */
  readonly moment: number;
}

export function drawMishap(rng: Rng): Mishap {
  // The first kind comes twice as often.
  return { kind: KINDS[rng.below(KINDS.length + 1)] ?? "drop", moment: rng.fraction() };
}

/** An answer that takes longer than this after its head counts as endless. */
const ENDLESS_MS = 400;
const STALL_MS = 800;
const MAX_USUAL_MS = 2_000;
const HEAD_TIMEOUT_MS = 90_000;

function bytesOf(stage: Stage, call: Call): Buffer {
  const { door, method, body, isUnfinished } = call;
  const content = Buffer.isBuffer(body) ? body : Buffer.from(body ? JSON.stringify(body) : "");
  const isSocket = door === "page-socket";
  const prefix = isSocket ? (call.path.startsWith("/console") ? "" : "/stream") : "/api";
  const headers = {
    Host: "docker",
    Connection: "close",
    "Content-Type": Buffer.isBuffer(body) ? "application/octet-stream" : "application/json",
    "Content-Length": content.length + (isUnfinished ? 100 : 0),
    ...(call.isUpgrade && { Connection: "Upgrade", Upgrade: "tcp" }),
    ...(door.startsWith("page") && stage.pageHeaders),
    ...(isSocket && {
      Connection: "Upgrade",
      Upgrade: "websocket",
      "Sec-WebSocket-Version": 13,
      "Sec-WebSocket-Key": Buffer.alloc(16).toString("base64"),
      "Sec-WebSocket-Protocol": `skep, ${stage.session}`,
    }),
  };
  const target = door.startsWith("page") ? prefix + call.path : call.path;
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  return Buffer.concat([
    Buffer.from(`${method} ${target} HTTP/1.1\r\n${lines.join("")}\r\n`),
    content,
  ]);
}

interface Connection {
  readonly socket: Socket;
  readonly request: Buffer;
  /** The first bytes of the answer, or nothing if the connection closes before. */
  readonly head: Promise<string>;
  readonly closed: Promise<unknown>;
}

/** Runs `use` on a connection for the call, and drops the connection afterwards. */
async function connected<Result>(
  stage: Stage,
  call: Call,
  use: (connection: Connection) => Promise<Result>,
): Promise<Result> {
  const send = ({ method, path, body }: Request) => stage.manager.api(path, { method, body });
  const created = call.first && (await send(call.first));
  const fill = (path: string): string => path.replace("CREATED", created?.Id ?? created?.ID);
  const socket = stage.connect(call.door);
  const closed = new Promise((resolve) => socket.once("close", resolve));
  const first = new Promise<string>((resolve) => socket.once("data", (part) => resolve(`${part}`)));
  const head = Promise.race([first, closed.then(() => "")]);
  if (call.input) void first.then(() => socket.write(call.input));
  try {
    const request = bytesOf(stage, { ...call, path: fill(call.path) });
    return await use({ socket, request, head, closed });
  } finally {
    socket.destroy();
    if (call.undo) await send({ ...call.undo, path: fill(call.undo.path) });
  }
}

const within = <Result>(ms: number, work: Promise<Result>): Promise<Result | undefined> =>
  Promise.race([work, pause(ms, undefined, { ref: false })]);

/** Makes the call undisturbed. Returns the start of its answer, and the time that it took. */
export function rehearse(stage: Stage, call: Call): Promise<{ head: string; usualMs: number }> {
  return connected(stage, call, async ({ socket, request, head, closed }) => {
    const beganMs = performance.now();
    socket.write(request);
    const text = (await within(HEAD_TIMEOUT_MS, head)) ?? "";
    await within(ENDLESS_MS, closed);
    return { head: text, usualMs: Math.min(performance.now() - beganMs, MAX_USUAL_MS) };
  });
}

export function disturb(stage: Stage, call: Call, mishap: Mishap, usualMs: number): Promise<void> {
  const { kind, moment } = mishap;
  return connected(stage, call, async ({ socket, request, head, closed }) => {
    const isCut = kind === "drop-in-request";
    socket.write(isCut ? request.subarray(0, Math.floor(moment * request.length)) : request);
    if (kind === "drop-in-answer" && !call.isUnfinished) await within(MAX_USUAL_MS, head);
    // A client that stays gives the death of a child time to reach it.
    await within(kind === "stay" ? 2 * usualMs : moment * usualMs, closed);
    if (kind === "half-close") {
      socket.end();
      await within(moment * usualMs, closed);
    } else if (kind === "stall") {
      socket.pause();
      await within(call.isHeavy ? STALL_MS : usualMs, closed);
    }
  });
}
