import { describe, expect, test } from "vitest";
import { expandSpec } from "../../../shared/domain/specs/expand-spec.ts";
import { expandTemplate } from "../../../shared/domain/specs/template.ts";
import { convertProject, convertWeb, running, saying } from "../testing.ts";
import { untimedServices } from "./lifecycle.ts";

const STACK = { "com.docker.stack.namespace": "shop" };
const fileWith = (text, isExecutable = false) => ({ data: Buffer.from(text), isExecutable });

test("a service gets the spec that docker stack deploy gives it", () => {
  const { spec, said } = convertWeb(
    {
      restart: "unless-stopped",
      environment: { b: "1", B: "", A: null },
      cap_add: ["net_admin", "CAP_CHOWN"],
      cap_drop: ["chown", "mknod"],
      extra_hosts: ["six=::1"],
      ulimits: { nproc: 5, core: {} },
      cpus: 0.3,
      networks: { front: { aliases: ["www"] }, back: null },
      ports: [{ mode: "ingress", target: 80, published: "8080", protocol: "tcp" }],
      secrets: [{ source: "key", target: "/run/secrets/key" }],
      volumes: [{ type: "volume", source: "data", target: "/d", volume: {} }],
      deploy: { update_config: { delay: "1m30s" } },
    },
    {
      networks: {
        front: { name: "shop_front", driver: "bridge" },
        back: { name: "back", external: true },
      },
      volumes: { data: { name: "shop_data" } },
      secrets: { key: { name: "shop_key", file: "/key" } },
    },
    { files: new Map([["/key", fileWith("k")]]) },
  );
  expect(said).toEqual([]);
  expect(spec).toEqual({
    Networks: [{ Name: "shop_front", Driver: "overlay", Labels: STACK }],
    Secrets: [{ Name: "shop_key", Data: "aw==", Labels: STACK }],
    Configs: [],
    Services: [
      {
        Name: "shop_web",
        Labels: { ...STACK, "com.docker.stack.image": "web", "skep.start.timeout": "10m" },
        Mode: { Replicated: {} },
        UpdateConfig: { Parallelism: 1, Delay: 90e9 },
        EndpointSpec: {
          Ports: [{ Protocol: "tcp", TargetPort: 80, PublishedPort: 8080, PublishMode: "ingress" }],
        },
        TaskTemplate: {
          Resources: { Limits: { NanoCPUs: 300_000_000 } },
          Networks: [
            { Target: "back", Aliases: ["web"] },
            { Target: "shop_front", Aliases: ["www", "web"] },
          ],
          ContainerSpec: {
            Image: "web",
            Labels: STACK,
            Env: ["A", "B=", "b=1"],
            CapabilityAdd: ["CAP_CHOWN", "CAP_NET_ADMIN"],
            CapabilityDrop: ["CAP_MKNOD"],
            Hosts: ["::1 six"],
            Ulimits: [
              { Name: "core", Soft: 0, Hard: 0 },
              { Name: "nproc", Soft: 5, Hard: 5 },
            ],
            Secrets: [
              {
                SecretName: "shop_key",
                File: { Name: "/run/secrets/key", UID: "0", GID: "0", Mode: 0o444 },
              },
            ],
            Mounts: [
              {
                Type: "volume",
                Source: "shop_data",
                Target: "/d",
                VolumeOptions: { Labels: STACK },
              },
            ],
          },
        },
      },
    ],
  });
});

