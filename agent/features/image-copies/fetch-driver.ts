/** Gets an image that this node can't pull from a node that has it. The leader names that node. */
import { randomUUID } from "node:crypto";
import { parseDigest } from "../../../shared/domain/images/image-manifest.ts";
import { MAX_KEY_LENGTH, type Rows } from "../../../shared/domain/topic.ts";
import {
  type HeldImage,
  IMAGE_QUESTIONS,
  type ImageAnswer,
  type ImageQuestion,
  imageKey,
  isSameImage,
  MAX_LIST_ITEMS,
  TRANSFER_TIMEOUT_MS,
} from "../../../shared/features/image-copies/topics.ts";
import { duringAll } from "../../../shared/node/abort-with.ts";
import { Slots } from "../../../shared/node/slots.ts";
import { bounded } from "../../../shared/node/with-timeout.ts";
import { cached } from "../../../shared/util/cached.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { CapabilityNode } from "../../capability/capability.ts";
import { parseImageReference } from "../../engine/image-reference.ts";
import { referencesOf } from "../../images/brought.ts";
import { copyName, isCopyName } from "../../images/image-names.ts";
import type { Fallback, ImageRequest, LastImage } from "../../runtime/docker/image-sources.ts";
import { TaskRejected } from "../../runtime/runtime.ts";
import type { NodeTopic } from "../../session/node-topic.ts";
import { BrokenStream } from "../volume-moves/rsync/record-stream-driver.ts";
import type { HeldImages } from "./held-loop.ts";
import type { ImageTransfers } from "./transfer-driver.ts";

const ANSWER_TIMEOUT_MS = 60_000;
/** For a node that has an image under the tag, which it runs if the leader is silent. */
const BRIEF_ANSWER_TIMEOUT_MS = 10_000;
const MAX_HOLDERS_TRIED = 3;
const NO_HOLDER = "no node that has the image which ran last can send it";
const INCOMPLETE = "the leader, or a node that may have the image, does not answer";

export class ImageFetcher {
  readonly #node: CapabilityNode;
  readonly #held: HeldImages;
  readonly #transfers: ImageTransfers;
  readonly #topic: NodeTopic<ImageQuestion>;
  readonly #slots = new Slots(IMAGE_QUESTIONS.maxReports);
  /** One for each open question. */
  readonly #listeners = new Set<(answers: Rows<ImageAnswer>) => void>();
  readonly #underway = new Map<string, Promise<Fallback>>();

