/** Gives a home to the volumes that a deploy has found on a node, as after `docker compose up`. */

import type { FoundVolumes } from "../../../shared/domain/api/stack.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { WriteTx } from "../../store/types.ts";
import { homeAt, writeHome } from "../../volumes/home.ts";
import { homedVolumesOf } from "../../volumes/policy.ts";
import { membersOf } from "./members.ts";

/**
 * A volume that has a home keeps it, and a forgotten one stays forgotten.
 * @param services in place of the stack's own
 */
export function adoptVolumes(
  tx: WriteTx,
  stack: string,
  { NodeID, Names }: FoundVolumes,
  services?: readonly Service[],
): void {
  const node = tx.get("node", NodeID as NodeId);
  if (node === undefined) return;
  const volumes = (services ?? membersOf(tx, "service", stack)).flatMap((service) =>
    homedVolumesOf(service),
  );
  for (const { name, folder } of volumes) {
    if (folder !== undefined || !Names.includes(name) || tx.get("volumeHome", name)) continue;
    const home = homeAt(name, node.id, () => node, undefined);
    writeHome(tx, undefined, { ...home, used: true });
  }
}
