/** Writes the sheet to a file that only its owner may read. */
import { homedir } from "node:os";
import { join, parse } from "node:path";
import type { Sheet } from "../../../../shared/features/cluster-backups/schedule-report.ts";
import { readFileIfAny, writeFileAtomic } from "../../../../shared/node/atomic-file.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { reasonOf } from "../../../base/system-errors.ts";
import type { CliContext } from "../../../context/context.ts";
import { sheetText } from "../sheet.ts";

const ID_LENGTH = 8;

/**
 * Returns the file's path. A file with another text stays, because it may have the only copy of an
 * earlier password. The default is in the home folder, where neither git nor a build picks it up.
 */
export async function saveSheet(
  context: CliContext,
  sheet: Sheet,
  wanted: string = join(homedir(), `skep-backup-${sheet.ClusterID.slice(0, ID_LENGTH)}.txt`),
): Promise<string> {
  const text = sheetText(sheet, context.address);
  const { dir, name, ext } = parse(wanted);
  try {
    for (let number = 1; ; number++) {
      const path = number === 1 ? wanted : join(dir, `${name}-${number}${ext}`);
      const found = await readFileIfAny(path);
      if (found === undefined) await writeFileAtomic(path, text, 0o600);
      if (found === undefined || found === text) return path;
    }
  } catch (error) {
    const fault = escapedLine(`cannot write the sheet to ${wanted}: ${reasonOf(error)}`);
    const next = "The place is set. Run the command again with another --sheet";
    throw new CliError(EXIT.failed, `${fault}. ${next}`);
  }
}
