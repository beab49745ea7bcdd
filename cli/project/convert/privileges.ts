/** Converts what a container may do, and which namespaces it shares with its node. */
import { resolve } from "node:path";
import { LABELS } from "../../../shared/domain/gen/labels.ts";
import type { ContainerSpec, Privileges } from "../../../shared/domain/spec.ts";
import type { Service } from "../read/model.ts";
import { defined, type Part, type ServiceScope, someOf } from "./scope.ts";

const SELINUX_PARTS: Readonly<Record<string, string>> = {
  user: "User",
  role: "Role",
  type: "Type",
  level: "Level",
};

export const SHARED_NAMESPACE =
  "each task is placed and replaced separately, so it can share no namespace with another container";

export function privilegesOf(scope: ServiceScope): Part {
  const { service } = scope;
  const { privileges, others } = securityOf(scope);
  const added = capabilities(service.cap_add);
  const dropped = capabilities(service.cap_drop);
  const container = defined<ContainerSpec>({
    Privileges: defined<Privileges>(privileges),
    CapabilityAdd: someOf(added),
    // As for Docker's CLI, a capability in both lists is added.
    CapabilityDrop: someOf(dropped.filter((name) => !added.includes(name))),
  });
  return {
    container,
    labels: service.privileged === true ? { [LABELS.privileged.name]: "on" } : {},
    engine: {
      SecurityOpt: someOf(others),
      PidMode: namespaceOf(scope, "pid"),
      IpcMode: namespaceOf(scope, "ipc"),
      UTSMode: service.uts,
      UsernsMode: service.userns_mode,
      CgroupnsMode: service.cgroup,
    },
  };
}

function capabilities(given: readonly string[] = []): readonly string[] {
  const names = given.map((name) => name.trim().toUpperCase());
  if (names.includes("ALL")) return ["ALL"];
  return [...new Set(names.map((name) => name.replace(/^(?:CAP_)?/, "CAP_")))].toSorted();
}

function namespaceOf({ service, say }: ServiceScope, field: "pid" | "ipc"): string | undefined {
  const mode = service[field];
  if (!mode?.includes(":")) return mode;
  const instead = `Use ${field}: host in both, on one node, or run both programs in one container`;
  say("lost", [field], `${mode}: ${SHARED_NAMESPACE}. ${instead}`);
  return undefined;
}

/** Docker takes `key=value` and the older `key:value`. */
function splitOption(option: string): readonly [key: string, value: string | undefined] {
  const [, key = "", value] = /^([^=:]*)(?:[=:](.*))?$/s.exec(option) ?? [];
  return [key, value];
}

/** The files of the service's seccomp profiles. */
export function profilesOf({ security_opt = [] }: Service, folder: string): readonly string[] {
  return security_opt.map(splitOption).flatMap(([key, value = ""]) => {
    const isFile = key === "seccomp" && !["", "unconfined", "builtin"].includes(value);
    return isFile ? [resolve(folder, value)] : [];
  });
}

/** `others` are the options that a service's spec has no field for. */
function securityOf(scope: ServiceScope): { privileges: Privileges; others: readonly string[] } {
  let privileges: Privileges = {};
  const others: string[] = [];
  for (const [at, option] of (scope.service.security_opt ?? []).entries()) {
    const known = privilegeOf(option, privileges, scope, at);
    if (known === undefined) others.push(splitOption(option).join("=").replace(/=$/, ""));
    privileges = { ...privileges, ...known };
  }
  return { privileges, others };
}

function privilegeOf(
  option: string,
  before: Privileges,
  scope: ServiceScope,
  at: number,
): Privileges | undefined {
  const [key, value = ""] = splitOption(option);
  if (key === "no-new-privileges" && /^(?:|1|t|true)$/i.test(value))
    return { NoNewPrivileges: true };
  if (key === "no-new-privileges" && /^(?:0|f|false)$/i.test(value)) return {};
  if (key === "apparmor" && value === "unconfined") return { AppArmor: { Mode: "disabled" } };
  if (key === "seccomp") return seccompOf(value, scope, at);
  if (key !== "label") return undefined;
  if (value === "disable") return { SELinuxContext: { Disable: true } };
  const [part, name] = splitOption(value);
  const field = SELINUX_PARTS[part];
  return field === undefined
    ? undefined
    : { SELinuxContext: { ...before.SELinuxContext, [field]: name } };
}

function seccompOf(value: string, { folder, files, say }: ServiceScope, at: number): Privileges {
  if (value === "unconfined") return { Seccomp: { Mode: "unconfined" } };
  if (value === "builtin") return { Seccomp: { Mode: "default" } };
  const file = files.get(resolve(folder, value)) ?? { error: "expected a file, or unconfined" };
  if ("error" in file) {
    say("refused", ["security_opt", at], `${value}: ${file.error}`);
    return {};
  }
  try {
    JSON.parse(Buffer.from(file.data).toString("utf8"));
  } catch {
    say("refused", ["security_opt", at], `${value}: expected a seccomp profile in JSON`);
    return {};
  }
  return { Seccomp: { Mode: "custom", Profile: Buffer.from(file.data).toString("base64") } };
}
