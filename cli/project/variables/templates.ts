/** Reads a project whose variables are not expanded, as `docker compose config --no-interpolate` prints it. */

import { namesIn } from "../../../shared/domain/specs/interpolation.ts";

type Fields = Readonly<Record<string, unknown>>;
type Section = Readonly<Record<string, Fields | null>>;

export interface Templates {
  readonly name?: string;
  readonly services?: Section;
  readonly networks?: Section;
  readonly volumes?: Section;
  readonly secrets?: Section;
  readonly configs?: Section;
}

export interface EnvFileUse {
  readonly path: string;
  readonly required?: boolean;
  readonly format?: string;
}

/** Reads a list like `["A=1", "B"]`, or its form as a map. A bare name has no template. */
export function entriesOf(given: unknown): ReadonlyMap<string, string | undefined> {
  const pairs = Array.isArray(given)
    ? given.map((entry) => /^([^=]*)(?:=(.*))?$/s.exec(String(entry))?.slice(1) ?? [])
    : Object.entries(given ?? {});
  return new Map(pairs.map(([name = "", value]) => [name, value?.toString()]));
}

/** Lists the variables that a part of the project uses. */
export function namesBelow(part: unknown, field = ""): readonly string[] {
  // That of a secret or a config is the name of a variable.
  if (typeof part === "string") return field === "environment" ? [part] : namesIn(part);
  if (typeof part !== "object" || part === null || field.startsWith("x-")) return [];
  if (field === "environment" || field === "args") {
    return [...entriesOf(part)].flatMap(([name, template]) =>
      template === undefined && !name.includes("$") ? name : namesIn(`${name}=${template}`),
    );
  }
  return Object.entries(part).flatMap(([key, value]) => namesBelow(value, key));
}

export function envFilesOf(service: Fields | null): readonly EnvFileUse[] {
  const files = [service?.["env_file"]].flat().filter(Boolean) as readonly (string | EnvFileUse)[];
  return files.map((one) => (typeof one === "string" ? { path: one } : one));
}