describe("the process", () => {
  test.each([
    ["{{range .}}{{.Message}}{{end}}", "{{range .}}{{.Message}}{{end}}"],
    ['{"a":{"b":1}} {{', '{"a":{"b":1}} {{'],
    ["{{{ name }}}", "{{{ name }}}"],
    ["peer{{.Task.Slot}}", "peer3"],
  ])("sees the value %s as %s", (A, seen) => {
    const { service, said } = convertWeb({ environment: { A } });
    const context = { service: { labels: {} }, node: {}, task: { slot: 3 } };
    expect(expandSpec(service, context).TaskTemplate.ContainerSpec.Env).toEqual([`A=${seen}`]);
    expect(said).toEqual([]);
  });

  test("a mistyped placeholder is named", () => {
    const { said } = convertWeb({ environment: { A: "{{.Task.Slott}}" } });
    expect(said).toEqual(saying("^notice services.web.environment.A"));
  });

  test("an empty entrypoint drops the image's", () => {
    expect(convertWeb({ entrypoint: [], command: ["a"] }).container.Command).toEqual([""]);
    expect(convertWeb({ entrypoint: [] }).said).toEqual(saying("^lost services.web.entrypoint"));
  });

  test.each([
    [["no-new-privileges:true"], { NoNewPrivileges: true }, undefined],
    [["no-new-privileges=false"], undefined, undefined],
    [
      ["seccomp:unconfined", "apparmor=unconfined"],
      { Seccomp: { Mode: "unconfined" }, AppArmor: { Mode: "disabled" } },
      undefined,
    ],
    [
      ["label:user:a", "label=level:s0:c1"],
      { SELinuxContext: { User: "a", Level: "s0:c1" } },
      undefined,
    ],
    [["seccomp=./own.json"], { Seccomp: { Mode: "custom", Profile: "e30=" } }, undefined],
    [
      ["apparmor:own", "systempaths=unconfined"],
      undefined,
      ["apparmor=own", "systempaths=unconfined"],
    ],
  ])("security_opt %j", (security_opt, privileges, others) => {
    const files = new Map([["/srv/shop/own.json", fileWith("{}")]]);
    const { container, engine } = convertWeb({ security_opt }, {}, { files });
    expect([container.Privileges, engine.SecurityOpt]).toEqual([privileges, others]);
  });

  test.each(["missing.json", "broken.json"])("the seccomp profile %s is refused", (name) => {
    const files = new Map([["/srv/shop/broken.json", fileWith("{")]]);
    const { said } = convertWeb({ security_opt: [`seccomp=${name}`] }, {}, { files });
    expect(said).toEqual(saying(`^refused services.web.security_opt.0: ${name}: expected`));
  });
});

describe("restarts and order", () => {
  test.each([
    [{}, { Condition: "on-failure" }],
    [{ restart: "no" }, { Condition: "none" }],
    [{ restart: "always" }, undefined],
    [{ restart: "on-failure:3" }, { Condition: "on-failure", MaxAttempts: 3 }],
    [{ deploy: { mode: "replicated-job" } }, undefined],
    [{ deploy: { restart_policy: { condition: "unless-stopped" } } }, { Condition: "any" }],
    [{ restart: "no", deploy: { restart_policy: { delay: "1s" } } }, { Delay: 1e9 }],
  ])("%j restarts with %j", (service, policy) => {
    expect(convertWeb(service).task.RestartPolicy).toEqual(policy);
  });

  test.each([undefined, { Condition: "any", Delay: 1e9 }, { Condition: "on-failure" }])(
    "an existing service keeps the policy %j until its file names one",
    (RestartPolicy) => {
      const stored = running({ TaskTemplate: { RestartPolicy } });
      const { task, labels, said } = convertWeb({}, {}, stored);
      expect([task.RestartPolicy, said]).toEqual([RestartPolicy, []]);
      expect(labels).not.toHaveProperty(["skep.start.timeout"]);
      expect(convertWeb({ restart: "no" }, {}, stored).task.RestartPolicy.Condition).toBe("none");
    },
  );

  test("a deploy names a kept policy that gives a task up", () => {
    const stored = running({ TaskTemplate: { RestartPolicy: { Condition: "none" } } });
    expect(convertWeb({}, {}, stored).said).toEqual(saying("^notice .*keeps `restart: no`"));
  });

  test("dependencies hold at every deploy, without those that no profile enables", () => {
    const depends_on = {
      migrate: { condition: "service_completed_successfully" },
      debug: { condition: "service_started", required: false },
    };
    const { labels, said } = convertWeb({ depends_on }, { services: { migrate: { image: "m" } } });
    expect(labels).toMatchObject({ "skep.after": "migrate:completed", "skep.after.updates": "on" });
    expect(said).toEqual([]);
  });

  const goesBack = { deploy: { update_config: { failure_action: "rollback" } } };
  test.each([
    ["keeps a long time", "30m", undefined, {}, "30m"],
    ["keeps a long time through a short --timeout", "30m", 25_000, {}, "30m"],
    ["takes a long --timeout", "30m", 900_000, {}, "15m"],
    ["does not take a short --timeout", "10m", 25_000, {}, "10m"],
    ["loses a short time that an earlier deploy has left", "25s", undefined, {}, "10m"],
    ["without a time gets none by default", undefined, undefined, {}, undefined],
    ["without a time gets the default with a short --timeout", undefined, 25_000, {}, "10m"],
    ["that goes back by itself takes a short --timeout", "10m", 25_000, goesBack, "25s"],
    ["that goes back by itself loses it with the next deploy", "25s", undefined, goesBack, "10m"],
    ["keeps the short time that the same command has left", "25s", 25_000, {}, "25s"],
    ["that goes back by itself keeps a long time", "30m", 25_000, goesBack, "30m"],
    ["that is a job keeps its time", "25s", undefined, { deploy: { mode: "global-job" } }, "25s"],
  ])("to start, a service %s", (_, stored, startTimeoutMs, service, expected) => {
    const Labels = stored && { "skep.start.timeout": stored };
    const { labels } = convertWeb(service, {}, { ...running({ Labels }), startTimeoutMs });
    expect(labels["skep.start.timeout"]).toBe(expected);
  });

  test("a service is untimed unless its file gives it a time", () => {
    const labels = { "skep.start.timeout": "10m" };
    const project = { name: "shop", services: { a: {}, b: { labels }, c: { deploy: { labels } } } };
    expect(untimedServices(project)).toEqual(["shop_a"]);
  });

  test("a platform chooses nodes", () => {
    const { task } = convertWeb({ platform: "linux/amd64" });
    expect(task.Placement.Constraints).toEqual(["node.platform.arch == x86_64"]);
    expect(convertWeb({ platform: "linux/arm64/v8" }).said).toEqual(saying("^lost .*no node has"));
  });
});

