/** The causes that the probes `path` and `network` give to their failing results. */

/** The worst comes first. A result's subject is the peer, and it is about the ids of networks. */
export const PATH_CAUSES = ["dead", "large-packets", "loss"] as const;
export type PathCause = (typeof PATH_CAUSES)[number];

/** A result is about the ids of the networks, services or tasks that it harms on its node. */
export type NetworkCause =
  /** A network's subnet has an address that the host depends on. */
  | "subnet"
  /** A network is in force, and its subnet has all of the host's name servers. */
  | "hidden-name-server"
  /** A network, a service's ports or a task's rules could not be set up. */
  | "not-applied"
  | "forwarding"
  | "firewall"
  | "names"
  /** A task does not answer its own host. */
  | "task-link"
  /** A task sends larger packets than its network carries now. */
  | "task-mtu"
  /** The node has seen no harm from it. */
  | "remark";

/** A task's own connections get no answer. This result of `network` is about the called tasks. */
export const UNANSWERED = "unanswered";
