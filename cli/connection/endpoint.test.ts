import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { contextHosts, writeContext } from "./docker-context.ts";
import { choiceText, chooseEndpoint } from "./endpoint.ts";
import { updateKnownClusters } from "./known-clusters.ts";

async function computer(own) {
  const folder = tempFolder();
  const env = { DOCKER_CONFIG: folder, XDG_CONFIG_HOME: folder };
  for (const name of ["own", "current", "other"]) await writeContext(name, `ssh://${name}`, env);
  writeFileSync(join(folder, "config.json"), '{"currentContext": "current"}');
  await updateKnownClusters(env, (known) => ({ ...known, default: own }));
  return env;
}

test.each([
  [{ context: "other" }, { DOCKER_HOST: "ssh://x" }, true, "own", "other (ssh://other)"],
  [{ host: "ssh://flag" }, { SKEP_HOST: "ssh://x" }, true, "own", "ssh://flag"],
  [{}, { SKEP_HOST: "ssh://skep", DOCKER_HOST: "ssh://x" }, true, "own", "ssh://skep"],
  [{}, { DOCKER_HOST: "tcp://x:1", DOCKER_CONTEXT: "other" }, true, "own", "tcp://x:1"],
  [{}, { DOCKER_CONTEXT: "other" }, true, "own", "other (ssh://other)"],
  [{}, {}, true, "own", "unix:///run/skep/skep.sock"],
  [{}, {}, false, "own", "own (ssh://own)"],
  [{}, {}, false, undefined, "current (ssh://current)"],
])("flags %j, variables %j, a local skepd %s and the default %s choose %s", async (...row) => {
  const [flags, variables, hasLocalSkepd, own, text] = row;
  const env = { ...(await computer(own)), ...variables };
  expect(choiceText(chooseEndpoint(flags, env, hasLocalSkepd))).toBe(text);
});

test("a default whose context is gone does not lead to another cluster", async () => {
  const env = await computer("gone");
  expect(() => chooseEndpoint({}, env, false)).toThrow("`skep context clear`");
  expect([...contextHosts(env).keys()].sort()).toEqual(["current", "other", "own"]);
});

test.each(["{", '{"default": 1}', '{"machines": null}'])("refuses the file %s", async (text) => {
  const env = await computer("own");
  writeFileSync(join(env.XDG_CONFIG_HOME, "skep/clusters.json"), text);
  expect(() => chooseEndpoint({}, env, false)).toThrow("Correct or delete the file");
});
