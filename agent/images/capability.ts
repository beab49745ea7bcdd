/** Lets the node's images fetch content from the managers while the node is in a cluster. */
import type { Capability } from "../capability/capability.ts";
import { ClusterContent } from "./cluster-content-driver.ts";
import type { Images } from "./images-driver.ts";

export function imageExchange(images: Pick<Images, "join">): Capability {
  return {
    name: "images",
    async start({ membership, streams, rng, logger }) {
      await images.join(
        new ClusterContent({
          nodeId: membership.nodeId,
          managers: () => membership.managers(),
          connect: (address, signal) => streams.toImages(address, signal),
          rng,
          logger,
        }),
      );
      return { stop: () => images.join(undefined) };
    },
  };
}
