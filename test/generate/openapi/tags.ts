/** Groups the routes. Generated clients name their classes after these tags, so keep the names. */

interface Tag {
  readonly description: string;
  /** The first segments of its paths below /skep/v1. */
  readonly roots: readonly string[];
}

export const TAGS: Readonly<Record<string, Tag>> = {
  Stacks: {
    description: "Deploy, compare, roll back and remove stacks.",
    roots: ["stacks", "command-start", "previews"],
  },
  Services: {
    description: "Act on services, run their commands, and change their secrets and configs.",
    roots: [
      ...["services", "secrets", "configs", "stop", "start", "restart"],
      ...["runs", "scale", "schedules", "rebalance"],
    ],
  },
  Monitoring: {
    description: "Read problems, logs and usage, and send notifications.",
    roots: [
      ...["problems", "evidence", "why", "trace", "logs", "top", "usage", "disks"],
      ...["prometheus", "receivers"],
    ],
  },
  Plans: { description: "Try changes on a copy of the cluster.", roots: ["plans"] },
  Volumes: {
    description: "List, move, back up and restore volumes.",
    roots: ["volumes", "volume-copies", "volume-moves"],
  },
  Images: {
    description: "Upload, list and prune the cluster's images.",
    roots: ["images", "used-images", "uploads"],
  },
  Sites: { description: "Configure HTTP routing, certificates and addresses.", roots: ["http"] },
  Access: {
    description: "Manage logins and tokens, and read the audit.",
    roots: ["access", "audit", "ui"],
  },
  Cluster: {
    description: "Check the nodes, the managers and the network between them.",
    roots: [
      ...["nodes", "indispensable-nodes", "managers", "raft", "swarm-info", "task-limit"],
      ...["network", "path", "reconnect"],
    ],
  },
  Backups: {
    description: "Back up and recover the cluster's state.",
    roots: ["backup", "restore", "recovery"],
  },
  Migration: { description: "Move services from Docker Swarm.", roots: ["migration"] },
  Live: {
    description: "Follow the cluster's state, as the web page does.",
    roots: ["live", "page"],
  },
};

export function tagOf(path: string): string {
  const [, , , root = ""] = path.split("/");
  const tag = Object.keys(TAGS).find((name) => TAGS[name]?.roots.includes(root));
  if (tag === undefined) throw new Error(`${path}: add "${root}" to test/generate/openapi/tags.ts`);
  return tag;
}
