/** Tells the engines' words for a log that is damaged from those for a log that does not exist. */

/** Docker sends this, without a time, in place of the rest of a damaged log. */
export function isEngineError(line: string): boolean {
  return line.startsWith("Error grabbing logs");
}

/** True if the engine's log driver keeps nothing to read, in Docker's words or in Podman's. */
export function keepsNoLog(message: string): boolean {
  return /does not support reading|cannot read logs/.test(message);
}

export function isBeingRemoved(message: string): boolean {
  return message.includes("marked for removal");
}
