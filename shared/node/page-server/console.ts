/** A terminal in a task, over a WebSocket. */
import type { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import type { WebSocket } from "ws";
import type { ApiTask } from "../../domain/api/api-types.ts";
import { parseJson, refuse } from "../../util/document.ts";
import { ClusterError, messageOf } from "../../util/errors.ts";
import { send } from "./stream.ts";
import { describeError, type PageUpstream } from "./upstream.ts";

type Size = readonly [columns: number, rows: number];

const MAX_SIDE = 1_000;
const RESIZE_AGAIN_MS = 200;
const MAX_RESIZE_FAILURES = 20;
/** Ctrl-C ends most programs, and Ctrl-D the shells and interpreters around them. */
const HANG_UP = ["\u0003", "\u0004", "\u0004", "\u0004"];
/** A shell that takes over the terminal again drops what was typed before. */
const HANG_UP_PAUSE_MS = 250;

export async function openConsole(
  page: WebSocket,
  upstream: PageUpstream,
  query: URLSearchParams,
  signal: AbortSignal,
): Promise<void> {
  try {
    const first = sizeOf([Number(query.get("cols") ?? 80), Number(query.get("rows") ?? 24)]);
    const id = await createExec(upstream, query, signal);
    const start = { Detach: false, Tty: true };
    const terminal = await upstream.upgrade(`/exec/${id}/start`, start, signal);
    const resize = resizer(upstream, id, signal);
    resize(first);
    signal.addEventListener("abort", () => void hangUp(terminal), { once: true });
    if (signal.aborted) void hangUp(terminal);
    await Promise.race([showOutput(page, terminal), takeInput(page, terminal, resize, signal)]);
    const path = `/exec/${id}/json`;
    const { ExitCode: exit } = await upstream.json<{ readonly ExitCode: number | null }>({
      method: "GET",
      path,
      signal,
    });
    await send(page, { exit });
  } catch (error) {
    // A close frame cannot hold every message.
    if (!signal.aborted) await send(page, { error: messageOf(error) });
    throw error;
  }
}

async function createExec(
  upstream: PageUpstream,
  query: URLSearchParams,
  signal: AbortSignal,
): Promise<string> {
  const command = query.getAll("command");
  const task = await findTask(upstream, query.get("task") ?? "", signal);
  const { Id: id } = await upstream.json<{ readonly Id: string }>({
    method: "POST",
    path: `/containers/${task}/exec`,
    document: {
      AttachStdin: true,
      AttachStdout: true,
      AttachStderr: true,
      Tty: true,
      Cmd: command.length === 0 ? ["/bin/sh"] : command,
      Env: ["TERM=xterm-256color"],
    },
    signal,
  });
  return id;
}

/**
 * Docker's container calls also take the names of this node's own containers, which are none of the
 * page's business. A task's id can't be one.
 *
 * @param name an id, SERVICE.SLOT, SERVICE.NODE or SERVICE.SLOT.ID
 */
async function findTask(
  upstream: PageUpstream,
  name: string,
  signal: AbortSignal,
): Promise<string> {
  if (!/^[\w.-]{1,255}$/.test(name)) {
    refuse("task", `${JSON.stringify(name.slice(0, 80))}: expected a task's name or id`);
  }
  const get = <Answer>(path: string): Promise<Answer> =>
    upstream.json<Answer>({ method: "GET", path, signal });
  try {
    return (await get<ApiTask>(`/tasks/${name}`)).ID;
  } catch (error) {
    const dot = name.lastIndexOf(".");
    if (describeError(error).status !== 404 || dot < 0) throw error;
    const filters = { service: [name.slice(0, dot)], "desired-state": ["running"] };
    const path = `/tasks?filters=${encodeURIComponent(JSON.stringify(filters))}`;
    const found = (await get<readonly ApiTask[]>(path)).find(
      ({ Slot, NodeID, Status }) =>
        String(Slot ?? NodeID) === name.slice(dot + 1) && Status.State === "running",
    );
    if (found === undefined) throw new ClusterError("NOT_FOUND", `no task ${name} is running`);
    return found.ID;
  }
}

/** Rejects at a message that it does not understand. */
function takeInput(
  page: WebSocket,
  terminal: Duplex,
  resize: (size: Size) => void,
  signal: AbortSignal,
): Promise<never> {
  // The loop that reads it reports the error.
  terminal.on("error", () => {});
  for (const event of ["drain", "close"]) terminal.on(event, () => page.resume());
  return new Promise((_resolve, reject) => {
    page.on("message", (data, isBinary) => {
      // The page may ignore the request to close, and the command may take a second to end.
      if (signal.aborted) return;
      if (isBinary) {
        // The page waits while the command does not read.
        if (terminal.writable && !terminal.write(data as Buffer)) page.pause();
        return;
      }
      try {
        const { resize: size } = Object(parseJson(data as Buffer)) as { readonly resize?: unknown };
        resize(sizeOf(size));
      } catch (error) {
        reject(error);
      }
    });
    page.resume();
  });
}

/** Sends one size at a time; of the sizes that arrive during a send, keeps only the last. */
function resizer(upstream: PageUpstream, id: string, signal: AbortSignal): (size: Size) => void {
  let wanted: Size | undefined;
  let isBusy = false;
  let failures = 0;
  const sendWanted = async (): Promise<void> => {
    isBusy = true;
    while (wanted !== undefined) {
      const size = wanted;
      wanted = undefined;
      const [w, h] = size;
      const path = `/exec/${id}/resize?h=${h}&w=${w}`;
      try {
        await upstream.json({ method: "POST", path, signal });
      } catch {
        // The command has no terminal yet, or has ended.
        if (signal.aborted || ++failures > MAX_RESIZE_FAILURES) break;
        await sleep(RESIZE_AGAIN_MS);
        wanted ??= size;
      }
    }
    isBusy = false;
  };
  return (size) => {
    wanted = size;
    if (!isBusy) void sendWanted();
  };
}

function sizeOf(size: unknown): Size {
  const sides: readonly unknown[] = Array.isArray(size) ? size : [];
  const isSize =
    sides.length === 2 &&
    sides.every((side) => Number.isInteger(side) && Number(side) > 0 && Number(side) <= MAX_SIDE);
  return isSize ? (sides as unknown as Size) : refuse("resize", "expected [COLUMNS, ROWS]");
}

async function showOutput(page: WebSocket, terminal: Duplex): Promise<void> {
  try {
    const output = terminal.iterator({ destroyOnReturn: false });
    for await (const chunk of output) await send(page, chunk);
  } finally {
    // Unread output would make the system drop what was sent last.
    terminal.resume();
  }
}

/**
 * Docker leaves a command running when its client goes. A page that is closed should leave no shell
 * in the task, as with ssh. An editor stays.
 */
async function hangUp(terminal: Duplex): Promise<void> {
  for (const key of HANG_UP) {
    if (!terminal.writable) break;
    terminal.write(key);
    await sleep(HANG_UP_PAUSE_MS);
  }
  terminal.destroy();
}
