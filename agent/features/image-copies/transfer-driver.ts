/** Streams an image from one node's engine into another's. The leader pairs the nodes, as for a volume. */
import { once } from "node:events";
import { statfs } from "node:fs/promises";
import { finished, pipeline } from "node:stream/promises";
import type { HeldImage } from "../../../shared/features/image-copies/topics.ts";
import { abortWith } from "../../../shared/node/abort-with.ts";
import { hostRoot } from "../../../shared/node/host-root.ts";
import { Slots } from "../../../shared/node/slots.ts";
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import type { Timer } from "../../../shared/util/clock.ts";
import { refuse } from "../../../shared/util/document.ts";
import type { CapabilityNode } from "../../capability/capability.ts";
import type { EngineClient } from "../../engine/client-driver.ts";
import type { EngineInfo } from "../../engine/engine-types.ts";
import { imagePath } from "../../engine/image-reference.ts";
import { findContainerdRoot, unlessHidden } from "../../engine/storage-driver.ts";
import type { EngineWrites } from "../../engine/writes/engine-writes-driver.ts";
import { loadArchive } from "../../images/repair/loose-layers-driver.ts";
import { openPeerStream } from "../volume-moves/peer-streams-driver.ts";
import { BrokenStream } from "../volume-moves/rsync/record-stream-driver.ts";
import { checkedArchive } from "./archive-driver.ts";

/** The leader ends the wait for a holder that is gone, so this limit is for one under heavy load. */
const PAIRING_TIMEOUT_MS = 60_000;
/** Docker's classic store writes the whole archive to its disk before it sends a byte. */
const SILENCE_MS = 5 * 60_000;
const EXPORTS_AT_ONCE = 2;

/** An engine has an image packed and unpacked for a while, and containerd reports the packed size. */
function roomFor(imageBytes: number): number {
  return 3 * imageBytes + (128 << 20);
}

export class ImageTransfers {
  readonly #node: CapabilityNode;
  readonly #engine: EngineClient;
  readonly #writes: EngineWrites;
  readonly #exports = new Slots(EXPORTS_AT_ONCE);

  constructor(node: CapabilityNode, engine: EngineClient, writes: EngineWrites) {
    this.#node = node;
    this.#engine = engine;
    this.#writes = writes;
  }

  async send(id: string, transferId: string, signal: AbortSignal): Promise<void> {
    const { stream, paired } = await openPeerStream(this.#node, transferId, signal);
    paired();
    const send = async (): Promise<void> => {
      // The other node may find that it has the image, so the export waits for its first byte.
      await once(stream, "data", { signal });
      await this.#exports.run(signal, async () => {
        const request = { timeoutMs: SILENCE_MS };
        const saved = await this.#engine.stream("GET", `${imagePath(id)}/get`, request, signal);
        await pipeline(saved, stream, { signal });
      });
    };
    await Promise.all([send(), finished(stream, { signal })]);
  }

  /** Loads the holder's image under the tag. */
  async receive(
    { id, bytes }: HeldImage,
    tag: string,
    transferId: string,
    during: AbortSignal,
  ): Promise<void> {
    await this.requireRoom(bytes, (freeBytes) => freeBytes < 0, during);
    const end = new AbortController();
    const { signal } = end;
    abortWith(end, [during]);
    let timer: Timer | undefined;
    const expectWithin = (ms: number): void => {
      timer?.cancel();
      timer = this.#node.clock.after(ms, () =>
        end.abort(new BrokenStream("the holder does not answer")),
      );
    };
    try {
      expectWithin(PAIRING_TIMEOUT_MS);
      const { stream, paired } = await openPeerStream(this.#node, transferId, signal);
      paired();
      stream.on("error", (error) => end.abort(error)).write("\n");
      const parts = async function* (): AsyncIterable<Uint8Array> {
        for await (const part of stream.iterator({ destroyOnReturn: false })) {
          expectWithin(SILENCE_MS);
          yield part;
        }
        timer?.cancel();
        stream.end();
      };
      const load = (): Promise<void> => {
        const archive = checkedArchive(parts(), { id, tag, maxBytes: roomFor(bytes) });
        archive.on("error", (error) => end.abort(error));
        return untilAborted(loadArchive(this.#engine, archive, signal), signal);
      };
      expectWithin(SILENCE_MS);
      await this.#writes.during({ kind: "load" }, load, during);
    } finally {
      timer?.cancel();
      end.abort();
    }
  }

  /** @param isTooFull judges the engine's disk as it would be with the image */
  async requireRoom(
    imageBytes: number,
    isTooFull: (freeBytes: number, totalBytes: number) => boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const info = await this.#engine.call<EngineInfo>("GET", "/info", {}, signal);
    const folder = (await findContainerdRoot(info)) || (info.DockerRootDir ?? "");
    const disk = await untilAborted(statfs(hostRoot() + folder).catch(unlessHidden), signal);
    if (disk && isTooFull(disk.bavail * disk.bsize - roomFor(imageBytes), disk.blocks * disk.bsize))
      refuse("", "the node's disk is low on space", "RESOURCE_EXHAUSTED");
  }
}
