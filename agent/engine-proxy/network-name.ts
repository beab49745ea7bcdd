/**
 * Matches networks by name or id. "db" may be one network's name and the start of another's id; as
 * in Docker, the full match wins.
 */
import { ClusterError } from "../../shared/util/errors.ts";

export function decodedName(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    throw new ClusterError("INVALID_ARGUMENT", `invalid URL escape in ${JSON.stringify(part)}`);
  }
}

/** Whether the name or the whole id matches. */
export function isNamed(network: unknown, input: string): boolean {
  if (typeof network !== "object" || network === null) return false;
  const { Id: id, Name: name } = network as Record<string, unknown>;
  return id === input || name === input;
}
