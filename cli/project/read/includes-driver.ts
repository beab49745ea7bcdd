/** Finds the variables of secrets and configs that an included file takes from its own `.env`. */

import { existsSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { parseDocument } from "yaml";
import { readInputFile } from "../../../shared/node/input-file.ts";
import { ownFiles } from "../convert/files.ts";
import type { Input } from "../convert/scope.ts";
import type { Source } from "./lines.ts";

type Paths = string | readonly string[];

interface Include {
  readonly path: Paths;
  readonly project_directory?: string;
  readonly env_file?: Paths;
}

/** As much of a file as counts here. Compose has checked it. */
interface Written {
  readonly include?: readonly (string | Include)[];
  readonly secrets?: object;
  readonly configs?: object;
}

interface Included {
  readonly written: Written;
  /** A later one wins, so those of the including files come last. */
  readonly envFiles: readonly string[];
}

type Resolved = Pick<Input, "project" | "variables">;

/** @param lookUp returns the value that Compose has for a variable with these files */
export async function withIncludedVariables(
  given: Resolved,
  folder: string,
  sources: readonly Source[],
  lookUp: (envFiles: readonly string[], variable: string) => Promise<string | undefined>,
): Promise<Resolved> {
  let { project } = given;
  const variables = new Map(given.variables);
  for (const kind of ["secrets", "configs"] as const) {
    for (const [key, object] of ownFiles(project, kind)) {
      const { environment: variable = "" } = object;
      if (!/^[a-z_]\w*$/i.test(variable) || variables.has(variable)) continue;
      const { envFiles = [] } =
        sources
          .flatMap(({ text }) => includedBy(parse(text), folder, []))
          .find(({ written }) => Object.hasOwn(written[kind] ?? {}, key)) ?? {};
      const value = envFiles.length === 0 ? undefined : await lookUp(envFiles, variable);
      if (value === undefined) continue;
      // Two included files may have different values for one name.
      const environment = `${kind}.${key}.${variable}`;
      variables.set(environment, value);
      project = { ...project, [kind]: { ...project[kind], [key]: { ...object, environment } } };
    }
  }
  return { project, variables };
}

export function includedEnvFiles(sources: readonly Source[], folder: string): readonly string[] {
  const included = sources.flatMap(({ text }) => includedBy(parse(text), folder, []));
  return [...new Set(included.flatMap(({ envFiles }) => envFiles))];
}

function parse(text: string): Written {
  return parseDocument(text, { merge: true }).toJS({ maxAliasCount: -1 }) ?? {};
}

/** Leaves out a path that is no file here, such as a URL or one with a variable. */
function includedBy(file: Written, folder: string, outer: readonly string[]): readonly Included[] {
  const filesAt = (paths: Paths): readonly string[] =>
    [paths]
      .flat()
      .map((path) => resolve(folder, path))
      .filter((path) => existsSync(path) && statSync(path).isFile());
  return (file.include ?? []).flatMap((entry) => {
    const { path, project_directory, env_file }: Include =
      typeof entry === "string" ? { path: entry } : entry;
    const files = filesAt(path);
    const own = resolve(folder, project_directory ?? dirname(files[0] ?? ""));
    const envFiles = [...filesAt(env_file ?? join(own, ".env")), ...outer];
    return files.flatMap((one) => {
      const written = parse(readInputFile(one).toString());
      return [{ written, envFiles }, ...includedBy(written, own, envFiles)];
    });
  });
}
