/** `skep access` manages who may use the cluster, and for what. */

import type { Command } from "commander";
import {
  CONFIRM_PATH,
  grantTexts,
  LOGINS_PATH,
  type LoginReport,
  SELF_PATH,
} from "../../../shared/features/access/api.ts";
import { type GuardOptions, mayAsk } from "../../api/guard-driver.ts";
import {
  type OutputOptions,
  type OutputRow,
  renderObjects,
  renderRows,
} from "../../base/output.ts";
import { confirm } from "../../context/confirm-driver.ts";
import { type CliContext, warn, withOutput } from "../../context/context.ts";
import { registerCreate, registerUpdate } from "./create.ts";
import { registerGrant } from "./grant.ts";
import { registerHandOver } from "./hand-over.ts";
import { registerListen } from "./listen.ts";
import { registerLogin } from "./login.ts";
import { expiryText, loginPath, rightsLines, stacksText } from "./rights.ts";
import { registerTrust } from "./trust.ts";

const COLUMNS = {
  Name: "NAME",
  Kind: "KIND",
  Role: "ROLE",
  Stacks: "STACKS",
  Grants: "GRANTS",
  Expires: "EXPIRES",
};

export function registerAccess(program: Command, context: CliContext): void {
  const access = program
    .command("access")
    .description("Give people and CI systems a login for some stacks, or for the whole cluster");
  registerListen(access, context);
  registerCreate(access, context);
  registerTrust(access, context);
  registerUpdate(access, context);
  registerGrant(access, context);
  registerHandOver(access, context);
  withOutput(access.command("ls").alias("list"))
    .description("List logins, CI systems and the web page's tokens")
    .action(async (options: OutputOptions) => {
      const logins = await context.api().call(LOGINS_PATH);
      const rows = logins.map((login) => rowOf(login, context.now()));
      context.write(renderRows(rows, COLUMNS, logins, options));
    });
  access
    .command("inspect")
    .description("Show logins as JSON, with the claims that a CI job needs")
    .argument("<name...>")
    .action(async (names: readonly string[]) => {
      const logins = await Promise.all(names.map((name) => context.api().call(loginPath(name))));
      context.write(renderObjects(logins, {}));
    });
  access
    .command("rm")
    .alias("remove")
    .description("Remove logins, and end their connections on all managers")
    .argument("<name...>")
    .action(async (names: readonly string[]) => {
      for (const name of names) {
        await context.api().call(loginPath(name), { method: "DELETE" });
        context.write(`${name}\n`);
      }
    });
  access
    .command("confirm")
    .description("Show the logins that wait after a restore, and let them in again")
    .option("--yes", "Don't ask for confirmation")
    .action((options: GuardOptions) => confirmLogins(context, options));
  access
    .command("whoami")
    .description("Show your own role, stacks and grants")
    .option("--json", "Print them as JSON")
    .action(async ({ json }: OutputOptions) => {
      const self = await context.api().call(SELF_PATH);
      context.write(json ? `${JSON.stringify(self)}\n` : rightsLines(self, context.now()));
    });
  registerLogin(program, context);
}

/** The command itself is the confirmation, so a script needs no other. */
async function confirmLogins(context: CliContext, { yes }: GuardOptions): Promise<void> {
  const all = await context.api().call(LOGINS_PATH);
  const logins = all.filter(({ Waits }) => Waits);
  if (logins.length === 0) return context.write("Nothing waits to be confirmed.\n");
  const rows = logins.map((login) => rowOf(login, context.now()));
  context.write(renderRows(rows, COLUMNS, logins, {}));
  const effect =
    "these logins get the rights and keys of the older state, also if they were removed or changed since";
  warn(context, effect);
  if (!yes && mayAsk(context)) await confirm(context, "Confirm them?");
  await context.api().call(CONFIRM_PATH, { method: "POST" });
  context.write(`Confirmed: ${logins.map(({ Name }) => Name).join(", ")}\n`);
}

function rowOf(login: LoginReport, now: number): OutputRow {
  const { ID, Name, Kind, Role, ExpiresAt } = login;
  const Grants = grantTexts(login).join(", ");
  const Expires = expiryText(ExpiresAt, now) + (login.Waits ? " (waits)" : "");
  return { ID, Name, Kind, Role, Stacks: stacksText(login), Grants, Expires };
}
