/** Words the sheet: what the operator must keep outside the cluster, and the command that needs it. */
import type { Address } from "../../../shared/domain/advice.ts";
import type { Sheet } from "../../../shared/features/cluster-backups/schedule-report.ts";
import type { SecretRole } from "../../../shared/features/volume-backups/backup-secrets.ts";
import { plainLine, shellWord } from "../../../shared/util/plain-text.ts";
import { joinLines } from "../../base/output.ts";

interface Item {
  readonly role: Exclude<SecretRole, "repository">;
  /** Names the file, and the option of `skep recover` that takes it. */
  readonly file: string;
  readonly what: string;
}

const ITEMS: readonly Item[] = [
  { role: "password", file: "password", what: "The password. Nothing opens a backup without it" },
  { role: "credentials", file: "credentials", what: "The storage's keys" },
  { role: "sshKey", file: "ssh-key", what: "The private key for SFTP" },
  { role: "knownHosts", file: "known-hosts", what: "The SFTP server's public key" },
  { role: "ca", file: "ca", what: "The certificate of the storage's own CA" },
];

export function sheetText(sheet: Sheet, address: Address): string {
  const { Cluster, ClusterID, Place, Secrets, Texts } = sheet;
  const items = ITEMS.filter(({ role }) => Secrets[role] !== undefined);
  const files = items.flatMap(({ role, file, what }) => [
    `${what}: the text of the secret ${Secrets[role]}, as the file ${file}.txt`,
    // No indent, so that a key can be copied as it is.
    ...(Texts === undefined ? [] : [Texts[role]?.trim() ?? "", ""]),
  ]);
  const options = items.map(({ file }) => `--${file}-file ${file}.txt`);
  return joinLines([
    `Keep this outside the cluster ${plainLine(Cluster)} (${ClusterID}):`,
    "",
    `The place: ${Place}`,
    ...(sheet.HidesLogin
      ? [`The server's PASSWORD in that place: see the text of the secret ${Secrets.repository}`]
      : []),
    ...(Texts === undefined ? [] : [""]),
    ...files,
    ...unlockLines(sheet, address),
    ...(Texts === undefined
      ? ["", `\`${address("skep backup sheet --with-secrets")}\` prints these texts too.`, ""]
      : []),
    "On a fresh machine with Skep, Docker and restic, this brings the cluster back:",
    "",
    `  skep recover --repository ${shellWord(Place)} ${options.join(" ")}`,
    "",
    "From another computer, add the logins of bare machines, like root@203.0.113.1: it sets them up first.",
    "With --dry-run and without machines, that command tests your copy of this sheet, and changes nothing.",
    "Print the sheet again when one of these secrets changes.",
  ]);
}

function unlockLines({ IsAutolocked, UnlockKey }: Sheet, address: Address): readonly string[] {
  if (!IsAutolocked) return [];
  const needed = "The unlock key is needed too, because autolock is on";
  return UnlockKey === undefined
    ? [`${needed}: \`${address("docker swarm unlock-key")}\` prints it`]
    : [`${needed}:`, UnlockKey, ""];
}
