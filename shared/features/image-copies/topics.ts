/** The topics between manager/features/image-copies and agent/features/image-copies. */
import { parseDigest } from "../../domain/images/image-manifest.ts";
import { taggedImage } from "../../domain/images/image-name.ts";
import type { Topic } from "../../domain/topic.ts";
import type { Instant } from "../../util/clock.ts";
import {
  boolean,
  conform,
  list,
  number,
  object,
  refuse,
  show,
  string,
  uint64,
} from "../../util/document.ts";
import type { NodeId, TaskId } from "../../util/ids.ts";
import { plainLine } from "../../util/plain-text.ts";

/** An image in a node's engine that a task has run, or a copy of such an image. */
export interface HeldImage {
  /** The id in the holder's engine. Another kind of engine has another id for the same image. */
  readonly id: string;
  readonly bytes: number;
  /** The nodes on whose word the holder took the image. Empty if it has checked the digest. */
  readonly via: readonly NodeId[];
  /** The ids of the services for which a leader has accepted that word. */
  readonly services: readonly string[];
  /** For a tag without a digest: the registry's digests of the image. */
  readonly digests: readonly string[];
  /** For such a tag: when the image got the tag on the node that ran it. */
  readonly namedMs: Instant;
  /** True if the tag's image is not from a registry. No other node gets it. */
  readonly isLocal: boolean;
  /** The holder can run the image, but its engine lacks a layer to send it. */
  readonly isPartial?: true;
}

/** A node's pull has failed, or it has a task whose replica comes from another node. */
export interface ImageQuestion {
  readonly image: string;
  /** The holders that have failed to send it. */
  readonly tried: readonly string[];
  /** Asks only which image this task's replica ran last. The answer has no source. */
  readonly movedTaskId?: TaskId | undefined;
}

export interface ImageAnswer {
  /** The image that ran last. Absent if the leader knows none. */
  readonly held?: HeldImage;
  /** Absent if no holder can send it. */
  readonly source?: { readonly nodeId: NodeId; readonly transferId: string };
  /** Without a source: a node that is not down has no session, and may have the image. */
  readonly isIncomplete?: true;
  /** Without a source: the node need not wait for these to say whether they keep the image. */
  readonly downManagers?: readonly NodeId[];
}

export interface CopyOrder {
  readonly kind: "copy";
  readonly image: string;
  readonly bytes: number;
  /** The text of the service's login, so no log may show the row. Only managers get it. */
  readonly registryAuth?: string;
}

export type ImageWork =
  CopyOrder | { readonly kind: "send"; readonly id: string; readonly transferId: string };

export const MAX_LIST_ITEMS = 32;
export const TRANSFER_TIMEOUT_MS: number = 30 * 60_000;
export const MAX_ERROR_LENGTH = 300;

/**
 * Returns `repository@digest` or `repository:tag`. The key includes the registry, so knowing a
 * digest is not enough to get another repository's image.
 */
export function imageKey(image: string): string {
  return taggedImage(image).replace(/:[^:/@]+@/, "@");
}

/** Begins the key of the image that a task with data and an unpinned tag has run. Its id follows. */
export const TASK_KEY = "task ";

export function withDigests(id: string, digests: readonly string[]): HeldImage {
  return { id, bytes: 0, via: [], services: [], digests, namedMs: 0, isLocal: false };
}

export function isSameImage(a: HeldImage, b: HeldImage): boolean {
  return a.id === b.id || a.digests.some((digest) => b.digests.includes(digest));
}

const HELD = object({
  id: string,
  bytes: uint64,
  via: list(string),
  services: list(string),
  digests: list(string),
  namedMs: number,
  isLocal: boolean,
  isPartial: boolean,
});
const MAX_ITEM_LENGTH = 80;

function shortList(field: string, items: readonly string[] = []): readonly string[] {
  if (items.length <= MAX_LIST_ITEMS && items.every(({ length }) => length <= MAX_ITEM_LENGTH))
    return items;
  return refuse(field, `${show(items)}: expected at most ${MAX_LIST_ITEMS} ids`);
}

/** The rows' keys come from `imageKey`, or begin with `TASK_KEY`. The topic has no orders. */
export const HELD_IMAGES: Topic<object, HeldImage> = {
  name: "held-images",
  maxReports: 5_000,
  parseReport(document) {
    const given = conform(document, HELD, "");
    return {
      id: parseDigest(given.id ?? "") ?? refuse("id", `${show(given.id ?? "")}: expected SHA-256`),
      bytes: given.bytes ?? 0,
      via: shortList("via", given.via) as readonly NodeId[],
      services: shortList("services", given.services),
      digests: shortList("digests", given.digests),
      namedMs: given.namedMs ?? 0,
      isLocal: given.isLocal ?? false,
      ...(given.isPartial && { isPartial: true }),
    };
  },
};

const QUESTION = object({ image: string, tried: list(string), movedTaskId: string });

/** An answer has the key of its question. A change of the answer ends the transfer. */
export const IMAGE_QUESTIONS: Topic<ImageAnswer, ImageQuestion> = {
  name: "image-questions",
  maxReports: 32,
  parseReport(document) {
    const { image = "", tried, movedTaskId } = conform(document, QUESTION, "");
    return {
      image,
      tried: shortList("tried", tried),
      movedTaskId: movedTaskId as TaskId | undefined,
    };
  },
};

const OUTCOME = object({ error: string });

/** A node reports only the end of its work. The error is empty after a success. */
export const IMAGE_WORK: Topic<ImageWork, { readonly error: string }> = {
  name: "image-work",
  maxReports: 1_000,
  parseReport: (document) => ({
    error: plainLine(conform(document, OUTCOME, "").error ?? "", MAX_ERROR_LENGTH),
  }),
};

export interface PrefetchOrder extends Pick<CopyOrder, "image" | "registryAuth"> {
  readonly serviceId: string;
}

/** The image of an update that will reach the node's task. */
export const IMAGE_PREFETCH: Topic<PrefetchOrder, { readonly error: string }> = {
  name: "image-prefetch",
  maxReports: IMAGE_WORK.maxReports,
  parseReport: IMAGE_WORK.parseReport,
};
