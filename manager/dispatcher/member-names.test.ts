import { expect, test } from "vitest";
import type { Node, SpecRevision, Task } from "../../shared/domain/objects.ts";
import { type ServiceId, specRevisionId } from "../../shared/util/ids.ts";
import { MemberNames } from "./member-names.ts";
import { sharedHostnameOf } from "./network-wire.ts";

const SERVICE = "s" as ServiceId;
const CONTAINER = "0123456789abcdef";

function namesOf(Hostname: string, nodeName: string, more: object = {}): object {
  const names = new MemberNames();
  const spec = { Labels: { zone: "eu" }, TaskTemplate: { ContainerSpec: { Hostname } } };
  names.put(specRevisionId(SERVICE, 3), { spec } as unknown as SpecRevision);
  const place = { id: "t", serviceId: SERVICE, serviceName: "db", nodeId: "n", slot: 2 };
  const task = { ...place, specVersion: 3, status: { state: "starting" }, ...more };
  const node = { description: { hostname: nodeName, os: "linux", architecture: "x86_64" } };
  return names.of(task as unknown as Task, node as Node);
}

test.each<[string, string, object]>([
  ["", "a", {}],
  ["Peer{{.Task.Slot}}", "a", { hostname: "peer2" }],
  ["{{.Service.Name}}.{{.Service.Labels.zone}}.", "a", { hostname: "db.eu" }],
  ["db-{{.Node.ID}}", "a", { hostname: "db-n" }],
  ["db-{{.Node.Hostname}}", "a", { hostname: "db-a", hostnameFromNode: true }],
  ["db{{.Node.Hostname}}", "", { hostname: "db", hostnameFromNode: true }],
  ["{{.Node.Platform.OS}}", "a", { hostname: "linux", hostnameFromNode: true }],
  ["{{.Node.Hostname}}", "no?name", {}],
  ["{{.Node.Hostname}}", "localhost", {}],
  ["{{.Missing", "a", {}],
])("the host name %j on node %s", (template, nodeName, expected) => {
  expect(namesOf(template, nodeName)).toEqual(expected);
});

test.each<[string, object, string | undefined]>([
  ["Api", {}, "api"],
  ["api{{.Task.Slot}}", {}, undefined],
  ["localhost", {}, undefined],
  ["web", {}, undefined],
  ["api", { EndpointSpec: { Mode: "dnsrr" } }, undefined],
])("the host name %s with %j is the service's name %s", (Hostname, more, expected) => {
  const TaskTemplate = { ContainerSpec: { Hostname }, Networks: [{ Aliases: ["web"] }] };
  expect(sharedHostnameOf({ Name: "shop_web", TaskTemplate, ...more })).toBe(expected);
});

test("a task has the host name of its own spec version", () => {
  expect(namesOf("db", "a", { specVersion: 2 })).toEqual({});
});

test.each<[string, string, object]>([
  ["running", CONTAINER, { containerId: "0123456789ab" }],
  ["starting", CONTAINER, {}],
  ["running", "db.example.org", {}],
])("a %s task with the container %s", (state, containerId, expected) => {
  expect(namesOf("", "a", { status: { state, container: { containerId } } })).toEqual(expected);
});

test.each<[string, string, string[] | undefined]>([
  ["running", "running", ["ba9876543210"]],
  ["ready", "ready", undefined],
  ["running", "shutdown", undefined],
])("a %s task that should be %s has the kept host name %j", (state, desiredState, aliases) => {
  const task = { hostname: "ba9876543210", desiredState, status: { state } };
  expect(namesOf("", "a", task).aliases).toEqual(aliases);
});
