/** Finds floating addresses that no edge holds, that several hold, or that an edge can't take. */

import {
  type AddressStatus,
  edgesWith,
} from "../../../../shared/features/sites/floating/address-report.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { Finding, Scene } from "../../../checks/finding.ts";
import { newFinding } from "../../../checks/finding.ts";
import { namesOf, sentence } from "../../../checks/wording.ts";
import { wantedSitesIn } from "../../../store/sites.ts";
import { edgeProblems, reportAddresses } from "./report.ts";

/** A move takes two seconds, and the edges report to a new leader within a few more. */
const ADDRESS_MS = 10_000;

type Told = Pick<Finding, "severity" | "title" | "cause"> & { readonly step: string };

export function floatingAddressFindings(scene: Scene): readonly Finding[] {
  // Without a site no edge serves, and nobody misses the address.
  if (wantedSitesIn(scene.tx).length === 0) return [];
  return reportAddresses(scene.tx, scene.views).flatMap((status) => {
    const key = `address ${status.Address}`;
    const told = tell(status);
    if (told === undefined || !scene.hasLasted("edge", key, ADDRESS_MS)) return [];
    const { step, ...words } = told;
    return newFinding({
      ...words,
      key,
      kind: "edge",
      startedMs: scene.now - ADDRESS_MS,
      next: { text: step, command: sh`skep http address ls` },
    });
  });
}

function tell(status: AddressStatus): Told | undefined {
  const [address] = status.Address.split("/");
  const holders = edgesWith(status, "holding");
  const silent = edgesWith(status, "unknown");
  const causes = edgeProblems(status.Edges).map(sentence).join(" ");
  if (holders.length > 1) {
    return {
      severity: "critical",
      title: `${namesOf(holders)} hold the floating address ${address} at once`,
      cause: "These edges don't hear each other, so visitors' connections may break.",
      step: "Let VRRP (IP protocol 112) pass between the edges, in every firewall. Azure's networks don't carry it, Hetzner's firewall lets it pass only on a private network, and DigitalOcean's never.",
    };
  }
  // An only edge's address stays on its device without skepd, and no other edge's script takes it.
  if (status.Script && status.Edges.length === 1 && silent.length === 1) {
    return {
      severity: "warning",
      title: `The only edge does not report on the floating address ${address}`,
      cause: `The managers hear nothing about it from ${namesOf(silent)}. The address stays where its script has put it.`,
      step: "Check that skepd runs there, and that it reaches the managers.",
    };
  }
  if (holders.length === 0) {
    return {
      severity: "critical",
      title: `No edge holds the floating address ${address}`,
      cause: causes || "No edge that serves has reported that it holds the address.",
      step: "Fix one edge. It then takes the address.",
    };
  }
  if (causes === "") return undefined;
  return {
    severity: "warning",
    title: `Not every edge can take the floating address ${address}`,
    cause: causes,
    step: "Fix that, so that the address survives the loss of the edge that holds it.",
  };
}
