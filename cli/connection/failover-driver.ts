/** Sends a command's requests to another manager when that of its context is silent. See README.md. */
import { once } from "node:events";
import type { ClientRequest, IncomingMessage } from "node:http";
import { Readable } from "node:stream";
import { MANAGERS_HEADER, SELF_PATH } from "../../shared/features/access/api.ts";
import { duringAll } from "../../shared/node/abort-with.ts";
import { isRefusal, readRefusal, readText } from "../../shared/node/docker-client/answers.ts";
import type { ApiRequest } from "../../shared/node/docker-client/docker-client.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import { cached } from "../../shared/util/cached.ts";
import { abridgedLine, shellWord } from "../../shared/util/plain-text.ts";
import { CliError, EXIT, UnreachableError } from "../base/exit.ts";
import { reasonOf } from "../base/system-errors.ts";
import { type ApiTarget, clientOf, errorOf, isLogin, targetFrom } from "./api-client.ts";
import { hasContext, isOfCluster } from "./docker-context.ts";
import { hostText } from "./endpoint.ts";
import { knownDefault } from "./known-clusters.ts";
import {
  type ContextAddress,
  candidatesOf,
  hasMoved,
  learnManagers,
  readManagers,
  repoint,
} from "./known-managers.ts";

interface FailoverOptions extends ContextAddress {
  readonly signal: AbortSignal;
  /** True for a command that acts on one machine. It only learns of the managers. */
  readonly staysPut: boolean;
  readonly note: (line: string) => void;
}

/** A request waits this long before its manager is probed, and the probe before the others are. */
const PATIENCE_MS = 1_000;
const PROBE_TIMEOUT_MS = 8_000;

/** Images are built in one manager's engine, and layers are uploaded to one manager's disk. */
const ON_PINNED = /^\/(images\/|skep\/v1\/images\/(builds|progress))/;
const UPLOAD = /^\/skep\/v1\/uploads\//;

