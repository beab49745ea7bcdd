/** Stores the digest that the tasks of a service with data run, if its spec has none. */

import { parseDigest } from "../../../shared/domain/images/image-manifest.ts";
import { nameOfImage } from "../../../shared/domain/images/image-name.ts";
import { isSameTemplate, isUnpinnedWriter } from "../../../shared/domain/images/unpinned-writer.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { TASK_KEY } from "../../../shared/features/image-copies/topics.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { ReadTx } from "../../store/types.ts";
import { pinnedImageOf, withRanImage } from "../../volumes/ran-images.ts";
import { specOfTask } from "../problems/services/service-tasks.ts";
import type { HoldersView } from "./holders.ts";

/** Returns the services whose image has become known, with that image. */
export function withReportedImages(tx: ReadTx, { holdings }: HoldersView): readonly Service[] {
  if (tx.level < 8) return [];
  const reported = [...holdings.keys()].flatMap((key) =>
    key.startsWith(TASK_KEY) ? (tx.get("task", key.slice(TASK_KEY.length) as TaskId) ?? []) : [],
  );
  const digestOf = ({ id, nodeId }: Task): string | undefined => {
    const held = holdings.get(TASK_KEY + id)?.get(nodeId);
    return held?.isLocal ? undefined : held?.digests.find(parseDigest);
  };
  return [...new Set(reported.map(({ serviceId }) => serviceId))].flatMap((id) => {
    const service = tx.get("service", id);
    if (service === undefined || pinnedImageOf(service) !== undefined) return [];
    const running = tx
      .by("task", "service", id)
      .filter((task) => task.status.state === "running" && isUnpinnedWriter(task, service.spec))
      .filter((task) => isSameTemplate(specOfTask(tx, task), service.spec));
    // One image for replicas that differ would be a downgrade for some of them.
    const [digest, ...others] = new Set(running.map(digestOf));
    if (digest === undefined || others.length > 0) return [];
    const since = Math.min(...running.map(({ specVersion }) => specVersion));
    return withRanImage(service, `${nameOfImage(imageOf(service.spec))}@${digest}`, since);
  });
}
