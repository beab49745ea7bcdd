/** What the nodes have listed of their volumes (../../features/volume-copies). */
import type { NodeId } from "../../../shared/util/ids.ts";
import type { DutyView } from "../../topics/duty-views.ts";

export interface VolumeLists {
  /** Undefined if the node's list does not tell. */
  has(nodeId: NodeId, name: string): boolean | undefined;
  /** True for a node whose list is still to come, as after an election or a restart. */
  isExpected?(nodeId: NodeId): boolean;
  /** For a plan, which has no nodes to ask. */
  copy(): CopiedLists;
  /** Resolves with what the nodes have listed again within a short time. */
  renew?(signal: AbortSignal): Promise<VolumeLists>;
}

/** By the node's id. */
export type CopiedLists = Readonly<
  Record<string, { readonly names: readonly string[]; readonly isWhole: boolean }>
>;

export const VOLUME_LISTS: DutyView<VolumeLists> = { name: "volume lists" };

export function listsFrom(copied: CopiedLists): VolumeLists {
  return {
    has(nodeId, name) {
      const list = copied[nodeId];
      return list?.names.includes(name) || (list?.isWhole ? false : undefined);
    },
    copy: () => copied,
  };
}

export const NO_LISTS: VolumeLists = listsFrom({});
