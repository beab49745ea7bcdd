/** `skep env set`, `rm` and `import`: stores values, and gives them to all their services or to none. */

import {
  firstImportAdvice,
  type VariablesResult,
} from "../../../../shared/domain/api/stack-variables.ts";
import type {
  DeployedVariables,
  StackFile,
  StackVariables,
} from "../../../../shared/domain/objects.ts";
import { expand, namesIn, type Values } from "../../../../shared/domain/specs/interpolation.ts";
import { withFileIds } from "../../../../shared/domain/specs/spec-parts.ts";
import { refuse, show } from "../../../../shared/util/document.ts";
import type { AnsweringAction } from "../../../api/action.ts";
import { labelsOf } from "../../../api/feature.ts";
import { parseFile } from "../../../control/file-writes.ts";
import { parseServiceSpec } from "../../../control/service-spec.ts";
import { afterDeploy } from "../deploy.ts";
import { failingIn } from "../failing.ts";
import { ensureFile } from "../file-writes.ts";
import { membersOf, nameOf, stackOf } from "../members.ts";
import { allOrNothing, type StackWrite, specsOf } from "../outcome.ts";
import { checkStackName } from "../parse-deploy.ts";
import { attemptsOf, awaitSteps, isUnchanged, writeServices } from "../service-writes.ts";
import { finishWrite } from "../version-writes.ts";
import { historyOfStack, type StackHistory, versionRunBy } from "../versions.ts";
import { admitImport } from "./import.ts";
import { type Change, parseChange } from "./parse.ts";
import {
  differingNames,
  newVariables,
  someNames,
  storeVariables,
  valuesOf,
  withVariablesOf,
} from "./record.ts";
import { textOf, withValues } from "./uses.ts";

export const changeVariables: AnsweringAction<VariablesResult> = (document) => {
  const change = parseChange(document);
  return (tx, _now, context) => {
    checkStackName(context.subject);
    return { answer: allOrNothing(tx, context, false, (write) => apply(write, change)) };
  };
};

/** The stack deploys from a machine's own variables again. Its services stay as they are. */
export const forgetVariables: AnsweringAction<{ Removed: readonly string[] }> =
  () =>
  (tx, _now, { subject }) => {
    const stored = tx.get("stackVariables", subject);
    if (stored !== undefined) tx.remove("stackVariables", subject);
    return { answer: { Removed: (stored?.values ?? []).map(({ name }) => name) } };
  };

function apply(write: StackWrite, given: Change): VariablesResult {
  const { tx, stack, outcome, review } = write;
  review.intent = "values";
  const history = historyOfStack(tx, stack, failingIn(write));
  refuseStaleChange(write, given);
  const change = given.isImport ? admitImport(write, given) : given;
  const names = [...change.set.keys(), ...change.removed];
  const record = store(write, change, names);
  const last = history.versions.at(-1);
  if (change.isForPreviews || last === undefined) return outcome.result(undefined);
  const waiting = (Waits: string): VariablesResult => ({ ...outcome.result(last.version), Waits });
  if (!change.deploys) return waiting("--no-deploy was given");
  if (last.variables === undefined)
    return waiting(`${stack} was not deployed with its variables yet`);
  // Another value may be waiting, and must not come along in an entry that has both.
  const values = withVariablesOf(last.variables.values, record.values, names);
  const variables = { ...last.variables, values };
  const unapplied = unappliedAmong(write, history, variables, names);
  const obstacle = obstacleOf(write, history, variables, unapplied);
  if (obstacle !== undefined) return waiting(obstacle);
  return rollOut(write, history, variables, { names, unapplied });
}

function refuseStaleChange({ tx, stack }: StackWrite, { revision }: Change): void {
  if (revision === undefined || revision === (tx.get("stackVariables", stack)?.revision ?? 0))
    return;
  const message = `the variables of ${stack} have changed since revision ${revision}`;
  refuse("", message, "FAILED_PRECONDITION", { kind: "out-of-sequence" });
}

function store(
  { tx, stack }: StackWrite,
  change: Change,
  names: readonly string[],
): StackVariables {
  const stored = tx.get("stackVariables", stack);
  if (stored === undefined && !change.isImport) {
    const why = `${stack} keeps no variables yet. Once it does, it gets no others`;
    refuse("", `${why}. ${firstImportAdvice(stack)}`, "FAILED_PRECONDITION");
  }
  const key = change.isForPreviews ? "forPreviews" : "values";
  const before = stored?.[key] ?? [];
  const unknown = change.removed.find((one) => !before.some(({ name }) => name === one));
  if (unknown !== undefined) {
    const which = change.isForPreviews ? " for previews" : "";
    refuse("", `${stack} has no variable ${show(unknown.split("=")[0])}${which}`, "NOT_FOUND");
  }
  const given = newVariables(tx, change.set);
  return storeVariables(tx, stack, { [key]: withVariablesOf(before, given, names) });
}

