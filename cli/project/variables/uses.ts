/**
 * Finds where a project uses its stack's variables. An entry counts as one that the leader may
 * expand only if Skep's expansion of it equals Compose's.
 */

import type {
  EntryUses,
  FileUses,
  ServiceUses,
  VariableUses,
} from "../../../shared/domain/api/stack-variables.ts";
import { stepName } from "../../../shared/domain/labels/step-label.ts";
import {
  type Expansion,
  expand,
  expandEntry,
  namesIn,
  type Values,
  withLiteralBraces,
} from "../../../shared/domain/specs/interpolation.ts";
import { ownFiles } from "../convert/files.ts";
import { networkKeysOf } from "../convert/networks.ts";
import { fullName } from "../convert/scope.ts";
import type { Project, Service } from "../read/model.ts";
import type { EnvFileNames } from "./env-file.ts";
import { entriesOf, namesBelow, type Templates } from "./templates.ts";

export interface Expanded {
  readonly templates: Templates;
  readonly project: Project;
  readonly values: Values;
  /** By a service's name in the file: its env files. `all` stands for the stack's variables. */
  readonly envFiles: ReadonlyMap<string, readonly (EnvFileNames | "all")[]>;
}

const KINDS = { secrets: "secret", configs: "config" } as const;

function textOf(expansion: Expansion): string | undefined {
  return "text" in expansion ? expansion.text : undefined;
}

export function usesOf(expanded: Expanded): VariableUses {
  const { project } = expanded;
  const Files = (["secrets", "configs"] as const).flatMap((kind) =>
    ownFiles(project, kind).flatMap(([key]) => fileUses(expanded, kind, key) ?? []),
  );
  const Services = Object.entries(project.services ?? {}).flatMap(([key, service]) => {
    const own = serviceUses(expanded, key, service);
    // A step has its service's environment, but for what it sets itself.
    const written = (expanded.templates.services?.[key]?.["pre_start"] ?? []) as readonly Service[];
    const steps = written.map(({ environment }, at): ServiceUses => {
      const overridden = [...entriesOf(environment).keys()];
      return {
        Name: fullName(project, stepName(key, at + 1)),
        Environment: own.Environment.filter(({ Name }) => !overridden.includes(Name)),
        ...(own.AllBut && { AllBut: [...own.AllBut, ...overridden] }),
        Fixed: own.Fixed,
      };
    });
    return [own, ...steps];
  });
  return { Services, Files };
}

/** Returns undefined for a secret or a config whose data the leader can't make. */
function fileUses(
  { templates, project, values }: Expanded,
  kind: keyof typeof KINDS,
  key: string,
): FileUses | undefined {
  const { environment: variable, content = "" } = templates[kind]?.[key] ?? {};
  const Template = variable === undefined ? String(content) : `\${${variable}}`;
  const text = textOf(expand(Template, values));
  const object = project[kind]?.[key];
  const isAsCompose = variable !== undefined || text === object?.content;
  // An empty one is an object of another name.
  if (!text || !isAsCompose || namesIn(Template).length === 0) return undefined;
  return { Kind: KINDS[kind], Name: fullName(project, key, object), Template };
}

function serviceUses(expanded: Expanded, key: string, service: Service): ServiceUses {
  const { templates, project, values } = expanded;
  const { environment, ...fields } = templates.services?.[key] ?? {};
  const written = entriesOf(environment);
  const Fixed = [...namesBelow(fields), ...namesInObjects(expanded, service)];
  const Environment: EntryUses[] = [];
  for (const [Name, Template] of written) {
    const names = namesBelow({ environment: { [Name]: Template } });
    const text = Template === undefined ? values.get(Name) : textOf(expand(Template, values));
    const isAsCompose = !Name.includes("$") && text === (service.environment?.[Name] ?? undefined);
    if (!isAsCompose) Fixed.push(...names);
    else if (names.length > 0) Environment.push({ Name, ...(Template && { Template }) });
  }
  const files = expanded.envFiles.get(key) ?? [];
  Fixed.push(...files.flatMap((file) => (file === "all" ? [] : file.used)));
  const uses = { Name: fullName(project, key), Environment, Fixed: [...new Set(Fixed)] };
  const at = files.lastIndexOf("all");
  if (at < 0) return uses;
  const definedBy = (some: typeof files): readonly string[] =>
    some.flatMap((file) => (file === "all" ? [] : file.defined));
  const AllBut = [...written.keys(), ...definedBy(files.slice(at))];
  // Only Compose knows the default that an earlier file has for a variable, once that is removed.
  const defaulted = definedBy(files.slice(0, at))
    .filter((name) => /^\w+$/.test(name) && !AllBut.includes(name))
    .map((Name) => ({ Name, Template: `\${${Name}}` }));
  return { ...uses, Environment: [...Environment, ...defaulted], AllBut };
}

/** Lists the variables in the networks, volumes, secrets and configs of a service that need a deploy. */
function namesInObjects(expanded: Expanded, service: Service): readonly string[] {
  const { networks = {}, volumes = {}, secrets = {} } = expanded.templates;
  const ofFiles = (["secrets", "configs"] as const).flatMap((kind) =>
    (service[kind] ?? []).map(({ source }) => {
      const written = expanded.templates[kind]?.[source] ?? {};
      const { environment, content, ...fields } = written;
      return fileUses(expanded, kind, source) ? fields : written;
    }),
  );
  return namesBelow([
    ...networkKeysOf(service).map((key) => networks[key]),
    ...(service.volumes ?? []).map(({ source = "" }) => volumes[source]),
    ...(service.build?.secrets ?? []).map(({ source }) => secrets[source]),
    ...ofFiles,
  ]);
}

export function namesOf({ Services, Files }: VariableUses): ReadonlySet<string> {
  const ofEntry = ({ Name, Template }: EntryUses): readonly string[] =>
    Template === undefined ? [Name] : namesIn(Template);
  return new Set([
    ...Services.flatMap(({ Environment, Fixed }) => [...Environment.flatMap(ofEntry), ...Fixed]),
    ...Files.flatMap(({ Template }) => namesIn(Template)),
  ]);
}

/** Gives each entry the text that the leader would give it, in which a value's `{{` is no placeholder. */
export function withLiteralValues(project: Project, uses: VariableUses, values: Values): Project {
  const services = Object.entries(project.services ?? {}).map(([key, service]) => {
    const own = uses.Services.find(({ Name }) => Name === fullName(project, key));
    const entries = Object.entries(service.environment ?? {}).map(([name, text]) => {
      const entry = own?.Environment.find(({ Name }) => Name === name);
      if (entry?.Template) return [name, textOf(expandEntry(entry.Template, values)) ?? text];
      const isValue = values.has(name) && (entry || own?.AllBut?.includes(name) === false);
      return [name, isValue && text ? withLiteralBraces(text) : text];
    });
    if (entries.length === 0) return [key, service];
    return [key, { ...service, environment: Object.fromEntries(entries) }];
  });
  return { ...project, services: Object.fromEntries(services) };
}
