/** What `skep backup to` says. */
import type { NodeTest, PlaceTest } from "../../../../shared/features/backup-places/place-test.ts";
import type { ScheduleChange } from "../../../../shared/features/cluster-backups/schedule-report.ts";
import { fingerprintsOf } from "../../../../shared/node/ssh-keys.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { joinLines } from "../../../base/output.ts";

export const UNCHANGED = "The backups stay as they were";
export const KEY_IS_MISSING: string = `the server does not accept the key yet. ${UNCHANGED}. Add the line above, and run the command again`;

const OTHER_PASSWORD =
  "the place holds backups with another password. If they are this cluster's, add --password-file with the one from " +
  "their sheet. To bring a lost cluster back from them, run `skep recover`. Otherwise choose another path";

function namesOf(nodes: readonly NodeTest[]): string {
  return nodes.map(({ Name }) => Name).join(", ");
}

export function moveText(oldPlace: string): string {
  return (
    `${escapedLine(`The backups now go to ${oldPlace}`)}. Their snapshots stay there, but Skep restores only from the new place.\n` +
    "Each volume with a schedule is backed up again in about a minute.\n"
  );
}

export function keysText(place: string): string {
  const access = /^\s*(local:)?\//.test(place)
    ? "writes to this folder"
    : "gets the storage's keys";
  return (
    `Each node ${access}: now for a test, and later whenever it backs up a volume.\n` +
    "A worker can read only the backups of the stacks that it stores. It could delete the others, unless the storage forbids that.\n"
  );
}

/** Returns undefined unless the server has refused a key that Skep can show. */
export function keyStep({ Nodes, PublicKey }: PlaceTest, place: string): string | undefined {
  if (Nodes[0]?.Fault !== "ssh-key" || PublicKey === undefined) return undefined;
  const [, user, host] = /([\w.-]+)@(\[.*?\]|[^:/]+)/.exec(place) ?? [];
  const where = escapedLine(
    `On ${host}, add this line to ~/.ssh/authorized_keys of the user ${user}:`,
  );
  return joinLines([
    "",
    where,
    "",
    `restrict,command="internal-sftp" ${PublicKey} skep-backup`,
    "",
  ]);
}

export function failureText({ Nodes }: PlaceTest): string {
  if (Nodes[0]?.Fault === "password") return OTHER_PASSWORD;
  const failed = Nodes.filter(({ State }) => State === "failed");
  const lines = [...Map.groupBy(failed, ({ Reason }) => Reason)].map(
    ([reason, nodes]) => `  ${escapedLine(`${namesOf(nodes)}: ${reason}`)}`,
  );
  const isPartial = Nodes.some(({ State }) => State === "passed");
  const skip = isPartial ? " If a node will store no volume with backups, add --without NODE." : "";
  const next = `Fix that, and run the command again.${skip}`;
  return [`the place has failed its test. ${UNCHANGED}.`, ...lines, next].join("\n");
}

export function passedText({ Nodes, KnownHosts = "" }: PlaceTest): string {
  const passed = Nodes.filter(({ State }) => State === "passed");
  const prints = fingerprintsOf(KnownHosts).map((print) => `  ${print}`);
  return joinLines([
    ...(prints.length > 0 ? ["From now on, Skep accepts only these keys of the server:"] : []),
    ...prints,
    escapedLine(`The place works from ${namesOf(passed)}.`),
  ]);
}

export function warningsOf({ Nodes }: PlaceTest, { Warnings }: ScheduleChange): readonly string[] {
  const skipped = Nodes.filter(({ State }) => State === "skipped");
  const local = Nodes.filter(({ IsShare }) => IsShare === false);
  const onDisk = `the folder is no mounted share on ${namesOf(local)}, so a machine's backups are lost with it`;
  return [
    ...skipped.map(
      ({ Name, Reason }) => `the place was not tested from ${Name}, because ${Reason}`,
    ),
    ...(local.length > 0 ? [onDisk] : []),
    ...Warnings,
  ];
}

export function sheetText(path: string): string {
  return (
    `${escapedLine(`The sheet is in ${path}`)}. Move it into your password manager:\n` +
    "it has the password, and nothing opens a backup without that.\n"
  );
}

export function closingText(backedUp: string, { Schedule }: ScheduleChange): string {
  return joinLines([
    escapedLine(`${backedUp} Its schedule is ${Schedule}.`),
    'To back up a service\'s volumes, give it a label like skep.backup: "0 3 * * *". `skep status` names those that lack one.',
  ]);
}
