/**
 * Pulls each image once for all waiting tasks. As in Swarm, a tag is pulled for each task, since it
 * may have moved. After a failed pull, a task gets the image that ran last, from any node.
 */

import { setTimeout as pause } from "node:timers/promises";
import { isLoginRefused, isRateLimited } from "../../../shared/domain/images/registry-refusals.ts";
import type { PullReason } from "../../../shared/domain/task-reasons/container.ts";
import { taskError, wordsOf } from "../../../shared/domain/task-reasons/words.ts";
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { type Backoff, backoffMs } from "../../../shared/util/backoff.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import {
  type EngineClient,
  EngineError,
  encodeAuth,
  jsonLines,
} from "../../engine/client-driver.ts";
import type { EnginePullLine } from "../../engine/engine-types.ts";
import {
  imagePath,
  isImageId,
  localName,
  parseImageReference,
  pullQuery,
} from "../../engine/image-reference.ts";
import type { EngineWrites } from "../../engine/writes/engine-writes-driver.ts";
import { PartRemoved, TaskRejected, TaskWaits } from "../runtime.ts";
import type { ClusterImageSource, CopyUnderway, ImageRequest } from "./image-sources.ts";
import { PullProgress } from "./pull-progress.ts";

/** Longest silence during a pull. */
const PULL_SILENCE_MS = 5 * 60_000;
/** Longest wait for the registry if the image is present. */
const FIRST_WORD_MS = 15_000;
/** Pause after a failed pull if the image is present. */
const FAILURE_MEMORY_MS = 30_000;
/** Pause after a registry has answered that its rate limit is reached. */
const RATE_LIMITED: Backoff = { firstMs: 15_000, mostMs: 5 * 60_000 };
/** Longest wait for the managers before the registry is tried. One of them may be off. */
const FIRST_ANSWER_MS = 5_000;
/** So long an attempt goes on asking a cluster that is too slow to say whether it has an image. */
const SLOW_CLUSTER_MS = 2 * 60_000;
const ASK_AGAIN: Backoff = { firstMs: 500, mostMs: 15_000 };

/**
 * Most images are there before the first report. Each report is a write of the cluster's state for
 * each waiting task, so the pause doubles.
 */
const REPORTS: Backoff = { firstMs: 3_000, mostMs: Number.POSITIVE_INFINITY };

interface RateLimit {
  readonly error: unknown;
  readonly count: number;
  readonly atMs: number;
}

interface ContainerImageRequest extends ImageRequest {
  readonly imageId?: string | undefined;
}

interface ContainerImage {
  /** The name under which the engine has the image. */
  readonly name: string;
  readonly imageId?: string;
}

interface Pull {
  readonly image: string;
  readonly credentials: string | undefined;
  readonly present: boolean;
  readonly onProgress: ImageRequest["onProgress"];
}

interface Underway {
  readonly result: Promise<void>;
  readonly abort: AbortController;
  readonly listeners: Set<(reason: PullReason) => void>;
  waiting: number;
}

/** skepd's own step before or after a pull has failed. The registry may well have a newer image. */
class GuardFailed extends ClusterError {}

/** The registry has not given the image, and a node that may have it has not answered. */
class Unanswered extends ClusterError {
  /** The next round does not wait for these. */
  readonly downManagers: readonly NodeId[];

  constructor(image: string, why: string, cause?: unknown, downManagers: readonly NodeId[] = []) {
    const pull = cause === undefined ? "" : `; its pull has failed: ${messageOf(cause)}`;
    super("UNAVAILABLE", `cannot get ${image}: ${why}${pull}`);
    this.downManagers = downManagers;
  }
}

/** The tag's image may be a new major version, which would convert the data for good. */
function waitForEarlier(earlier: string, tag: string): TaskWaits {
  const detail = `it last ran with the task's data. \`skep status\` says how to run what ${tag} names now`;
  return new TaskWaits(taskError({ kind: "no-image", image: earlier, detail }));
}

function failGuard(cause: unknown): never {
  throw new GuardFailed("UNAVAILABLE", messageOf(cause), { cause });
}

/** Other credentials may give another image, and have another rate limit. */
function keyOf({ image, credentials = "" }: Pull): string {
  return `${image} ${credentials}`;
}

function isPinned(image: string): boolean {
  return isImageId(image) || parseImageReference(image).digest !== null;
}

