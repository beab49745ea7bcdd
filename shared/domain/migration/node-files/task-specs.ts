/** Migrates the specs in a node's `tasks.jsonl`. */

/** 0.1.0 stored no node-local networks. */
export function migrateTaskSpec<Spec extends object>(stored: Spec): Spec {
  return { networks: [], ...stored };
}
