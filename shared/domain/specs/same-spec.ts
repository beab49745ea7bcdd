/**
 * Compares specs by their meaning. Clients write the same thing in different ways: with or without
 * defaults and empty objects, and with lists in any order. Deploys and the orchestrator use it.
 */

import { type Change, changesBetween } from "../../util/changes.ts";
import type { Shape } from "../../util/document.ts";
import { formatIp, parseIp } from "../../util/ip.ts";
import { taggedImage } from "../images/image-name.ts";
import { DEFAULTS, SERVICE_SPEC, type ServiceSpec, type Ulimit } from "../spec.ts";
import { orderOf } from "./update-order.ts";

type Fields = Readonly<Record<string, unknown>>;

const CONFIGS = ["UpdateConfig", "RollbackConfig"] as const;
const UNORDERED: ReadonlySet<string> = new Set([
  ...["Secrets", "Configs", "Mounts", "Ulimits", "CapabilityAdd", "CapabilityDrop", "Groups"],
  ...["Networks", "Aliases", "Ports", "Constraints", "Platforms", "GenericResources"],
]);
/** For these fields, 0, false or an empty object means something else than no value. */
const PRESENCE_COUNTS: ReadonlySet<string> = new Set([
  ...["Init", "MaxAttempts", "MemorySwappiness", "SwapBytes", "TotalCompletions"],
  ...["Global", "GlobalJob", "ReplicatedJob"],
]);

/** Each of these gives one spelling to the values of a field that mean the same. */
const SPELLINGS: Readonly<Record<string, (value: never) => unknown>> = {
  Image: (image: string) => taggedImage(image),
  Isolation: (isolation: string) => (isolation === "default" ? undefined : isolation),
  Monitor: (monitor: number) => monitor || undefined,
  ReplicatedJob: (job: { readonly MaxConcurrent?: number }) => ({
    TotalCompletions: job.MaxConcurrent ?? DEFAULTS.job.MaxConcurrent,
    ...job,
  }),
  // The last value of a variable counts.
  Env: (env: readonly string[]) =>
    [...new Map(env.map((entry) => [entry.split("=", 1)[0], entry])).values()].sort(),
  Ulimits: (limits: readonly Ulimit[]) => [
    ...new Map(limits.map((one) => [one.Name, one])).values(),
  ],
  CapabilityAdd: capabilities,
  CapabilityDrop: capabilities,
  Nameservers: (addresses: readonly string[]) =>
    addresses.map((text) => {
      const address = parseIp(text);
      return address === undefined ? text : formatIp(address);
    }),
};

/** Engines take a capability in any case, with or without its prefix. */
function capabilities(names: readonly string[]): readonly string[] {
  const plain = names.map((name) => name.toUpperCase().replace(/^CAP_/, ""));
  return plain.includes("ALL") ? ["ALL"] : [...new Set(plain)];
}

export function isSameSpec(a: ServiceSpec, b: ServiceSpec): boolean {
  return keepUnchanged(a, b) === a;
}

/** Names the top-level fields that differ. */
export function differences(a: object, b: object, shape: Shape): readonly string[] {
  const isSame = ({ name, from, to }: Change<unknown>): boolean =>
    isSameValue(from, to, shapeOf(shape, name), name);
  return changesBetween(Object.entries(a), Object.entries(b), isSame).map(({ name }) => name);
}

/**
 * Returns `wanted` with the stored spelling of each field that means the same, so that a change of
 * labels or replicas replaces no task. Returns `stored` itself if nothing differs.
 */
export function keepUnchanged(stored: ServiceSpec, wanted: ServiceSpec): ServiceSpec {
  const merged = merge(stored, wanted, SERVICE_SPEC, "") as ServiceSpec;
  // The default order of a site differs from the schema's, so there `stop-first` says something.
  if (CONFIGS.every((field) => orderOf(merged, field) === orderOf(wanted, field))) return merged;
  const { UpdateConfig, RollbackConfig, ...rest } = merged;
  return {
    ...rest,
    ...(wanted.UpdateConfig && { UpdateConfig: wanted.UpdateConfig }),
    ...(wanted.RollbackConfig && { RollbackConfig: wanted.RollbackConfig }),
  };
}

function merge(stored: unknown, wanted: unknown, shape: Shape | undefined, name: string): unknown {
  // The fields of a mode exclude each other.
  const isWhole = shape?.kind !== "object" || name === "Mode";
  if (isWhole || stored === undefined || wanted === undefined) {
    return isSameValue(stored, wanted, shape, name) ? stored : wanted;
  }
  const [old, next] = [stored as object, wanted as object];
  const fields = namesOf(next, old).map((field): [string, unknown] => [
    field,
    merge(fieldOf(old, field), fieldOf(next, field), shapeOf(shape, field), field),
  ]);
  if (fields.every(([field, value]) => value === fieldOf(old, field))) return stored;
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}

function isSameValue(a: unknown, b: unknown, shape: Shape | undefined, name: string): boolean {
  if (a === b || JSON.stringify(a) === JSON.stringify(b)) return true;
  return meaningOf(a, shape, name) === meaningOf(b, shape, name);
}

/** Returns a text that is equal for equal meanings, and empty for a value that says nothing. */
function meaningOf(given: unknown, shape: Shape | undefined, name: string): string {
  if (shape === undefined) return JSON.stringify(given) ?? "";
  const respell = given === undefined ? undefined : SPELLINGS[name];
  const value = (respell === undefined ? given : respell(given as never)) ?? shape.default;
  if (PRESENCE_COUNTS.has(name))
    return value === undefined ? "" : `(${textOf(value, shape, name)})`;
  return textOf(value, shape, name);
}

function textOf(value: unknown, shape: Shape, name: string): string {
  switch (shape.kind) {
    case "object": {
      const fields = value ?? {};
      const texts = namesOf(shape.fields, fields).flatMap((field) => {
        const inner = shapeOf(shape, field);
        const text = meaningOf(fieldOf(fields, field), inner, field);
        // The name of an unknown field could spell the text of known ones.
        return text === "" ? [] : [`${inner ? field : JSON.stringify(field)}:${text}`];
      });
      return texts.length === 0 ? "" : `{${texts.sort().join()}}`;
    }
    case "list": {
      const items = ((value ?? []) as readonly unknown[]).map((one) => textOf(one, shape.of, ""));
      if (UNORDERED.has(name)) items.sort();
      return items.length === 0 ? "" : `[${items.join()}]`;
    }
    case "map": {
      const entries = Object.entries(value ?? {}).map((entry) => JSON.stringify(entry));
      return entries.sort().join();
    }
    default:
      return value ? JSON.stringify(value) : "";
  }
}

function fieldOf(fields: object, name: string): unknown {
  return Object.hasOwn(fields, name) ? (fields as Fields)[name] : undefined;
}

function namesOf(a: object, b: object): readonly string[] {
  return [...new Set([...Object.keys(a), ...Object.keys(b)])];
}

/** Returns undefined for a field that the schema lacks. */
function shapeOf(shape: Shape, name: string): Shape | undefined {
  const isKnown = shape.kind === "object" && Object.hasOwn(shape.fields, name);
  return isKnown ? shape.fields[name] : undefined;
}