/** Only the manager that has created these knows a plan, or that an exec's stream was cut. */
const SESSIONS = [
  { creation: /^\/skep\/v1\/plans$/, use: /^\/skep\/v1\/plans\// },
  { creation: /^\/containers\/[^/]+\/exec$/, use: /^\/exec\// },
] as const;

/** A manager answers these routes without a quorum. Only the first is open to every login. */
function probeOf(target: ApiTarget, signal: AbortSignal): ApiRequest {
  const path = isLogin(target) ? SELF_PATH : "/skep/v1/raft/status";
  return { method: "GET", path, signal, timeoutMs: PROBE_TIMEOUT_MS };
}

/** Throws unless a manager answers. */
async function probe(target: ApiTarget, signal: AbortSignal): Promise<string> {
  const answer = await clientOf(target).send(probeOf(target, signal));
  if (isRefusal(answer)) throw errorOf(await readRefusal(answer));
  return readText(answer);
}

/** Throws unless a manager of the context's cluster answers. For a login, TLS checks the CA. */
export async function checkManager(
  target: ApiTarget,
  context: ContextAddress,
  signal: AbortSignal,
): Promise<ApiTarget> {
  const members: { readonly NodeID: string }[] =
    JSON.parse(await probe(target, signal)).Members ?? [];
  const { ids } = candidatesOf(context);
  if (isLogin(target) || members.some(({ NodeID }) => ids.includes(NodeID))) return target;
  const anyway = `docker context update ${shellWord(context.name)} --docker ${shellWord(`host=${target.name}`)}`;
  throw new CliError(
    EXIT.failed,
    `its cluster has no manager that skep knows for "${context.name}". If it is the right one: \`${anyway}\``,
  );
}

export class Failover {
  target: ApiTarget;
  #options: FailoverOptions;
  readonly #targets: Map<string, ApiTarget>;
  /** The requests that wait for `target`, and may be repeated elsewhere. */
  readonly #waiting = new Set<ClientRequest>();
  #search: Promise<void> | undefined;
  /** Why the last search could use no other manager, a line for each. */
  #failures: string[] = [];
  #pinned: ApiTarget | undefined;
  readonly #creators = new Map<(typeof SESSIONS)[number], ApiTarget>();
  #hasAnswered = false;
  #version: string | undefined;

  constructor(target: ApiTarget, options: FailoverOptions) {
    this.target = target;
    this.#options = options;
    this.#targets = new Map([[target.name, target]]);
    this.#version = readManagers(options).version;
  }

  async pin(): Promise<ApiTarget> {
    await this.#settle();
    this.#pinned ??= this.target;
    return this.#pinned;
  }

  async send(request: ApiRequest, isRepeat = false): Promise<IncomingMessage> {
    const isRead = request.method === "GET";
    if (!isRead && (UPLOAD.test(request.path) || request.body instanceof Readable))
      await this.pin();
    const only = this.#onlyTargetFor(request);
    // TLS sends nothing before its handshake, which therefore serves as a login's probe.
    if (only === undefined && !isRead && !isLogin(this.target)) await this.#settle();
    const from = only ?? this.target;
    const created = SESSIONS.find(({ creation }) => creation.test(request.path));
    if (created !== undefined) this.#creators.set(created, from);
    if (only !== undefined) return clientOf(only).send(request);
    let mayRepeat = (isRead || isLogin(from)) && !isRepeat;
    const onStart = (outgoing: ClientRequest): void => {
      if (!mayRepeat) return;
      const timer = setTimeout(() => {
        timer.refresh();
        void this.#leave(from);
      }, PATIENCE_MS);
      const unwatch = (): void => {
        clearTimeout(timer);
        this.#waiting.delete(outgoing);
      };
      const onSent = (): void => {
        mayRepeat = false;
        unwatch();
      };
      this.#waiting.add(outgoing.once("response", unwatch).once("error", unwatch));
      if (!isRead) outgoing.once("socket", (socket) => socket.once("secureConnect", onSent));
    };
    const headers = { ...request.headers, [MANAGERS_HEADER]: "ask" };
    try {
      const answer = await clientOf(from).send({ ...request, headers, onStart });
      const version = answer.headers[MANAGERS_HEADER];
      if (typeof version === "string" && version !== this.#version) {
        this.#version = version;
        // The list serves later commands. The next one tries again, so this one must not fail for it.
        learnManagers(this.#options, from)
          .then(() => this.#follow())
          .catch(() => {});
      }
      // The skepd of a former or a locked manager refuses in the manager's place.
      const isManager = version !== undefined || answer.statusCode !== 503;
      this.#hasAnswered ||= isManager;
      if (isManager || !mayRepeat || !(await this.#leave(from))) return answer;
      answer.resume();
    } catch (error) {
      const isLost = error instanceof CliError && error.exitCode === EXIT.unavailable;
      if (!mayRepeat || !isLost) throw error;
      if (!(await this.#leave(from, error))) {
        throw Object.assign(error, { message: error.message + this.#failures.toSorted().join("") });
      }
    }
    return this.send(request, true);
  }

  /** Returns the manager that has what the request is about. Another one would deny that it exists. */
  #onlyTargetFor({ method, path }: ApiRequest): ApiTarget | undefined {
    const session = SESSIONS.find(({ use }) => use.test(path));
    if (session !== undefined) return this.#creators.get(session);
    return method !== "GET" || ON_PINNED.test(path) ? this.#pinned : undefined;
  }

  /** Makes sure that a manager answers, before it gets a request that can't be repeated. */
  async #settle(): Promise<void> {
    if (this.#hasAnswered || this.#others().length === 0) return;
    (await this.send(probeOf(this.target, this.#options.signal))).resume();
  }

  #others(): readonly string[] {
    const hosts = this.#options.staysPut ? [] : candidatesOf(this.#options).hosts;
    return hosts.filter((host) => host !== this.target.name);
  }

  /** Resolves with true if the requests go to another manager now. They share one search. */
  async #leave(from: ApiTarget, failure?: CliError): Promise<boolean> {
    if (this.target === from && this.#others().length > 0) {
      this.#search ??= duringAll([this.#options.signal], (end) => this.#race(from, failure, end));
      await this.#search;
      this.#search = undefined;
    }
    return this.target !== from;
  }

  /** The first manager that answers gets the requests. `from` has a head start, unless it has failed. */
  async #race(from: ApiTarget, failure: CliError | undefined, signal: AbortSignal): Promise<void> {
    const { name, host: usual, note } = this.#options;
    const tls = from.address.kind === "tls" ? from.address.tls : undefined;
    // The list may be older than the cluster that `from` manages, so it is not held against `from`.
    const own = failure ? Promise.reject(failure) : probe(from, signal).then(() => from);
    const late = once(withTimeout(signal, PATIENCE_MS), "abort").then(() => "no answer");
    const headStart = Promise.race([late, own.catch(briefly)]);
    const failures: string[] = [];
    const tries = this.#others().map(async (host) => {
      try {
        if ((await headStart) === from || signal.aborted) return from;
        const target = cached(this.#targets, host, () => targetFrom(host, tls, "unattended"));
        return await checkManager(target, this.#options, signal);
      } catch (error) {
        failures.push(`\ncannot use ${hostText(host)} instead: ${briefly(error)}`);
        throw error;
      }
    });
    const winner = await Promise.any([own, ...tries]).catch(() => from);
    this.#failures = failures;
    for (const one of this.#targets.values()) if (one !== winner) one.tunnel?.cancelLogin();
    if (winner === from) return;
    this.target = winner;
    for (const outgoing of this.#waiting) outgoing.destroy(new Error("no answer"));
    // If the context can't be written, the warning below says what to do.
    if (await this.#follow().catch(() => false)) return;
    const next = hostText(winner.name);
    const line = `cannot use ${hostText(from.name)} (${await headStart}), so skep continues through ${next}`;
    const update = `\`skep context update ${shellWord(name)} ${shellWord(next)}\``;
    note(winner.name === usual ? line : `${line}. To point the context there: ${update}`);
  }

  /**
   * Points the context at the present manager if its own has left for good. A context that the
   * user has made may mean that one machine, as for `skep leave`, unless it is skep's default.
   */
  async #follow(): Promise<boolean> {
    const [before, host] = [this.#options, this.target.name];
    if (host === before.host || readManagers(before).hasLeft !== true) return false;
    const { env } = process;
    if (!hasContext(before.name, env) || hasMoved(before)) return false;
    if (!isOfCluster(before.name, env) && knownDefault(env) !== before.name) return false;
    await repoint(before, host);
    this.#options = { ...before, host };
    const gone = `${hostText(before.host)} is no manager any more`;
    before.note(`${gone}, so the context "${before.name}" now leads to ${hostText(host)}`);
    return true;
  }
}

/** The first sentence of the cause. ssh says it in its last line. */
function briefly(error: unknown): string {
  const text = reasonOf(error instanceof UnreachableError ? error.cause : error);
  return abridgedLine(
    text
      .split("\n")
      .at(-1)
      ?.split(/\.(?: |$)/)[0] ?? "",
    120,
  );
}
