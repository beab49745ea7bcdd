/**
 * One client's HTTP/2 connection, with keepalive and limits. It ends when the caller's role
 * changes.
 */
import { constants, type Http2Server, type ServerHttp2Session } from "node:http2";
import type { TlsConnection } from "../listener/tls-listener.ts";
import type { CallerKind, CallerLimits } from "./caller-limits.ts";
import { CappedStream } from "./capped-stream.ts";
import { LinkSpeed } from "./link-speed.ts";
import { SendWindow } from "./send-window.ts";
import type { MessageStream } from "./stream.ts";

/** Between two of our pings. Clients send one or two. */
const MAX_CONTROL_FRAMES = 100;
/** Lets the last frames of an ended session leave. */
const LAST_FRAMES_MS = 250;
/** When this process has stood still, its timers fire before it reads what has arrived. */
const UNREAD_ANSWER_MS = 250;

type Call = Pick<MessageStream<never, never>, "fail" | "onClose">;

export interface ServerConnectionOptions {
  readonly http: Http2Server;
  readonly client: TlsConnection;
  readonly kind: CallerKind;
  readonly limits: CallerLimits;
  /** Until the next ping, and then for its answer. */
  readonly keepaliveMs: () => number;
}

export class ServerConnection {
  readonly client: TlsConnection;
  readonly kind: CallerKind;
  readonly session: ServerHttp2Session;
  readonly sendWindow: SendWindow;
  readonly streams: Map<Call, string> = new Map();
  readonly #timers: NodeJS.Timeout[] = [];
  #nextPing: NodeJS.Timeout;
  #controlFrames = 0;
  #answered = true;

  constructor({ http, client, kind, limits, keepaliveMs }: ServerConnectionOptions) {
    this.client = client;
    this.kind = kind;
    const { connection } = limits;
    const { socket } = client;
    this.session = open(
      http,
      connection === undefined ? socket : new CappedStream(socket, connection.bytes),
    );
    this.sendWindow = new SendWindow(this.session, new LinkSpeed());
    // "close" follows.
    this.session.on("error", () => {});
    this.session.on("ping", () => this.#control());
    this.session.on("remoteSettings", () => this.#control());
    const ping = (): void => {
      this.#nextPing = setTimeout(keepAlive, keepaliveMs());
      this.#ping();
    };
    const keepAlive = (): void => {
      if (this.#answered) ping();
      else this.#nextPing = setTimeout(ping, UNREAD_ANSWER_MS);
    };
    this.#nextPing = setTimeout(keepAlive, keepaliveMs());
    if (connection !== undefined) {
      this.#timers.push(setTimeout(() => this.destroy(), connection.lifeMs));
    }
    this.session.once("close", () => {
      for (const timer of [this.#nextPing, ...this.#timers]) clearTimeout(timer);
      socket.destroy();
    });
  }

  readonly track = (call: Call, path: string): void => {
    this.streams.set(call, path);
    call.onClose(() => this.streams.delete(call));
  };

  /** Running calls get `graceMs`. */
  end(graceMs: number): void {
    if (!this.session.destroyed) this.session.close();
    this.#timers.push(setTimeout(() => this.destroy(), graceMs));
    // A peer that can't be reached, as after a change of address, never closes its side.
    this.#timers.push(setTimeout(() => this.client.socket.destroy(), graceMs + LAST_FRAMES_MS));
  }

  /** An ended session still waits for the peer to close the socket. */
  destroy(): void {
    if (this.session.destroyed) this.client.socket.destroy();
    else this.session.destroy(undefined, constants.NGHTTP2_CANCEL);
  }

  #ping(): void {
    if (!this.#answered || this.session.destroyed) {
      this.destroy();
      return;
    }
    this.#controlFrames = 0;
    this.#answered = false;
    this.session.ping((error) => {
      this.#answered = error === null;
    });
  }

  #control(): void {
    this.#controlFrames++;
    if (this.#controlFrames > MAX_CONTROL_FRAMES) this.destroy();
  }
}

/** The documented way to pass a socket to a server. */
function open(http: Http2Server, socket: object): ServerHttp2Session {
  let session: ServerHttp2Session | undefined;
  http.once("session", (opened) => {
    session = opened;
  });
  http.emit("connection", socket);
  if (session === undefined) throw new Error("HTTP/2 did not take the connection");
  return session;
}
