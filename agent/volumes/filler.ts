/** A filler is one way to fill a staging area. ../daemon/capabilities.ts has the table of them. */
import type {
  FillSource,
  TransferOrder,
} from "../../shared/features/volume-moves/transfer-topic.ts";
import type { CapabilityNode } from "../capability/capability.ts";
import type { VolumeSettings } from "../runtime/runtime-volumes.ts";
import type { VolumeFolder } from "./volume-store-driver.ts";

export interface Progress {
  readonly bytes?: number;
  readonly files?: number;
  /** What the work waits for. */
  readonly message?: string;
}

export interface Filled extends Progress {
  /** The new volume gets these. */
  readonly settings: VolumeSettings;
}

export interface FillJob<From> {
  readonly from: From;
  readonly order: TransferOrder<"fill">;
  /** It may hold what an interrupted pass has left. */
  readonly staging: VolumeFolder;
  /** May be called often. The leader gets the newest value twice a second. */
  readonly onProgress: (progress: Progress) => void;
}

/**
 * An error fails the order, and the user reads its message. When the signal aborts, a method must
 * settle only after its processes have ended. No process may outlive skepd.
 */
export interface Filler<From> {
  /** Checks tools and access, and writes nothing. Returns the data's size if it knows that. */
  probe(from: From, signal: AbortSignal): Promise<Progress>;
  /** Makes the staging area equal to the source. The caller flushes it. */
  fill(job: FillJob<From>, signal: AbortSignal): Promise<Filled>;
  /** Says that the transfer has no further pass. */
  forget?(transferId: string): void;
}

export type FillerOf<Kind extends FillSource["kind"]> = Filler<Extract<FillSource, { kind: Kind }>>;

/** Each function is called when the node gets its first order of that kind. */
export type Fillers = {
  readonly [Kind in FillSource["kind"]]?: (
    node: CapabilityNode,
  ) => FillerOf<Kind> | Promise<FillerOf<Kind>>;
};
