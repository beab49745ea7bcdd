import { expect, test, vi } from "vitest";
import { fakeCompose } from "../../../test/lib/fake-compose.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { findTask, fullTaskName } from "./find-task.ts";
import { serviceMeanings } from "./meanings.ts";
import { fullServiceName, namedServices } from "./named-services.ts";

const STACK = "com.docker.stack.namespace";
const service = (ID: string, Name: string) => ({
  ID,
  Spec: { Name, Labels: { [STACK]: Name.split("_")[0] } },
});
const SERVICES = [service("b1", "shop_b"), service("b2", "shop_web"), service("c1", "b_api")];

/** Finds a service as a manager does. Two ids begin with `b`, and one with `c`. */
function contextWith(containers: readonly string[] = []) {
  const find = async (path: string) => {
    const typed = path.slice("/services/".length);
    const named = SERVICES.filter(({ Spec }) => Spec.Name === typed);
    const [first, second] = named[0] ? named : SERVICES.filter(({ ID }) => ID.startsWith(typed));
    if (second) throw new CliError(EXIT.failed, `${typed} is ambiguous`, { kind: "ambiguous" });
    return first;
  };
  const call = async (path: string, { query = {} } = {}) => {
    if (path === "/containers/json") return containers.map((name) => ({ Names: [`/${name}`] }));
    if (path !== "/services") return {};
    return SERVICES.filter(({ Spec }) => query.filters.includes(`${STACK}=${Spec.Labels[STACK]}"`));
  };
  return {
    api: () => ({ find, call, target: { address: { kind: "unix" } } }),
    note() {},
    signal: new AbortController().signal,
  };
}

const namesOf = async (typed: string) =>
  (await namedServices(contextWith(), [typed])).map(({ Spec }) => Spec.Name);

test("a stack's name wins over the ids that begin with it", async () => {
  expect(await namesOf("b")).toEqual(["b_api"]);
});

test("the beginning of an id counts if nothing has that name", async () => {
  expect(await namesOf("c")).toEqual(["b_api"]);
});

test("a name in the folder's Compose file wins over the ids that begin with it", async () => {
  const project = { name: "shop", services: { b: {} } };
  fakeCompose(project);
  vi.stubEnv("COMPOSE_FILE", "compose.yaml");
  expect(await fullServiceName(contextWith(), "b")).toBe("shop_b");
  expect(await fullTaskName(contextWith(), "b")).toBe("shop_b");
  expect(await serviceMeanings(contextWith(), project, "b")).toMatchObject([{ name: "shop_b" }]);
});

test.each(["b", "c"])(
  "the container %s wins over the ids that begin with its name",
  async (name) => {
    expect(await findTask(contextWith([name]), name)).toBe(name);
  },
);

test("refuses the beginning of several ids if it has no other meaning", async () => {
  await expect(findTask(contextWith(), "b")).rejects.toThrow("b is ambiguous");
});
