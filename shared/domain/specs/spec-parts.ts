/** Reads and replaces the parts of a service's spec that a stack's file does not decide. */
import type { StackFile } from "../objects.ts";
import { type ConfigReference, DEFAULTS, type SecretReference, type ServiceSpec } from "../spec.ts";

export function filesOf(spec: ServiceSpec): readonly StackFile[] {
  const { Secrets = [], Configs = [] } = spec.TaskTemplate?.ContainerSpec ?? {};
  return [...Secrets.map(secretOf), ...Configs.map(configOf)];
}

function secretOf({ SecretID: id = "", SecretName: name = "" }: SecretReference): StackFile {
  return { kind: "secret", id, name };
}

function configOf({ ConfigID: id = "", ConfigName: name = "" }: ConfigReference): StackFile {
  return { kind: "config", id, name };
}

export function withFileIds(spec: ServiceSpec, idOf: (file: StackFile) => string): ServiceSpec {
  const container = spec.TaskTemplate?.ContainerSpec;
  if (container === undefined) return spec;
  const Secrets = container.Secrets?.map((one) => ({ ...one, SecretID: idOf(secretOf(one)) }));
  const Configs = container.Configs?.map((one) => ({ ...one, ConfigID: idOf(configOf(one)) }));
  const ContainerSpec = { ...container, ...(Secrets && { Secrets }), ...(Configs && { Configs }) };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
}

export function networksOf(spec: ServiceSpec): readonly string[] {
  const attachments = [...(spec.TaskTemplate?.Networks ?? []), ...(spec.Networks ?? [])];
  return attachments.map(({ Target = "" }) => Target);
}

export function withNetworks(spec: ServiceSpec, targetOf: (target: string) => string): ServiceSpec {
  const [ofTask, ofService] = [spec.TaskTemplate?.Networks, spec.Networks].map((attachments) =>
    attachments?.map((one) => ({ ...one, Target: targetOf(one.Target ?? "") })),
  );
  return {
    ...spec,
    ...(ofService && { Networks: ofService }),
    ...(ofTask && { TaskTemplate: { ...spec.TaskTemplate, Networks: ofTask } }),
  };
}

export function imageOf(spec: ServiceSpec): string {
  return spec.TaskTemplate?.ContainerSpec?.Image ?? "";
}

/** `docker stack deploy` sends the bare name of a variable that it should pass on and lacks. */
export function variablesOf({ TaskTemplate }: ServiceSpec): ReadonlyMap<string, string> {
  const entries = (TaskTemplate?.ContainerSpec?.Env ?? []).map((one) => one.split("="));
  return new Map(entries.map(([name = "", ...value]) => [name, value.join("=")]));
}

/** Takes over the other spec's count of restarts by hand, whose change would replace all tasks. */
export function withForceUpdateOf(other: ServiceSpec, spec: ServiceSpec): ServiceSpec {
  const ForceUpdate = other.TaskTemplate?.ForceUpdate ?? 0;
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ForceUpdate } };
}

export function withReplicasOf(other: ServiceSpec, spec: ServiceSpec): ServiceSpec {
  if (!isReplicated(spec) || !isReplicated(other)) return spec;
  const Replicas = other.Mode?.Replicated?.Replicas ?? DEFAULTS.replicated.Replicas;
  return { ...spec, Mode: { Replicated: { Replicas } } };
}

function isReplicated({ Mode = {} }: ServiceSpec): boolean {
  return (Mode.Global ?? Mode.GlobalJob ?? Mode.ReplicatedJob) === undefined;
}

/** Fills in what a stack's file leaves to the stored service. */
export function asUpdateOf(stored: ServiceSpec, spec: ServiceSpec): ServiceSpec {
  return withPlatformsOf(stored, withForceUpdateOf(stored, spec));
}

/** An image's digest decides its platforms, and clients list those in different ways. */
function withPlatformsOf(other: ServiceSpec, spec: ServiceSpec): ServiceSpec {
  const digestOf = (one: ServiceSpec): string | undefined => imageOf(one).split("@")[1];
  const Platforms = other.TaskTemplate?.Placement?.Platforms;
  if (Platforms === undefined || digestOf(spec) === undefined) return spec;
  const [had, wanted] = [platformsOf(other), platformsOf(spec)];
  if (digestOf(spec) !== digestOf(other) || (wanted !== "" && wanted !== had)) return spec;
  const Placement = { ...spec.TaskTemplate?.Placement, Platforms };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, Placement } };
}

/** Leaves out repetitions, and the attestations that the docker CLI lists as platforms. */
function platformsOf(spec: ServiceSpec): string {
  const all = (spec.TaskTemplate?.Placement?.Platforms ?? []).map(
    ({ OS = "", Architecture = "" }) => `${OS}/${Architecture}`,
  );
  return [...new Set(all.filter((one) => !one.includes("unknown")))].sort().join();
}
