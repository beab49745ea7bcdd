/** Migrates `Migration.skepDigest`, which only the CLI writes and reads. */

/**
 * 0.3.0 stored the digest of the spec without that of its secrets and configs.
 *
 * @param ofNoFiles the second digest of a service that has neither
 */
export function migrateMoveDigest(stored: string, ofNoFiles: string): string {
  return stored.includes(":") ? stored : `${stored}:${ofNoFiles}`;
}
