/** Gives a node its tasks back when `skep node reboot` has left it in the middle of a step. */
import {
  abandoned,
  isHoldingTasksOff,
  rebootOf,
} from "../../../shared/domain/nodes/node-reboot.ts";
import type { Node } from "../../../shared/domain/objects.ts";
import { LATE_REBOOT_TOPIC } from "../../../shared/features/setup/late-reboot-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ActingPorts, ManagerFeature } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";

/** The time at which the node's step is overdue, if that step keeps tasks off it. */
function dueOf({ spec }: Node): Instant | undefined {
  const reboot = rebootOf(spec);
  return reboot && isHoldingTasksOff(reboot) ? reboot.untilMs : undefined;
}

function endLateReboots(ports: ActingPorts, signal: AbortSignal): void {
  const { store, clock, logger, topics } = ports;
  let awaitsReports = false;
  // Every new session brings reports, and a pass reads all nodes.
  const topic = topics.open(LATE_REBOOT_TOPIC, () => {
    if (awaitsReports) wake();
  });
  // The key is the step's time, so no report counts for a step that a command has renewed.
  const isQuiet = (node: Node): boolean =>
    node.status.state === "ready" && topic.reportsOf(node.id)?.has(`${dueOf(node)}`) === true;
  const wake = runDuty(ports, signal, {
    apply: ({ table, before, after }) =>
      table === "node" && [before, after].some((node) => node && dueOf(node) !== undefined),
    plan: (tx) => [...tx.all("node")].filter((node) => dueOf(node) !== undefined),
    execute: async (nodes) => {
      const now = clock.now();
      const late = nodes.filter((node) => (dueOf(node) ?? 0) <= now);
      awaitsReports = late.length > 0;
      topic.order(new Map(late.map((node) => [node.id, new Map([[`${dueOf(node)}`, {}]])])));
      for (const { id } of late.filter(isQuiet)) {
        await store.update((tx) => {
          const node = tx.get("node", id);
          if (node && isQuiet(node)) tx.update("node", { ...node, spec: abandoned(node.spec) });
        }, signal);
        logger.warn({ node: id }, "a reboot is overdue, so its node takes its tasks back");
      }
      const later = nodes.flatMap((node) => (late.includes(node) ? [] : (dueOf(node) ?? [])));
      return later.length > 0 ? Math.min(...later) : null;
    },
    failure: "cannot end an overdue reboot yet",
  });
}

export const LATE_REBOOTS: ManagerFeature = { actingDuty: endLateReboots };
