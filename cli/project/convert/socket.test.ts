import { expect, test } from "vitest";
import { apiAccessOf } from "../../../shared/domain/labels/api-access.ts";
import { convertWeb } from "../testing.ts";

const mounting = (source = "/var/run/docker.sock", read_only = true) => ({
  volumes: [{ type: "bind", source, target: "/var/run/docker.sock", read_only }],
});
const deployed = (web, stored = undefined) =>
  convertWeb(web, {}, { cluster: { running: stored ? [stored] : [] } });
const accessOf = (...given) => apiAccessOf(deployed(...given).service);

test.each([
  "/var/run/docker.sock",
  "/run/docker.sock",
  "//var/run/docker.sock/",
  "/run/user/1000/podman/podman.sock",
  "/run/skep/skep.sock",
])("a new service that mounts %s read-only is limited, with no label of skep.*", (source) => {
  const { service, labels, said } = deployed(mounting(source));
  expect([apiAccessOf(service), labels["skep.api"], said]).toEqual(["monitor", undefined, []]);
});

test("a writable mount, another socket and a label stay as they are", () => {
  expect(accessOf(mounting(undefined, false))).toBe("full");
  expect(accessOf(mounting("/run/mysqld/mysqld.sock"))).toBe("full");
  for (const api of ["read", "full", "engine"]) {
    expect(accessOf({ ...mounting(), labels: { "skep.api": api } })).toBe(api);
  }
});

test("a service that runs keeps its socket", () => {
  const limited = deployed(mounting()).service;
  const { "io.skep.api-default": _, ...Labels } = limited.Labels;
  for (const stored of [limited, { ...limited, Labels }]) {
    expect(deployed(mounting(), stored).service).toEqual(stored);
  }
});

test("a service that gains the mount or its :ro, or loses its label, is limited", () => {
  const labelled = { ...mounting(), labels: { "skep.api": "full" } };
  for (const before of [{}, mounting(undefined, false), labelled]) {
    expect(accessOf(mounting(), deployed(before).service)).toBe("monitor");
  }
});
