import { expect, onTestFinished, test, vi } from "vitest";
import { judgeFacts } from "../../../api/project-rules.ts";
import { hasLostItsFolder, otherFiles } from "./mistaken-stack.ts";
import { mistakenStackFacts } from "./mistaken-stack-driver.ts";

const SOURCE = { Folder: "/srv/shop", ComposeFiles: ["compose.yaml"], EnvFiles: [".env"] };
const project = ({ hasFileFlags = false, files = [], ...source } = {}) => ({
  source: { ...SOURCE, ...source },
  hasFileFlags,
  hasFile: (path: string) => files.includes(path),
});
const withFile = (name: string) => ({ ComposeFiles: ["compose.yaml", name] });

test.each([
  ["another env file", {}, { EnvFiles: [".env.staging"] }],
  ["a forgotten env file", { EnvFiles: [".env.prod"] }, {}],
  ["env files in another order", { EnvFiles: ["a", "b"] }, { EnvFiles: ["b", "a"] }],
  ["one more -f", {}, { ...withFile("staging.yaml"), hasFileFlags: true }],
  ["a forgotten -f", withFile("prod.yaml"), { files: ["/srv/shop/prod.yaml"] }],
])("%s needs the stack's name", (_what, last, now) => {
  const facts = { stack: "shop", otherFiles: otherFiles(project(now), { ...SOURCE, ...last }) };
  expect(judgeFacts(facts)[0].WayAhead).toMatch(/add -p shop/);
});

test.each([
  ["another checkout", { Folder: "/ci/shop" }, {}],
  ["another spelling", { EnvFiles: ["../prod.env"] }, { EnvFiles: ["/srv/prod.env"] }],
  ["a new override file", {}, withFile("compose.override.yaml")],
  ["a deleted file", withFile("compose.override.yaml"), {}],
  ["a renamed file", { ComposeFiles: ["docker-compose.yml"] }, { hasFileFlags: true }],
  ["a pipe", {}, { ComposeFiles: [], hasFileFlags: true, files: ["/srv/shop/compose.yaml"] }],
])("%s simply deploys", (_what, last, now) => {
  expect(otherFiles(project(now), { ...SOURCE, ...last })).toBeUndefined();
});

test.each([
  ["the shell", "compose.yaml:staging.yaml", 1],
  ["the project's .env", undefined, 0],
])("one more file in the COMPOSE_FILE of %s", async (_where, value, count) => {
  vi.stubEnv("COMPOSE_FILE", value);
  onTestFinished(() => void vi.unstubAllEnvs());
  const resolved = {
    folder: SOURCE.Folder,
    project: { name: "shop" },
    sources: [{ name: "/srv/shop/compose.yaml" }, { name: "/srv/shop/staging.yaml" }],
    hasAllSources: true,
    namesItself: async () => false,
  };
  const facts = await mistakenStackFacts(resolved, {}, undefined, { LastSource: SOURCE });
  expect(judgeFacts(facts)).toHaveLength(count);
});

const from = (Folder: string, more = {}) => ({ Source: { ...SOURCE, Folder, ...more } });

test.each([
  ["is gone", true, from("/opt/Store"), []],
  ["is still a checkout", false, from("/opt/store"), ["/opt/store/compose.yaml"]],
  [
    "is beside this one, in another checkout",
    false,
    from("/ci/store"),
    ["/srv/store/compose.yaml"],
  ],
  ["is further away in it", false, from("/ci/apps/store"), ["/apps/store/compose.yaml"]],
  ["is inside this one", false, from("/ci/shop/store"), ["/srv/shop/store/compose.yaml"]],
  ["has not named the stack", false, from("/opt/work"), []],
  ["had another file", false, from("/opt/store", { ComposeFiles: ["tools.yaml"] }), []],
  ["is known by its name, and gone", true, { Files: ["store/compose.yaml"] }, []],
  [
    "is known by its name, and here",
    false,
    { Files: ["store/compose.yaml"] },
    ["/srv/store/compose.yaml"],
  ],
])("the folder of another stack %s, so it may be this one: %s", (_what, isLost, known, files) => {
  const other = { Stack: "store", Service: "store_db", Files: [], ...known };
  expect(hasLostItsFolder(project({ files }), other)).toBe(isLost);
});

test("a renamed folder is lost, although another one has its old name", () => {
  const Source = { ...SOURCE, Folder: "/srv/store", FolderID: "7" };
  const other = { Stack: "store", Service: "store_db", Files: [], Source };
  const renamed = project({ FolderID: "7", files: ["/store/compose.yaml"] });
  expect(hasLostItsFolder(renamed, other)).toBe(true);
});
