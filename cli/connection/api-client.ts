/** An HTTP client for skepd's Docker API, over its unix socket or TCP. */

import type { IncomingMessage } from "node:http";
import { userInfo } from "node:os";
import { type Duplex, Readable } from "node:stream";
import type { ConnectionOptions } from "node:tls";
import type { EnginePath, NodeEnginePath } from "../../shared/contract/docker.ts";
import type {
  AnswerOf,
  BodyOf,
  KeyOf,
  KnownPath,
  Method,
  QueryOf,
  RouteAt,
} from "../../shared/contract/lookup.ts";
import type { Bytes, Empty } from "../../shared/contract/media.ts";
import { USER_NAME } from "../../shared/domain/api/api-caller.ts";
import { USER_HEADER } from "../../shared/domain/api/docker-api.ts";
import { withoutRpcPrefix } from "../../shared/domain/api/rpc-prefix.ts";
import { isTooOld } from "../../shared/domain/live-peers.ts";
import { isRefusal, readRefusal, readText } from "../../shared/node/docker-client/answers.ts";
import type { ApiAddress } from "../../shared/node/docker-client/connections.ts";
import {
  type ApiRequest,
  DockerClient,
  type Query,
  SilenceError,
} from "../../shared/node/docker-client/docker-client.ts";
import { cached } from "../../shared/util/cached.ts";
import { isBecause, parseReason } from "../../shared/util/error-reason.ts";
import type { Refusal } from "../../shared/util/errors.ts";
import { escapedLine } from "../../shared/util/plain-text.ts";
import { CliError, EXIT, type ExitCode, RefusalError, UnreachableError } from "../base/exit.ts";
import { connectThrough, type Tunnel, tunnelOverSsh } from "./ssh-tunnel.ts";

export interface ApiTarget {
  /** As the user wrote it. */
  readonly name: string;
  readonly address: ApiAddress;
  /** Over ssh: opens the tunnel, and returns the local socket that leads to skepd. */
  readonly tunnel?: Tunnel;
}

/** Chooses the skepd for each request. */
interface Transport {
  readonly target: ApiTarget;
  send(request: ApiRequest): Promise<IncomingMessage>;
  /** Returns the target for work that leaves something on its machine. All later changes go there too. */
  pin(): Promise<ApiTarget>;
}

/** True if TLS verifies the server by a CA of its own, as with a login. */
export function isLogin({ address }: ApiTarget): boolean {
  const tls = address.kind === "tls" ? address.tls : {};
  return tls.rejectUnauthorized === true && tls.ca !== undefined;
}

const clients: WeakMap<ApiTarget, DockerClient> = new WeakMap();

/** Over ssh, connections are kept. So read each answer to its end, or ask for a `newConnection`. */
export function clientOf(target: ApiTarget): DockerClient {
  const { address, tunnel } = target;
  const use =
    tunnel && address.kind === "dial" ? ({ connections: "dialed", address } as const) : { address };
  const failure = (error: Error, { signal }: ApiRequest): CliError =>
    failureOf(target, error, signal);
  return cached(clients, target, () => new DockerClient({ ...use, failure }));
}

function onlyTo(target: ApiTarget): Transport {
  const client = clientOf(target);
  return { target, send: (request) => client.send(request), pin: async () => target };
}

