import { describe, expect, test } from "vitest";
import { convertWeb, running, saying } from "../testing.ts";

test.each([
  ["enable_icc", "false", false, "refused"],
  ["enable_icc", "false", true, "refused"],
  ["enable_icc", "true", false, "no-effect"],
  ["enable_ip_masquerade", "0", false, "refused"],
  ["enable_ip_masquerade", "false", true, "no-effect"],
])("a bridge's %s=%s with internal: %s is %s", (option, value, internal, verdict) => {
  const driver_opts = { [`com.docker.network.bridge.${option}`]: value };
  const { said } = convertWeb({}, { networks: { default: { driver_opts, internal } } });
  expect(said).toEqual(saying(`^${verdict} networks.default.driver_opts.*${option}`));
});

describe("ports", () => {
  const port = (published, host_ip) => ({ target: 80, published, protocol: "tcp", host_ip });

  test.each([
    [[port("80")], 1, undefined],
    [[port("80", "0.0.0.0"), port("80", "::")], 1, "0.0.0.0:80:80/tcp,[::]:80:80/tcp"],
    [[port("80", "127.0.0.1"), port("81")], 2, "127.0.0.1:80:80/tcp"],
    [[port("80", "127.0.0.1"), port("80", "::1")], 1, "127.0.0.1:80:80/tcp,[::1]:80:80/tcp"],
    [[port(undefined, "127.0.0.1")], 1, "127.0.0.1::80/tcp"],
  ])("%j are %i with the addresses %s", (ports, count, addresses) => {
    const { service, labels } = convertWeb({ ports });
    expect([service.EndpointSpec.Ports.length, labels["skep.publish.bind"]]).toEqual([
      count,
      addresses,
    ]);
  });

  test("a bridge's address for ports holds for each port", () => {
    const driver_opts = { "com.docker.network.bridge.host_binding_ipv4": "127.0.0.1" };
    const { labels, spec } = convertWeb(
      { ports: [port("80")] },
      { networks: { default: { driver_opts } } },
    );
    expect(labels["skep.publish.bind"]).toBe("127.0.0.1:80:80/tcp");
    expect(spec.Networks[0].Options).toBeUndefined();
  });

  test("a range gives its first port that the file leaves free", () => {
    const other = { image: "other", ports: [port("9000")] };
    const { service, said } = convertWeb({ ports: [port("9000-9005")] }, { services: { other } });
    expect(service.EndpointSpec.Ports[0].PublishedPort).toBe(9001);
    expect(said).toEqual(saying("^notice .*port 9001"));
  });

  test("keep the order that the service has", () => {
    const Ports = [443, 80].map((PublishedPort) => ({ TargetPort: 80, PublishedPort }));
    const { service } = convertWeb(
      { ports: [port("80"), port("443")] },
      {},
      running({ EndpointSpec: { Ports } }),
    );
    expect(service.EndpointSpec.Ports).toMatchObject(Ports);
  });

  test("stay closed on internal networks, unless the service has them open", () => {
    const given = [{ ports: [port("80")] }, { networks: { default: { internal: true } } }];
    expect(convertWeb(...given).service.EndpointSpec).toEqual({});
    const open = running({ EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 80 }] } });
    expect(convertWeb(...given, open).service.EndpointSpec.Ports).toHaveLength(1);
  });

  test("are not published from the host's network", () => {
    const { service, task, spec, said } = convertWeb({ network_mode: "host", ports: [port("80")] });
    expect([service.EndpointSpec, task.Networks, spec.Networks]).toEqual([
      {},
      [{ Target: "host" }],
      [],
    ]);
    expect(said).toEqual(saying("^no-effect services.web.ports"));
  });
});

describe("names", () => {
  const aliasesOf = ({ task }) => task.Networks[0].Aliases;
  const linking = (...links) => ({ image: "a", links });

  test("container_name and links are aliases", () => {
    const converted = convertWeb(
      { container_name: "front" },
      { services: { a: linking("web:www") } },
    );
    expect(aliasesOf(converted)).toEqual(["web", "front", "www"]);
  });

  test.each(["web", "shop_web"])("container_name %s resolves already", (container_name) => {
    expect(aliasesOf(convertWeb({ container_name }))).toEqual(["web"]);
  });

  test("Compose's name of a container is an alias where the file uses it", () => {
    const a = { image: "a", environment: { URL: "http://shop-web-1" } };
    expect(aliasesOf(convertWeb({}, { services: { a } }))).toEqual(["web", "shop-web-1"]);
  });

  test("an alias for two services is given to neither", () => {
    const converted = convertWeb({}, { services: { a: linking("web:db"), b: linking("a:db") } });
    expect(aliasesOf(converted)).toEqual(["web"]);
    expect(converted.said).toEqual([
      ...saying("^lost services.a.links.0"),
      ...saying("^lost services.b"),
    ]);
  });

  test("host-gateway is named as any node", () => {
    const { container, said } = convertWeb({ extra_hosts: ["host=host-gateway"] });
    expect([container.Hosts, said]).toEqual([
      ["host-gateway host"],
      saying("^notice .*constraint"),
    ]);
  });

  test("a fixed address needs one task", () => {
    const networks = { n: { ipv4_address: "172.31.7.53" } };
    expect(convertWeb({ networks }).labels["skep.address"]).toBe("shop_n=172.31.7.53");
    expect(convertWeb({ networks, scale: 2 }).said).toEqual(saying("^lost .*ipv4_address"));
  });
});

test.each([
  [{}, { interal: true }, "refused networks.default.interal: .*did you mean internal"],
  [{ "read-only": true }, {}, "refused services.web.read-only: .*did you mean read_only"],
  [{ capdrop: ["ALL"] }, {}, "refused services.web.capdrop: .*did you mean cap_drop"],
  [{ teleport: true }, {}, "lost services.web.teleport: "],
])("an unknown field in %j or %j is refused if it is misspelt", (web, network, remark) => {
  expect(convertWeb(web, { networks: { default: network } }).said).toEqual(saying(`^${remark}`));
});
