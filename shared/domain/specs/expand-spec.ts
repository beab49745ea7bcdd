/**
 * Expands templates in the same fields of a service's spec as Swarm: hostname, environment values
 * and mounts.
 */

import type { NodeId, TaskId } from "../../util/ids.ts";
import type { Labels, Mount, ServiceSpec } from "../spec.ts";
import { taskName } from "../tasks/task-name.ts";
import { HIDDEN } from "./private-fields.ts";
import {
  expandTemplate,
  TemplateError,
  type TemplateFunction,
  type TemplateValue,
} from "./template.ts";

export interface TemplateContext {
  readonly service: { readonly id: string; readonly name: string; readonly labels: Labels };
  readonly node: {
    readonly id: string;
    readonly hostname: string;
    readonly os: string;
    readonly architecture: string;
  };
  readonly task: { readonly id: string; readonly slot: number };
}

function dotOf(context: TemplateContext): TemplateValue {
  const { service, node, task } = context;
  return {
    Service: { ID: service.id, Name: service.name, Labels: service.labels },
    Node: {
      ID: node.id,
      Hostname: node.hostname,
      Platform: { Architecture: node.architecture, OS: node.os },
    },
    Task: {
      ID: task.id,
      Name: taskName({
        id: task.id as TaskId,
        serviceName: service.name,
        slot: task.slot,
        nodeId: node.id as NodeId,
      }),
      // Swarm prints the node's id for a task without a slot.
      Slot: task.slot === 0 ? node.id : String(task.slot),
    },
  };
}

export function expandSpec(spec: ServiceSpec, context: TemplateContext): ServiceSpec {
  const dot = dotOf(context);
  return mapTemplates(spec, (field, text) => {
    try {
      return expandTemplate(text, { dot });
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      // A variable has its name after the path.
      const [path] = field.split(" ");
      throw new TemplateError(`expanding ${field}${faultOf(field, text, error)}`, path);
    }
  });
}

/** A variable or an option may be a password that has `{{` by chance, and the error quotes its parts. */
function faultOf(field: string, text: string, { message }: TemplateError): string {
  if (!field.includes(" ")) return ` ${JSON.stringify(text)}: ${message}`;
  const namesField = /\{\{[^}]*\B\.[A-Za-z]/.test(text);
  return `: ${namesField ? message : message.replace(/".*/s, HIDDEN)}`;
}

/** @throws TemplateError */
export function expandHostname(template: string, context: TemplateContext): string {
  return expandTemplate(template, { dot: dotOf(context) });
}

/** Counts the `{{…}}` that `expandSpec` would expand. */
export function countActions(spec: ServiceSpec): number {
  let actions = 0;
  mapTemplates(spec, (_field, text) => {
    if (text.includes("{{")) actions += text.split("{{").length - 1;
    return text;
  });
  return actions;
}

function mapTemplates(spec: ServiceSpec, expand: Expand): ServiceSpec {
  const container = spec.TaskTemplate?.ContainerSpec;
  if (container === undefined) return spec;
  const expanded = changed(container, {
    Hostname: (name) => expand("ContainerSpec.Hostname", name),
    Env: (entries) => entries.map((entry) => expandEnv(entry, expand)),
    Mounts: (mounts) => mounts.map((mount) => expandMount(mount, expand)),
  });
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: expanded } };
}

/** Copies an object with some of its fields changed; missing ones stay missing. */
function changed<Of extends object>(
  object: Of,
  changes: { readonly [Name in keyof Of]?: (value: NonNullable<Of[Name]>) => Of[Name] },
): Of {
  const copy = { ...object };
  for (const name of Object.keys(changes) as (keyof Of)[]) {
    const value = object[name];
    if (value !== undefined && value !== null) copy[name] = changes[name]?.(value) ?? value;
  }
  return copy;
}

type Expand = (field: string, text: string) => string;

function expandEnv(entry: string, expand: Expand): string {
  const equals = entry.indexOf("=");
  if (equals < 0) return entry;
  const name = entry.slice(0, equals);
  return `${name}=${expand(`ContainerSpec.Env ${name}`, entry.slice(equals + 1))}`;
}

function expandMount(mount: Mount, expand: Expand): Mount {
  const values = (field: string) => (given: Labels) =>
    expandValues(`Mounts.VolumeOptions.${field}`, given, expand);
  return changed(mount, {
    Source: (source) => expand("Mounts.Source", source),
    Target: (target) => expand("Mounts.Target", target),
    VolumeOptions: (volume) =>
      changed(volume, {
        Labels: values("Labels"),
        DriverConfig: (driver) => changed(driver, { Options: values("DriverConfig") }),
      }),
  });
}

function expandValues(field: string, values: Labels, expand: Expand): Labels {
  return Object.fromEntries(
    Object.entries(values).map(([key, value]) => [key, expand(`${field} ${key}`, value)]),
  );
}

export interface PayloadSources {
  /** @param target the file's name in the container */
  secret(target: string): string | undefined;
  config(target: string): string | undefined;
  readonly env: readonly string[];
}

/** For `--template-driver golang`. */
export function expandPayload(
  text: string,
  context: TemplateContext,
  sources: PayloadSources,
): string {
  const lookup =
    (kind: string, find: (name: string) => string | undefined): TemplateFunction =>
    ([name = ""]) => {
      const found = find(String(name));
      if (found === undefined) throw new TemplateError(`template: no ${kind} "${String(name)}"`);
      return found;
    };
  const env = (name: string): string | undefined =>
    sources.env.find((entry) => entry.startsWith(`${name}=`))?.slice(name.length + 1);
  return expandTemplate(text, {
    dot: dotOf(context),
    functions: {
      secret: lookup("secret", (name) => sources.secret(name)),
      config: lookup("config", (name) => sources.config(name)),
      env: lookup("environment variable", env),
    },
  });
}
