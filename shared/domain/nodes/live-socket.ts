/** The unix socket of a manager's live thread, beside that of its API. Not longer, for the limit. */
export function liveSocketOf(apiSocket: string): string {
  return `${apiSocket.replace(/\.sock$/, "")}.live`;
}
