/** The error of a site's task that has started, but accepts no connection yet. */

const NOT_LISTENING = "does not listen on port ";
const MAX_PORTS = 5;

/** Where the node has seen the task listen instead. */
export interface Elsewhere {
  /** Other addresses with the awaited port. */
  readonly addresses: readonly string[];
  readonly ports: readonly number[];
}

/**
 * `docker service ps` shows no other text of a task than its error. A task that listens nowhere gets
 * no advice: it starts slowly, or is about to crash.
 */
export function notListening(port: number, elsewhere?: Elsewhere): string {
  const { addresses = [], ports = [] } = elsewhere ?? {};
  const waits = `${NOT_LISTENING}${port} yet`;
  if (addresses.length > 0) return `${waits}, except at ${addresses[0]}; make it listen on 0.0.0.0`;
  if (ports.length === 0) return waits;
  return `${waits}, only on ${ports.slice(0, MAX_PORTS).join(", ")}; check the label skep.http`;
}

export function isNotListening(err: string | undefined): boolean {
  return err?.startsWith(NOT_LISTENING) === true;
}
