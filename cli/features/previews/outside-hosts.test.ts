import { expect, test } from "vitest";
import { outsideHostsOf } from "./outside-hosts.ts";

const URL = "postgres://shop:pw@proddb/shop";

function found(web, { shared = [], accepted = [], set = {}, IsConfined = false } = {}) {
  const project = {
    name: "staging-pr-1",
    services: { web, db: { networks: { default: { aliases: ["database"] } } } },
    secrets: { dsn: { environment: "DSN" }, kept: { file: "/dsn.txt" } },
    configs: { settings: { content: "mail:\n  host: smtp.corp\n" } },
  };
  const sources = {
    project,
    hosts: new Map([["staging.test", "web-pr-1.p.test"]]),
    variables: new Map([["DSN", URL]]),
    files: new Map([["/dsn.txt", { data: Buffer.from(URL) }]]),
  };
  const preview = { Settings: { SharedVariables: shared }, AcceptedHosts: accepted, IsConfined };
  return Object.fromEntries(outsideHostsOf(sources, preview, new Map(Object.entries(set))));
}

test.each([
  [{ environment: { DB: URL } }, "DB", "proddb"],
  [{ environment: { DB_HOST: "staging_db" } }, "DB_HOST", "staging_db"],
  [{ entrypoint: ["worker"], command: ["--db", URL] }, "command", "proddb"],
  [{ pre_start: [{ command: ["migrate", URL] }] }, "command", "proddb"],
  [{ post_start: [{ environment: { DB: URL } }] }, "DB", "proddb"],
  [{ secrets: [{ source: "dsn" }] }, "DSN", "proddb"],
  [{ secrets: [{ source: "kept" }] }, "kept", "proddb"],
  [{ configs: [{ source: "settings" }] }, "settings", "smtp.corp"],
  [
    { extra_hosts: ["proddb=host-gateway"], environment: { DB: URL } },
    "extra_hosts",
    "host-gateway",
  ],
  [{ extra_hosts: ["a=[2001:db8::1]", "b=127.0.0.1"] }, "extra_hosts", "2001:db8::1"],
])("finds the host in %j, unless it is shared or overridden", (web, name, host) => {
  expect(found(web)).toEqual({ [name]: [host] });
  expect(found(web, { shared: [name] })).toEqual({});
  expect(found(web, { accepted: [host] })).toEqual({});
});

test("accepts the preview's own names and hosts, and the hosts of --set", () => {
  const environment = {
    A_HOST: "db",
    B_HOST: "Database",
    C: "redis://staging-pr-1_db",
    SITE: "https://web-pr-1.p.test",
    DB: URL,
  };
  expect(found({ environment }, { set: { OTHER: URL } })).toEqual({});
});

test("finds an address of --set for a confined preview, which can't reach it", () => {
  const set = { SMTP_HOST: "10.1.1.1" };
  expect(found({ environment: set }, { set, IsConfined: true })).toEqual({
    SMTP_HOST: ["10.1.1.1"],
  });
});
