/** Talks to the page server: logs in, calls the API, and opens streams that reconnect. */
import { type ReadonlySignal, type Signal, signal } from "@preact/signals";
import type { AnswerOf, BodyOf, KnownPath, Method, RouteAt } from "../shared/contract/lookup.ts";
import type { Empty } from "../shared/contract/media.ts";
import { type Backoff, backoffMs } from "../shared/util/backoff.ts";
import type { Instant } from "../shared/util/clock.ts";
import { formatDuration } from "../shared/util/duration.ts";
import type { ErrorReason } from "../shared/util/error-reason.ts";
import { messageOf } from "../shared/util/errors.ts";
import { jsonIn } from "../shared/util/json.ts";
import { rngFrom } from "../shared/util/rng.ts";

export interface Session {
  readonly session: string;
  readonly role: "operator" | "read-only";
  readonly expiresMs: Instant;
  /** The token that began the session. A link of `skep ui` works once, but may be opened again. */
  readonly token?: string;
}

/** The API answered with an error status. The message is the API's own. */
export class ApiError extends Error {
  override readonly name = "ApiError";
  readonly status: number;
  readonly reason: ErrorReason | undefined;

  constructor(status: number, message: string, reason?: ErrorReason) {
    super(message);
    this.status = status;
    this.reason = reason;
  }
}

const STORED = "skep-session";
const ANSWER_MS = 30_000;

/**
 * INVARIANT: a document shows the data of one session. The views keep what they have fetched, so
 * each change of the session loads the page again.
 */
const current = signal<Session | undefined>(stored());
export const session: ReadonlySignal<Session | undefined> = current;

/** Trades a token for a session, and stores that for the next document. */
async function begin(token: string): Promise<Session> {
  const text = await send("/login", { method: "POST", body: JSON.stringify({ token }) });
  const opened = { ...(JSON.parse(text) as Session), token };
  localStorage.setItem(STORED, JSON.stringify(opened));
  return opened;
}

export async function login(token: string): Promise<void> {
  await begin(token);
  loadAgain();
}

function loadAgain(): void {
  current.value = undefined;
  location.reload();
}

/** The reason why the session ended. The login form shows it. */
export const endedBecause: Signal<string | undefined> = signal(undefined);

export function logout(reason?: string): void {
  localStorage.removeItem(STORED);
  endedBecause.value = reason;
  current.value = undefined;
}

/** A link to log in ends in `#login=TOKEN`. */
function linkedToken(): string | undefined {
  return /^#login=(.+)$/.exec(location.hash)?.[1];
}

/** Logs in with the address's token, if it has one. Call it before anything is fetched or drawn. */
export async function followSession(): Promise<void> {
  // A browser does not load the page again for a link that differs only after the `#`.
  addEventListener("hashchange", () => linkedToken() !== undefined && loadAgain());
  const token = linkedToken();
  if (token !== undefined) history.replaceState(null, "", location.pathname + location.search);
  if (token !== undefined && token !== current.peek()?.token) {
    try {
      current.value = await begin(token);
    } catch (error) {
      // The stored session may be somebody else's.
      logout(messageOf(error));
    }
  }
  // Another tab has logged in or out, or the browser has brought back an earlier document.
  const compare = (): void => {
    if (stored()?.session !== current.peek()?.session) loadAgain();
  };
  addEventListener("storage", compare);
  addEventListener("pageshow", ({ persisted }) => persisted && compare());
}

/** What `api` resolves with. */
export type AnswerAt<M extends Method, Path extends string> = Parsed<AnswerOf<RouteAt<M, Path>>>;

type Parsed<Answer> = Answer extends Empty ? undefined : Answer;

/** Calls the API; the path is that of the Docker API, without a version. */
export async function api<M extends Method, Path extends string>(
  method: M,
  path: KnownPath<NoInfer<M>, Path>,
  options: {
    readonly body?: NoInfer<BodyOf<RouteAt<M, Path>>>;
    readonly signal?: AbortSignal;
    readonly waitMs?: number;
  } = {},
): Promise<AnswerAt<M, Path>> {
  const { body, signal, waitMs } = options;
  const init = {
    method,
    headers: {
      Authorization: `Bearer ${current.peek()?.session}`,
      ...(body !== undefined && { "Content-Type": "application/json" }),
    },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    ...(signal === undefined ? {} : { signal }),
  };
  const text = await send(`/api${path}`, init, waitMs).catch((error: unknown) => {
    if (error instanceof ApiError && error.status === 401) logout(error.message);
    throw error;
  });
  return (text === "" ? undefined : JSON.parse(text)) as AnswerAt<M, Path>;
}

