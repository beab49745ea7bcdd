/** The page with a cluster that is not there: what the page server serves, from a FakeCluster. */
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { extname } from "node:path";
import { fileURLToPath } from "node:url";
import { type WebSocket, WebSocketServer } from "ws";
import type { Problem } from "../../../shared/domain/verdict/problem.ts";
import {
  type LiveChanges,
  type LiveLine,
  type LiveState,
  type LiveTask,
  TIMELINE_KINDS,
  type Timeline,
  type TimelineEvent,
} from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { lastedAt } from "../../../web/verdict.ts";
import { answerGet, fakeLogs, fakeSearch, logLine } from "./fake-api.ts";
import { FakeCluster, fakeHistory } from "./fake-cluster.ts";
import { answerSkepGet } from "./fake-service-api.ts";
import { solvedProblems, TROUBLES, type Trouble } from "./fake-troubles.ts";

export interface FakePageOptions {
  readonly nodes: number;
  readonly tasks: number;
  /** Tasks a second. */
  readonly changes?: number;
  readonly role?: "operator" | "read-only";
  /** The only stacks of the visitor, who is an admin without them. The cluster stays whole. */
  readonly stacks?: readonly string[];
  /** Leaves out the few failed tasks and nodes that a fake cluster begins with. */
  readonly healthy?: boolean;
  readonly port?: number;
  readonly usageEveryMs?: number;
}

const ASSETS = fileURLToPath(new URL("../../../dist/web/", import.meta.url));
const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript",
  ".css": "text/css",
  ".svg": "image/svg+xml",
};
/** All other addresses are the page's own, such as /console/web.1. */
const ASSET = /^\/[\w-]+(?:\.[\w-]+)+$/;
/** As the real page server sends it. */
const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; " +
  "font-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'";
const TOKEN = "let-me-in";
/** A second person's token. Its live state has no services, and arrives late. */
export const GUEST_TOKEN = "guest";
const GUEST_DELAY_MS = 300;
const TOKENS = [TOKEN, GUEST_TOKEN];
const STEPS_PER_SECOND = 10;
const ALIVE_MS = 1500;
const USAGE_MS = 3000;
const LOG_LINE_MS = 1000;
const GAP_HOURS = [20, 18] as const;
const HOUR = 3_600_000;

/** What a page wants to change. */
export interface FakeCall {
  readonly path: string;
  readonly body: unknown;
}

export class FakePage {
  readonly cluster: FakeCluster;
  readonly events: TimelineEvent[];
  readonly #server: Server;
  readonly #sockets = new WebSocketServer({ noServer: true, handleProtocols: () => "skep" });
  readonly #readers = new Set<WebSocket>();
  readonly #logReaders = new Map<WebSocket, LiveTask>();
  readonly #timers: NodeJS.Timeout[] = [];
  readonly #past: { readonly atMs: Instant; readonly state: LiveState }[] = [];
  readonly #options: FakePageOptions;
  #index = 1;
  /** Those that have ended, too. */
  #problems: readonly Problem[] = solvedProblems(Date.now());
  /** If true, no page gets the live stream. */
  refuses = false;
  /** What the manager says, for tests of a lost quorum. */
  hasLeader = true;
  /** Calls that change something; none does. */
  readonly calls: FakeCall[] = [];
  /** The answer to the next of them, if it is a refusal. */
  refusal: string | undefined;

