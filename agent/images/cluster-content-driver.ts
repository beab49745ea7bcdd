/** Reads the content of images from the managers, which keep what the cluster's services use. */

import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { abortWith, duringAll } from "../../shared/node/abort-with.ts";
import type { ContentPath } from "../../shared/node/images/content-server.ts";
import type { Content } from "../../shared/node/images/content-store.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { Digest, NodeId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Rng } from "../../shared/util/rng.ts";
import { Upstream } from "../http/upstream-driver.ts";
import type { ManagerAddr } from "../membership/lifecycle.ts";

export interface ClusterContentOptions {
  readonly nodeId: NodeId;
  readonly managers: () => readonly ManagerAddr[];
  /** Opens a connection to the images that a manager keeps. */
  readonly connect: (address: string, signal: AbortSignal) => Promise<Duplex>;
  readonly rng: Rng;
  readonly logger: Logger;
}

/** Only a manager without power, or under heavy load, needs long to say whether it has something. */
const PATIENT_TIMEOUT_MS = 60_000;
const BRIEF_TIMEOUT_MS = 5_000;
/** A busy manager lets transfers wait. */
const TRANSFER_TIMEOUT_MS = 5 * 60_000;

interface Question {
  readonly method: "HEAD" | "GET";
  readonly path: ContentPath;
  /** Bytes to skip. */
  readonly from: number;
  readonly timeoutMs: number;
}

export class ClusterContent {
  readonly #options: ClusterContentOptions;

  constructor(options: ClusterContentOptions) {
    this.#options = options;
  }

  /** Passes over a silent manager, since deploys and backups must go on while one is off. */
  async has(digest: Digest, signal: AbortSignal): Promise<boolean> {
    const path = { kind: "manifests", digest } as const;
    const { holder } = await this.#search(path, this.#others(), BRIEF_TIMEOUT_MS, signal);
    return holder !== undefined;
  }

  /**
   * Like `has`, but waits for each manager that is not down.
   * @throws UNAVAILABLE if only one that has not answered may have the image
   */
  async askPatiently(
    digest: Digest,
    down: readonly NodeId[],
    signal: AbortSignal,
  ): Promise<boolean> {
    const path = { kind: "manifests", digest } as const;
    const managers = this.#others(down);
    const { holder, silent } = await this.#search(path, managers, PATIENT_TIMEOUT_MS, signal);
    if (holder !== undefined || silent.length === 0) return holder !== undefined;
    throw new ClusterError("UNAVAILABLE", `the manager at ${silent.join(", ")} does not answer`);
  }

  /** For a copy of a whole image, whose index may list many platforms that nobody has. */
  read(path: ContentPath, signal: AbortSignal): Promise<Content | undefined> {
    const searchMs = path.kind === "manifests" ? BRIEF_TIMEOUT_MS : PATIENT_TIMEOUT_MS;
    return this.open(path, 0, signal, searchMs);
  }

  /** @param from bytes to skip */
  async open(
    path: ContentPath,
    from: number,
    signal: AbortSignal,
    searchMs: number = PATIENT_TIMEOUT_MS,
  ): Promise<Content | undefined> {
    const question = { method: "GET", path, from, timeoutMs: TRANSFER_TIMEOUT_MS } as const;
    let others = this.#others();
    for (;;) {
      const { holder } = await this.#search(path, others, searchMs, signal);
      if (holder === undefined) return undefined;
      const answer = await this.#ask(holder, question, signal);
      if (typeof answer !== "string") return contentOf(answer, from);
      others = others.filter((addr) => addr !== holder);
    }
  }

  /** In any order, so that many nodes share the work. */
  #others(down: readonly NodeId[] = []): readonly string[] {
    const { nodeId, managers, rng } = this.#options;
    const unasked = [nodeId, ...down];
    const others = managers().filter((one) => !unasked.includes(one.nodeId) && one.addr !== "");
    const shuffled = others.map(({ addr }) => ({ addr, order: rng.fraction() }));
    return shuffled.sort((a, b) => a.order - b.order).map(({ addr }) => addr);
  }

  /** Asks all at once, because a machine without power is silent and would delay each pull. */
  async #search(
    path: ContentPath,
    managers: readonly string[],
    timeoutMs: number,
    signal: AbortSignal,
  ): Promise<{ readonly holder: string | undefined; readonly silent: readonly string[] }> {
    const question = { method: "HEAD", path, from: 0, timeoutMs } as const;
    const silent: string[] = [];
    const ask = async (addr: string, during: AbortSignal): Promise<string> => {
      const found = await this.#ask(addr, question, during);
      if (found === "silent") silent.push(addr);
      if (typeof found === "string") throw new Error(`${addr} does not offer it`);
      found.destroy();
      return addr;
    };
    const holder = await duringAll([signal], (during) =>
      Promise.any(managers.map((addr) => ask(addr, during))).catch(() => undefined),
    );
    signal.throwIfAborted();
    return { holder, silent };
  }

  async #ask(
    addr: string,
    { method, path, from, timeoutMs }: Question,
    signal: AbortSignal,
  ): Promise<IncomingMessage | "missing" | "silent"> {
    const end = new AbortController();
    abortWith(end, [signal]);
    const timer = setTimeout(() => end.abort(new Error("no answer")), timeoutMs);
    try {
      const socket = await this.#options.connect(addr, end.signal);
      const upstream = new Upstream({ kind: "open", socket }, `the manager at ${addr}`);
      const headers = from > 0 ? { range: `bytes=${from}-` } : {};
      const target = `/v2/image/${path.kind}/${path.digest}`;
      const answer = await upstream.ask({ method, target, headers, signal: end.signal });
      answer.once("close", () => end.abort());
      if (answer.statusCode === 200 || answer.statusCode === 206) return answer;
      socket.destroy();
      if (answer.statusCode === 404) return "missing";
    } catch (error) {
      end.abort();
      // Another manager may have it.
      signal.throwIfAborted();
      const fields = { manager: addr, error: messageOf(error) };
      this.#options.logger.debug(fields, "cannot request an image");
    } finally {
      clearTimeout(timer);
    }
    return "silent";
  }
}

export function contentOf(answer: IncomingMessage, from: number): Content {
  return { size: Number(answer.headers["content-length"] ?? 0) + from, stream: answer };
}
