/** Keeps each running service's image on two nodes, so that it can start without its registry. */
import type { ManagerFeature } from "../../api/feature.ts";
import { LIST_SOLE_IMAGES } from "../../api/sole-images.ts";
import { IMAGE_COPIES_VIEW, ImageCopiesLoop } from "./copies-loop.ts";
import { startPrefetching } from "./prefetch-loop.ts";

export const IMAGE_COPIES: ManagerFeature = {
  actingDuty: (ports, signal) => {
    ports.views.publish(IMAGE_COPIES_VIEW, new ImageCopiesLoop(ports, signal), signal);
    startPrefetching(ports, signal);
  },
  clusterActions: {
    [LIST_SOLE_IMAGES]:
      () =>
      (tx, _now, { views }) => ({
        answer: { images: views.read(IMAGE_COPIES_VIEW)?.copies.soleImages(tx) ?? [] },
      }),
  },
  unqueuedActions: [LIST_SOLE_IMAGES],
};
