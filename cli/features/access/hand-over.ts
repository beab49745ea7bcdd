/** `skep access hand-over` gives an existing stack to the logins that name it. */
import type { Command } from "commander";
import { grantOption, rootWarning } from "../../../shared/features/access/grants.ts";
import type { HandOverReport, HandOverRequest } from "../../../shared/features/access/hand-over.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { type CliContext, gather, say } from "../../context/context.ts";

export function registerHandOver(access: Command, context: CliContext): void {
  access
    .command("hand-over")
    .description("Give an existing stack and its volumes to the logins that name it")
    .argument("<stack>")
    .option(
      "--volume <name>",
      "Give it this volume too, even one that only a node's engine has",
      gather,
    )
    .action(async (stack: string, { volume = [] }: { readonly volume?: readonly string[] }) => {
      const path = `/skep/v1/stacks/${encodeURIComponent(stack)}/hand-over` as const;
      const body: HandOverRequest = { Volumes: volume };
      const report = await context.api().call(path, { method: "POST", body });
      say(context, `${linesOf(stack, report).join("\n")}\n`);
    });
}

function linesOf(stack: string, report: HandOverReport): readonly string[] {
  const { Given, Needs, Logins, Lacks = [] } = report;
  const granting = (command: string, grants: readonly string[]): string =>
    `  ${command} ${grants.map(grantOption).join(" ")}`;
  const toStack = granting(sh`skep access grant ${stack}`, Lacks);
  const create = sh`skep access create NAME --role deploy --stack ${stack}`;
  const needs = Needs.map(
    ({ Service, Field, Grant }) =>
      `  ${Service}: ${Field} needs ${Grant === undefined ? "an admin" : grantOption(Grant)}`,
  );
  const commands = Logins.filter(({ Lacks }) => Lacks.length > 0).map(({ Name, Lacks }) =>
    granting(sh`skep access update ${Name}`, Lacks),
  );
  const limits = "Without these grants, a login can only scale, restart and remove such a service:";
  return [
    `The stack ${stack} belongs to the logins that name it.`,
    ...Given.map(({ Kind, Name }) => `  ${Kind} ${Name}`),
    ...(needs.length > 0 ? [limits, ...needs] : []),
    ...(commands.length > 0 ? ["To give them:", ...commands] : []),
    ...(Lacks.length > 0 ? ["To give them to the stack, for all its logins:", toStack] : []),
    ...[rootWarning(Lacks) ?? []].flat(),
    ...(Logins.length === 0 ? [`No login may deploy it yet: ${create}`] : []),
  ];
}
