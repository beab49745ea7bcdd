/** Tells Raft which data the state machine can read, so that Raft refuses the rest. */
import { BASE_LEVEL } from "../../../shared/domain/feature-level.ts";

export interface ImageCheck {
  /** The feature level that the image uses; known at its end. */
  readonly level: number;
  push(chunk: Uint8Array): void;
  end(): void;
}

export interface StateFormat {
  /** The highest feature level that the state machine reads. */
  readonly level: number;
  /** False for garbage, which managers of every level skip. */
  readonly isEntry: (data: Uint8Array) => boolean;
  /** Continues "entry 7 …" if only a later release can apply the entry. It must not be skipped. */
  readonly whyLater: (data: Uint8Array) => string | undefined;
  /** The feature level that is in use from this entry on; 0 if the entry does not raise it. */
  readonly raisedLevel: (data: Uint8Array) => number;
  readonly checkImage: () => ImageCheck;
}

/** For tests and benchmarks. */
export const ANY_FORMAT: StateFormat = {
  level: BASE_LEVEL,
  isEntry: () => true,
  whyLater: () => undefined,
  raisedLevel: () => 0,
  checkImage: () => ({ level: 0, push: () => {}, end: () => {} }),
};
