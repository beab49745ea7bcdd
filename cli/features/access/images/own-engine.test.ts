import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../../../test/lib/temp-folder.ts";
import { writeContext } from "../../../connection/docker-context.ts";
import { architectureFor, enginesToTry, platformsOfNodes } from "./own-engine.ts";

const CLUSTER = "tcp://localhost:2378";

test.each([
  ["the login is the current context", "jane", {}, ["default", "colima", "desktop"]],
  ["another cluster is", "prod", {}, ["default", "colima", "desktop"]],
  ["a local engine is", "desktop", { DOCKER_CONTEXT: "jane" }, ["desktop", "default", "colima"]],
  ["DOCKER_HOST is the cluster", "", { DOCKER_HOST: CLUSTER }, ["default", "colima", "desktop"]],
  [
    "DOCKER_HOST is a CI job's engine",
    "",
    { DOCKER_HOST: "tcp://docker:2376" },
    ["tcp://docker:2376"],
  ],
  [
    "a variable names a context",
    "",
    { DOCKER_HOST: CLUSTER, SKEP_BUILD_CONTEXT: "prod" },
    ["prod"],
  ],
])("finds the engines to build on when %s", async (_, currentContext, variables, expected) => {
  const env = { DOCKER_CONFIG: tempFolder(), ...variables };
  const hosts = { jane: CLUSTER, prod: "ssh://root@a", desktop: "unix:///d", colima: "unix:///c" };
  for (const [name, host] of Object.entries(hosts)) await writeContext(name, host, env);
  writeFileSync(join(env.DOCKER_CONFIG, "config.json"), JSON.stringify({ currentContext }));
  expect(enginesToTry(env, CLUSTER).map((one) => one.DOCKER_HOST ?? one.DOCKER_CONTEXT)).toEqual(
    expected,
  );
});

test.each([
  ["arm64", ["x86_64", "x86_64"], "amd64"],
  ["arm64", ["x86_64", "x86_64", "aarch64"], "arm64"],
  ["amd64", ["aarch64", "armv7l", "armv7l"], "arm"],
  ["amd64", [""], "amd64"],
])("an engine of %s builds for the nodes %j as %s", (own, nodes, expected) => {
  expect(architectureFor(own, nodes)).toBe(expected);
});

test("chooses the listed platforms that the nodes have, the preferred one first", () => {
  const listed = ["windows/amd64", "linux/s390x", "linux/amd64", "linux/arm64/v8"];
  expect(platformsOfNodes(listed, "amd64", ["x86_64"])).toEqual(["linux/amd64"]);
  const mixed = platformsOfNodes(listed, "arm64", ["x86_64", "aarch64"]);
  expect(mixed).toEqual(["linux/arm64/v8", "linux/amd64"]);
});
