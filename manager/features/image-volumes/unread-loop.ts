/** The leader's duty that adopts the anonymous volumes of services whose deploy could not read the image. */

import type { Task } from "../../../shared/domain/objects.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import { CONTAINERS } from "./containers-driver.ts";
import { adoptUnread, isUnread, taskToAdopt } from "./unread.ts";

const RETRY_MS = 2_000;

export function startAdoptions(ports: ActingPorts, signal: AbortSignal): void {
  const { store, views } = ports;
  let unread = new Set<ServiceId>();
  const adopt = async (task: Task): Promise<void> => {
    const volumes = await views.read(CONTAINERS)?.volumesOf(task, signal);
    if (volumes !== undefined) await store.update((tx) => adoptUnread(tx, task, volumes));
  };
  runDuty(ports, signal, {
    load: (tx) => {
      unread = new Set([...tx.all("service")].filter(isUnread).map(({ id }) => id));
    },
    apply: ({ table, before, after }) => {
      if (table === "task") return unread.has((after ?? before).serviceId);
      if (table !== "service") return table === "node" && unread.size > 0;
      if (after !== undefined && isUnread(after)) unread.add(after.id);
      else unread.delete((after ?? before).id);
      return unread.size > 0;
    },
    plan: (tx) =>
      [...unread]
        .flatMap((id) => tx.get("service", id) ?? [])
        .flatMap((service) => taskToAdopt(tx, service) ?? [])
        .filter(({ nodeId }) => tx.get("node", nodeId)?.status.state === "ready"),
    execute: async (tasks) => {
      await Promise.all(tasks.map(adopt));
      return null;
    },
    failure: "cannot keep the data in an image's VOLUME yet",
    retryMs: RETRY_MS,
  });
}
