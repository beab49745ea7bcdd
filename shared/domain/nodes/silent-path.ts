/** Words the wait for a path that does not answer, such as one on a dead NFS server. */
export function silentPathText(path: string): string {
  return `waits for ${path}, which does not answer. Check the disk or the server behind that mount`;
}
