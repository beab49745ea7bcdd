/** Migrates the lines of a node's `networks.jsonl`. */

interface Row {
  readonly networkStack?: string;
  readonly networkHost?: string;
}

interface StoredUpdate {
  readonly peers: readonly Row[];
  readonly members: readonly Row[];
}

/** 0.1.0 called a network host a network stack. */
export function migrateNetworkUpdate<Update extends StoredUpdate>(stored: Update): Update {
  return { ...stored, peers: stored.peers.map(renamed), members: stored.members.map(renamed) };
}

function renamed({ networkStack, ...row }: Row): Row {
  return networkStack === undefined ? row : { ...row, networkHost: networkStack };
}
