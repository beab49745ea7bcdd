/** A backup knows nothing of later removals, so a restore names the logins that it has brought back. */
import { LOGINS_PATH } from "../../../shared/features/access/api.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { type CliContext, warn } from "../../context/context.ts";

const NEXT_STEP =
  "Check them with `skep access ls`, then repeat each later " +
  "`skep access rm` and `skep access update`, also with --new-key";
const CONFIRM = sh`skep access confirm`;

/** Never rejects, because the restore has succeeded. */
export async function warnOfRestoredLogins(context: CliContext): Promise<void> {
  const logins = await context
    .api()
    .find(LOGINS_PATH)
    .catch((error: unknown) => {
      warn(context, `the backup's logins can't be listed: ${messageOf(error)}. ${NEXT_STEP}`);
    });
  const valid = (logins ?? []).filter(({ ExpiresAt }) => Date.parse(ExpiresAt) > context.now());
  if (valid.length === 0) return;
  const names = valid.map(({ Name, Role }) => `${Name} (${Role})`).join(", ");
  warn(
    context,
    "these logins wait with the rights and keys that they had in the backup, also if they were " +
      `removed since: ${names}. ${NEXT_STEP}. Then let them in: \`${CONFIRM}\``,
  );
}
