import { expect, test } from "vitest";
import { API_LABEL } from "../../../shared/domain/labels/api-access.ts";
import type { ContainerSpec, Labels, ServiceSpec } from "../../../shared/domain/spec.ts";
import { checkServiceLabels } from "../../control/label-rules.ts";
import { checkApiAccess } from "./service-check.ts";

function check(spec: ServiceSpec, stored?: ServiceSpec): void {
  checkServiceLabels(spec, [API_LABEL], stored);
  checkApiAccess(spec, stored);
}

const READ = { "skep.api": "read" };
const specOf = (Labels: Labels, ContainerSpec: ContainerSpec): ServiceSpec => ({
  Labels,
  TaskTemplate: { ContainerSpec },
});
const mounting = (Source: string): ContainerSpec => ({ Mounts: [{ Source, Target: "/host" }] });

test.each<[ServiceSpec, string]>([
  [specOf({}, { Labels: READ }), "use --label, or deploy.labels"],
  [specOf({}, { Labels: { "skep.apl": "read" } }), "use --label, or deploy.labels"],
  [specOf({ "skep.api": "engine" }, { Labels: READ }), "use --label, or deploy.labels"],
  [specOf(READ, mounting("/")), 'Mounts[0]: "/" would show /var/run/docker.sock'],
  [specOf(READ, mounting("/var/run/")), "would show /var/run/docker.sock"],
  [specOf(READ, mounting("/run/skep")), "would show /run/skep/skep.sock"],
])("%j is refused, unless it is stored already", (spec, message) => {
  expect(() => check(spec)).toThrow(message);
  expect(() => check(spec, spec)).not.toThrow();
});

test("the label is refused for a running service that mounts the socket's folder", () => {
  const run = mounting("/run");
  expect(() => check(specOf(READ, run), specOf({}, run))).toThrow("would show");
});

test.each([
  specOf(READ, { Labels: READ }),
  specOf({}, { Labels: { "skep.app": "shop" } }),
  specOf(READ, mounting("/var/run/docker.sock")),
  specOf(READ, mounting("/run/user")),
  specOf({}, mounting("/")),
])("%j is accepted", (spec) => {
  expect(() => check(spec)).not.toThrow();
});
