/** Migrates the records in a node's folder `volume-transfers`. */

/** 0.3.0 did not note which labels and options an old copy had under its volume's name. */
export function migrateVolumeRecord(kind: string, stored: object): object {
  return kind === "old" ? { settings: { labels: {}, options: {} }, ...stored } : stored;
}
