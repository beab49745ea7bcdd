/** The options that name a file for each secret of a place, as the sheet lists them. */
import type { Command } from "commander";
import type { SecretTexts } from "../../../shared/features/volume-backups/repository.ts";
import { readInputText } from "../../../shared/node/input-file.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { reasonOf } from "../../base/system-errors.ts";

const FILES = {
  password: ["--password-file", "The password of the backups"],
  credentials: ["--credentials-file", "The keys of the storage, as lines of NAME=VALUE"],
  sshKey: ["--ssh-key-file", "The private key for SFTP"],
  knownHosts: ["--known-hosts-file", "The SFTP server's public key"],
  ca: ["--ca-file", "The certificate of the storage's own CA"],
} as const;

type FileRole = keyof typeof FILES;

export type SheetFileOptions = Partial<Readonly<Record<`${FileRole}File`, string>>>;

export function withSheetFiles(command: Command): Command {
  for (const [flag, help] of Object.values(FILES)) command.option(`${flag} <file>`, help);
  return command;
}

export function givenSheetFiles(
  options: SheetFileOptions,
): readonly { readonly role: FileRole; readonly flag: string; readonly file: string }[] {
  return (Object.keys(FILES) as FileRole[]).flatMap((role) => {
    const file = options[`${role}File`];
    return file === undefined ? [] : { role, flag: FILES[role][0], file };
  });
}

export async function readSheetFiles(options: SheetFileOptions): Promise<SecretTexts> {
  const texts: Record<string, string> = {};
  for (const { role, flag, file } of givenSheetFiles(options)) {
    texts[role] = await readInputText(file).catch((error: unknown) => {
      throw new CliError(EXIT.usage, escapedLine(`${flag}: ${file}: ${reasonOf(error)}`));
    });
  }
  return texts;
}
