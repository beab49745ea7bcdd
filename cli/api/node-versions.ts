/**
 * The CLI warns of a cluster that is too old. The commands that such a cluster would misunderstand
 * without a word refuse it.
 */

import type { ApiNode } from "../../shared/domain/api/api-types.ts";
import { isTooOld, tooOldText } from "../../shared/domain/live-peers.ts";
import { escapedLine } from "../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../base/exit.ts";
import type { CliContext } from "../context/context.ts";

/** One text for each node that is too old. A node that has never been ready has no version yet. */
export function tooOldAmong(nodes: readonly ApiNode[]): readonly string[] {
  return nodes.flatMap(({ Description, SkepVersion = "" }) =>
    Description?.Hostname && isTooOld(SkepVersion)
      ? `${tooOldText(Description.Hostname, SkepVersion)}.`
      : [],
  );
}

/** Throws if a manager is too old. One that is down may only have missed the cluster's upgrade. */
export function refuseTooOld(nodes: readonly ApiNode[]): void {
  const [text] = tooOldAmong(
    nodes.filter(({ ManagerStatus, Status }) => ManagerStatus && Status.State !== "down"),
  );
  if (text !== undefined) throw new CliError(EXIT.failed, escapedLine(text));
}

export async function requirePeers({ api, signal }: CliContext): Promise<void> {
  refuseTooOld(await api().call("/nodes", { signal }));
}
