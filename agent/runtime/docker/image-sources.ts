/** What a pull may ask of the rest of the cluster. */

import type { PullReason } from "../../../shared/domain/task-reasons/container.ts";
import type { NodeId, TaskId } from "../../../shared/util/ids.ts";
import type { Amount } from "./pull-progress.ts";

/** Images that other nodes of the cluster have. */
export interface ClusterImageSource {
  /**
   * @returns the name under which the engine knows such an image, and pulls it; undefined when
   * other nodes can't give this one
   */
  nameOf(image: string): string | undefined;
  /** Rejects if only a manager that is not down and has not answered may have the image. */
  askPatiently(image: string, down: readonly NodeId[], signal: AbortSignal): Promise<boolean>;
  /** Undefined unless this node, a manager, is just getting its own copy of the image. */
  copyOf(image: string): CopyUnderway | undefined;
  /** The value of X-Registry-Auth. */
  readonly credentials: string;
  /** Undefined where Skep never removes an image by itself. */
  readonly pulls?: PullRecords | undefined;
  /** Undefined while the node is in no cluster. */
  readonly holders?: ImageHolders | undefined;
}

/** The nodes whose engines have a registry's image. */
export interface ImageHolders {
  /** @param isPresent true if the engine has some image under this name */
  fallback(image: string, isPresent: boolean): Promise<Fallback>;
  /** Returns the image of an earlier task with data on this node, also if its container is gone. */
  imageIdOf(task: TaskId): string | undefined;
  /** Gets the image that last ran with a task's data. Finds none if the image `pulled` will do. */
  ofLastRun(request: ImageRequest, pulled: string, signal: AbortSignal): Promise<LastImage>;
  /** Removes the unneeded copies from other nodes, and returns the ids of the images to spare. */
  sweep(needed: readonly string[]): Promise<readonly string[]>;
}

export type Fallback =
  | { readonly kind: "found"; readonly name: string }
  /** An image that the engine has under the name is older than the one that ran last. */
  | { readonly kind: "failed"; readonly why: string; readonly downManagers?: readonly NodeId[] }
  /** The leader or a node that may have the image has not answered in time. */
  | { readonly kind: "unanswered"; readonly why: string }
  /** No node has a better image than this one. */
  | { readonly kind: "none"; readonly downManagers?: readonly NodeId[] };

export type LastImage =
  | Exclude<Fallback, { readonly kind: "failed" }>
  /** Neither the registry nor a node supplies it. */
  | { readonly kind: "lacking"; readonly name: string };

export interface CopyUnderway {
  /** Resolves also after a failure. */
  readonly ended: Promise<unknown>;
  amount(): Promise<Amount>;
}

/** Tells the images that tasks have brought to the engine from those of its users. */
export interface PullRecords {
  /** After this, the image does not go for a while. Waits for a removal that is under way. */
  willUse(image: string, signal: AbortSignal): Promise<void>;
  /** Runs `pull`, and records the image if the engine did not have it. */
  record(image: string, pull: () => Promise<void>, signal: AbortSignal): Promise<void>;
}

export interface ImageRequest {
  readonly image: string;
  readonly registryAuth?: Uint8Array | undefined;
  readonly movedTaskId?: TaskId;
  readonly keepsImageOf?: TaskId;
  /** That task's image. If it is unknown, the engine's image of the tag stands in. */
  readonly keptImageId?: string | undefined;
  readonly onProgress?: ((reason: PullReason) => void) | undefined;
}
