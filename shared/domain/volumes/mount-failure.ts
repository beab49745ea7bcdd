/** Recognizes an engine's words for a volume that it could not mount. */

const MOUNT_FAILED = /mounting volume|failed to mount local volume|cannot access path/;

export function isMountFailure(message: string): boolean {
  return MOUNT_FAILED.test(message);
}
