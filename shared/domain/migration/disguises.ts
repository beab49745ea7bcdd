/**
 * Reads the facts that 0.7.0 stored in labels and lists, where it had no fields for them.
 * manager/store/previous-release.ts writes those forms while a cluster may still go back.
 */

import { conform, list, object, string } from "../../util/document.ts";
import { parseBindAddress } from "../network/bind-address.ts";
import type {
  Claims,
  Cluster,
  MountRecord,
  Secret,
  Service,
  StackCommand,
  StackVersion,
  Writers,
} from "../objects.ts";
import type { ServiceSpec } from "../spec.ts";
import { withLabels } from "../specs/spec-labels.ts";

/** A label of the cluster, with its claims as JSON. */
export const CLAIMS_LABEL = "skep.claims";
/** A label of a secret's replaced version. */
export const ROTATED_LABEL = "skep.rotated";
/** Begins an entry of a command's `objects`, which has the source as JSON. */
export const SOURCE_PREFIX = "source ";
/** Entries of a record's `otherNames`. No storage has such a name. */
export const WRITERS_MARKS: Readonly<Record<Writers, string>> = {
  one: "(one-writer)",
  several: "(several-writers)",
};

const CLAIMS = object({
  routes: list(object({ place: string, rules: list(string), service: string, owner: string })),
  ports: list(object({ mapping: string, addresses: list(string), service: string, stack: string })),
});

export function withClaims(cluster: Cluster): Cluster {
  const text = cluster.spec.Labels?.[CLAIMS_LABEL];
  if (text === undefined) return cluster;
  const claims = parseClaims(text);
  const spec = withLabels(cluster.spec, { [CLAIMS_LABEL]: undefined });
  return { ...cluster, spec, ...(claims && { claims }) };
}

function parseClaims(text: string): Claims | undefined {
  try {
    const { routes = [], ports = [] } = conform(JSON.parse(text), CLAIMS, CLAIMS_LABEL);
    return {
      routes: routes.map((one) => ({ place: "", rules: [], service: "", owner: "", ...one })),
      ports: ports.map(({ mapping = "", addresses = [], service = "", stack = "" }) => ({
        mapping,
        addresses: addresses.flatMap((one) => parseBindAddress(one) ?? []),
        service,
        stack,
      })),
    };
  } catch {
    // Before 0.7.0, a client could give the label any value.
    return undefined;
  }
}

/** On the newest version of a secret the label means nothing, so it stays as its client sent it. */
export function withRotation(secret: Secret): Secret {
  if (secret.replacedBy === undefined) return secret;
  const spec = withLabels(secret.spec, { [ROTATED_LABEL]: undefined });
  return spec === secret.spec ? secret : { ...secret, spec, isRotated: true };
}

export function withSource(command: StackCommand): StackCommand {
  const entry = command.objects.find((key) => key.startsWith(SOURCE_PREFIX));
  if (entry === undefined) return command;
  const objects = command.objects.filter((key) => key !== entry);
  return { ...command, objects, source: JSON.parse(entry.slice(SOURCE_PREFIX.length)) };
}

/** The storage's own name among `otherNames` pins a record. */
export function withWritersAndPin(stored: MountRecord): MountRecord {
  const { otherNames: entries = [], ...record } = stored;
  const marks = [record.name, ...Object.values(WRITERS_MARKS)];
  const otherNames = entries.filter((entry) => !marks.includes(entry));
  if (otherNames.length === entries.length) return stored;
  const writers = (["several", "one"] as const).find((one) => entries.includes(WRITERS_MARKS[one]));
  return {
    ...record,
    ...(otherNames.length > 0 && { otherNames }),
    ...(writers && { writers }),
    ...(entries.includes(record.name) && { isPinned: true }),
  };
}

type SpecChange = (spec: ServiceSpec) => ServiceSpec;

/** Like the next two functions, it returns the same object if no spec changes. */
export function withOwnSpec<T extends { readonly spec: ServiceSpec }>(
  holder: T,
  change: SpecChange,
): T {
  const spec = change(holder.spec);
  return spec === holder.spec ? holder : { ...holder, spec };
}

export function withServiceSpecs(stored: Service, change: SpecChange): Service {
  const service = withOwnSpec(stored, change);
  if (service.previousSpec === undefined) return service;
  const previousSpec = change(service.previousSpec);
  return previousSpec === service.previousSpec ? service : { ...service, previousSpec };
}

export function withStackSpecs(version: StackVersion, change: SpecChange): StackVersion {
  const services = version.services.map((service) => withOwnSpec(service, change));
  const isUnchanged = services.every((service, at) => service === version.services[at]);
  return isUnchanged ? version : { ...version, services };
}
