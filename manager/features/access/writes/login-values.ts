/**
 * Keeps a variable that a login has set from gaining the rights of whoever deploys the stack next.
 * An admin's deploy would otherwise put it into a service that the login may not change.
 */

import { runOf } from "../../../../shared/domain/labels/run-label.ts";
import type { Service, StackVariables, Variable } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { isGranted } from "../../../../shared/features/access/grants.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { anything, object, refuse } from "../../../../shared/util/document.ts";
import type { ClientWrite } from "../../../api/feature.ts";
import { stackOfOwner } from "../../../store/owners.ts";
import type { ReadTx } from "../../../store/types.ts";
import { parseDeployVariables } from "../../stacks/variables/parse.ts";
import { reaching } from "../../stacks/variables/uses.ts";
import { needsOfService } from "../needs/needs.ts";
import type { Rights } from "../rights.ts";
import { argumentsOf } from "./actions.ts";
import type { Guard } from "./guard.ts";

/** Returns the variables of other logins that a write puts into this spec. */
export type LoginValues = (spec: ServiceSpec) => readonly Variable[];

const DEPLOY = object({ Variables: anything });

/** Notes the login on each value that it has changed. */
export function withLogin({ tx, rights }: Guard, record: StackVariables): StackVariables {
  const before = tx.get("stackVariables", record.id);
  const stamped = (list: "values" | "forPreviews"): readonly Variable[] =>
    record[list].map((variable) => {
      const old = before?.[list].find(({ name }) => name === variable.name);
      if (old?.value === variable.value) return old;
      // A rollback brings a value back with its author.
      return variable.setIndex < tx.index ? variable : { ...variable, login: rights.name };
    });
  return { ...record, values: stamped("values"), forPreviews: stamped("forPreviews") };
}

/** @param rights undefined for an admin */
export function loginValuesIn(
  tx: ReadTx,
  asked: ClientWrite,
  rights: Rights | undefined,
): LoginValues {
  const isDeploy = asked.name === "deploy-stack" || asked.name === "run-from-file";
  const { values = [] } = (isDeploy && tx.get("stackVariables", asked.subject)) || {};
  const others = values.filter(({ login }) => login !== undefined && login !== rights?.name);
  const given = others.length > 0 && parseDeployVariables(argumentsOf(asked, DEPLOY).Variables);
  if (!given) return () => [];
  const kept = others.filter(({ name, value }) => (given.set.get(name) ?? value) === value);
  return (spec) => {
    const reaches = reaching(given.uses, {
      ...spec,
      Name: runOf(spec)?.Service ?? spec.Name ?? "",
    });
    return kept.filter(({ name }) => reaches(name));
  };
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
    const why = `the login ${login} has set ${name}, and has no grant for ${lacked.field}`;
    const look = sh`skep env ls -p ${stack} --show-values`;
    const set = sh`skep env set -p ${stack} --no-deploy ${name}`;
    refuse("", `${why}. Check the value with \`${look}\`, and set it yourself with \`${set}\``);
  }
}
