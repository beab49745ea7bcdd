/** Names managers as users do. Needs no quorum. */
import { refuse, show } from "../../shared/util/document.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { RaftMember } from "../raft/consensus.ts";
import type { ReadTx } from "../store/types.ts";

export function managerName(tx: ReadTx, nodeId: string): string {
  return tx.get("node", nodeId as NodeId)?.description?.hostname || nodeId;
}

/** @param input a node's id, its hostname, or the beginning of its id */
export function findManager(tx: ReadTx, members: readonly RaftMember[], input: string): RaftMember {
  const nameOf = ({ nodeId }: RaftMember): string => managerName(tx, nodeId);
  const [found, second] =
    [
      members.filter(({ nodeId }) => nodeId === input),
      members.filter((member) => nameOf(member).toLowerCase() === input.toLowerCase()),
      members.filter(({ nodeId }) => input !== "" && nodeId.startsWith(input)),
    ].find(({ length }) => length > 0) ?? [];
  if (found === undefined) {
    const known = members.map(nameOf).sort().join(", ");
    refuse("", `${show(input)} is not a manager: expected one of ${known}`, "NOT_FOUND");
  }
  if (second !== undefined) refuse("", `${show(input)} is ambiguous: use the manager's whole ID`);
  return found;
}
