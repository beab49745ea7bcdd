/**
 * The leader's duty that ends the wait of a restored service for its anonymous volumes
 * (../volumes/unreported.ts): when its image has none, or when its last task's node is back.
 */

import type { Service } from "../../shared/domain/objects.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { ActingPorts } from "../api/feature.ts";
import { runDuty } from "../store/duty.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { isHeard } from "../volumes/awaited.ts";
import { recordsOf } from "../volumes/records.ts";
import { isUnchecked, lastRunOf, openPathsOf } from "../volumes/unreported.ts";
import { CONTAINERS } from "./containers-driver.ts";

const LOOK_AGAIN_MS = 2_000;

export function startUnchecked(ports: ActingPorts, signal: AbortSignal): void {
  const { store, clock, views } = ports;

  /** Only the first node pulls. Another one may have an image that is in no registry. */
  async function readPaths({ spec, registryAuth: login }: Service, nodeIds: readonly NodeId[]) {
    const [image, containers, [first]] = [imageOf(spec), views.read(CONTAINERS), nodeIds];
    for (const nodeId of nodeIds) {
      const paths = await containers?.pathsOf(image, nodeId, signal).catch(() => undefined);
      if (paths !== undefined) return [{ image, paths }];
    }
    if (first !== undefined) await containers?.filesOf({ image, path: "/", login }, first, signal);
    return undefined;
  }

  runDuty(ports, signal, {
    apply: () => false,
    plan: (tx) => ({
      services: [...tx.all("service")].filter(isUnchecked),
      nodeIds: [...tx.all("node")].flatMap((node) => (isHeard(recordsOf(tx), node) ? node.id : [])),
    }),
    execute: async ({ services, nodeIds }) => {
      const checks = services.map(async (service) => {
        const read = openPathsOf(service) ? undefined : await readPaths(service, nodeIds);
        await store.update((tx) => settle(tx, service, read), signal);
      });
      await Promise.all(checks);
      return services.length > 0 ? clock.now() + LOOK_AGAIN_MS : null;
    },
    failure: "cannot check the volumes of restored services yet",
  });
}

function settle(tx: WriteTx, { id }: Service, imageVolumes: Service["imageVolumes"]): void {
  const stored = tx.get("service", id);
  if (stored === undefined || !isUnchecked(stored)) return;
  const service = { ...stored, ...(imageVolumes && { imageVolumes }) };
  const { hasUncheckedVolumes: _, ...checked } = service;
  if (openPathsOf(service)?.length === 0 || hasReported(tx, service)) tx.update("service", checked);
  else if (imageVolumes !== undefined) tx.update("service", service);
}

/** A node reports a task's data while it runs, and at the latest with its end. */
function hasReported(tx: ReadTx, { id }: Service): boolean {
  const last = lastRunOf(tx.by("task", "service", id));
  if (last === undefined || !isHeard(recordsOf(tx), tx.get("node", last.nodeId))) return false;
  return isWanted(last) || isTerminal(last.status.state);
}