describe("mounts", () => {
  const anonymous = { volumes: [{ type: "volume", target: "/data" }] };

  test("an anonymous volume outlasts its task", () => {
    const [{ Source }] = convertWeb(anonymous).container.Mounts;
    expect(Source).toMatch(/^shop_web_\w{8}_\{\{\.Task\.Slot\}\}$/);
  });

  test("a task is not parted from the anonymous volume that it has", () => {
    const Mounts = [{ Type: "volume", Target: "/data" }];
    const stored = running({ TaskTemplate: { ContainerSpec: { Mounts } } });
    const single = convertWeb(anonymous, {}, stored);
    expect([single.container.Mounts, single.said]).toEqual([Mounts, []]);
    const several = convertWeb({ ...anonymous, scale: 2 }, {}, stored);
    expect(several.container.Mounts).toEqual(Mounts);
    expect(several.said).toEqual(saying("^notice .*anonymous"));
  });

  test("volumes_from mounts the other service's volumes", () => {
    const { spec } = convertWeb(
      { volumes_from: ["app:ro"] },
      { services: { app: { image: "a", ...anonymous } } },
    );
    const [borrowed, lent] = spec.Services.map((one) => one.TaskTemplate.ContainerSpec.Mounts[0]);
    expect(borrowed).toEqual({
      ...lent,
      Source: lent.Source.replace("{{.Task.Slot}}", "1"),
      ReadOnly: true,
    });
  });

  test.each(["container:app", "app"])("volumes_from %s has nothing to mount", (from) => {
    const { said } = convertWeb({ volumes_from: [from] }, { services: { app: { image: "a" } } });
    expect(said).toEqual(saying("^refused services.web.volumes_from.0: .*Name the volume"));
  });

  test.each([
    ["/srv/shop/data", 1],
    ["/srv/shopping", 0],
  ])("a volume that binds %s gets %i refusals", (device, count) => {
    const volumes = { v: { driver_opts: { type: "none", o: "bind", device } } };
    const { said } = convertWeb(
      { volumes: [{ type: "volume", source: "v", target: "/v" }] },
      { volumes },
    );
    expect(said).toHaveLength(count);
  });

  test("tmpfs keeps its options", () => {
    const { container, engine } = convertWeb({ tmpfs: ["/tmp", "/run:size=1m,uid=1"] });
    expect(container.Mounts).toEqual([{ Type: "tmpfs", Target: "/tmp" }]);
    expect(engine.Tmpfs).toEqual({ "/run": "size=1m,uid=1" });
  });
});

