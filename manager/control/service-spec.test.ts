import { describe, expect, it } from "vitest";
import { ClusterError } from "../../shared/util/errors.ts";
import { SERVICE_LABELS } from "../process/features.ts";
import { parseServiceSpec } from "./service-spec.ts";

const parse = (document: unknown, stored?: object) =>
  parseServiceSpec(document, SERVICE_LABELS, stored);

const CONTAINER = { Image: "nginx:1.27" };

function withContainer(fields: object): object {
  return { Name: "web", TaskTemplate: { ContainerSpec: { ...CONTAINER, ...fields } } };
}
function withTask(fields: object): object {
  return { Name: "web", TaskTemplate: { ContainerSpec: CONTAINER, ...fields } };
}
function withSpec(fields: object): object {
  return { ...withContainer({}), ...fields };
}
function withPort(...ports: readonly object[]): object {
  return withSpec({ EndpointSpec: { Ports: ports } });
}
function withCron(Labels: object): object {
  return withSpec({ Labels, Mode: { ReplicatedJob: {} } });
}
function withGeneric(...GenericResources: readonly object[]): object {
  return withTask({ Resources: { Reservations: { GenericResources } } });
}
function gpu(Value: string): object {
  return { NamedResourceSpec: { Kind: "gpu", Value } };
}

function refusal(document: unknown): string {
  try {
    parse(document);
  } catch (error) {
    if (error instanceof ClusterError) return `${error.code} ${error.message}`;
    throw error;
  }
  return "accepted";
}

const bind = { Type: "bind", Source: "/src", Target: "/dst" };
const file = { Name: "f" };

