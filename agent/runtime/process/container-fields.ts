/**
 * Decides which container spec fields the process runtime can apply. It refuses the others, so that
 * no service runs without a protection that it asked for.
 */
import { needsContainer } from "../../../shared/domain/devices/node-devices.ts";
import type {
  ContainerSpec,
  Privileges,
  ResourceRequirements,
} from "../../../shared/domain/spec.ts";
import { TaskRejected } from "../runtime.ts";

export interface Confinement {
  readonly agentIsRoot: boolean;
  /** The task runs as root and sees the host's file system. */
  readonly taskIsRoot: boolean;
  readonly cgroups: boolean;
}

/** Returns why a value can't be applied. */
type Rule<Value> = (value: Value, how: Confinement) => string | undefined;
type Rules<Document> = {
  readonly [Field in keyof Document]-?: Rule<NonNullable<Document[Field]>>;
};

const applied = (): undefined => undefined;
/**
 * For an option that protects nothing, so a task may run without it. The manager warns where it
 * has no effect (manager/control/ignored-options.ts).
 */
const appliedIfPossible = applied;

/** @param option as the docker CLI or a stack file names it */
function refused(option: string, why = "the process runtime cannot apply it"): Rule<unknown> {
  return (value) => `${option}${shown(value)}: ${why}`;
}

function byRoot(option: string): Rule<unknown> {
  const rule = refused(option, "skepd is not root on this node and cannot apply it");
  return (value, how) => (how.agentIsRoot ? undefined : rule(value, how));
}

const CONTAINER: Rules<ContainerSpec> = {
  Image: applied,
  Labels: applied,
  Command: applied,
  Args: applied,
  Hostname: byRoot("--hostname"),
  Env: applied,
  Dir: applied,
  User: byRoot("--user"),
  Groups: byRoot("--group"),
  Privileges: applied,
  // Process 1 of the namespaces already reaps orphans.
  Init: appliedIfPossible,
  StopSignal: applied,
  TTY: refused("--tty"),
  OpenStdin: appliedIfPossible,
  ReadOnly: (value, how) =>
    how.taskIsRoot
      ? refused("--read-only", "a process of the user root sees the host's files")(value, how)
      : byRoot("--read-only")(value, how),
  Mounts: byRoot("--mount"),
  StopGracePeriod: applied,
  Healthcheck: applied,
  Hosts: refused("--host"),
  DNSConfig: ({ Nameservers }, how) =>
    isSet(Nameservers) ? refused("--dns")(Nameservers, how) : undefined,
  Secrets: byRoot("--secret"),
  Configs: byRoot("--config"),
  Isolation: (value, how) => (value === "hyperv" ? refused("--isolation")(value, how) : undefined),
  Sysctls: refused("--sysctl"),
  CapabilityAdd: refused("--cap-add"),
  CapabilityDrop: (value, how) => (how.taskIsRoot ? refused("--cap-drop")(value, how) : undefined),
  Ulimits: applied,
  OomScoreAdj: appliedIfPossible,
  FromLabels: (value, how) =>
    needsContainer(value) ? refused("a label for containers")(value, how) : undefined,
};

/** Only disabling these is possible. */
const PRIVILEGES: Rules<Privileges> = {
  CredentialSpec: refused("--credential-spec"),
  SELinuxContext: (value, how) =>
    value.Disable === true ? undefined : refused("--security-opt label")(value, how),
  Seccomp: ({ Mode = "custom" }, how) =>
    Mode === "unconfined" ? undefined : refused(`--security-opt seccomp=${Mode}`)(true, how),
  AppArmor: ({ Mode = "default" }, how) =>
    Mode === "disabled" ? undefined : refused(`--security-opt apparmor=${Mode}`)(true, how),
  NoNewPrivileges: applied,
};

const RESOURCES: Rules<ResourceRequirements> = {
  Limits: (value, how) =>
    how.cgroups
      ? undefined
      : refused("--limit-*", "skepd can make no cgroups on this node")(value, how),
  Reservations: applied,
  SwapBytes: refused("--memory-swap"),
  MemorySwappiness: appliedIfPossible,
};

export function refusalOf(
  spec: ContainerSpec,
  resources: ResourceRequirements,
  how: Confinement,
): string | undefined {
  return (
    firstRefusal(CONTAINER, spec, how, "ContainerSpec") ??
    firstRefusal(PRIVILEGES, spec.Privileges ?? {}, how, "ContainerSpec.Privileges") ??
    firstRefusal(RESOURCES, resources, how, "Resources")
  );
}

function firstRefusal<Document extends object>(
  rules: Rules<Document>,
  document: Document,
  how: Confinement,
  at: string,
): string | undefined {
  for (const [field, value] of Object.entries(document)) {
    if (!isSet(value)) continue;
    // From a newer client.
    const known = Object.hasOwn(rules, field);
    const rule = known ? rules[field as keyof Document] : refused(field);
    const refusal = (rule as Rule<unknown>)(value, how);
    if (refusal !== undefined) return `${refusal} (${at}.${field})`;
  }
  return undefined;
}

export function unexpected(field: string, value: string, expected: string): TaskRejected {
  return new TaskRejected(`ContainerSpec.${field}: "${value}" is refused; expected ${expected}`);
}

/** Clients send many empty lists and objects. */
export function isSet(value: unknown): boolean {
  if (typeof value === "object" && value !== null) return Object.values(value).some(isSet);
  return value !== undefined && value !== null && value !== "" && value !== false && value !== 0;
}

const SHOWN_CHARACTERS = 60;

function shown(value: unknown): string {
  if (value === true) return "";
  const text = typeof value === "string" ? value : wordsOf(value).join(",");
  return ` ${text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS)}…` : text}`;
}

function wordsOf(value: unknown): readonly string[] {
  if (typeof value !== "object" || value === null) return [String(value)];
  if (Array.isArray(value)) return value.flatMap(wordsOf);
  return Object.entries(value)
    .filter(([, inner]) => isSet(inner))
    .map(([name, inner]) => `${name}=${wordsOf(inner).join(",")}`);
}
