import { ClusterError } from "../util/errors.ts";

/** A test compares it with package.json. */
export const SKEP_VERSION = "0.8.0";

/**
 * The version of the node protocol and of Raft log entries. A build also speaks the previous one,
 * for upgrades node by node.
 */
export const PROTOCOL_VERSION = 2;
/** The version that the previous release speaks. */
const OLDEST_PROTOCOL_VERSION = 2;

/**
 * A newer peer passes: it knows both versions and decides itself.
 * @param skepVersion the peer's version, for the message
 */
export function checkProtocol(version: number | null | undefined, skepVersion = ""): void {
  if (version && version >= OLDEST_PROTOCOL_VERSION) return;
  const peer = `protocol version is ${version || "missing"}${skepVersion && ` (Skep ${skepVersion})`}`;
  throw new ClusterError(
    "FAILED_PRECONDITION",
    `${peer}, expected ${OLDEST_PROTOCOL_VERSION} or later: this is Skep ${SKEP_VERSION}`,
  );
}
