/** Compares paths of a host without looking at its disk. */

/** Removes dots and surplus slashes as the engine does. The result begins with a slash. */
export function cleanPath(path: string): string {
  const names: string[] = [];
  for (const name of path.split("/")) {
    if (name === "..") names.pop();
    else if (name !== "" && name !== ".") names.push(name);
  }
  return `/${names.join("/")}`;
}

/** Cleans the path, and spells /var/run as /run. */
export function plainPath(path: string): string {
  return cleanPath(path).replace(/^\/var\/run(?=\/|$)/, "/run");
}

/** True if `path` lies below `folder`. */
export function isInFolder(path: string, folder: string): boolean {
  return plainPath(path).startsWith(plainPath(folder).replace(/\/?$/, "/"));
}
