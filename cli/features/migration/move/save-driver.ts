/** Saves the folder in which a Swarm's manager keeps its state, as Docker's guide to backups does. */
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { open, readFile, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { syncDirectory } from "../../../../shared/node/atomic-file.ts";
import { startProgram } from "../../../../shared/node/programs/start.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import type { SwarmSnapshot } from "../swarm/snapshot.ts";

/** With this exit code, tar says that a file changed while it was read. */
const CHANGED = 1;
const ATTEMPTS = 5;

/** The file appears only when it is whole, and on the disk. */
export async function saveSwarm(
  { dataRoot, nodeId }: SwarmSnapshot["manager"],
  file: string,
  signal: AbortSignal,
): Promise<void> {
  const certificate = await readFile(join(dataRoot, "swarm/certificates/swarm-node.crt"));
  if (!new X509Certificate(certificate).subject.includes(nodeId)) {
    const message = `${dataRoot} is another engine's folder. Run this command on the engine's machine`;
    throw new CliError(EXIT.failed, message);
  }
  const partial = `${file}.partial`;
  try {
    for (let attempt = 1; ; attempt++) {
      const { code, errors } = await archive(dataRoot, partial, signal);
      if (code === 0) break;
      if (code === CHANGED && attempt < ATTEMPTS) continue;
      throw new CliError(EXIT.failed, `cannot save the Swarm's state: ${errors.trim()}`);
    }
    await rename(partial, file);
  } finally {
    await rm(partial, { force: true });
  }
  await syncDirectory(dirname(file));
}

async function archive(
  dataRoot: string,
  path: string,
  signal: AbortSignal,
): Promise<{ readonly code: unknown; readonly errors: string }> {
  // A file that exists would keep its mode.
  await rm(path, { force: true });
  const output = await open(path, "wx", 0o600);
  try {
    const words = ["tar", "-czf", "-", "-C", dataRoot, "swarm"];
    const tar = startProgram(words, { stdio: ["ignore", output.fd, "pipe"], signal });
    const [[code], errors] = await Promise.all([once(tar, "close"), text(tar.stderr)]);
    await output.sync();
    return { code, errors };
  } finally {
    await output.close();
  }
}
