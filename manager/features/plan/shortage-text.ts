/** Words shortages for the line `Failover:` and for `skep status --without`. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { formatTrimmedBytes } from "../../../shared/util/size.ts";
import { counted, namesOf } from "../../checks/wording.ts";
import type { ReadTx } from "../../store/types.ts";
import { missingBytesOf, type Shortage } from "./shortage.ts";

/** Returns what concerns the caller. Only one who sees all stacks learns how full nodes are. */
export function seenPart(tx: ReadTx, seesAll: boolean, shortage: Shortage): Shortage | undefined {
  const waiting = shortage.waiting.filter(({ serviceId }) => tx.get("service", serviceId));
  const part = { ...shortage, waiting, overfull: seesAll ? shortage.overfull : [] };
  return missingBytesOf(part) > 0 && tx.get("node", part.nodeId) ? part : undefined;
}

export function runsOut({ overfull }: Shortage): boolean {
  return overfull.some((one) => one.runsOut);
}

/** Like "host-1 (420 MiB) or host-2 (210 MiB)". */
export function lossesText(tx: ReadTx, shortages: readonly Shortage[]): string {
  const each = shortages.map(
    (one) => `${nodeName(tx, one.nodeId)} (${formatTrimmedBytes(missingBytesOf(one))})`,
  );
  return namesOf(each, "or");
}

export function shortageLines(tx: ReadTx, { waiting, overfull }: Shortage): readonly string[] {
  const byService = Map.groupBy(waiting, ({ serviceId }) => serviceId);
  return [
    ...[...byService].map(([id, replicas]) => {
      const size = formatTrimmedBytes(replicas.reduce((sum, { bytes }) => sum + bytes, 0));
      const name = tx.get("service", id)?.spec.Name ?? id;
      return `${counted(replicas.length, "replica")} of ${name} would wait for ${size}`;
    }),
    ...overfull.map(({ nodeId, bytes, runsOut }) => {
      const harm = runsOut ? ", and its kernel may have to kill a task" : "";
      return `${nodeName(tx, nodeId)} would get ${formatTrimmedBytes(bytes)} more than it has room for${harm}`;
    }),
  ];
}

function nodeName(tx: ReadTx, id: NodeId): string {
  const node = tx.get("node", id);
  return node === undefined ? id : hostnameOf(node);
}
