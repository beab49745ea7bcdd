/**
 * Guards a running password, key or token against becoming empty. A client replaces a variable that
 * is not set by nothing, so the leader sees only the result.
 */

import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { credentialsIn, namesCredential } from "../../shared/domain/specs/credentials.ts";
import { variablesOf } from "../../shared/domain/specs/spec-parts.ts";
import type { Harm } from "../../shared/node/judge.ts";
import { sh } from "../../shared/util/command-line.ts";
import { type ChangeRule, eachService, type Fact, WRITTEN_SPECS } from "../judge/change.ts";

/** The client has found that no value is empty because of a variable that is not set. */
export const CHECKED_VARIABLES: Fact<true> = { name: "checked variables" };

export const EMPTIED_CREDENTIAL: ChangeRule = {
  id: "emptied-credential",
  verdict: "asks",
  protects: "a password, key or token that is in use",
  finds: "set it to an empty value, in a variable or in the command",
  instead: "set the deploy's variables, or first remove that one with `service update --env-rm`",
  clients:
    "A deploy with `ChecksVariables`, as `skep` sends it, has passed `unset-variable` instead",
  check: eachService([...WRITTEN_SPECS, "import"], ({ stored, asked }, { facts }) =>
    stored === undefined || facts(CHECKED_VARIABLES).length > 0 ? [] : emptied(stored.spec, asked),
  ),
};

/** The texts quote no value. A variable that the spec no longer has was removed on purpose. */
function emptied(stored: ServiceSpec, spec: ServiceSpec): readonly Omit<Harm, "name">[] {
  if (spec.TaskTemplate === stored.TaskTemplate) return [];
  const { Name = "" } = spec;
  const before = variablesOf(stored);
  const after = variablesOf(spec);
  const harms = [...after].flatMap(([name, value]) => {
    const was = before.get(name) ?? "";
    // Images take the password from that file instead.
    if (was === "" || was === value || after.get(`${name}_FILE`)) return [];
    if (value === "" ? !namesCredential(name) : !emptiesPart(was, value)) return [];
    const text = `the variable ${name} of ${Name} would lose its password, key or token`;
    const check = "Check that the deploy's variables are set. To empty it on purpose, first run";
    const ahead = {
      skep: `${check} \`${sh`skep service update --env-rm ${name} ${Name}`}\``,
      docker: `${check} \`${sh`docker service update --env-rm ${name} ${Name}`}\``,
    };
    return { text, ahead };
  });
  if (!emptiesPart(commandOf(stored), commandOf(spec))) return harms;
  const text = `the command of ${Name} would lose its password, key or token`;
  const ahead =
    "Check that the deploy's variables are set, or take the empty value's option out of the command";
  return [...harms, { text, ahead }];
}

function commandOf({ TaskTemplate }: ServiceSpec): string {
  const { Command = [], Args = [] } = TaskTemplate?.ContainerSpec ?? {};
  return [...Command, ...Args].join(" ");
}

function emptiesPart(was: string, text: string): boolean {
  const before = credentialsIn(was);
  return [...credentialsIn(text)].some(([name, value]) => value === "" && before.get(name));
}