/** Leaves out the names whose values all services were deployed with already. */
function unappliedAmong(
  { tx, stack }: StackWrite,
  history: StackHistory,
  { values }: DeployedVariables,
  names: readonly string[],
): readonly string[] {
  const running = membersOf(tx, "service", stack).map((one) => versionRunBy(history, one));
  const differing = [...new Set([history.versions.at(-1), ...running])].flatMap((version) =>
    differingNames(version?.variables?.values ?? [], values),
  );
  return names.filter((name) => differing.includes(name));
}

/** Says why only a deploy can apply one of these variables. */
function obstacleOf(
  { tx, stack }: StackWrite,
  history: StackHistory,
  { uses, values }: DeployedVariables,
  names: readonly string[],
): string | undefined {
  for (const service of membersOf(tx, "service", stack)) {
    const { variables } = versionRunBy(history, service) ?? {};
    if (variables === undefined) return `${nameOf(service)} runs a version without the variables`;
    const own = variables.uses.Services.find(({ Name }) => Name === nameOf(service));
    const fixed = own?.Fixed.find((name) => names.includes(name));
    if (fixed !== undefined) return `${nameOf(service)} has ${fixed} outside its environment`;
  }
  for (const { Kind, Name, Template } of uses.Files) {
    if (!namesIn(Template).some((name) => names.includes(name))) continue;
    // An empty secret or config is an object of another name.
    const isEmpty = textOf(expand(Template, valuesOf(values)), Name, stack) === "";
    if (isEmpty) return `the ${Kind} ${Name} would be empty`;
    const [stored] = tx.by(Kind, "name", Name);
    if (stored === undefined || stackOf(stored) !== stack) return `${stack} has no ${Kind} ${Name}`;
  }
  return undefined;
}

/** An entry of `environment` follows all `names`, because `docker service update` may have changed it. */
function rollOut(
  write: StackWrite,
  history: StackHistory,
  variables: DeployedVariables,
  { names, unapplied }: Record<"names" | "unapplied", readonly string[]>,
): VariablesResult {
  const { tx, stack, outcome, features } = write;
  const values = valuesOf(variables.values);
  const attempts = attemptsOf(write);
  const files = renewFiles(write, variables, values, unapplied);
  const changed = membersOf(tx, "service", stack).flatMap((stored) => {
    const withFiles = withFileIds(
      stored.spec,
      (old) => files.find(({ kind, name }) => kind === old.kind && name === old.name)?.id ?? old.id,
    );
    const { Services = [] } = versionRunBy(history, stored)?.variables?.uses ?? {};
    const uses = Services.find(({ Name }) => Name === nameOf(stored));
    const spec = uses ? withValues(withFiles, uses, { stack, names, values }) : withFiles;
    const wanted = { spec, stored, login: stored.registryAuth };
    if (isUnchanged(wanted)) return [];
    const parse = () => parseServiceSpec(spec, labelsOf(features), stored.spec);
    return outcome.attempt("service", nameOf(stored), parse) ? [wanted] : [];
  });
  const cause = `change of ${someNames(names)}`;
  writeServices(write, changed, { kind: "deploy", cause: `${cause} in the stack ${stack}` });
  if (outcome.isChanged) afterDeploy(write, () => true);
  const last = history.versions.at(-1);
  const renewed = new Set(files.map(({ kind, name }) => `${kind} ${name}`));
  const kept = (last?.files ?? []).filter(({ kind, name }) => !renewed.has(`${kind} ${name}`));
  const inputs = { ...last, variables };
  const version = finishWrite(
    write,
    history,
    [...kept, ...files],
    { cause, origin: "deploy" },
    inputs,
  );
  if (outcome.isChanged) awaitSteps(write, attempts, false);
  return { ...outcome.result(version), Specs: specsOf(tx, changed.map(nameOf)) };
}

function renewFiles(
  write: StackWrite,
  { uses }: DeployedVariables,
  values: Values,
  names: readonly string[],
): readonly StackFile[] {
  const { tx, stack, outcome } = write;
  return uses.Files.flatMap(({ Kind, Name, Template }) => {
    if (!namesIn(Template).some((name) => names.includes(name))) return [];
    const Data = Buffer.from(textOf(expand(Template, values), Name, stack)).toString("base64");
    const spec = { ...tx.by(Kind, "name", Name)[0]?.spec, Data };
    return outcome.attempt(Kind, Name, () => ensureFile(write, Kind, parseFile(spec))) ?? [];
  });
}
