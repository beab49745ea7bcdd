/** All that is known of the machines and their cluster before anything changes. */
import type { ClusterLinks } from "../../../../shared/domain/network/public-links.ts";
import type { IpNetwork } from "../../../../shared/util/ip.ts";
import type { Facts } from "./facts.ts";

export interface Surveyed {
  /** As the operator has named the machine, like `root@a`. */
  readonly login: string;
  readonly facts: Facts;
  /** Its login shell prints nothing, as docker's own connection over ssh demands. */
  readonly isQuiet: boolean;
}

export interface ClusterNode {
  readonly id: string;
  readonly name: string;
  readonly ip: string;
  readonly isManager: boolean;
  readonly isReady: boolean;
  readonly version: string;
}

/** The cluster that the machines are to join. */
export interface ClusterFacts {
  readonly nodes: readonly ClusterNode[];
  /** HOST:PORT of each manager that is reachable. */
  readonly managerAddresses: readonly string[];
  readonly hasServices: boolean;
  readonly encryptsByDefault: boolean;
  readonly hasEncryptedNetwork: boolean;
  /** With the addresses that the API shows, which differ from those of `--data-path-addr`. */
  readonly links: ClusterLinks;
  readonly dataPathPort: number;
  /** Of its overlay networks. */
  readonly subnets: readonly IpNetwork[];
}

/** One attempt to reach an address from a machine. */
export interface Probe {
  /** The sender's login. */
  readonly from: string;
  /** Set if the sender is in the cluster already. */
  readonly member?: Pick<ClusterNode, "isManager"> | undefined;
  /** The login of the machine that listens there. Empty for a manager's own port. */
  readonly to: string;
  readonly ip: string;
  /** Like "4789/udp". */
  readonly port: string;
  readonly isOpen: boolean;
}

export function nodeOf({ facts }: Surveyed, cluster?: ClusterFacts): ClusterNode | undefined {
  return cluster?.nodes.find(({ id }) => id === facts.membership?.nodeId);
}
