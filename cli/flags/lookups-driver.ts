/** Fetches what flags only name: variables, files, networks, secrets and configs. */

import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { readInputFile } from "../../shared/node/input-file.ts";
import { escapedLine } from "../../shared/util/plain-text.ts";
import { CliError, EXIT, RefusalError } from "../base/exit.ts";
import { reasonOf } from "../base/system-errors.ts";
import type { CliContext } from "../context/context.ts";
import { type FlagValues, textsOf } from "./apply-flags.ts";
import { type Document, getAt, setAt } from "./document-path.ts";
import { parseEnvFile, withValue } from "./environment.ts";
import { parseNetwork } from "./names.ts";

/** Fills in this process's variables, and puts the lines of `--env-file` before `--env`. */
export function withEnvironment(flags: FlagValues): FlagValues {
  const given = (name: string): readonly string[] =>
    textsOf(flags[name]).map((variable) => withValue(variable, process.env));
  const ofFiles = textsOf(flags["env-file"]).flatMap((path) =>
    parseEnvFile(readFlagFile("--env-file", path), path, process.env),
  );
  return { ...flags, env: [...ofFiles, ...given("env")], "env-add": given("env-add") };
}

export function readFlagFile(flag: string, path: string): Buffer {
  try {
    return readInputFile(path);
  } catch (error) {
    throw new CliError(EXIT.usage, `${flag}: cannot read ${path}: ${reasonOf(error)}`);
  }
}

/** A stored spec has the networks' ids. This gives those that the flags name their typed names. */
export async function withNetworkNames(
  context: CliContext,
  present: ServiceSpec,
  flags: FlagValues,
): Promise<ServiceSpec> {
  const { TaskTemplate } = present;
  if (TaskTemplate?.Networks === undefined) return present;
  const added = textsOf(flags["network-add"]).map(
    (one) => parseNetwork(one, "--network-add").Target,
  );
  const names = new Map<string | undefined, string>();
  for (const name of [...textsOf(flags["network-rm"]), ...added]) {
    if (TaskTemplate.Networks.some(({ Target }) => Target === name)) continue;
    const path = `/networks/${encodeURIComponent(name)}` as const;
    const { Id } = await context.api().call(path);
    names.set(Id, name);
  }
  const Networks = TaskTemplate.Networks.map((network) => {
    const name = names.get(network.Target);
    return name === undefined ? network : { ...network, Target: name };
  });
  return { ...present, TaskTemplate: { ...TaskTemplate, Networks } };
}

/** Gives each reference to a secret or a config that a flag has added the id of that object. */
export async function withFileIds(context: CliContext, given: ServiceSpec): Promise<ServiceSpec> {
  const spec: Document = { ...given };
  for (const kind of ["Secret", "Config"] as const) {
    const path = `TaskTemplate.ContainerSpec.${kind}s`;
    const references = getAt(spec, path) as readonly Document[] | undefined;
    if (references === undefined) continue;
    const complete: Document[] = [];
    for (const reference of references) {
      const name = String(reference[`${kind}Name`]);
      const id =
        reference[`${kind}ID`] ??
        (await idOf(context, kind === "Secret" ? "secret" : "config", name));
      complete.push({ ...reference, [`${kind}ID`]: id });
    }
    setAt(spec, path, complete);
  }
  return spec as ServiceSpec;
}

async function idOf(context: CliContext, kind: "secret" | "config", name: string): Promise<string> {
  const query = { filters: JSON.stringify({ name: [name] }) };
  const files = await context.api().call(`/${kind}s`, { query });
  // The filter also matches longer names.
  const file = files.find(({ Spec }) => Spec.Name === name);
  if (file !== undefined) return file.ID;
  const reason = { kind: "not-found", object: kind, name: escapedLine(name) } as const;
  throw new RefusalError(EXIT.notFound, `${kind} not found: ${reason.name}`, reason);
}