  constructor(options: FakePageOptions) {
    this.#options = options;
    const now = Date.now();
    this.cluster = new FakeCluster({ ...options, now });
    this.#past.push({ atMs: 0, state: this.cluster.state() });
    this.events = [...fakeHistory(this.cluster, now)];
    this.#server = createServer((incoming, response) => {
      this.#serve(incoming, response).catch((error: Error) =>
        sendJson(response, 500, { message: error.message }),
      );
    });
    this.#server.on("upgrade", (incoming, socket, head) => {
      this.#sockets.handleUpgrade(incoming, socket, head, (page) => this.#accept(incoming, page));
    });
  }

  /** @returns the address with a token that always works */
  async start(): Promise<string> {
    this.#server.listen(this.#options.port ?? 0, "127.0.0.1");
    await once(this.#server, "listening");
    const { changes = 0, usageEveryMs = USAGE_MS } = this.#options;
    if (changes > 0) {
      const step = (): void =>
        this.tell(this.cluster.step(Math.round(changes / STEPS_PER_SECOND), Date.now()));
      this.#timers.push(setInterval(step, 1000 / STEPS_PER_SECOND));
    }
    this.#timers.push(setInterval(() => this.#tellUsage(), usageEveryMs));
    this.#timers.push(setInterval(() => this.#sayAlive(), ALIVE_MS));
    this.#timers.push(setInterval(() => this.writeLogs(1), LOG_LINE_MS));
    return `${this.origin}/#login=${TOKEN}`;
  }

  get origin(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Sends changes to all open pages. */
  tell(changes: LiveChanges, events: readonly TimelineEvent[] = []): void {
    const atMs = Date.now();
    this.events.push(...events);
    this.#past.push({ atMs, state: this.cluster.state() });
    if (this.#past.length > 100) this.#past.splice(1, 1);
    this.#send({ kind: "changes", index: ++this.#index, atMs, changes, events });
  }

  /** Puts the cluster in trouble, and tells all open pages. */
  stage(kind: Trouble, fields: Partial<Problem> = {}): Problem {
    const staged = TROUBLES[kind](this.cluster, Date.now());
    const problem = { ...staged.problem, ...fields, id: `${kind}-${this.#problems.length}`, kind };
    this.#problems = [...this.#problems, problem];
    if (kind === "quorum") this.hasLeader = false;
    this.tell(staged.changes);
    this.#tellProblems();
    this.#tellUsage();
    return problem;
  }

  /** Ends all problems. The objects stay as they are. */
  solve(): void {
    this.#problems = this.#problems.map((problem) => ({ endedMs: Date.now(), ...problem }));
    this.#tellProblems();
  }

  #tellProblems(): void {
    const problems = this.#problems.filter(({ endedMs }) => endedMs === undefined);
    this.#send({ kind: "problems", cluster: "production", atMs: Date.now(), problems });
  }

  /** Ends the connections, as a manager that stops does. */
  dropReaders(): void {
    for (const page of this.#readers) page.terminate();
  }

  async stop(): Promise<void> {
    for (const timer of this.#timers) clearInterval(timer);
    this.dropReaders();
    this.#server.close();
    this.#server.closeAllConnections();
    await once(this.#server, "close");
  }

  #accept(incoming: IncomingMessage, page: WebSocket): void {
    const { pathname, searchParams } = new URL(incoming.url ?? "/", this.origin);
    if (this.refuses) page.close(4503, "the manager does not answer");
    else if (incoming.headers["sec-websocket-protocol"]?.endsWith(GUEST_TOKEN)) this.#greet(page);
    else if (pathname === "/stream/skep/v1/live") this.#follow(page);
    else if (pathname === "/console")
      openFakeConsole(page, this.cluster, searchParams.get("task") ?? "");
    else this.#sendLogs(page, pathname.slice("/stream".length), searchParams);
  }

  #greet(page: WebSocket): void {
    const line = this.#stateLine(Date.now(), { ...this.cluster.state(), services: [], tasks: [] });
    this.#timers.push(setTimeout(() => page.send(encode(line)), GUEST_DELAY_MS));
  }

  #follow(page: WebSocket): void {
    this.#readers.add(page);
    page.on("close", () => this.#readers.delete(page));
    page.send(encode(this.#stateLine(Date.now(), this.cluster.state())));
    this.#tellProblems();
    this.#tellUsage();
  }

  #sendLogs(page: WebSocket, path: string, query: URLSearchParams): void {
    const until = query.has("until") ? Number(query.get("until")) * 1000 : Date.now();
    const lines =
      path === "/skep/v1/logs"
        ? fakeSearch(this.cluster, query, until)
        : fakeLogs(this.cluster, path, until);
    if (lines === undefined) page.close(4404, `the fake cluster has no ${path}`);
    else if (query.get("follow") === "1") this.#followLogs(page, path);
    else page.send(lines, () => page.close(1000));
  }

  #followLogs(page: WebSocket, path: string): void {
    const [, , id = ""] = path.split("/");
    const all = [...this.cluster.tasks.values()];
    const task = all.find((one) => one.id === id || one.service === id);
    if (task === undefined) return;
    this.#logReaders.set(page, task);
    page.on("close", () => this.#logReaders.delete(page));
  }

  /** Writes lines to all logs that are followed. */
  writeLogs(count: number): void {
    const now = Date.now();
    for (const [page, task] of this.#logReaders) {
      const lines = Array.from({ length: count }, (_, i) => logLine(task, i, now + i / count));
      page.send(Buffer.concat(lines));
    }
  }

  #sayAlive(): void {
    this.#send({ kind: "alive", atMs: Date.now(), hasLeader: this.hasLeader });
  }

  #tellUsage(): void {
    this.#sayAlive();
    this.#send({ kind: "usage", atMs: Date.now(), ...this.cluster.usage() });
  }

  #send(line: LiveLine): void {
    const bytes = encode(line);
    for (const page of this.#readers) page.send(bytes);
  }

  #stateLine(atMs: Instant, state: LiveState): LiveLine {
    return { kind: "state", index: this.#index, atMs, state };
  }

  async #serve(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams } = new URL(incoming.url ?? "/", this.origin);
    if (pathname === "/login") return this.#logIn(incoming, response);
    const isKnown = TOKENS.some((token) => incoming.headers.authorization === `Bearer ${token}`);
    if (pathname.startsWith("/api/") && !isKnown)
      return sendJson(response, 401, { message: "the login has expired" });
    if (pathname === "/api/skep/v1/access/self") {
      const { stacks } = this.#options;
      const rights = { Role: stacks ? "deploy" : "admin", Stacks: stacks ?? [], Grants: [] };
      return sendJson(response, 200, { Name: "jane", ...rights });
    }
    if (pathname === "/api/skep/v1/live/at") {
      const time = Number(searchParams.get("time"));
      const found = this.#past.findLast(({ atMs }) => atMs <= time) ?? this.#past[0];
      const line = this.#stateLine(time, found?.state ?? this.cluster.state());
      const problems = this.#problems.filter((problem) => lastedAt(problem, time));
      return sendJson(response, 200, {
        ...line,
        shown: { cluster: "production", atMs: time, problems },
      });
    }
    if (pathname === "/api/skep/v1/live/timeline")
      return sendJson(response, 200, this.#timeline(searchParams));
    if (pathname.startsWith("/api/") && incoming.method !== "GET")
      return this.#record(incoming, response);
    if (pathname.startsWith("/api/")) {
      const path = pathname.slice("/api".length);
      const missing = { status: 404, body: { message: `the fake cluster has no ${path}` } };
      const known = answerGet(this.cluster, path);
      const answer = known ?? answerSkepGet(this.cluster, path, searchParams) ?? missing;
      return sendJson(response, answer.status, answer.body);
    }
    const file = ASSET.test(pathname) ? pathname : "/index.html";
    response.setHeader("Content-Security-Policy", POLICY);
    response.setHeader("Content-Type", TYPES[extname(file)] ?? "application/octet-stream");
    response.end(await readFile(ASSETS + file.slice(1)));
  }

  async #record(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const text = Buffer.concat(await incoming.toArray()).toString();
    this.calls.push({ path: incoming.url?.slice("/api".length) ?? "", body: JSON.parse(text) });
    const type = incoming.headers["content-type"];
    const message =
      type === "application/json" ? this.refusal : `unsupported Content-Type header (${type})`;
    this.refusal = undefined;
    if (message === undefined) response.writeHead(204).end();
    else sendJson(response, 500, { message });
  }

  async #logIn(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { token } = JSON.parse(Buffer.concat(await incoming.toArray()).toString());
    if (!TOKENS.includes(token))
      return sendJson(response, 401, { message: "token: wrong, used or expired" });
    const role = this.#options.role ?? "operator";
    sendJson(response, 200, { session: token, role, expiresMs: Date.now() + HOUR });
  }

  #timeline(query: URLSearchParams): Timeline {
    const [from, to, buckets] = ["from", "to", "buckets"].map((name) => Number(query.get(name)));
    if (from === undefined || to === undefined || !buckets) throw new Error("expected a range");
    const events = this.events.filter(({ atMs }) => atMs >= from && atMs < to);
    const counts = Object.fromEntries(
      TIMELINE_KINDS.map((kind) => [kind, new Array<number>(buckets).fill(0)]),
    ) as Record<(typeof TIMELINE_KINDS)[number], number[]>;
    for (const { kind, atMs } of events) {
      const bucket = Math.floor(((atMs - from) / (to - from)) * buckets);
      counts[kind][bucket] = (counts[kind][bucket] ?? 0) + 1;
    }
    const [start, end] = GAP_HOURS.map((hours) => Date.now() - hours * HOUR);
    return {
      recordedFromMs: Date.now() - 6 * 24 * HOUR,
      gaps: [[start ?? 0, end ?? 0]],
      counts,
      events: events.slice(-1000),
      problems: this.#problems.filter(
        ({ startedMs, endedMs = to }) => startedMs < to && endedMs > from,
      ),
    };
  }
}

function encode(line: LiveLine): Buffer {
  return Buffer.from(`${JSON.stringify(line)}\n`);
}

const END_OF_INPUT = "\u0004";

/** Shows what is typed, after a green prompt, until Ctrl-D. */
function openFakeConsole(page: WebSocket, { nodes, tasks }: FakeCluster, id: string): void {
  const host = nodes.get(tasks.get(id)?.node ?? "")?.name ?? "nowhere";
  const prompt = `\u001b[38;2;90;200;120m${host}\u001b[0m:/# `;
  page.send(Buffer.from(prompt));
  page.on("message", (data, isBinary) => {
    if (String(data) === END_OF_INPUT) {
      page.send(JSON.stringify({ exit: 130 }));
      page.close(1000);
    } else if (isBinary) page.send(Buffer.from(String(data).replaceAll("\r", `\r\n${prompt}`)));
  });
}

function sendJson(response: ServerResponse, status: number, body: unknown): void {
  response.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify(body));
}