/** Parses unix:///PATH, tcp://HOST:PORT or ssh://HOST/PATH. */
export function targetFrom(name: string, tls?: ConnectionOptions, how?: "unattended"): ApiTarget {
  const [, socketPath] = /^unix:\/\/(\/.+)$/.exec(name) ?? [];
  if (socketPath !== undefined) return { name, address: { kind: "unix", path: socketPath } };
  const ssh = /^ssh:\/\/([^-/\s][^/\s]*@)?([^-@:/\s[][^@:/\s]*|\[[\da-f:.]+\])(?::(\d+))?(\/.+)$/i;
  const [, user = "", server, sshPort, remotePath = ""] = ssh.exec(name) ?? [];
  if (server !== undefined) {
    const host = user + server.replace(/[[\]]/g, "");
    const isUnattended = how === "unattended";
    const tunnel = tunnelOverSsh({ host, port: sshPort, socketPath: remotePath, isUnattended });
    return { name, tunnel, address: { kind: "dial", dial: () => connectThrough(tunnel) } };
  }
  const [, host, port] = /^tcp:\/\/(\[[^\]]+\]|[^:/]+):(\d+)$/.exec(name) ?? [];
  if (host === undefined || Number(port) > 65_535) {
    throw new CliError(
      EXIT.usage,
      `host: invalid value "${escapedLine(name)}": expected unix:///PATH, tcp://HOST:PORT or ssh://[USER@]HOST`,
    );
  }
  const at = { host: host.replace(/[[\]]/g, ""), port: Number(port) };
  return {
    name,
    address: tls === undefined ? { kind: "tcp", ...at } : { kind: "tls", ...at, tls },
  };
}

export interface CallOptions {
  readonly method?: Method;
  readonly query?: Query;
  /** A stream is sent as it is, other values as JSON. */
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
  /** For `call`, if the answer may take longer than usual. */
  readonly timeoutMs?: number;
}

/** The options of a request, with the query and the body that the contract gives its route. */
export interface OptionsAt<M extends Method, Path extends string>
  extends Omit<CallOptions, "method" | "query" | "body"> {
  readonly method?: M;
  readonly query?: NoInfer<GivenQuery<QueryOf<RouteAt<M, Path>>>>;
  readonly body?: NoInfer<GivenBody<BodyOf<RouteAt<M, Path>>>> | undefined;
}

type GivenQuery<Declared> = { readonly [Name in keyof Declared]: Declared[Name] | undefined };

type GivenBody<Body> = Body extends Bytes<string> ? Readable : Body;

/** What `call` resolves with. */
export type AnswerAt<M extends Method, Path extends string> = string extends Path
  ? unknown
  : Parsed<AnswerOf<RouteAt<M, Path>>>;

/** What is no JSON document stays text. An empty one has no field of the route's other answers. */
type Parsed<Answer, Field extends string = KeyOf<Answer>> = Answer extends Empty
  ? "" & { readonly [Name in Field]?: undefined }
  : Answer extends Bytes<string>
    ? string
    : Answer;

/** Longest silence before a request fails; streams have no limit. */
const ANSWER_TIMEOUT_MS = 60_000;
const UPLOAD_TIMEOUT_MS = 180_000;
/** skepd answers these when the node has started, and waits ten minutes for a slow start. */
const ENTRY_PATHS: ReadonlySet<string> = new Set(["/swarm/init", "/swarm/join"]);
const ENTRY_TIMEOUT_MS = 15 * 60_000;

const PING_TIMEOUT_MS = 2_000;
/** With -H alone, a login would lack its certificate. */
const OTHER_MANAGER = "Name another with `skep --context NAME -H tcp://HOST:PORT`.";

interface Listeners {
  /** Is called before each request that is no GET. */
  readonly beforeChange?: () => void;
  /** Is called once if the skepd is older than the previous release. */
  readonly onTooOld?: (version: string) => void;
}

/** A skepd that is too old has no such route. The object that the request names may well exist. */
class MissingRouteError extends CliError {}

/** For `catch`, where a command can do without a route that an old skepd or a Docker Swarm lacks. */
export function withoutRoute(error: unknown): undefined {
  if (error instanceof MissingRouteError || isBecause(error, "no-route")) return undefined;
  throw error;
}

export class ApiClient {
  readonly #client: Transport;
  readonly #listeners: Listeners;
  #tooOld: Promise<string | undefined> | undefined;

  constructor(target: ApiTarget, listeners: Listeners = {}, transport: Transport = onlyTo(target)) {
    this.#listeners = listeners;
    this.#client = transport;
  }

