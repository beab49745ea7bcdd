/** Ties a deploy to the stack's variables, and notes what its specs were made from. */

import type { DeployedVariables, Variable } from "../../../../shared/domain/objects.ts";
import { filesOf } from "../../../../shared/domain/specs/spec-parts.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { refuse } from "../../../../shared/util/document.ts";
import { membersOf, nameOf } from "../members.ts";
import type { StackWrite } from "../outcome.ts";
import type { Deploy } from "../parse-deploy.ts";
import type { StackHistory } from "../versions.ts";
import { newVariables, storeVariables, withVariablesOf } from "./record.ts";

/** Without this, a slow build or a client that knows no variables would undo `skep env set`. */
export function refuseStaleVariables({ tx, stack }: StackWrite, { variables }: Deploy): void {
  if ((tx.get("stackVariables", stack)?.revision ?? 0) === (variables?.revision ?? 0)) return;
  const message = variables
    ? `the variables of ${stack} have changed since this command read them. Run it again`
    : `${stack} keeps its variables in the cluster, and this deploy was made without them. ` +
      `Deploy it with \`${sh`skep up ${stack}`}\` of Skep 0.7 or later`;
  refuse("", message, "FAILED_PRECONDITION", { kind: "stale-variables" });
}

/** Stores what `skep up --set` has given. Call it before any service is written. */
export function deployVariables(
  write: StackWrite,
  { versions }: StackHistory,
  deploy: Deploy,
): DeployedVariables | undefined {
  const { tx, stack } = write;
  refuseStaleVariables(write, deploy);
  if (deploy.variables === undefined) return undefined;
  const { set, uses } = deploy.variables;
  const stored = tx.get("stackVariables", stack)?.values ?? [];
  const given = newVariables(tx, set)
    .filter((one) => !stored.some(({ name, value }) => name === one.name && value === one.value))
    .map((one) => ({ ...one, isOfDeploy: true }));
  const names = given.map(({ name }) => name);
  refuseOverruling(stored, names, deploy);
  const { values } = storeVariables(tx, stack, { values: withVariablesOf(stored, given, names) });
  // The services that the deploy leaves alone keep what their own deploy has said of them.
  const listed = new Set(deploy.documents.service.map(({ Name }) => Name));
  const others = membersOf(tx, "service", stack).filter((one) => !listed.has(nameOf(one)));
  const theirFiles = others.flatMap(({ spec }) => filesOf(spec));
  const before = versions.at(-1)?.variables;
  const { Services = [], Files = [] } = before?.uses ?? {};
  const isReplaced = (kind: "secret" | "config", name: string): boolean =>
    deploy.documents[kind].some(({ Name }) => Name === name);
  return {
    // A part changes no service that runs, so a value that waits goes on waiting.
    values: deploy.isPart && before ? before.values : values,
    logins: before && others.length > 0 ? before.logins : [],
    uses: {
      Services: [
        ...uses.Services.filter(({ Name }) => listed.has(Name)),
        ...Services.filter(({ Name }) => others.some((one) => nameOf(one) === Name)),
      ],
      Files: [
        ...uses.Files.filter(({ Kind, Name }) => isReplaced(Kind, Name)),
        ...Files.filter(
          ({ Kind, Name }) =>
            !isReplaced(Kind, Name) && theirFiles.some((one) => one.name === Name),
        ),
      ],
    },
  };
}

/** The order of commands settles this between two deploys. */
function refuseOverruling(
  stored: readonly Variable[],
  names: readonly string[],
  { began }: Deploy,
): void {
  const later = stored.find(
    ({ name, setIndex, isOfDeploy }) =>
      began !== undefined && setIndex >= began.Index && !isOfDeploy && names.includes(name),
  );
  if (later === undefined) return;
  const message = `${later.name} has got another value since this deploy began. To override that, deploy again`;
  refuse("", message, "FAILED_PRECONDITION", { kind: "overtaken" });
}
