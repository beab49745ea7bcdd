import { expect, test } from "vitest";
import { rewriteProject } from "./rewrite.ts";

const PREVIEW = {
  Name: "pr-42",
  Parent: "staging",
  Stack: "staging-pr-42",
  Hosts: {},
  Settings: { Domain: "p.test", AuthSecret: "users", TLSSecret: "wildcard", Grants: [] },
};
const rewrite = (project, more = {}) =>
  rewriteProject({ name: "staging-pr-42", ...project }, { ...PREVIEW, ...more });
const site = (text, more = {}) => ({ deploy: { labels: { "skep.http": text } }, ...more });
const routesOf = ({ project }) =>
  Object.values(project.services).map(({ deploy }) => deploy.labels["skep.http"]);

test("gives fixed names the preview's prefix, and leaves external objects to the leader", () => {
  const { project, changes } = rewrite({
    volumes: { a: { name: "shop_data" }, b: { name: "staging_b" }, c: { name: "staging-pr-42_c" } },
    networks: {
      n: { name: "shop_net", external: true },
      m: { name: "m", ipam: { config: [{ subnet: "10.9.0.0/24" }] } },
    },
  });
  expect(Object.values(project.volumes).map(({ name }) => name)).toEqual([
    "staging-pr-42_shop_data",
    "staging-pr-42_b",
    "staging-pr-42_c",
  ]);
  expect(project.networks).toEqual({
    n: { name: "shop_net", external: true },
    m: { name: "staging-pr-42_m" },
  });
  expect(changes).toContain("volume a: staging-pr-42_shop_data in place of shop_data");
});

test("serves a site under the preview's host and password, with one replica and no port", () => {
  const labels = {
    "skep.http.redirect": "www.shop.com",
    "skep.scale": "2-9",
    "skep.http.auth.cookie": "on",
    team: "a",
  };
  const web = {
    ports: [{ target: 8000, published: "80", protocol: "tcp" }],
    labels: { "skep.http": "https://Shop.com", "traefik.http.routers.a.rule": "Host(`shop.com`)" },
    environment: {
      URL: "https://shop.com/a",
      FROM: "ada@shop.com",
      API: "api.shop.com",
      UNSET: null,
    },
    deploy: { replicas: 3, labels },
  };
  const { project, changes } = rewrite({ services: { web } });
  expect(project.services.web).toEqual({
    labels: {},
    environment: { ...web.environment, URL: "https://web-pr-42.p.test/a" },
    deploy: {
      mode: "replicated",
      replicas: 1,
      labels: {
        team: "a",
        "skep.http": "web-pr-42.p.test:8000",
        "skep.http.auth": "secret:users",
        "skep.http.auth.cookie": "on",
        "skep.http.tls": "secret:wildcard",
      },
    },
  });
  expect(changes).toEqual([
    "web: one replica; no published ports; serves web-pr-42.p.test; without traefik.http.routers.a.rule, skep.http.redirect, skep.scale",
  ]);
});

test("keeps the paths of a shared host together, and a service's hosts apart", () => {
  const services = {
    api: site("grpc://shop.com:9000/api"),
    my_web: site("shop.com:80,admin.shop.com:81"),
  };
  expect(routesOf(rewrite({ services }))).toEqual([
    "h2c://my-web-pr-42.p.test:9000/api",
    "my-web-pr-42.p.test:80,my-web-2-pr-42.p.test:81",
  ]);
});

test("keeps the host that the leader has put into a variable", () => {
  const services = { app: site("web-pr-42.p.test:80"), web: site("new.shop.com:80") };
  const Hosts = { "shop.com": "web-pr-42.p.test" };
  expect(routesOf(rewrite({ services }, { Hosts }))).toEqual([
    "web-pr-42.p.test:80",
    "web-2-pr-42.p.test:80",
  ]);
});

test("leaves out a scheduled job, which would run at once without its label", () => {
  const services = {
    mail: { labels: { "skep.cron": "@daily" } },
    db: { labels: { "skep.backup": "@daily" }, depends_on: { mail: {} }, scale: 0 },
  };
  expect(rewrite({ services }).project.services).toEqual({
    db: { labels: {}, depends_on: {}, scale: 0, deploy: { labels: {} } },
  });
});

test("builds no image under a name that another stack may use", () => {
  const services = {
    web: { image: "shop", build: {}, pre_start: [{ image: "shop:latest" }] },
    worker: { image: "shop:latest" },
    db: { image: "postgres" },
  };
  expect(rewrite({ services }).project.services).toMatchObject({
    web: { image: "staging-pr-42-web", pre_start: [{ image: "staging-pr-42-web" }] },
    worker: { image: "staging-pr-42-web" },
    db: { image: "postgres" },
  });
});