/** Opens a WebSocket to the page server, and sends the session as a subprotocol. */
export function openSocket(path: string): WebSocket {
  const scheme = location.protocol === "https:" ? "wss:" : "ws:";
  const url = `${scheme}//${location.host}${path}`;
  const socket = new WebSocket(url, ["skep", current.peek()?.session ?? ""]);
  socket.binaryType = "arraybuffer";
  return socket;
}

export interface StreamReader {
  readonly opened?: () => void;
  readonly chunk: (bytes: Uint8Array) => void;
  /** Called when the connection ends. Unless the API refused, the stream reconnects later. */
  readonly lost: (reason: string, refused: boolean) => void;
  /** A connection counts as lost when it has been silent for this long. */
  readonly silenceMs?: number;
}

const RECONNECT: Backoff = { firstMs: 500, mostMs: 10_000 };
const rng = rngFrom(() => Math.floor(Math.random() * 2 ** 32));
/** The page server closes with 4000 + the status of the API's answer. */
const REFUSED = 4000;

/**
 * Reads a streaming GET, such as logs, until the signal aborts. It calls `path` before each
 * connection, so that the caller can resume after what it has read.
 */
export function openStream<Path extends string>(
  path: () => KnownPath<"GET", Path>,
  reader: StreamReader,
  until: AbortSignal,
): void {
  let failures = 0;
  const connect = (): void => {
    if (until.aborted) return;
    const connection = new AbortController();
    readSocket(openSocket(`/stream${path()}`), connection.signal, {
      ...reader,
      chunk: (bytes) => {
        failures = 0;
        reader.chunk(bytes);
      },
      lost: (reason, refused) => {
        until.removeEventListener("abort", end);
        reader.lost(reason, refused);
        if (refused) return;
        // The delay is random, so that pages don't all reconnect at once to a restarted manager.
        setTimeout(connect, backoffMs(RECONNECT, ++failures, rng));
      },
    });
    const end = (): void => connection.abort();
    until.addEventListener("abort", end, { once: true });
  };
  connect();
}

function readSocket(socket: WebSocket, until: AbortSignal, reader: StreamReader): void {
  let silence: ReturnType<typeof setTimeout> | undefined;
  const lost = (reason: string, refused: boolean): void => {
    finish();
    reader.lost(reason, refused);
  };
  const watch = (): void => {
    clearTimeout(silence);
    // Reports the loss at once, because the browser may wait long for the closing handshake.
    if (reader.silenceMs !== undefined)
      silence = setTimeout(() => lost("the connection went silent", false), reader.silenceMs);
  };
  const finish = (): void => {
    clearTimeout(silence);
    until.removeEventListener("abort", finish);
    socket.onopen = socket.onmessage = socket.onclose = null;
    socket.close();
  };
  socket.onopen = () => reader.opened?.();
  socket.onmessage = ({ data }: MessageEvent<ArrayBuffer>) => {
    watch();
    reader.chunk(new Uint8Array(data));
  };
  socket.onclose = ({ code, reason }) => {
    if (code === REFUSED + 401) logout(reason);
    // A 5xx status is not a refusal, because a later attempt may succeed.
    lost(reason || "the connection was lost", code >= REFUSED && code < REFUSED + 500);
  };
  until.addEventListener("abort", finish, { once: true });
  watch();
}

/** Returns the answer's body. */
async function send(path: string, init: RequestInit, waitMs = ANSWER_MS): Promise<string> {
  const timeout = AbortSignal.timeout(waitMs);
  const signal = init.signal ? AbortSignal.any([init.signal, timeout]) : timeout;
  const explain = (error: unknown): never => {
    // The browser's own messages do not say which server failed.
    if (timeout.aborted) {
      const outcome = init.method === "GET" ? "" : ", so a change may still take effect";
      throw new Error(`the manager has not answered for ${formatDuration(waitMs)}${outcome}`);
    }
    throw error instanceof TypeError ? new Error("the page's server does not answer") : error;
  };
  const response = await fetch(path, { ...init, signal }).catch(explain);
  const text = await response.text().catch(explain);
  if (response.ok) return text;
  const sent = jsonIn(text) as { message: string; reason?: ErrorReason } | undefined;
  throw new ApiError(response.status, sent?.message ?? (text || response.statusText), sent?.reason);
}

function stored(): Session | undefined {
  const text = localStorage.getItem(STORED);
  return text === null ? undefined : (JSON.parse(text) as Session);
}