  /** Changes when the command goes on through another manager. */
  get target(): ApiTarget {
    return this.#client.target;
  }

  pin(): Promise<ApiTarget> {
    return this.#client.pin();
  }

  /** Begins a login over ssh, to go on beside other work. The first request reports its failure. */
  logInEarly(): void {
    this.target.tunnel?.("early").catch(() => {});
  }

  /** The contract leaves out the engine's routes, so the caller says what they answer. */
  call<Answer>(path: EnginePath, options?: CallOptions): Promise<Answer>;
  /** The method and the path choose the types of the query, the body and the answer. */
  call<Path extends string, M extends Method = "GET">(
    path: KnownPath<NoInfer<M>, Path>,
    options?: OptionsAt<M, NoInfer<Path>>,
  ): Promise<AnswerAt<M, Path>>;
  call(path: string, options?: CallOptions): Promise<unknown> {
    return this.#call(path, options);
  }

  /** Returns a `call` that asks the engine of a node. */
  callBelow(engine: NodeEnginePath): ApiClient["call"] {
    return <Answer>(path: string, options?: CallOptions) =>
      this.#call<Answer>(`${engine}${path}`, options);
  }

  /** Undefined for what does not exist. */
  find<Answer>(path: EnginePath): Promise<Answer | undefined>;
  find<Path extends string>(
    path: KnownPath<"GET", Path>,
  ): Promise<AnswerAt<"GET", Path> | undefined>;
  find(path: string): Promise<unknown> {
    return this.#call(path).catch((error: unknown) => {
      if (error instanceof MissingRouteError) return undefined;
      if (error instanceof CliError && error.exitCode === EXIT.notFound) return undefined;
      throw error;
    });
  }

  /** For endless answers. */
  stream(path: EnginePath, options?: CallOptions): Promise<IncomingMessage>;
  stream<Path extends string, M extends Method = "GET">(
    path: KnownPath<NoInfer<M>, Path>,
    options?: OptionsAt<M, NoInfer<Path>>,
  ): Promise<IncomingMessage>;
  stream(path: string, options: CallOptions = {}): Promise<IncomingMessage> {
    return this.#open(path, options, 0);
  }

  /** Resolves with any answer, also a refusal. */
  send(request: ApiRequest): Promise<IncomingMessage> {
    return this.#client.send(request);
  }

  /** Passes on another client's request. Resolves with any answer, also a refusal. */
  forward(
    path: string,
    request: Pick<IncomingMessage, "headers"> & { method: string; body: Uint8Array },
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    const { method, body } = request;
    const { host: _host, connection: _connection, ...headers } = request.headers;
    return this.#client.send({ method, path, headers, body, signal, newConnection: true });
  }

  /** Opens a connection that becomes a byte stream. */
  async upgrade(path: string, document?: object): Promise<Duplex> {
    const client = clientOf(await this.pin());
    const { answer, socket } = await client.upgrade({
      method: "POST",
      path,
      document,
      newConnection: true,
    });
    if (socket === undefined) throw errorOf(await readRefusal(answer));
    return socket;
  }

  async #call<Answer>(path: string, options: CallOptions = {}): Promise<Answer> {
    const usualMs = ENTRY_PATHS.has(path) ? ENTRY_TIMEOUT_MS : ANSWER_TIMEOUT_MS;
    const response = await this.#open(path, options, options.timeoutMs ?? usualMs);
    const text = await readText(response);
    return isJson(response) && text !== "" ? JSON.parse(text) : (text as Answer);
  }

  async #open(path: string, options: CallOptions, timeoutMs: number): Promise<IncomingMessage> {
    const { method = "GET", query, body, signal } = options;
    const headers =
      method === "GET" ? options.headers : { ...userHeader(this.target), ...options.headers };
    if (signal?.aborted === true) throw interrupted();
    if (method !== "GET") this.#listeners.beforeChange?.();
    const content =
      body instanceof Readable
        ? { body, timeoutMs: UPLOAD_TIMEOUT_MS, newConnection: true }
        : { document: body, timeoutMs, newConnection: timeoutMs === 0 };
    // Don't set Host: over TLS, Node.js checks the certificate against it.
    const answer = await this.#client.send({ method, path, query, headers, signal, ...content });
    this.#tooOld ??= this.#versionIfTooOld(answer);
    const version = await this.#tooOld;
    if (!isRefusal(answer)) return answer;
    const error = errorOf(await readRefusal(answer));
    if (version === undefined || !isBecause(error, "no-route")) throw error;
    const message = `${this.target.name} runs Skep ${version}, which is too old for this command`;
    throw new MissingRouteError(EXIT.failed, message);
  }

  /** The oldest managers name no version in their answers, but the ping of their skepd does. */
  async #versionIfTooOld(first: IncomingMessage): Promise<string | undefined> {
    const { onTooOld } = this.#listeners;
    if (onTooOld === undefined) return undefined;
    const ping = { method: "GET", path: "/_ping", timeoutMs: PING_TIMEOUT_MS };
    // A ping that fails costs only the warning.
    const answer =
      first.headers["server"] === "Skep (linux)"
        ? await this.#client.send(ping).then(
            (one) => one.resume(),
            () => undefined,
          )
        : first;
    const [, version] = /^Skep\/(\d+\.\d+\.[\w.+-]+) /.exec(`${answer?.headers["server"]}`) ?? [];
    if (version === undefined || !isTooOld(version)) return undefined;
    onTooOld(version);
    return version;
  }
}

