/** Makes the copies of images that the leader orders, and exchanges images with other nodes. */
import {
  type CopyOrder,
  IMAGE_PREFETCH,
  IMAGE_WORK,
  type ImageWork,
  imageKey,
  MAX_ERROR_LENGTH,
  type PrefetchOrder,
} from "../../../shared/features/image-copies/topics.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { Capability, CapabilityNode } from "../../capability/capability.ts";
import type { Images } from "../../images/images-driver.ts";
import { isCrowded } from "../../images/spare-builds.ts";
import { carryOutOrders } from "../../session/orders-loop.ts";
import { ImageFetcher } from "./fetch-driver.ts";
import { HeldImages } from "./held-loop.ts";
import { ImageTransfers } from "./transfer-driver.ts";

export function imageCopies(images: Images): Capability {
  return {
    name: "image-copies",
    async start(node) {
      const { client, writes } = images;
      if (client === undefined || writes === undefined)
        return { stop: carryOut(node, () => Promise.reject(new Error("it has no local engine"))) };
      const held = new HeldImages(node, images, client);
      const transfers = new ImageTransfers(node, client, writes);
      const fetcher = new ImageFetcher(node, held, transfers);

      async function copy(
        { image, bytes, registryAuth }: CopyOrder,
        signal: AbortSignal,
      ): Promise<void> {
        if (!image.includes("@")) {
          // The registry may have moved the tag to an image that has never run.
          await transfers.requireRoom(bytes, isCrowded, signal);
          const outcome = await fetcher.fetch(image);
          if ("why" in outcome) throw new Error(outcome.why);
          return;
        }
        // The leader can't tell a scheduled job's build from a registry's image.
        if (held.isKeptByManagers(image)) return;
        if (!(await held.inspect(image))) await transfers.requireRoom(bytes, isCrowded, signal);
        await node.runtime.pull?.(
          image,
          registryAuth ? Buffer.from(registryAuth) : undefined,
          signal,
        );
        // After a failed pull, the fetcher has made the record.
        const pulled = await held.describe(image);
        if (pulled !== undefined) held.set(image, pulled);
      }

      const stopWork = carryOut(node, (work, signal) =>
        work.kind === "copy"
          ? copy(work, signal)
          : transfers.send(work.id, work.transferId, signal),
      );
      const stopPrefetching = prefetch(node, held, transfers);
      await held.load();
      const statuses = node.worker.onStatus((id, { state }) => {
        if (["starting", "running", "complete"].includes(state)) held.noteTask(id);
        else if (state === "ready") held.noteTask(id, false);
      });
      images.holders = {
        fallback: (image, isPresent) => fetcher.afterFailedPull(imageKey(image), isPresent),
        imageIdOf: (task) => held.ofTask(task, undefined)?.id,
        ofLastRun: (request, pulled, signal) => fetcher.ofLastRun(request, pulled, signal),
        async sweep(needed) {
          const ids = held.keepOnly(new Set(needed));
          if (images.unusedLifeMs > 0) await held.removeForgotten(() => fetcher.isBusy);
          return ids;
        },
      };
      return {
        async run() {
          for (const id of node.worker.running()) held.noteTask(id);
        },
        async stop() {
          images.holders = undefined;
          statuses.close();
          await Promise.all([stopWork(), stopPrefetching()]);
        },
      };
    },
  };
}

/** A failure needs no warning, because a task that needs the image pulls it again, and reports its own. */
function prefetch(
  node: CapabilityNode,
  held: HeldImages,
  transfers: ImageTransfers,
): () => Promise<void> {
  const { worker } = node;
  // Nobody knows the new image's size yet, so the old one's stands for it.
  const estimateBytes = async (serviceId: string): Promise<number> => {
    const task = [...worker.running()].find(
      (id) => worker.withSpec(id)?.task.serviceId === serviceId,
    );
    const imageId = task && worker.lastSeenOf(task)?.imageId;
    return (imageId && (await held.inspect(imageId))?.Size) || 0;
  };
  const attempt = async (
    { serviceId, image, registryAuth }: PrefetchOrder,
    signal: AbortSignal,
  ) => {
    try {
      await transfers.requireRoom(await estimateBytes(serviceId), isCrowded, signal);
      await node.runtime.pull?.(
        image,
        registryAuth ? Buffer.from(registryAuth) : undefined,
        signal,
      );
      return { error: "" };
    } catch (cause) {
      const error = messageOf(cause).slice(0, MAX_ERROR_LENGTH);
      if (!signal.aborted)
        node.logger.info({ image, error }, "cannot pull an update's image early");
      return { error };
    }
  };
  return carryOutOrders(node.session.topics, IMAGE_PREFETCH, attempt, node.signal);
}

function carryOut(
  node: CapabilityNode,
  act: (work: ImageWork, signal: AbortSignal) => Promise<void>,
): () => Promise<void> {
  const attempt = async (work: ImageWork, signal: AbortSignal): Promise<{ error: string }> => {
    try {
      await act(work, signal);
      return { error: "" };
    } catch (cause) {
      const [image, error] = [work.kind === "copy" ? work.image : work.id, messageOf(cause)];
      if (!signal.aborted) node.logger.warn({ image, error }, `cannot ${work.kind} an image`);
      return { error: error.slice(0, MAX_ERROR_LENGTH) };
    }
  };
  return carryOutOrders(node.session.topics, IMAGE_WORK, attempt, node.signal);
}
