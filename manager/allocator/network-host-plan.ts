/**
 * Plans the networks of a network host: those of its live tasks, and the ingress network while any
 * service publishes a port. An edge is also on the ingress network while any service has routes.
 */

import { isEdge } from "../../shared/domain/nodes/edge-nodes.ts";
import type { NetworkAttachment, Node } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NetworkId } from "../../shared/util/ids.ts";
import { isSame } from "../../shared/util/is-same.ts";
import type { AllocatorView } from "./allocator-view.ts";
import { attachmentsOf, NO_HOST } from "./network-hosts.ts";
import type { Outcome } from "./retry-queue.ts";

export interface NodeAction {
  readonly table: "node";
  readonly before: Node;
  readonly after: Node;
}

/**
 * How long a network host stays on a network after its last task. The next task is likely to come
 * soon, and would need a new bridge.
 */
export const LINGER_MS = 30_000;

/** Applies its decisions to the view; returns what is missing. */
export function planNetworkHost(
  view: AllocatorView,
  networkHost: string,
  now: Instant,
  actions: { push(action: NodeAction): unknown },
): Outcome {
  const nodes = view.networkHosts.nodesOf(networkHost);
  for (const { id } of nodes) view.networkHosts.joining.delete(id);
  const inUse = networkHost === NO_HOST ? NOTHING : view.networkHosts.inUse(networkHost);
  const serves = view.hasIngress || (view.hasSites && nodes.some(isEdge));
  const ingress = networkHost !== NO_HOST && serves ? view.ingressId : undefined;
  const candidates = new Set<NetworkId>(inUse);
  if (ingress !== undefined) candidates.add(ingress);
  for (const node of nodes)
    for (const { networkId } of attachmentsOf(node)) candidates.add(networkId);
  let missing: Outcome;
  const attachments: NetworkAttachment[] = [];
  const idle = new Map<NetworkId, Instant>();
  for (const networkId of [...candidates].sort()) {
    if (!view.networks.has(networkId)) continue;
    const needed = inUse.has(networkId) || networkId === ingress;
    const own = ownAddresses(view, networkHost, nodes, networkId);
    if (!needed) {
      const since = view.idle.get(networkHost)?.get(networkId) ?? now;
      if (own.length === 0 || networkHost === NO_HOST || since + LINGER_MS <= now) continue;
      idle.set(networkId, since);
    }
    const { addresses, short } = needed
      ? view.addresses.nextEach(networkId, own)
      : { addresses: own, short: false };
    if (short) missing ??= networkId;
    if (addresses.length > 0) attachments.push({ networkId, addresses, aliases: [] });
  }
  if (idle.size > 0) view.idle.set(networkHost, idle);
  else view.idle.delete(networkHost);
  for (const node of nodes) {
    if (sameAttachments(attachmentsOf(node), attachments)) continue;
    const after = { ...node, attachments };
    actions.push({ table: "node", before: node, after });
    view.putNode(after);
  }
  return missing;
}

const NOTHING: ReadonlySet<NetworkId> = new Set();

function ownAddresses(
  view: AllocatorView,
  networkHost: string,
  nodes: readonly Node[],
  networkId: NetworkId,
): readonly string[] {
  for (const node of nodes) {
    const attachment = attachmentsOf(node).find((known) => known.networkId === networkId);
    const own = (attachment?.addresses ?? []).filter((address) =>
      view.networkHosts.isOwn(networkHost, networkId, address),
    );
    if (own.length > 0) return own;
  }
  return [];
}

function sameAttachments(
  a: readonly NetworkAttachment[],
  b: readonly NetworkAttachment[],
): boolean {
  const held = ({ networkId, addresses }: NetworkAttachment) => [networkId, addresses];
  return isSame(a.map(held), b.map(held));
}
