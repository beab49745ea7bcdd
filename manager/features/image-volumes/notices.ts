/** The notices about lasting mounts that their owner may not expect. */

import type { Service } from "../../../shared/domain/objects.ts";
import type { Notice } from "../../../shared/domain/verdict/problem.ts";
import {
  IMAGE_VOLUMES_LABEL,
  isScratch,
  originOf,
} from "../../../shared/domain/volumes/image-volumes.ts";
import { mountsOf, targetOf, withMounts } from "../../../shared/domain/volumes/kept-mounts.ts";
import { HOUR_MS } from "../../../shared/util/time-units.ts";
import { ownedBy, type Scene, serviceSubject } from "../../checks/finding.ts";
import { namesOf } from "../../checks/wording.ts";
import { inheritanceWarnings } from "../../image-volumes/removal.ts";
import { hasOwnData } from "../../volumes/mounts/records.ts";

/**
 * @notice inherited-volume A new service has got the data that a removed one left in a `VOLUME`.
 * @notice kept-scratch A service keeps a temporary `VOLUME` such as `/tmp`, so it can't fail over.
 */
export function imageVolumeNotices({ tx, now }: Scene): readonly Notice[] {
  return [...tx.all("service")].filter(hasOwnData).flatMap((service) => {
    const { spec, files, meta, owner } = service;
    const about = { services: [serviceSubject(service)], nodes: [], ...ownedBy([owner]) };
    // `docker stack deploy` prints no warning for a service that it creates.
    const mayBeUntold = files === undefined && now < meta.createdMs + HOUR_MS;
    const inherited = (mayBeUntold ? inheritanceWarnings(tx, service) : []).map(
      (text): Notice => ({ kind: "inherited-volume", text: `${spec.Name}: ${text}.`, ...about }),
    );
    const text = keptScratchText(service);
    return text === undefined
      ? inherited
      : [...inherited, { kind: "kept-scratch", text, ...about }];
  });
}

/** The label would also end the data in any other `VOLUME`, and those tie the service anyway. */
function keptScratchText({ spec }: Service): string | undefined {
  const paths = mountsOf(spec).flatMap((one) => (originOf(one) === "image" ? targetOf(one) : []));
  const isAllScratch = paths.every((path) => isScratch(withMounts(spec, []), path));
  if (paths.length === 0 || !isAllScratch) return undefined;
  return (
    `${spec.Name} keeps its image's VOLUME ${namesOf(paths)}, and so waits for that node if it is down. ` +
    `If no VOLUME of the image holds data, the label ${IMAGE_VOLUMES_LABEL.name}=discard lets it fail over. ` +
    `To keep the files, set ${IMAGE_VOLUMES_LABEL.name}=keep.`
  );
}
