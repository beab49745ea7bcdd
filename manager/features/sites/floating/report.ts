/** Says who holds each floating address, and what is wrong with it. */
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import {
  type AddressStatus,
  edgesWith,
  type HolderStatus,
} from "../../../../shared/features/sites/floating/address-report.ts";
import type { HolderReport } from "../../../../shared/features/sites/floating/addresses-topic.ts";
import { compareNames } from "../../../../shared/util/compare-names.ts";
import { sitesIn } from "../../../store/sites.ts";
import { theCluster } from "../../../store/the-cluster.ts";
import type { ReadTx } from "../../../store/types.ts";
import type { DutyView, ViewReader } from "../../../topics/duty-views.ts";
import type { LeaderTopic } from "../../../topics/leader-topic.ts";
import { candidatesIn } from "./plan-orders.ts";

export const HOLDERS: DutyView<Pick<LeaderTopic<object, HolderReport>, "reportsOf">> = {
  name: "holders of floating addresses",
};

/** Reads only the edges' reports, so another node can't raise a false alarm. */
export function reportAddresses(tx: ReadTx, views: ViewReader): readonly AddressStatus[] {
  const addresses = theCluster(tx)?.floatingAddresses ?? [];
  if (addresses.length === 0) return [];
  const [candidates, holders] = [candidatesIn(tx), views.read(HOLDERS)];
  const hasSites = sitesIn(tx).length > 0;
  return addresses.map(({ address, prefix, device, byScript = false, asksLeader }) => {
    const Edges = candidates
      .map((candidate): HolderStatus => {
        const { node } = candidate;
        const named = { Node: hostnameOf(node), NodeID: node.id };
        if ("problem" in candidate)
          return { ...named, State: "unable", Problem: candidate.problem };
        const report = holders?.reportsOf(node.id)?.get(address);
        return { ...named, State: report?.state ?? "unknown", Problem: report?.problem ?? "" };
      })
      .sort((a, b) => compareNames(a.Node, b.Node));
    const problems = [...holderProblems(Edges, hasSites), ...edgeProblems(Edges)];
    return {
      Address: `${address}/${prefix}`,
      ...(device !== undefined && { Interface: device }),
      Script: byScript,
      ...(asksLeader && { AskLeader: asksLeader }),
      Edges,
      Problem: problems.join("; "),
    };
  });
}

function holderProblems(Edges: readonly HolderStatus[], hasSites: boolean): readonly string[] {
  const { length } = edgesWith({ Edges }, "holding");
  if (length > 1) return [`${length} edges hold it at once`];
  if (length === 1) return [];
  return [hasSites ? "no edge holds it" : "no edge holds it before the first site exists"];
}

/** Returns one sentence for all edges with the same problem. */
export function edgeProblems(edges: readonly HolderStatus[]): readonly string[] {
  const troubled = edges.filter(({ Problem }) => Problem !== "");
  return [...Map.groupBy(troubled, ({ Problem }) => Problem)].map(
    ([problem, alike]) => `on ${alike.map(({ Node }) => Node).join(", ")}: ${problem}`,
  );
}
