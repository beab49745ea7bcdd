/** The error of a site's task that has started, but accepts no connection yet. */

const NOT_LISTENING = "does not listen on port ";

/** `docker service ps` shows no other text of a task than its error. */
export function notListening(port: number): string {
  return `${NOT_LISTENING}${port} yet; check the label skep.http, and listen on 0.0.0.0`;
}

export function isNotListening(err: string | undefined): boolean {
  return err?.startsWith(NOT_LISTENING) === true;
}
