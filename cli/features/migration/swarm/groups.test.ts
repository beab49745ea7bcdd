import { describe, expect, test } from "vitest";
import { chooseWay } from "./choice.ts";
import { groupsOf } from "./groups.ts";
import { network, service, swarmOf, task } from "./testing.ts";

const networks = [
  ...["front", "back", "other"].map((name) => network(name)),
  network("ingress", { Ingress: true }),
  network("host", { Driver: "host" }),
];

describe("groups", () => {
  const namesOf = (...services) =>
    groupsOf(swarmOf(services, { networks })).map(({ name, members }) => [
      name,
      members.map(({ service }) => service.Spec.Name),
    ]);

  test("follow a chain of networks across stacks", () => {
    expect(
      namesOf(
        service("blog_web", { networks: ["other"] }),
        service("proxy", { networks: ["front"] }),
        service("shop_db", { networks: ["back"] }),
        service("shop_web", { networks: ["front", "back"] }),
      ),
    ).toEqual([
      ["blog", ["blog_web"]],
      ["proxy+shop", ["proxy", "shop_db", "shop_web"]],
    ]);
  });

  test("are not tied by ingress or the host's network, and each has its own name", () => {
    const shared = { networks: ["ingress", "host"] };
    expect(namesOf(service("mon_a", shared), service("mon_b", shared))).toEqual([
      ["mon_a", ["mon_a"]],
      ["mon_b", ["mon_b"]],
    ]);
  });

  test("hold the services that share data, unless all of them only read a folder", () => {
    const mounting = (name, mount) => service(name, { container: { Mounts: [mount] } });
    const groups = namesOf(
      mounting("a", { Type: "volume", Source: "data" }),
      mounting("b", { Type: "volume", Source: "data", ReadOnly: true }),
      mounting("c", { Source: "/srv/app" }),
      mounting("d", { Source: "/srv/app/files", ReadOnly: true }),
      mounting("e", { Source: "/opt", ReadOnly: true }),
      mounting("f", { Source: "/opt", ReadOnly: true }),
      mounting("g", { Source: "/" }),
    );
    expect(groups.map(([name]) => name)).toEqual(["a+b", "c+d", "e", "f", "g"]);
  });

  test("hold a proxy and the services that it finds by their labels", () => {
    const Mounts = [{ Source: "/var/run/docker.sock" }];
    const groups = namesOf(
      service("other"),
      service("proxy", { container: { Image: "example.org/traefik:v3", Mounts } }),
      service("site", { Labels: { "traefik.enable": "true" } }),
    );
    expect(groups.map(([name]) => name)).toEqual(["other", "proxy+site"]);
  });

  test("read the networks of a spec from before API 1.25", () => {
    const old = service("old", { Networks: [{ Target: "back-id" }] });
    expect(namesOf(service("new", { networks: ["back"] }), old)).toHaveLength(1);
  });
});

describe("a service", () => {
  const Mode = { Replicated: { Replicas: 3 } };
  const mounting = (mount) => ({ Mode, container: { Mounts: [{ Target: "/data", ...mount }] } });
  const image = (...volumes) => ({ images: { "web-id": { volumes } } });
  const job = { Mode: { ReplicatedJob: {} } };
  const restarting = (Condition) => ({ task: { RestartPolicy: { Condition } } });
  const hostPort = { Ports: [{ PublishMode: "host", PublishedPort: 80 }] };

  test.each([
    ["3 replicas", "overlap", { Mode }, {}],
    ["start-first", "overlap", { UpdateConfig: { Order: "start-first" } }, {}],
    ["3 replicas", "overlap", mounting({ Type: "bind", Source: "/etc", ReadOnly: true }), {}],
    ["3 replicas", "overlap", mounting({ Type: "tmpfs" }), image("/data/")],
    ["3 replicas", "overlap", mounting({ Source: "/var/run/docker.sock" }), {}],
    ["one replica", "restart", {}, {}],
    ["one task on each node", "restart", { Mode: { Global: {} } }, {}],
    ["volume v", "restart", mounting({ Type: "volume", Source: "v", ReadOnly: true }), {}],
    ["anonymous volume at /data", "restart", mounting({ Type: "volume" }), {}],
    ["anonymous volume at /db", "restart", { Mode }, image("/db")],
    ["may have anonymous volumes", "restart", { Mode }, { images: {} }],
    ["may write to /srv", "restart", mounting({ Source: "/srv" }), {}],
    ["port 80 in host mode", "restart", { Mode, EndpointSpec: hostPort }, {}],
    ["network host", "restart", { Mode, networks: ["host"] }, {}],
    ["still runs", "restart", job, {}],
    ["has ended", "idle", job, { tasks: [task("web", "complete")] }],
    ["to its end", "idle", restarting("none"), { tasks: [task("web", "complete")] }],
    ["one replica", "restart", restarting("any"), { tasks: [task("web", "complete")] }],
    ["one replica", "restart", restarting("none"), { tasks: [task("web", "failed")] }],
    ["0 replicas", "idle", { Mode: { Replicated: { Replicas: 0 } } }, { tasks: [] }],
  ])("with the reason '%s' gets the way %s", (reason, way, spec, more) => {
    const web = service("web", spec);
    const choice = chooseWay(swarmOf([web], { networks, ...more }), web);
    expect(choice).toMatchObject({ way, reasons: [expect.stringContaining(reason)] });
    expect(choice.gap.expectedMs > 0).toBe(way === "restart");
  });

  test("is away until its first health check, and longer if it ignores its stop signal", () => {
    const db = service("db", { container: { StopGracePeriod: 60e9 } });
    const images = { "db-id": { volumes: [], healthcheck: { Test: ["CMD", "x"], Interval: 2e9 } } };
    expect(chooseWay(swarmOf([db], { images }), db).gap).toEqual({
      expectedMs: 7000,
      atMostMs: 67_000,
    });
  });
});
