/** Finds the nodes and the copies that a person's command names. */

import type { Node, VolumeCopy } from "../../../shared/domain/objects.ts";
import { isVolumeName } from "../../../shared/domain/volumes/copy-names.ts";
import { meansFolder } from "../../../shared/domain/volumes/folders.ts";
import { refuse, show } from "../../../shared/util/document.ts";
import { lookUpNode } from "../../api/lookup.ts";
import type { ReadTx } from "../../store/types.ts";
import { agentObstacle } from "../volume-moves/target.ts";

const MIN_PREFIX_LENGTH = 4;

export function requireVolumeName(name: string, field: string): void {
  if (meansFolder(name)) refuse(field, `${show(name)} is a folder: expected the name of a volume`);
  if (!isVolumeName(name)) refuse(field, `${show(name)}: expected the name of a volume`);
}

export function requireAnswering(node: Node): void {
  const obstacle = agentObstacle(node);
  if (obstacle !== undefined) refuse("", obstacle, "FAILED_PRECONDITION");
}

/** A machine that has joined again shares its hostname with the node that it was. */
export function lookUpLiveNode(tx: ReadTx, input: string): Node {
  const ready = tx.by("node", "name", input).filter(({ status }) => status.state === "ready");
  return ready.length === 1 ? (ready[0] as Node) : lookUpNode(tx, input);
}

/** @param typed a copy's id or a prefix of it, its name on its node, or that name's last part */
export function lookUpCopy(
  copies: readonly VolumeCopy[],
  typed: string,
  where: string,
): VolumeCopy {
  const named = copies.filter(
    ({ name, role, transferId }) => role !== "other" && (typed === name || typed === transferId),
  );
  const isBegun = ({ id }: VolumeCopy): boolean =>
    typed.length >= MIN_PREFIX_LENGTH && id.startsWith(typed);
  const found = named.length > 0 ? named : copies.filter(isBegun);
  const [first, second] = found;
  if (first !== undefined && second === undefined) return first;
  const ids = (first === undefined ? copies : found).map(({ id }) => id).join(", ");
  const expected = ids === "" ? `there is no copy of ${where}` : `expected one of ${ids}`;
  return refuse("Copy", `${show(typed)}: ${expected}`, first ? "INVALID_ARGUMENT" : "NOT_FOUND");
}
