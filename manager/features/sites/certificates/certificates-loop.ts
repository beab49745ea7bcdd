/** The leader's duty: gets each routed host its certificate, and gives the edges them all. */

import { isEdge } from "../../../../shared/domain/nodes/edge-nodes.ts";
import type { Node, Service } from "../../../../shared/domain/objects.ts";
import { isHeld } from "../../../../shared/domain/specs/served-spec.ts";
import { CERTIFICATES_TOPIC } from "../../../../shared/features/sites/certificates-topic.ts";
import { type HostName, isWildcard } from "../../../../shared/features/sites/host-name.ts";
import { hasRoutes } from "../../../../shared/features/sites/labels.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import type { ActingPorts } from "../../../api/feature.ts";
import { runDuty } from "../../../store/duty.ts";
import { edgesIn } from "../../../store/sites.ts";
import { CHANGES_A_WRITE, type Change, type ReadTx } from "../../../store/types.ts";
import { AcmeLoop } from "./acme/acme-loop.ts";
import type { AcmePorts } from "./acme/acme-ports.ts";
import { forgetMs } from "./acme/schedule.ts";
import { DELIVERY, Delivery } from "./delivery.ts";
import { issueLocalCertificates } from "./local-driver.ts";
import { accountOf } from "./records.ts";
import { specsOf, type Want, type Wanted, wantedOf } from "./wanted.ts";

const RETRY_MS = 1_000;
const NO_EDGES: readonly NodeId[] = [];

export function startCertificates(
  ports: ActingPorts,
  outside: AcmePorts,
  signal: AbortSignal,
): void {
  const { store, clock } = ports;
  // These two take a pass over a table, so they are kept until a change concerns them.
  let wanted: Wanted | undefined;
  let edges: readonly NodeId[] | undefined;
  const delivery = new Delivery(ports.topics.open(CERTIFICATES_TOPIC, () => acme.onReports()));
  const acme = new AcmeLoop({ ...ports, outside, delivery, signal, wake: () => wake() });
  ports.views.publish(DELIVERY, delivery, signal);

  const apply = (change: Change): boolean => {
    const isInUse = wanted?.size !== 0;
    switch (change.table) {
      case "service":
        if (!changesSites(change.before, change.after)) return false;
        wanted = undefined;
        return true;
      case "secret":
        if (isInUse) wanted = undefined;
        return isInUse;
      case "node":
        if (!changesEdges(change.before, change.after)) return false;
        edges = undefined;
        return isInUse;
      default:
        return change.table === "cluster" || change.table === "hostCertificate";
    }
  };

  const plan = (tx: ReadTx): Wanted => {
    wanted ??= wantedOf(tx);
    if (wanted.size > 0) edges ??= edgesIn(tx).map(({ id }) => id);
    const hosts = hostsFrom(wanted, "acme").filter((host) => !isWildcard(host));
    acme.follow(accountOf(tx), hosts);
    delivery.order(tx, wanted, edges ?? NO_EDGES, hosts.length > 0 ? acme.thumbprint : undefined);
    return wanted;
  };

  const forgetUnused = async (hosts: Wanted): Promise<Instant> => {
    const now = clock.now();
    const unused = store
      .view((tx) => [...tx.all("hostCertificate")])
      .filter(({ id }) => (hosts.get(id as HostName)?.source ?? "secret") === "secret");
    const due = unused.filter((record) => forgetMs(record) <= now).slice(0, CHANGES_A_WRITE);
    if (due.length === 0)
      return unused.reduce((next, one) => Math.min(next, forgetMs(one)), Infinity);
    await store.update((tx) => {
      for (const record of due) {
        if (tx.get("hostCertificate", record.id) === record)
          tx.remove("hostCertificate", record.id);
      }
    }, signal);
    return now;
  };

  const wake = runDuty(ports, signal, {
    load: () => {
      [wanted, edges] = [undefined, undefined];
    },
    apply,
    plan,
    execute: async (hosts) => {
      const next = Math.min(
        acme.startDueWork(),
        await issueLocalCertificates(ports, hostsFrom(hosts, "local"), signal),
        await forgetUnused(hosts),
      );
      return Number.isFinite(next) ? next : null;
    },
    failure: "cannot store the certificates of sites yet",
    neededBy: "cluster",
    retryMs: RETRY_MS,
  });
}

function hostsFrom(wanted: Wanted, source: Want["source"]): readonly HostName[] {
  return [...wanted].flatMap(([host, want]) => (want.source === source ? [host] : []));
}

function changesSites(before: Service | undefined, after: Service | undefined): boolean {
  if (before && after?.specVersion === before.specVersion && isHeld(before) === isHeld(after)) {
    return false;
  }
  return [before, after].some((service) => service && specsOf(service).some(hasRoutes));
}

function changesEdges(before: Node | undefined, after: Node | undefined): boolean {
  return before === undefined || after === undefined || isEdge(before) !== isEdge(after);
}
