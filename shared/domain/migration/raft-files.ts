/** Reads the members and the identity file of Raft as any release wrote them. */

/** 0.1.0 stored a removed member as its bare id in Raft. Its node stays unknown. */
export function migrateRemovedMember(stored: unknown): unknown {
  return typeof stored === "number" ? { raftId: stored, nodeId: "" } : stored;
}

/**
 * Returns the cluster's id as the identity file stores it. Releases before 0.3.0 know no levels,
 * and would skip the entries that they can't read. But they compare the id before they open the
 * log, and print both ids if they differ. So a note in the id stops them, and tells the operator
 * why.
 * @param releases those that can read the log, like "Skep 0.8.0 or later"
 */
export function withLevelNote(clusterId: string, level: number, releases: string): string {
  return `${clusterId} (which uses feature level ${level}: this manager needs ${releases})`;
}

export function withoutLevelNote(clusterId: string): string {
  return clusterId.replace(/ \(.*\)$/, "");
}
