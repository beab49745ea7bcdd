/** Declares what the view of networks keeps of each network, network host and service. */
import type { Network, NetworkAttachment, Service } from "../../shared/domain/objects.ts";
import type { NetworkId, NodeId, ServiceId } from "../../shared/util/ids.ts";
import type { NetworkCursor } from "./network-cursor.ts";
import type { MemberRow, ServiceRow } from "./network-wire.ts";

export interface NetworkEntry {
  /** Undefined until it is allocated. */
  network: Network | undefined;
  readonly members: Map<string, MemberRow>;
  readonly services: Set<ServiceId>;
  readonly networkHosts: Set<string>;
}

export interface HostEntry {
  readonly nodes: Set<NodeId>;
  readonly cursors: Set<NetworkCursor>;
  networks: Map<NetworkId, NetworkAttachment>;
}

export interface ServiceEntry {
  readonly service: Service;
  readonly row: ServiceRow;
  readonly networkIds: readonly NetworkId[];
}
