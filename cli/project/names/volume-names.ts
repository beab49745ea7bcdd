/** Lets the volume commands take the names of this folder's Compose file. */
import { normalize } from "node:path/posix";
import { surveyCopies } from "../../api/survey.ts";
import { withoutRoute } from "../../connection/api-client.ts";
import type { CliContext } from "../../context/context.ts";
import { volumeOfFolder } from "../paths/data-folders.ts";
import { twoMeanings } from "./meanings.ts";
import { volumeCalled } from "./project-names.ts";
import { folderProject, mayHaveProject } from "./read-project-driver.ts";

/**
 * Returns `shop_data` for `data`, unless some node has a volume `data`. `./data` means the volume
 * that stands for that folder.
 * @param refusesTwo refuses a name that has both meanings, or may have because Compose can't read
 *   the file. For the commands that no release has had
 */
export async function fullVolumeName(
  context: CliContext,
  name: string,
  refusesTwo = false,
): Promise<string> {
  if (!mayHaveProject()) return name;
  if (name.startsWith("./")) {
    const project = await folderProject(context, refusesTwo);
    return project ? volumeOfFolder(project.name, normalize(name).replace(/\/$/, "")) : name;
  }
  if (name.includes("/")) return name;
  const all = await context.api().call("/skep/v1/volumes");
  const isKnown = all.some(({ Name }) => Name === name);
  if (isKnown && !refusesTwo) return name;
  const project = await folderProject(context, refusesTwo);
  const full = project && volumeCalled(project, name);
  if (full === undefined || full === name) return name;
  if (!isKnown) {
    // A volume that no service has mounted is known only to its node.
    const survey = await surveyCopies(context, name).catch(withoutRoute);
    if (!survey?.Volumes[0]?.Copies.length) return full;
  }
  if (!refusesTwo) return name;
  const other = `the volume ${name}, which is not the project's (run the command in another folder)`;
  throw twoMeanings(name, [`the project's volume (type ${full})`, other]);
}

export function fullVolumeNames(
  context: CliContext,
  names: readonly string[],
  refusesTwo = false,
): Promise<string[]> {
  return Promise.all(names.map((name) => fullVolumeName(context, name, refusesTwo)));
}