const REFUSED: readonly (readonly [name: string, document: unknown, refusal: RegExp])[] = [
  ["no object", 7, /body: 7: expected an object/],
  ["no name", withSpec({ Name: "" }), /meta: name must be provided/],
  ["long name", withSpec({ Name: "a".repeat(64) }), /name must be 63 characters or fewer/],
  ["a dot outside a stack", withSpec({ Name: "a.b" }), /valid as a DNS name component/],
  ["bad name", withSpec({ Name: "-web" }), /name must be valid as a DNS name component/],
  ["long bad name", withSpec({ Name: `${"a".repeat(62)}!` }), /valid as a DNS name component/],
  ["wrong type", withSpec({ Name: 7 }), /Name: 7: expected a string/],
  ["prototype", JSON.parse('{"__proto__":{}}'), /__proto__: expected another name/],
  ["prototype in labels", JSON.parse('{"Labels":{"__proto__":"x"}}'), /Labels.__proto__/],
  ["no task", { Name: "web" }, /TaskSpec: missing runtime/],
  ["plugin", withTask({ PluginSpec: {} }), /UNIMPLEMENTED .*PluginSpec/],
  ["attachment", withTask({ Runtime: "attachment" }), /UNIMPLEMENTED .*NetworkAttachmentSpec/],
  ["no image", withContainer({ Image: "" }), /ContainerSpec: image reference must be provided/],
  ["bad image", withContainer({ Image: "NGINX" }), /"NGINX" is not a valid repository\/tag/],
  ["bad tag", withContainer({ Image: "nginx:-" }), /is not a valid repository\/tag/],
  ["grace", withContainer({ StopGracePeriod: -1 }), /StopGracePeriod: -1: cannot be negative/],
  ["health", withContainer({ Healthcheck: { Interval: 10 } }), /Interval in HealthConfig/],
  ["retries", withContainer({ Healthcheck: { Retries: -1 } }), /Retries in HealthConfig/],
  ["twice mounted", withContainer({ Mounts: [bind, bind] }), /duplicate mount point: \/dst/],
  ["relative", withContainer({ Mounts: [{ ...bind, Target: "d" }] }), /invalid mount target/],
  ["bind source", withContainer({ Mounts: [{ ...bind, Source: "s" }] }), /invalid bind mount/],
  ["volume", withContainer({ Mounts: [{ ...bind, Type: "volume" }] }), /invalid volume mount/],
  ["mount type", withContainer({ Mounts: [{ ...bind, Type: "nfs" }] }), /Mounts\[0\].Type: "nfs"/],
  ["cluster mount", withContainer({ Mounts: [{ ...bind, Type: "cluster" }] }), /not supported/],
  ["secret id", withContainer({ Secrets: [{ SecretName: "s" }] }), /malformed secret reference/],
  [
    "secret target",
    withContainer({ Secrets: [{ SecretID: "i", SecretName: "s" }] }),
    /malformed secret reference, no target provided/,
  ],
  [
    "same target",
    withContainer({
      Configs: ["a", "b"].map((n) => ({ ConfigID: n, ConfigName: n, File: file })),
    }),
    /config references 'a' and 'b' have a conflicting target: 'f'/,
  ],
  ["env", withContainer({ Env: ["=x"] }), /Env\[0\]: "=\[hidden\]": invalid environment variable/],
  ["template", withContainer({ Hostname: "{{.Nope.ID}}" }), /expanding ContainerSpec.Hostname/],
  ["health kind", withContainer({ Healthcheck: { Test: ["BAD"] } }), /Test\[0\]: "BAD": expected/],
  ["host", withContainer({ Hosts: ["web"] }), /Hosts\[0\]: "web": expected "ADDRESS NAME/],
  ["dns", withContainer({ DNSConfig: { Nameservers: ["a"] } }), /Nameservers\[0\]: "a": expected/],
  ["hostname", withContainer({ Hostname: "a b" }), /Hostname: "a b": expected a host name/],
  ["ulimit", withContainer({ Ulimits: [{ Name: "x" }] }), /Ulimits\[0\].Name: "x": expected one/],
  [
    "soft limit",
    withContainer({ Ulimits: [{ Name: "nofile", Soft: 2, Hard: 1 }] }),
    /Ulimits\[0\].Soft: 2: expected at most Hard \(1\)/,
  ],
  [
    "credential",
    withContainer({ Privileges: { CredentialSpec: { File: "f" } } }),
    /UNIMPLEMENTED .*CredentialSpec: not supported/,
  ],
  [
    "type of a later version",
    withTask({ Resources: { SwapBytes: "x" } }),
    /Resources.SwapBytes: "x": expected an integer/,
  ],
  ["oom", withContainer({ OomScoreAdj: 1001 }), /OomScoreAdj: 1001: expected a value/],
  [
    "cpu",
    withTask({ Resources: { Limits: { NanoCPUs: 1000 } } }),
    /Limits: invalid cpu value 0.000001: Must be at least 0.001/,
  ],
  [
    "memory",
    withTask({ Resources: { Reservations: { MemoryBytes: 4096 } } }),
    /Reservations: invalid memory value 4096: Must be at least 4MiB/,
  ],
  ["one GPU twice", withGeneric(gpu("a"), gpu("a")), /duplicate kind "gpu=a"/],
  ["no GPU", withGeneric({ DiscreteResourceSpec: { Kind: "gpu", Value: 0 } }), /at least 1/],
  ["fraction", withTask({ Resources: { Limits: { NanoCPUs: 1.5 } } }), /expected an integer/],
  ["delay", withTask({ RestartPolicy: { Delay: -1 } }), /restart-delay cannot be negative: -1ns/],
  ["condition", withTask({ RestartPolicy: { Condition: "x" } }), /one of none, on-failure, any/],
  ["constraint", withTask({ Placement: { Constraints: ["node.role"] } }), /constraint expected/],
  ["preference", withTask({ Placement: { Preferences: [{}] } }), /Preferences\[0\]/],
  ["two modes", withSpec({ Mode: { Global: {}, Replicated: {} } }), /only one service mode/],
  ["replicas", withSpec({ Mode: { Replicated: { Replicas: -1 } } }), /Replicas: -1: expected/],
  ["too many", withSpec({ Mode: { Replicated: { Replicas: 1e9 } } }), /expected at most 1000000/],
  ["job update", withSpec({ Mode: { GlobalJob: {} }, UpdateConfig: {} }), /not allowed for jobs/],
  ["max per node", { ...withTask({ Placement: { MaxReplicas: 1 } }), Mode: { Global: {} } }, /max/],
  ["ratio", withSpec({ UpdateConfig: { MaxFailureRatio: 2 } }), /update-maxfailureratio/],
  ["rollback", withSpec({ RollbackConfig: { FailureAction: "rollback" } }), /pause or continue/],
  ["port 0", withPort({ TargetPort: 0, PublishMode: "host" }), /Ports\[0\].TargetPort/],
  ["port too large", withPort({ TargetPort: 80, PublishedPort: 65_536 }), /expected at most 65535/],
  [
    "port twice",
    withPort(
      { TargetPort: 80, PublishedPort: 80, PublishMode: "host" },
      { TargetPort: 81, PublishedPort: 80, PublishMode: "host" },
    ),
    /duplicate published ports provided: 80\/tcp/,
  ],
  [
    "dnsrr",
    withSpec({ EndpointSpec: { Mode: "dnsrr", Ports: [{ TargetPort: 80 }] } }),
    /ingress mode can't be used with dnsrr mode/,
  ],
  ["network", withTask({ Networks: [{ Aliases: ["web"] }] }), /Networks\[0\].Target: expected a/],
  [
    "alias",
    withTask({ Networks: [{ Target: "n", Aliases: ["a b"] }] }),
    /Networks\[0\].Aliases\[0\]: "a b": expected a host name/,
  ],
  [
    "on/off label",
    withSpec({ Labels: { "skep.lb.sticky": "maybe" } }),
    /"maybe": expected on or off/,
  ],
  ["canary", withSpec({ Labels: { "skep.update.canary": "0%" } }), /"0%": expected a number of/],
  [
    "canary's wait",
    withSpec({ Labels: { "skep.update.canary.wait": "10m" } }),
    /canary.wait"\]: expected the label skep.update.canary too/,
  ],
  ["timeout", withSpec({ Labels: { "skep.update.timeout": "10" } }), /"10": expected a duration/],
  [
    "job's update",
    withSpec({ Labels: { "skep.update.timeout": "1m" }, Mode: { GlobalJob: {} } }),
    /timeout"\]: expected no job/,
  ],
  [
    "publish address",
    withSpec({ Labels: { "skep.publish.address": "eth0" } }),
    /publish.address"\]: "eth0": expected an address of a host/,
  ],
  ["cron", withCron({ "skep.cron": "3 o'clock" }), /cron"\]: "3 o'clock": expected a cron expr/],
  [
    "timezone",
    withCron({ "skep.cron": "@daily", "skep.cron.timezone": "Mars" }),
    /timezone"\]: "Mars": expected a name like Europe\/Berlin/,
  ],
  ["window", withCron({ "skep.cron": "@daily", "skep.cron.window": "0s" }), /at least 1s/],
  [
    "cron missing",
    withCron({ "skep.cron.overlap": "skip" }),
    /overlap"\]: expected the label skep.c/,
  ],
  [
    "cron of no job",
    withSpec({ Labels: { "skep.cron": "@daily" } }),
    /cron"\]: replicated: expected a service of the mode replicated-job or global-job/,
  ],
];

describe("refused service specs", () => {
  it.each(REFUSED)("%s", (_name, document, expected) => {
    expect(refusal(document)).toMatch(expected);
  });

  it("too many levels of nesting", () => {
    let deep: object = {};
    for (let i = 0; i < 1000; i++) deep = { Deep: deep };
    expect(refusal(withSpec(deep))).toMatch(/levels of nesting/);
  });
});

describe("accepted service specs", () => {
  it.each([
    ["registry with port", withContainer({ Image: "reg.example:5000/a/b:v1" })],
    ["digest", withContainer({ Image: `nginx:1@sha256:${"a".repeat(64)}` })],
    ["host port", withPort({ TargetPort: 80, PublishedPort: 80, PublishMode: "host" })],
    ["both protocols", withPort(...["tcp", "udp"].map((Protocol) => host(Protocol)))],
    ["predefined network", withTask({ Networks: [{ Target: "host" }] })],
    ["template", withContainer({ Hostname: "{{.Service.Name}}-{{.Task.Slot}}" })],
    ["job", withSpec({ Mode: { ReplicatedJob: { MaxConcurrent: 2, TotalCompletions: 9 } } })],
    [
      "a count beside a name",
      withGeneric({ DiscreteResourceSpec: { Kind: "gpu", Value: 1 } }, gpu("a")),
    ],
    [
      "a dot in a stack",
      withSpec({ Name: "s_a.b", Labels: { "com.docker.stack.namespace": "s" } }),
    ],
    ["two GPUs by name", withGeneric(gpu("a"), gpu("b"))],
    ["templated mount", withContainer({ Mounts: [{ ...bind, Source: "/d/{{.Task.Slot}}" }] })],
  ])("%s", (_name, document) => {
    expect(refusal(document)).toBe("accepted");
  });

  it("keeps the largest 64-bit numbers readable for Go clients", () => {
    const longest = JSON.parse('{"StopGracePeriod":9223372036854775807}');
    const kept = JSON.stringify(parse(withContainer(longest)));
    const [, digits = ""] = /"StopGracePeriod":(\d+)/.exec(kept) ?? [];
    expect(BigInt(digits)).toBeLessThan(2n ** 63n);
    expect(BigInt(digits)).toBeGreaterThan(2n ** 63n - 2048n);
  });

  it("accepts field names in any case, empty strings and nulls, like Go", () => {
    const spec = parse({
      name: "web",
      tasktemplate: { containerspec: { image: "nginx", env: null } },
      EndpointSpec: { Mode: "" },
      Later: { than: "this version" },
    });
    expect(spec).toEqual({
      Name: "web",
      TaskTemplate: { ContainerSpec: { Image: "nginx" } },
      EndpointSpec: {},
      Later: { than: "this version" },
    });
  });
});

describe("swap", () => {
  const Limits = { MemoryBytes: 64 * 2 ** 20 };

  it.each([
    [{ SwapBytes: 5 }, "SwapBytes: 5: memory swap provided, but no memory-limit was set"],
    [{ Limits, SwapBytes: -2 }, "SwapBytes: -2: expected bytes, or -1 for no limit"],
    [{ MemorySwappiness: 101 }, "MemorySwappiness: 101: expected 0 to 100"],
  ])("refuses %j, unless the service has it already", (Resources, message) => {
    const spec = withTask({ Resources });
    expect(refusal(spec)).toContain(message);
    expect(parse(spec, spec)).toEqual(spec);
  });
});

function host(Protocol: string): object {
  return { Protocol, TargetPort: 53, PublishedPort: 53, PublishMode: "host" };
}
