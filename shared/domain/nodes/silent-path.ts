/** Words and recognizes the wait for a path that does not answer, such as one on a dead NFS server. */

const END = ", which does not answer. Check the disk or the server behind that mount";

export function silentPathText(path: string): string {
  return `waits for ${path}${END}`;
}

/** Returns the path, if the text is one of `silentPathText`. */
export function silentPathIn(text: string | undefined): string | undefined {
  const start = "waits for ";
  return text?.startsWith(start) && text.endsWith(END)
    ? text.slice(start.length, -END.length)
    : undefined;
}
