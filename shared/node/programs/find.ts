/** Finds the system's commands. */
import { accessSync, constants, statSync } from "node:fs";
import { delimiter, join } from "node:path";

export function pathFolders(): readonly string[] {
  return (process.env["PATH"] ?? "").split(delimiter);
}

/**
 * Undefined: not installed.
 *
 * @param folders by default also root's, which a user's PATH may lack
 */
export function findCommand(
  command: string,
  folders: readonly string[] = [...pathFolders(), "/usr/sbin", "/sbin"],
): string | undefined {
  return folders
    .map((folder) => join(folder, command))
    .find((file) => {
      try {
        accessSync(file, constants.X_OK);
        return statSync(file).isFile();
      } catch {
        return false;
      }
    });
}