async function awaitCopy(
  copy: CopyUnderway,
  onProgress: ImageRequest["onProgress"],
  signal: AbortSignal,
): Promise<void> {
  const ended = copy.ended.then(() => true);
  for (let pauses = 1; ; pauses++) {
    const report = withTimeout(signal, backoffMs(REPORTS, pauses));
    if (await untilAborted(ended, report).catch(() => false)) return;
    signal.throwIfAborted();
    const { bytes, size } = await copy.amount();
    if (size > 0) onProgress?.({ kind: "pulling", bytes, size });
  }
}

export class ImagePuller {
  readonly #client: EngineClient;
  readonly #now: () => number;
  readonly #cluster: ClusterImageSource | undefined;
  readonly #writes: EngineWrites | undefined;
  readonly #underway = new Map<string, Underway>();
  readonly #questions = new Map<string, Promise<boolean>>();
  readonly #failedMs = new Map<string, number>();
  /** By `keyOf`. */
  readonly #rateLimits = new Map<string, RateLimit>();

  /** @param writes undefined only for another machine's engine, whose disk skepd can't flush */
  constructor(
    client: EngineClient,
    now: () => number,
    cluster: ClusterImageSource | undefined,
    writes: EngineWrites | undefined,
  ) {
    this.#client = client;
    this.#now = now;
    this.#cluster = cluster;
    this.#writes = writes;
  }

  /** @returns the name under which the engine has the image now */
  async ensure(request: ImageRequest, signal: AbortSignal): Promise<string> {
    const deadline = this.#now() + SLOW_CLUSTER_MS;
    let before: Unanswered | undefined;
    for (let round = 1; ; round++) {
      try {
        const pulled = await this.#fromAnywhere(request, before, signal);
        if ((request.movedTaskId ?? request.keepsImageOf) === undefined) return pulled;
        const asked = this.#cluster?.holders?.ofLastRun(request, pulled, signal);
        const kept = asked && (await untilAborted(asked, signal));
        if (kept?.kind === "unanswered") throw new Unanswered(request.image, kept.why);
        if (kept?.kind === "lacking") throw waitForEarlier(kept.name, request.image);
        return kept?.kind === "found" ? kept.name : pulled;
      } catch (error) {
        if (!(error instanceof Unanswered) || this.#now() >= deadline) throw error;
        before = error;
      }
      await pause(backoffMs(ASK_AGAIN, round), undefined, { signal });
    }
  }

  /** @param before how the previous round has ended */
  async #fromAnywhere(
    request: ImageRequest,
    before: Unanswered | undefined,
    signal: AbortSignal,
  ): Promise<string> {
    const { image, registryAuth, onProgress } = request;
    await this.#cluster?.pulls?.willUse(image, signal);
    const present = await untilAborted(this.#isPresentForAll(image), signal);
    if (present && isPinned(image)) return image;
    if (present && this.#failedLately(image))
      return this.#fallBack(image, true, "its pull has just failed", signal);
    if (isImageId(image)) throw new TaskRejected(taskError({ kind: "no-image", image }));
    const { name, silence } = present ? {} : await this.#fromCluster(request, before, signal);
    if (name !== undefined) return name;
    const credentials = registryAuth && encodeAuth(registryAuth);
    try {
      await this.#fromRegistry({ image, credentials, present, onProgress }, signal);
      this.#failedMs.delete(image);
      return image;
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof GuardFailed) throw error;
      const isPresent = await this.#isPresent(image, signal);
      if (isPresent) {
        for (const old of this.#failedMs.keys()) {
          if (!this.#failedLately(old)) this.#failedMs.delete(old);
        }
        this.#failedMs.set(image, this.#now());
      }
      return this.#fallBack(image, isPresent, error, signal, silence);
    }
  }

  /** A registry refuses an expired token even for a public image, so the second pull sends none. */
  async #fromRegistry(wanted: Pull, signal: AbortSignal): Promise<void> {
    try {
      await this.#unlessRateLimited(wanted, signal);
    } catch (error) {
      const isRefused = error instanceof EngineError && isLoginRefused(error.message);
      if (!isRefused || !wanted.credentials) throw error;
      await this.#unlessRateLimited({ ...wanted, credentials: undefined }, signal).catch(
        (second: unknown) =>
          Promise.reject(
            second instanceof EngineError && !isRateLimited(second.message) ? error : second,
          ),
      );
    }
  }

