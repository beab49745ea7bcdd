/** Writes the sheet to a file that only its owner may read. */
import { statSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, parse } from "node:path";
import type { Sheet } from "../../../../shared/features/cluster-backups/schedule-report.ts";
import { readFileIfAny, writeFileAtomic } from "../../../../shared/node/atomic-file.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { reasonOf } from "../../../base/system-errors.ts";
import { usageError } from "../../../base/units.ts";
import type { CliContext } from "../../../context/context.ts";
import { guardSecretFile } from "../../../project/secret-file-driver.ts";
import { sheetText } from "../sheet.ts";

const ID_LENGTH = 8;

/** Call this before any change. */
export async function checkSheetFile(context: CliContext, file: string): Promise<void> {
  const [found, folder] = [file, dirname(file)].map((one) =>
    statSync(one, { throwIfNoEntry: false }),
  );
  if (["", "-"].includes(file) || found?.isFile() === false || !folder?.isDirectory())
    throw usageError("--sheet", file, "the path of a file in a folder that exists");
  await guardSecretFile(context, file);
}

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
