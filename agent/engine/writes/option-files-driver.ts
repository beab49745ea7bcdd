/**
 * Guards the file in which Docker keeps a volume's options. Docker 20.10 does not sync that file, and
 * does not start while it is empty.
 */
import { stat } from "node:fs/promises";
import { dirname } from "node:path";
import { writeFileAtomic } from "../../../shared/node/atomic-file.ts";
import { BRIEF, outputOf } from "../../../shared/node/programs/run.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { runSync, unlessHidden } from "../storage-driver.ts";
import { optionFilesOf, type WriteNote } from "./write-note.ts";

/**
 * Podman has no such file, and a skepd without root can't see Docker's. Without `-d`, the `sync` of
 * Ubuntu 26.04 syncs all file systems, and so waits for a dead NFS server.
 */
const SYNC_IF_ANY = '[ ! -r "$1" ] || sync -d -- "$@"';

/** systemd gives up on Docker after three failed starts. */
const START_FAILED_DOCKER = `
[ -d /run/systemd/system ] && systemctl --quiet is-failed docker.service || exit 0
systemctl reset-failed 'docker.*'
systemctl start docker.service`;

export async function syncOptionFiles(note: WriteNote): Promise<void> {
  for (const { path } of optionFilesOf(note)) {
    await runSync(SYNC_IF_ANY, [path, dirname(path)]);
  }
}

export async function repairOptionFiles(note: WriteNote, logger: Logger): Promise<void> {
  for (const { path, text } of optionFilesOf(note)) {
    const found = await stat(path).catch(unlessHidden);
    if (found?.size !== 0) continue;
    await writeFileAtomic(path, text, 0o600);
    logger.warn({ path }, "restored a volume's options, which a power cut had emptied");
  }
}

export async function startFailedDocker(): Promise<void> {
  await outputOf(["sh", "-c", START_FAILED_DOCKER], BRIEF);
}