describe("secrets and configs", () => {
  test("come from the file's text and from the environment", () => {
    const objects = { configs: { c: { content: "a=1" } }, secrets: { s: { environment: "S" } } };
    const { spec } = convertWeb({}, objects, { variables: new Map([["S", "x\ny"]]) });
    expect([atob(spec.Configs[0].Data), atob(spec.Secrets[0].Data)]).toEqual(["a=1", "x\ny"]);
  });

  test("are refused without their data", () => {
    const secrets = { s: { environment: "S" }, t: { file: "/t" } };
    const { said } = convertWeb(
      {},
      { secrets },
      { files: new Map([["/t", { error: "no such file" }]]) },
    );
    expect(said).toEqual([
      ...saying("^refused secrets.s.environment: S is not set"),
      "refused secrets.t.file: /t: no such file",
    ]);
  });

  test("may be empty", () => {
    const given = [{ secrets: [{ source: "s" }] }, { secrets: { s: { environment: "S" } } }];
    const { spec, container } = convertWeb(...given, { variables: new Map([["S", ""]]) });
    const [{ Name, Data, Templating }] = spec.Secrets;
    expect([Name, Templating]).toEqual([container.Secrets[0].SecretName, { Name: "golang" }]);
    expect(expandTemplate(atob(Data), { dot: {} })).toBe("");
  });

  test("a script stays executable", () => {
    const files = new Map([["/s", fileWith("#!/bin/sh", true)]]);
    const { container } = convertWeb(
      { configs: [{ source: "c" }] },
      { configs: { c: { file: "/s" } } },
      { files },
    );
    expect(container.Configs[0].File.Mode).toBe(0o555);
  });
});

describe("labels", () => {
  test("a container's labels are the service's too, and Skep's only the service's", () => {
    const given = {
      caddy: "a.test",
      "skep.cron": "@daily",
      "skep.owner": "a",
      "com.docker.a": "b",
    };
    const { labels, container } = convertWeb({ labels: given });
    const { "skep.cron": _, ...others } = given;
    expect(container.Labels).toEqual({ ...STACK, ...others });
    expect(Object.keys(given).filter((name) => name in labels)).toEqual(["caddy", "skep.cron"]);
  });

  test("a program's labels in both places stay apart", () => {
    const { labels } = convertWeb({
      labels: { "traefik.a": "1" },
      deploy: { labels: { "traefik.b": "2" } },
    });
    expect([labels["traefik.a"], labels["traefik.b"]]).toEqual([undefined, "2"]);
  });

  test("Traefik is told the port", () => {
    const labels = { "traefik.http.routers.web.rule": "Host(`a.test`)" };
    const told = convertWeb({ labels, expose: ["8080/tcp"] }).labels;
    expect(told["traefik.http.services.shop-web.loadbalancer.server.port"]).toBe("8080");
    expect(convertWeb({ labels }).said).toEqual(saying("^notice .*Add expose"));
  });

  test.each([
    [{ command: ["--providers.docker=true"] }, 1],
    [{ environment: { TRAEFIK_PROVIDERS_DOCKER: "true" } }, 1],
    [{ command: ["--providers.docker", "--providers.docker.swarmMode=true"] }, 0],
    [{ command: ["--providers.swarm"] }, 0],
  ])("Traefik with %j gets %i refusals", (service, count) => {
    expect(convertWeb(service).said.filter((line) => line.startsWith("lost"))).toHaveLength(count);
  });

  test("a label does not replace the address of a port", () => {
    const deploy = { labels: { "skep.publish.bind": "127.0.0.1:1:1/tcp" } };
    const { said } = convertWeb({
      deploy,
      ports: [{ target: 2, published: "2", host_ip: "127.0.0.1" }],
    });
    expect(said).toEqual(saying("^refused .*skep.publish.bind"));
  });
});

test("a project without services is no application", () => {
  expect(convertProject({}).remarks).toMatchObject([{ verdict: "lost" }]);
});

test.each([
  ["start-first", {}, "auto"],
  ["a parallelism of 1", { update_config: { order: "start-first", parallelism: 1 } }, undefined],
  ["the default order", { update_config: {} }, undefined],
  ["one replica", { replicas: 1 }, undefined],
])("labels an open parallelism only where it counts: %s", (_what, fields, value) => {
  const deploy = { replicas: 3, update_config: { order: "start-first" }, ...fields };
  const { labels } = convertWeb({ healthcheck: { test: ["CMD", "true"] }, deploy });
  expect(labels["io.skep.parallelism"]).toBe(value);
});
