/**
 * Guards a running password, key or token against becoming empty. A client replaces a variable that
 * is not set by nothing, so the leader sees only the result.
 */

import { doubtFor, type Guard } from "../../shared/domain/api/guard.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { credentialsIn, namesCredential } from "../../shared/domain/specs/credentials.ts";
import { sh } from "../../shared/util/command-line.ts";

/** The doubts quote no value. A variable that the spec no longer has was removed on purpose. */
export function emptiedCredentialDoubts(
  stored: ServiceSpec,
  spec: ServiceSpec,
  guard: Guard | undefined,
): readonly string[] {
  const { Name = "" } = spec;
  const before = variablesOf(stored);
  const after = variablesOf(spec);
  const doubts = [...after].flatMap(([name, value]) => {
    const was = before.get(name) ?? "";
    // Images take the password from that file instead.
    if (was === "" || was === value || after.get(`${name}_FILE`)) return [];
    if (value === "" ? !namesCredential(name) : !emptiesPart(was, value)) return [];
    const harm = `the variable ${name} of ${Name} would lose its password, key or token`;
    const check = "Check that the deploy's variables are set. To empty it on purpose, run first:";
    return doubtFor(guard, harm, {
      skep: `${check} ${sh`skep service update --env-rm ${name} ${Name}`}`,
      docker: `${check} ${sh`docker service update --env-rm ${name} ${Name}`}`,
    });
  });
  if (!emptiesPart(commandOf(stored), commandOf(spec))) return doubts;
  const harm = `the command of ${Name} would lose its password, key or token`;
  const ahead =
    "Check that the deploy's variables are set, or take the empty value's option out of the command";
  return [...doubts, doubtFor(guard, harm, { skep: ahead, docker: ahead })];
}

/** `docker stack deploy` sends the bare name of a variable that it should pass on and lacks. */
function variablesOf({ TaskTemplate }: ServiceSpec): ReadonlyMap<string, string> {
  const entries = (TaskTemplate?.ContainerSpec?.Env ?? []).map((one) => one.split("="));
  return new Map(entries.map(([name = "", ...value]) => [name, value.join("=")]));
}

function commandOf({ TaskTemplate }: ServiceSpec): string {
  const { Command = [], Args = [] } = TaskTemplate?.ContainerSpec ?? {};
  return [...Command, ...Args].join(" ");
}

function emptiesPart(was: string, text: string): boolean {
  const before = credentialsIn(was);
  return [...credentialsIn(text)].some(([name, value]) => value === "" && before.get(name));
}
