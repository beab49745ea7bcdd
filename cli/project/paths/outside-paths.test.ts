import { expect, test } from "vitest";
import { sortOutsidePaths } from "./outside-paths.ts";
import { bind, FILE, FILLED, file, plan, service } from "./testing.ts";

const PATH = "/common/site";

function sort(mounts: readonly string[], text: string, here, running = []) {
  const { copiedSources, uncopiedSources } = sortOutsidePaths({
    stack: "shop",
    folder: "/app",
    spec: { Networks: [], Secrets: [], Configs: [], Services: [service(mounts.map(bind))] },
    running,
    sources: [{ name: "compose.yaml", text }],
    absoluteSources: new Set(text === PATH ? [PATH] : []),
    onlyHere: new Map(here ? [[PATH, here]] : []),
  });
  return copiedSources.has(PATH) ? "copied" : uncopiedSources.has(PATH) ? "refused" : "bound";
}

const [READ, WRITTEN] = [`${PATH}:/site:ro`, `${PATH}:/other`];

test.each([
  ["a file beside the project", "copied", [READ], `..${PATH}`, FILE],
  ["a folder beside the project", "copied", [READ], `..${PATH}`, FILLED],
  ["a file that a variable names", "copied", [READ], "$SITE", FILE],
  ["a writable file", "refused", [WRITTEN], `..${PATH}`, FILE],
  ["a file that another mount writes", "refused", [READ, WRITTEN], `..${PATH}`, FILE],
  ["a file with an absolute path", "refused", [READ], PATH, FILE],
  ["a folder with an absolute path", "bound", [READ], PATH, FILLED],
  ["a folder that a variable names", "bound", [READ], "$SITE", FILLED],
  ["a path that the node has, or that nobody has", "bound", [READ], `..${PATH}`, undefined],
])("%s is %s", (_what, result, mounts, text, here) => {
  expect(sort(mounts, text, here)).toBe(result);
});

test("a copied file stays one on every machine, and is missed where it is gone", () => {
  const [services, copiedSources] = [[service([bind(READ)])], new Set([PATH])];
  const files = { [PATH]: file("one") };
  const { spec } = plan(services, { copiedSources, files, seesProject: false });
  expect(spec.Configs).toMatchObject([{ Data: btoa("one") }]);
  const running = spec.Services;
  expect(sort([READ], `..${PATH}`, undefined, running)).toBe("copied");
  expect(plan(services, { copiedSources, running }).said).toMatch(/^refused: .* does not exist/);
});

test("a file that can't be copied is refused, unless the service runs on other nodes", () => {
  const given = { uncopiedSources: new Set([PATH]), seesProject: false };
  expect(plan([service([bind(READ)])], given).said).toMatch(/^refused: .*empty folder/);
  const TaskTemplate = { Placement: { Constraints: ["node.role==worker"] } };
  expect(plan([service([bind(READ)], { TaskTemplate })], given).said).toBe("");
});
