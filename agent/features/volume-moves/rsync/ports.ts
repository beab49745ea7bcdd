/** What the sender and the receiver need from their node. */
import type { Duplex } from "node:stream";
import type { Clock } from "../../../../shared/util/clock.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import type { VolumeStore } from "../../../volumes/volume-store-driver.ts";
import type { SandboxHost } from "./sandbox-command.ts";

export interface PeerStream {
  readonly stream: Duplex;
  /** Says that the other node has spoken. Until then, a change of the leader breaks the stream. */
  paired(): void;
}

export interface RsyncPorts {
  readonly store: VolumeStore;
  readonly host: SandboxHost;
  /** Opens a stream to the transfer's other node, or rejects with BrokenStream. The signal breaks it. */
  readonly connect: (transferId: string, signal: AbortSignal) => Promise<PeerStream>;
  readonly clock: Clock;
  readonly logger: Logger;
}
