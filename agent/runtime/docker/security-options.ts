/** Converts privileges into the engine's security options. */
import type { Privileges } from "../../../shared/domain/spec.ts";
import { jsonIn } from "../../../shared/util/json.ts";
import { TaskRejected } from "../runtime.ts";

/** Ignores `CredentialSpec`, which is for Windows. */
export function securityOptions(privileges: Privileges): readonly string[] {
  const { SELinuxContext, Seccomp, AppArmor, NoNewPrivileges } = privileges;
  return [
    ...selinux(SELinuxContext ?? {}),
    ...seccomp(Seccomp?.Mode ?? "default", Seccomp?.Profile ?? ""),
    ...(AppArmor?.Mode === "disabled" ? ["apparmor=unconfined"] : []),
    ...(NoNewPrivileges === true ? ["no-new-privileges=true"] : []),
  ];
}

function selinux(context: NonNullable<Privileges["SELinuxContext"]>): readonly string[] {
  if (context.Disable === true) return ["label=disable"];
  const parts = [
    ["user", context.User],
    ["role", context.Role],
    ["type", context.Type],
    ["level", context.Level],
  ] as const;
  return parts.flatMap(([key, value]) => (value ? [`label=${key}:${value}`] : []));
}

function seccomp(mode: string, profile: string): readonly string[] {
  if (mode === "default") return [];
  return [mode === "unconfined" ? "seccomp=unconfined" : `seccomp=${seccompJson(profile)}`];
}

/** Some clients send plain JSON instead of base64. */
function seccompJson(profile: string): string {
  const text = profile.trimStart().startsWith("{") ? profile : fromBase64(profile);
  if (jsonIn(text) !== undefined) return text;
  throw new TaskRejected(
    `ContainerSpec.Privileges.Seccomp.Profile: "${profile.slice(0, 40)}…" is not valid; ` +
      "expected a JSON document in base64",
  );
}

function fromBase64(text: string): string {
  return Buffer.from(text, "base64").toString("utf8");
}
