/** Empties a volume that Docker was filling from an image at a power cut. Docker fills only empty ones. */
import { uptime } from "node:os";
import { BRIEF, outputOf } from "../../../shared/node/programs/run.ts";
import type { Repair } from "../../engine/writes/engine-writes-driver.ts";
import { filledBy, volumeFolder, type WriteNote } from "../../engine/writes/write-note.ts";
import { isSeenEmpty } from "../../paths/empty-folder-driver.ts";
import { TASK_LABEL } from "../../runtime/docker/container-plan.ts";

interface ListedContainer {
  readonly Id: string;
  readonly State: string;
  readonly Labels?: Readonly<Record<string, string>> | null;
}

const MAX_FILL_MS = 10 * 60_000;
/** Some file systems round their times down. */
const TIME_SLACK_MS = 2_000;

/**
 * Prints a file that Docker's copy does not explain: one that has changed after its end, or was
 * written after the note. The copies have the times of the image's files. A file that has not
 * changed since the note has come with its folder, by a mount or a rename.
 */
const FIND_WRITTEN = `
find "$1" -mindepth 1 \\( -newerct "@$2" -o -type f ! -empty -newermt "@$3" \\
  -o ! -newerct "@$4" \\) -print -quit || echo unreadable`;

const MOVE_ASIDE = `
umask 077
mkdir -p "$2" && find "$1" -mindepth 1 -maxdepth 1 -exec mv --backup=numbered -t "$2" {} +`;

export async function emptyFilledVolumes(repair: Repair): Promise<void> {
  for (const note of repair.notes) {
    for (const name of filledBy(note)) await emptyVolume(repair, note, name);
  }
}

async function emptyVolume(repair: Repair, note: WriteNote, name: string): Promise<void> {
  const { engine, logger, report, signal } = repair;
  const path = `/volumes/${encodeURIComponent(name)}`;
  if ((await engine.call("GET", path, { expected: [404] }, signal)) === undefined) return;
  const folder = volumeFolder(note, name);
  const written = await shell(
    FIND_WRITTEN,
    folder,
    `${latestEnd(note) / 1000}`,
    `${note.sinceMs / 1000}`,
    `${(note.sinceMs - TIME_SLACK_MS) / 1000}`,
  );
  const query = { all: true, filters: JSON.stringify({ volume: [name] }) };
  const users = await engine.call<ListedContainer[]>("GET", "/containers/json", { query }, signal);
  if (written !== "" || !users.every(isUnstartedTask))
    return report(`the volume ${name} may have empty copies of its image's files`);
  // Docker fills a volume when it creates a container, and not at the start.
  for (const { Id } of users)
    await engine.call("DELETE", `/containers/${Id}`, { expected: [404] }, signal);
  if (await isSeenEmpty(folder)) return;
  // A new entry beside the folder would change the volume's time of creation, which identifies it.
  const aside = `${note.root}/skep-torn-volumes/${encodeURIComponent(name)}-${note.sinceMs}`;
  await shell(MOVE_ASIDE, folder, aside);
  logger.warn({ volume: name, aside }, "moved a new volume's files aside after a power cut");
}

/** The copying has ended before this boot, but a container or a wrong clock can hide the boot's time. */
function latestEnd({ sinceMs }: WriteNote): number {
  const bootedMs = Date.now() - uptime() * 1000;
  return Math.min(sinceMs + MAX_FILL_MS, bootedMs > sinceMs ? bootedMs : Infinity);
}

function isUnstartedTask({ State, Labels }: ListedContainer): boolean {
  return State === "created" && Labels?.[TASK_LABEL] !== undefined;
}

function shell(script: string, ...words: readonly string[]): Promise<string> {
  return outputOf(["sh", "-c", script, "sh", ...words], BRIEF);
}
