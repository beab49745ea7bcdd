/** Lists the labels that no service of a preview may have. */
import { LABELS } from "../../domain/gen/labels.ts";
import { NO_BACKUP } from "../volume-backups/backup-secrets.ts";

const BARRED: readonly (readonly [name: string, why: string])[] = [
  [LABELS.cron.name, "a preview has no schedules"],
  [LABELS.backup.name, "a preview has no backups"],
  [LABELS.httpRedirect.name, "a preview has no redirects"],
  [LABELS.httpAuthExcept.name, "a preview's password has no exceptions"],
];

/** Also covers the labels below these, such as `skep.cron.timezone`. */
export function whyBarred(label: string, value: string): string | undefined {
  if (label === LABELS.backup.name && value === NO_BACKUP) return undefined;
  return BARRED.find(([name]) => label === name || label.startsWith(`${name}.`))?.[1];
}