  constructor(node: CapabilityNode, held: HeldImages, transfers: ImageTransfers) {
    this.#node = node;
    this.#held = held;
    this.#transfers = transfers;
    this.#topic = node.session.topics.follow(IMAGE_QUESTIONS, (answers) => {
      for (const listener of this.#listeners) listener(answers);
    });
  }

  get isBusy(): boolean {
    return this.#listeners.size > 0;
  }

  /** For the tasks whose pull has failed. They share one transfer. */
  async afterFailedPull(image: string, isPresent: boolean): Promise<Fallback> {
    if (image.length > MAX_KEY_LENGTH || (isPresent && this.#held.get(image)?.isLocal))
      return { kind: "none" };
    const fetch = async (): Promise<Fallback> => {
      const own = isPresent ? await this.#held.describe(image) : undefined;
      return own?.isLocal ? { kind: "none" } : this.fetch(image, own);
    };
    return cached(this.#underway, image, () => fetch().finally(() => this.#underway.delete(image)));
  }

  /** Asks the registry by digest first, because only it has the image for every architecture. */
  async ofLastRun(request: ImageRequest, pulled: string, signal: AbortSignal): Promise<LastImage> {
    const { registryAuth } = request;
    const { runtime, logger } = this.#node;
    const image = imageKey(request.image);
    const { held, isIncomplete } = await this.#lastRunOf(request, signal);
    if (isIncomplete) return { kind: "unanswered", why: INCOMPLETE };
    if (held === undefined || (await this.#is(held, pulled, image))) return { kind: "none" };
    const architecture = (await this.#held.inspect(pulled))?.Architecture;
    const repository = parseImageReference(request.image).name;
    const names = held.digests.filter(parseDigest).map((digest) => `${repository}@${digest}`);
    for (const name of names) {
      await runtime.pull?.(name, registryAuth, signal).catch((error: unknown) => {
        if (!(error instanceof TaskRejected)) throw error;
        logger.info({ image: name, error: error.message }, "cannot pull a task's earlier image");
      });
      // An engine also pulls a digest that names another architecture's image.
      const found = await this.#held.inspect(name);
      if (found && found.Architecture === architecture) return { kind: "found", name };
    }
    // Holders send the newest image that has run under the tag, which may be a sibling's.
    const copy = await this.afterFailedPull(image, false);
    if (copy.kind === "unanswered") return copy;
    if (copy.kind === "found" && (await this.#is(held, copy.name, image))) return copy;
    return { kind: "lacking", name: names[0] ?? held.id };
  }

  /** Only the leader knows of a run on another node. */
  async #lastRunOf(request: ImageRequest, signal: AbortSignal): Promise<ImageAnswer> {
    const { image, movedTaskId, keepsImageOf, keptImageId } = request;
    if (movedTaskId === undefined) {
      const held = keepsImageOf && this.#held.ofTask(keepsImageOf, keptImageId);
      return held ? { held } : {};
    }
    const question = { image: imageKey(image), tried: [], movedTaskId };
    return this.#slots.run(signal, () =>
      this.#ask(question, ANSWER_TIMEOUT_MS, async (answer) => answer),
    );
  }

  /** True if the engine's image `name` is the `wanted` one of the tag `image`. */
  async #is(wanted: HeldImage, name: string, image: string): Promise<boolean> {
    const own = await this.#held.identify(name, image);
    return own !== undefined && isSameImage(own, wanted);
  }

  /** @param own the image that has the tag here. It will do, unless a newer one has run */
  async fetch(image: string, own?: HeldImage): Promise<Fallback> {
    const { signal, logger } = this.#node;
    const tried: string[] = [];
    const timeoutMs = own === undefined ? ANSWER_TIMEOUT_MS : BRIEF_ANSWER_TIMEOUT_MS;
    let why = NO_HOLDER;
    let hasSlowHolder = false;
    const failure = ({ isIncomplete, downManagers = [] }: ImageAnswer = {}): Fallback => {
      if (hasSlowHolder) return { kind: "unanswered", why };
      if (isIncomplete) return { kind: "unanswered", why: INCOMPLETE };
      return { kind: "failed", why, downManagers };
    };
    const follow = async (
      answer: ImageAnswer,
      during: AbortSignal,
    ): Promise<Fallback | undefined> => {
      const { held, source, isIncomplete, downManagers = [] } = answer;
      if (held === undefined) {
        const isSettled = tried.length === 0 && (own !== undefined || !isIncomplete);
        return isSettled ? { kind: "none", downManagers } : failure(answer);
      }
      if (own && (isSameImage(own, held) || own.namedMs >= held.namedMs)) return { kind: "none" };
      if (source === undefined) return failure(answer);
      try {
        return { kind: "found", name: await this.#take(image, { held, source }, during) };
      } catch (error) {
        signal.throwIfAborted();
        hasSlowHolder ||= during.aborted || error instanceof BrokenStream;
        why = `its transfer from another node has failed: ${messageOf(error)}`;
        logger.warn(
          { image, holder: source.nodeId, error: messageOf(error) },
          "cannot fetch an image",
        );
        tried.push(source.nodeId);
        return undefined;
      }
    };
    while (tried.length < MAX_HOLDERS_TRIED) {
      const outcome = await this.#slots.run(signal, () =>
        this.#ask({ image, tried }, timeoutMs, follow),
      );
      if (outcome !== undefined) return outcome;
    }
    return failure();
  }

  /** Keeps the question open while `follow` runs, whose signal aborts if the answer changes. */
  async #ask<Result>(
    question: ImageQuestion,
    timeoutMs: number,
    follow: (answer: ImageAnswer, signal: AbortSignal) => Promise<Result>,
  ): Promise<Result> {
    const { clock, session, signal } = this.#node;
    // Without a leader, the node's own record still tells that its tag is outdated.
    const held = this.#held.get(question.image);
    const unanswered = { ...(held && !held.isLocal && { held }), isIncomplete: true } as const;
    if (!session.connected) return follow(unanswered, signal);
    const [key, changed] = [randomUUID(), new AbortController()];
    let first: ImageAnswer | undefined;
    const { promise: answered, resolve } = Promise.withResolvers<ImageAnswer>();
    const listener = (answers: Rows<ImageAnswer>): void => {
      first ??= answers.get(key);
      if (first !== undefined) resolve(first);
      if (first !== answers.get(key)) changed.abort(new Error("the leader has ended it"));
    };
    const timer = clock.after(timeoutMs, () => resolve(unanswered));
    this.#listeners.add(listener);
    try {
      this.#topic.report(key, question);
      const answer = await answered;
      return await duringAll([signal, changed.signal], (during) =>
        bounded(clock, TRANSFER_TIMEOUT_MS, during, (bound) => follow(answer, bound)),
      );
    } finally {
      timer.cancel();
      this.#listeners.delete(listener);
      this.#topic.report(key, undefined);
    }
  }

  /** Returns the name under which the engine has the holder's image. */
  async #take(
    image: string,
    { held, source }: Required<Pick<ImageAnswer, "held" | "source">>,
    signal: AbortSignal,
  ): Promise<string> {
    const { membership, logger } = this.#node;
    const isOwn = source.nodeId === membership.nodeId;
    if (held.via.length > MAX_LIST_ITEMS) throw new Error("the copy has passed too many nodes");
    const tag = copyName(image, held.id);
    let found = await this.#held.inspect(held.id);
    // A holder that only knows the id of another repository's image must not make it this one.
    const isHere = found && referencesOf(found).some((name) => copyName(name, held.id) === tag);
    if (!isHere && !isOwn) {
      await this.#transfers.receive(held, tag, source.transferId, signal);
      logger.info({ image, holder: source.nodeId }, "fetched an image from another node");
      found = await this.#held.inspect(tag);
    }
    this.#held.set(image, found && { ...held, id: found.Id, bytes: found.Size ?? held.bytes });
    if (found === undefined) throw new ClusterError("NOT_FOUND", "the copy was removed");
    return found.RepoTags?.find(isCopyName) ?? found.Id;
  }
}
