/**
 * Keeps a variable that a login has set from gaining the rights of whoever deploys the stack next.
 * An admin's deploy would otherwise put it into a service that the login may not change. The same
 * goes for the templates of a login's deploy, which an admin's `skep env set` expands.
 */

import type { VariableUses } from "../../../../shared/domain/api/stack-variables.ts";
import { runOf } from "../../../../shared/domain/labels/run-label.ts";
import type {
  DeployedVariables,
  Service,
  StackVariables,
  StackVersion,
  Variable,
} from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { isGranted } from "../../../../shared/features/access/grants.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { anything, object, refuse } from "../../../../shared/util/document.ts";
import { isSame } from "../../../../shared/util/is-same.ts";
import type { ClientWrite } from "../../../api/feature.ts";
import { stackOfOwner } from "../../../store/owners.ts";
import type { ReadTx } from "../../../store/types.ts";
import { parseChange, parseDeployVariables } from "../../stacks/variables/parse.ts";
import { reaching } from "../../stacks/variables/uses.ts";
import { needsOfService } from "../needs/needs.ts";
import type { Rights } from "../rights.ts";
import { argumentsOf } from "./actions.ts";
import type { Guard } from "./guard.ts";

interface Influence {
  readonly login?: string;
  /** The variable that it has set. Absent if its deploy has said where the variables go. */
  readonly name?: string;
}

/** Lists what other logins have given to a spec that this write stores. */
export type LoginValues = (spec: ServiceSpec) => readonly Influence[];

const DEPLOY = object({ Variables: anything });

/** Notes the login on each value that it has changed. */
export function withLogin({ tx, login }: Guard, record: StackVariables): StackVariables {
  if (login === undefined) return record;
  const before = tx.get("stackVariables", record.id);
  const stamped = (list: "values" | "forPreviews"): readonly Variable[] =>
    record[list].map((variable) => {
      const old = before?.[list].find(({ name }) => name === variable.name);
      if (old?.value === variable.value) return old;
      // A rollback brings a value back with its author.
      return variable.setIndex < tx.index ? variable : { ...variable, login };
    });
  return { ...record, values: stamped("values"), forPreviews: stamped("forPreviews") };
}

/** Notes the login on a version whose templates no earlier version has. */
export function withDeployer({ tx, login }: Guard, version: StackVersion): StackVersion {
  const { variables, stack } = version;
  if (variables === undefined || login === undefined) return version;
  const known = deployedIn(tx, stack).find(({ uses }) => isSame(uses, variables.uses));
  const logins = known?.logins ?? [...new Set([...variables.logins, login])];
  return { ...version, variables: { ...variables, logins } };
}

/** Returns the newest first. */
function deployedIn(tx: ReadTx, stack: string): readonly DeployedVariables[] {
  const versions = tx.by("stackVersion", "stack", stack).toSorted((a, b) => b.version - a.version);
  return versions.flatMap(({ variables }) => variables ?? []);
}

/** @param rights undefined for an admin */
export function loginValuesIn(
  tx: ReadTx,
  asked: ClientWrite,
  rights: Rights | undefined,
): LoginValues {
  const isOthers = ({ login }: Influence): boolean => login !== undefined && login !== rights?.name;
  const { name: action, subject: stack } = asked;
  if (action === "change-variables") {
    const [deployed] = deployedIn(tx, stack);
    if (deployed === undefined) return () => [];
    const { set, removed } = parseChange(argumentsOf(asked, object({})));
    const kept = deployed.values.filter(({ name }) => !set.has(name) && !removed.includes(name));
    const authors = deployed.logins.map((login) => ({ login }));
    return (spec) => [...authors, ...among(kept, deployed.uses, spec)].filter(isOthers);
  }
  const isDeploy = action === "deploy-stack" || action === "run-from-file";
  const others = (isDeploy && tx.get("stackVariables", stack)?.values.filter(isOthers)) || [];
  const given = others.length > 0 && parseDeployVariables(argumentsOf(asked, DEPLOY).Variables);
  if (!given) return () => [];
  const kept = others.filter(({ name, value }) => (given.set.get(name) ?? value) === value);
  return (spec) => among(kept, given.uses, spec);
}

function among(
  variables: readonly Variable[],
  uses: VariableUses,
  spec: ServiceSpec,
): readonly Variable[] {
  const reaches = reaching(uses, { ...spec, Name: runOf(spec)?.Service ?? spec.Name ?? "" });
  return variables.filter(({ name }) => reaches(name));
}

export function checkLoginValues(tx: ReadTx, service: Service, valuesIn: LoginValues): void {
  const { id, spec, owner } = service;
  const variables = valuesIn(spec);
  if (variables.length === 0 || tx.get("service", id)?.spec === spec) return;
  const stack = stackOfOwner(tx, owner);
  if (stack === undefined) return;
  const needs = needsOfService({ tx, spec, stack, isOwn: (other) => other === owner });
  for (const { name, login = "" } of variables) {
    const holders = [tx.get("ownedStack", stack), ...tx.by("access", "name", login)];
    const grants = holders.flatMap((one) => one?.grants ?? []);
    const lacked = needs.find(({ grant }) => grant === undefined || !isGranted(grants, grant));
    if (lacked === undefined) continue;
    if (name === undefined) {
      const why = `the login ${login} has deployed another file, and has no grant for ${lacked.field}`;
      refuse("", `${why}. Add --no-deploy, and then run \`${sh`skep up ${stack}`}\``);
    }
    const why = `the login ${login} has set ${name}, and has no grant for ${lacked.field}`;
    const look = sh`skep env ls -p ${stack} --show-values`;
    const set = sh`skep env set -p ${stack} --no-deploy ${name}`;
    refuse("", `${why}. Check the value with \`${look}\`, and set it yourself with \`${set}\``);
  }
}