  /** During the pause after a rate limit, fails with the registry's last answer. */
  async #unlessRateLimited(wanted: Pull, signal: AbortSignal): Promise<void> {
    const ageOf = ({ atMs }: RateLimit): number => Math.abs(this.#now() - atMs);
    for (const [key, old] of this.#rateLimits)
      if (ageOf(old) > 2 * RATE_LIMITED.mostMs) this.#rateLimits.delete(key);
    const limit = this.#rateLimits.get(keyOf(wanted));
    if (limit && ageOf(limit) < backoffMs(RATE_LIMITED, limit.count)) throw limit.error;
    try {
      await this.#join(wanted, signal);
      this.#rateLimits.delete(keyOf(wanted));
    } catch (error) {
      const next = { error, count: (limit?.count ?? 0) + 1, atMs: this.#now() };
      if (isRateLimited(messageOf(error))) this.#rateLimits.set(keyOf(wanted), next);
      throw error;
    }
  }

  /** @param silence names the managers that have not said whether they keep the image */
  async #fallBack(
    image: string,
    isPresent: boolean,
    cause: unknown,
    signal: AbortSignal,
    silence?: string,
  ): Promise<string> {
    const asked = this.#cluster?.holders?.fallback(image, isPresent);
    const fallback = asked && (await untilAborted(asked, signal));
    if (fallback?.kind === "found") return fallback.name;
    if (fallback?.kind === "unanswered") throw new Unanswered(image, fallback.why, cause);
    if (isPresent && fallback?.kind !== "failed") return image;
    // The engine is away, so a retry may help.
    if (cause instanceof ClusterError && !(cause instanceof EngineError)) throw cause;
    if (silence !== undefined) throw new Unanswered(image, silence, cause, fallback?.downManagers);
    const detail = messageOf(cause) + (fallback?.kind === "failed" ? `; ${fallback.why}` : "");
    throw new TaskRejected(taskError({ kind: "no-image", image, detail }), { cause });
  }

  /**
   * Like `ensure`, for a container. A tag may move, so a task that had a container gets that one's
   * image, or none. A task that keeps an earlier task's image needs a pull only if that image is gone.
   */
  async ensureFor(request: ContainerImageRequest, signal: AbortSignal): Promise<ContainerImage> {
    const { image, imageId: earlier, keepsImageOf, keptImageId } = request;
    if (isPinned(image)) return { name: await this.ensure(request, signal) };
    if (earlier !== undefined || keepsImageOf !== undefined) {
      await this.#cluster?.pulls?.willUse(image, signal);
      const tagged = await this.#idOf(image, signal);
      const recorded = keepsImageOf && this.#cluster?.holders?.imageIdOf(keepsImageOf);
      const wanted = earlier ?? keptImageId ?? recorded ?? tagged;
      if (wanted && wanted === tagged) return { name: image, imageId: wanted };
      if (wanted && (await this.#isPresent(wanted, signal)))
        return { name: wanted, imageId: wanted };
    }
    const name = await this.ensure(request, signal);
    const imageId = await this.#idOf(name, signal);
    if (imageId === undefined) throw new PartRemoved(wordsOf({ kind: "no-image", image }));
    if (earlier === undefined || imageId === earlier) return { name, imageId };
    throw new TaskRejected(`the task's image was removed, and ${image} now names another one`);
  }

  /** Comes before the registry, which does not know such names, or means other images by them. */
  async #fromCluster(
    { image, onProgress }: ImageRequest,
    before: Unanswered | undefined,
    signal: AbortSignal,
  ): Promise<{ readonly name?: string; readonly silence?: string }> {
    const cluster = this.#cluster;
    const name = cluster?.nameOf(image);
    if (cluster === undefined || name === undefined) return {};
    if (await this.#isPresent(name, signal)) return { name };
    // Otherwise the same layers would cross the network twice, for the copy and for the engine.
    const copy = cluster.copyOf(image);
    if (copy !== undefined) await awaitCopy(copy, onProgress, signal);
    const bound = before === undefined ? withTimeout(signal, FIRST_ANSWER_MS) : signal;
    try {
      if (!(await cluster.askPatiently(image, before?.downManagers ?? [], bound))) return {};
    } catch (error) {
      signal.throwIfAborted();
      return { silence: bound.aborted ? "a manager does not answer" : messageOf(error) };
    }
    try {
      const { credentials } = cluster;
      await this.#join({ image: name, credentials, present: false, onProgress }, signal);
      return { name };
    } catch (error) {
      signal.throwIfAborted();
      // A manager may have died in the middle, so a retry may help.
      throw new ClusterError("UNAVAILABLE", `${image}: ${messageOf(error)}`, { cause: error });
    }
  }

  #failedLately(image: string): boolean {
    const failedMs = this.#failedMs.get(image);
    return failedMs !== undefined && this.#now() - failedMs < FAILURE_MEMORY_MS;
  }

  /** The tasks of a service arrive together, and share one question. No answer is kept. */
  #isPresentForAll(image: string): Promise<boolean> {
    return this.#questions.getOrInsertComputed(image, () =>
      this.#isPresent(image, new AbortController().signal).finally(() =>
        this.#questions.delete(image),
      ),
    );
  }

  async #isPresent(image: string, signal: AbortSignal): Promise<boolean> {
    return (await this.#idOf(image, signal)) !== undefined;
  }

  async #idOf(image: string, signal: AbortSignal): Promise<string | undefined> {
    // 400: an invalid name, which the pull explains better.
    const request = { expected: [404, 400] };
    const path = `${imagePath(image)}/json`;
    const found = await this.#client.call<{ Id?: string } | undefined>(
      "GET",
      path,
      request,
      signal,
    );
    const mayBeGone = found?.Id && (await this.#writes?.awaitImage(found.Id, signal));
    if (mayBeGone) return this.#idOf(image, signal);
    return found && (found.Id ?? "");
  }

  async #join(wanted: Pull, signal: AbortSignal): Promise<void> {
    const key = keyOf(wanted);
    let pull = this.#underway.get(key);
    if (pull === undefined) {
      const abort = new AbortController();
      const listeners: Underway["listeners"] = new Set();
      const onProgress = (reason: PullReason): void => {
        for (const listener of listeners) listener(reason);
      };
      const run = (): Promise<void> => this.#pullDurably({ ...wanted, onProgress }, abort.signal);
      const result = this.#cluster?.pulls?.record(wanted.image, run, abort.signal) ?? run();
      pull = { result, abort, listeners, waiting: 0 };
      this.#underway.set(key, pull);
      const forget = (): void => void this.#underway.delete(key);
      result.then(forget, forget);
    }
    const joined = pull;
    joined.waiting++;
    if (wanted.onProgress !== undefined) joined.listeners.add(wanted.onProgress);
    try {
      await untilAborted(joined.result, signal);
    } finally {
      joined.waiting--;
      if (wanted.onProgress !== undefined) joined.listeners.delete(wanted.onProgress);
      if (joined.waiting === 0) {
        joined.abort.abort(new Error("no task waits for the pull any more"));
        if (this.#underway.get(key) === joined) this.#underway.delete(key);
      }
    }
  }

  async #pullDurably(wanted: Pull, signal: AbortSignal): Promise<void> {
    const progress = new PullProgress();
    if (this.#writes === undefined) return this.#pull(wanted, progress, signal);
    const { image, present } = wanted;
    const finish = await this.#writes.begin({ kind: "pull", image }, signal).catch(failGuard);
    let isComplete = false;
    try {
      await this.#pull(wanted, progress, signal);
      isComplete = true;
    } finally {
      // A pull that breaks off may leave layers which it has not reported.
      const mayHaveLayers = !present || (isComplete ? progress.hasFetchedLayer : progress.hasBegun);
      await untilAborted(finish({ mayHaveLayers }), signal).catch(failGuard);
    }
    // Throws if the pull has only given another name to a damaged image.
    await this.#idOf(image, signal);
  }

  async #pull(
    { image, credentials, present, onProgress }: Pull,
    progress: PullProgress,
    signal: AbortSignal,
  ): Promise<void> {
    // Only Podman's own API pulls without TLS, and it refuses a tag beside a digest.
    const isNear = image.startsWith("127.0.0.1:") && (await this.#client.isPodman(signal));
    const response = await this.#client.stream(
      "POST",
      isNear ? "/libpod/images/pull" : "/images/create",
      {
        query: isNear
          ? { reference: localName(image), tlsVerify: false }
          : pullQuery(parseImageReference(image)),
        headers: credentials === undefined ? {} : { "X-Registry-Auth": credentials },
        timeoutMs: present ? FIRST_WORD_MS : PULL_SILENCE_MS,
      },
      signal,
    );
    response.socket.setTimeout(PULL_SILENCE_MS);
    let pauses = 1;
    let reportAt = this.#now() + backoffMs(REPORTS, pauses);
    for await (const line of jsonLines<EnginePullLine>(response)) {
      const error = line.errorDetail?.message ?? line.error;
      if (error !== undefined) throw new EngineError(500, error);
      progress.note(line);
      if (this.#now() < reportAt) continue;
      reportAt = this.#now() + backoffMs(REPORTS, ++pauses);
      if (progress.reason !== undefined) onProgress?.(progress.reason);
    }
  }
}