/** Names the person for histories. On the node itself, "root" would say no more than the node's name. */
export function userHeader({ tunnel }: ApiTarget): Readonly<Record<string, string>> {
  const { SUDO_USER, USER, LOGNAME } = process.env;
  const user = SUDO_USER || USER || LOGNAME || accountName();
  const isTelling = USER_NAME.test(user) && (tunnel !== undefined || user !== "root");
  return isTelling ? { [USER_HEADER]: user } : {};
}

function accountName(): string {
  try {
    return userInfo().username;
  } catch {
    return ""; // A container's user may have no account.
  }
}

function interrupted(): CliError {
  return new CliError(EXIT.interrupted, "interrupted");
}

function failureOf(target: ApiTarget, error: Error, signal: AbortSignal | undefined): CliError {
  if (error instanceof CliError) return error;
  if (signal?.aborted === true) return interrupted();
  const { name } = target;
  const otherwise = isLogin(target) ? OTHER_MANAGER : undefined;
  if (!(error instanceof SilenceError)) return new UnreachableError(name, error, otherwise);
  const advice = `Is its machine overloaded? ${otherwise ?? "Try again, or name another with -H."}`;
  return new CliError(EXIT.unavailable, `${name}: ${error.message}. ${advice}`);
}

function isJson(response: IncomingMessage): boolean {
  return (response.headers["content-type"] ?? "").startsWith("application/json");
}

export function errorOf(refusal: Refusal): RefusalError {
  // Only the items of a list begin a line: the message may quote a name with a line break in it.
  const text = withoutRpcPrefix(refusal.message)
    .trimEnd()
    .split(/\n(?=- | {2})/)
    .map(escapedLine)
    .join("\n");
  return new RefusalError(exitCodeOf(refusal), text, parseReason(refusal.reason, escapedLine));
}

function exitCodeOf(refusal: Refusal): ExitCode {
  if (refusal.status === 404) return EXIT.notFound;
  const isFinal = isBecause(refusal, "already-in-swarm", "not-in-swarm", "leave-needs-force");
  if (refusal.status !== 503 || isFinal) return EXIT.failed;
  return isBecause(refusal, "join-timeout") ? EXIT.notConverged : EXIT.unavailable;
}
