/** `skep http password` makes passwords for `skep.http.auth`. It needs no cluster. */
import { createHash, randomBytes } from "node:crypto";
import type { Command } from "commander";
import { isUserName, SHA_PREFIX } from "../../../shared/features/sites/users.ts";
import { show } from "../../../shared/util/document.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import type { CliContext } from "../../context/context.ts";

/** Nobody can guess 128 random bits, so a hash that is quick to check is safe for them. */
const PASSWORD_BYTES = 16;

export function registerPassword(http: Command, context: CliContext): void {
  http
    .command("password")
    .description(
      "Make a password for each user, and print the lines of a secret for skep.http.auth",
    )
    .argument("<user...>")
    .action((users: readonly string[]) => {
      const bad = users.find((user) => !isUserName(user));
      if (bad !== undefined) {
        throw new CliError(
          EXIT.usage,
          `user ${show(bad)}: expected a name of letters, digits and _.@+-`,
        );
      }
      for (const user of new Set(users)) {
        const password = randomBytes(PASSWORD_BYTES).toString("hex");
        context.note(`The password of ${user} is ${password}\n`);
        const digest = createHash("sha1").update(password).digest("base64");
        context.write(`${user}:${SHA_PREFIX}${digest}\n`);
      }
    });
}
