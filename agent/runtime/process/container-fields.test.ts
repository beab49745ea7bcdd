import { describe, expect, test } from "vitest";
import type { ContainerSpec, ResourceRequirements } from "../../../shared/domain/spec.ts";
import { type Confinement, refusalOf } from "./container-fields.ts";

const confined: Confinement = { agentIsRoot: true, taskIsRoot: false, cgroups: true };
const root: Confinement = { ...confined, taskIsRoot: true };
const user: Confinement = { agentIsRoot: false, taskIsRoot: false, cgroups: false };

const refusal = (spec: object, how: Confinement = confined): string | undefined =>
  refusalOf(spec as ContainerSpec, {}, how);

describe("refuses an unsupported option and names its field", () => {
  test.each<[string, object, Confinement?]>([
    ["--cap-add NET_ADMIN,SYS_TIME", { CapabilityAdd: ["NET_ADMIN", "SYS_TIME"] }],
    ["--cap-drop ALL", { CapabilityDrop: ["ALL"] }, root],
    ["--sysctl net.core.somaxconn=9", { Sysctls: { "net.core.somaxconn": "9" } }],
    ["--dns 192.0.2.1", { DNSConfig: { Nameservers: ["192.0.2.1"], Search: ["lan"] } }],
    ["--host 1.2.3.4 a", { Hosts: ["1.2.3.4 a"] }],
    ["--tty", { TTY: true }],
    ["--isolation hyperv", { Isolation: "hyperv" }],
    [
      "--security-opt seccomp=custom",
      { Privileges: { Seccomp: { Mode: "custom", Profile: "e30=" } } },
    ],
    ["--security-opt apparmor=default", { Privileges: { AppArmor: { Mode: "default" } } }],
    ["--security-opt label Type=web_t", { Privileges: { SELinuxContext: { Type: "web_t" } } }],
    // A newer client's field, and a name that every object has.
    ["Landlock Paths=/srv", { Landlock: { Paths: ["/srv"] } }],
    ["toString x", { toString: "x" }],
  ])("%s", (words, spec, how) => {
    const expected = `${words}: the process runtime cannot apply it (ContainerSpec.`;
    expect(refusal(spec, how)).toContain(expected);
  });
});

test("refuses fields that need root when skepd is not root", () => {
  const mount = { Type: "tmpfs", Target: "/v" };
  const specs = { User: "web", Groups: ["a"], Hostname: "h", Mounts: [mount], ReadOnly: true };
  for (const [field, value] of Object.entries(specs)) {
    expect(refusal({ [field]: value })).toBeUndefined();
    expect(refusal({ [field]: value }, user)).toMatch(`skepd is not root on this node`);
  }
});

test("allows a read-only file system for every user except root", () => {
  expect(refusal({ ReadOnly: true })).toBeUndefined();
  expect(refusal({ ReadOnly: true }, root)).toMatch(/^--read-only: a process of the user root/);
});

test("accepts clients' default values and disabled options", () => {
  const Privileges = {
    CredentialSpec: null,
    SELinuxContext: { Disable: true },
    Seccomp: { Mode: "unconfined" },
    AppArmor: { Mode: "disabled" },
    NoNewPrivileges: true,
  };
  const empty = { Isolation: "default", DNSConfig: {}, Hosts: [], TTY: false, Init: false };
  expect(refusal({ ...empty, CapabilityDrop: ["ALL"], Privileges })).toBeUndefined();
});

test("refuses limits without cgroups, and any swap limit", () => {
  const limits: ResourceRequirements = { Limits: { MemoryBytes: 1 } };
  expect(refusalOf({}, limits, confined)).toBeUndefined();
  expect(refusalOf({}, limits, user)).toMatch(/^--limit-\* MemoryBytes=1: .*\(Resources.Limits\)/);
  expect(refusalOf({}, { SwapBytes: 5, MemorySwappiness: -1 }, confined)).toMatch(
    /^--memory-swap 5/,
  );
  expect(refusalOf({}, { MemorySwappiness: -1 }, confined)).toBeUndefined();
});

test("accepts the options that protect nothing", () => {
  const DNSConfig = { Search: ["lan"], Options: ["ndots:2"] };
  const spec = { DNSConfig, OpenStdin: true, Init: true, OomScoreAdj: 5 };
  expect(
    refusalOf({ ...spec, Isolation: "process" }, { MemorySwappiness: 10 }, user),
  ).toBeUndefined();
});
