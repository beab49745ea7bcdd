/** Finds which services a variable reaches, and gives a service's environment its new values. */

import type {
  EntryUses,
  ServiceUses,
  VariableUses,
} from "../../../../shared/domain/api/stack-variables.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import {
  type Expansion,
  expandEntry,
  namesIn,
  type Values,
  withLiteralBraces,
} from "../../../../shared/domain/specs/interpolation.ts";
import { filesOf } from "../../../../shared/domain/specs/spec-parts.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { refuse } from "../../../../shared/util/document.ts";

export function namesOfEntry({ Name, Template }: EntryUses): readonly string[] {
  return Template === undefined ? [Name] : namesIn(Template);
}

export function entryValue(spec: ServiceSpec, key: string): string | undefined {
  const { Env = [] } = spec.TaskTemplate?.ContainerSpec ?? {};
  return Env.find((entry) => entry.split("=", 1)[0] === key)?.slice(key.length + 1);
}

/** True if the service gets this variable by `env_file: .env`. */
export function takes({ AllBut, Environment }: ServiceUses, name: string): boolean {
  return AllBut?.includes(name) === false && !Environment.some(({ Name }) => Name === name);
}

/** Returns a test for whether a variable reaches the service, in any field, secret or config. */
export function reaching(uses: VariableUses, spec: ServiceSpec): (name: string) => boolean {
  const own = uses.Services.find(({ Name }) => Name === spec.Name);
  const files = uses.Files.filter(({ Kind, Name }) =>
    filesOf(spec).some(({ kind, name }) => kind === Kind && name === Name),
  );
  const names = new Set([
    ...(own?.Fixed ?? []),
    ...(own?.Environment ?? []).flatMap(namesOfEntry),
    ...files.flatMap(({ Template }) => namesIn(Template)),
  ]);
  return (name) => names.has(name) || (own !== undefined && takes(own, name));
}

/** @param user the object that has the template */
export function textOf(expansion: Expansion, user: string, stack: string): string {
  if ("text" in expansion) return expansion.text;
  const ahead = `To change the file first, add --no-deploy, and then run \`${sh`skep up ${stack}`}\``;
  return refuse("", `${user} needs a value for ${expansion.missing}, and has no default. ${ahead}`);
}

/** Changes only the entries that depend on these names, so that other commands' changes stay. */
export function withValues(
  spec: ServiceSpec,
  uses: ServiceUses,
  change: { readonly stack: string; readonly names: readonly string[]; readonly values: Values },
): ServiceSpec {
  const { stack, names, values } = change;
  const entryOf = (name: string): string | undefined => {
    const value = values.get(name);
    return value === undefined ? undefined : `${name}=${withLiteralBraces(value)}`;
  };
  const entries = new Map(
    names.filter((one) => takes(uses, one)).map((one) => [one, entryOf(one)]),
  );
  for (const entry of uses.Environment) {
    if (!namesOfEntry(entry).some((name) => names.includes(name))) continue;
    const { Name, Template } = entry;
    if (Template === undefined) entries.set(Name, entryOf(Name) ?? Name);
    else entries.set(Name, `${Name}=${textOf(expandEntry(Template, values), uses.Name, stack)}`);
  }
  if (entries.size === 0) return spec;
  const { Env: before = [], ...container } = spec.TaskTemplate?.ContainerSpec ?? {};
  const kept = before.filter((entry) => !entries.has(entry.split("=", 1)[0] ?? ""));
  const Env = [...kept, ...entries.values()].filter((one) => one !== undefined).sort();
  const ContainerSpec = { ...container, ...(Env.length > 0 && { Env }) };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
}
