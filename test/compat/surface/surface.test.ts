import { Command, Option } from "commander";
import { describe, expect, test } from "vitest";
import { SKEP_VERSION } from "../../../shared/domain/version.ts";
import { committedDocument } from "../../generate/openapi/committed-document.ts";
import { exposition } from "../../lib/exposition.ts";
import { LAST_RELEASE } from "../../lib/release.ts";
import { ACCEPTED_BREAKS } from "./accepted-breaks.ts";
import { collectSurface } from "./collect.ts";
import { commandsOf } from "./commands.ts";
import { readFrozen } from "./frozen.ts";
import { servedMetrics, spelledMetrics } from "./metrics.ts";
import { routesOf } from "./routes.ts";
import { breaksOf } from "./surface.ts";

describe("this build", () => {
  const { release, surface } = readFrozen();

  test("keeps the public surface of the last release", async () => {
    expect([LAST_RELEASE, SKEP_VERSION]).toContain(release);
    expect(breaksOf(surface, await collectSurface(surface)).toSorted()).toEqual(
      ACCEPTED_BREAKS.toSorted(),
    );
  });

  test("would not keep it if an answer's field were renamed", () => {
    const renamed = JSON.stringify(committedDocument()).replaceAll('"MaxTasks"', '"TaskLimit"');
    expect(breaksOf(surface, routesOf(JSON.parse(renamed)))).toContain(
      "GET /skep/v1/task-limit: answer.MaxTasks is gone",
    );
  });

  test("has a sample of each metric with labels in test/lib/exposition.ts", async () => {
    const served = servedMetrics(await exposition());
    // These have no labels.
    expect(Object.keys(spelledMetrics()).filter((name) => !served[name])).toEqual([
      "metric skep_kept_logs_bytes",
      "metric skep_images_kept",
      "metric skep_images_kept_bytes",
    ]);
  });
});

describe("a route", () => {
  const [string, number] = [{ type: "string" }, { type: "number" }];
  const object = (properties, required = Object.keys(properties)) => ({
    type: "object",
    properties,
    required,
  });
  const oneOf = (...values) => ({ type: "string", enum: values });
  const content = (schema) => ({ content: { "application/json": { schema } } });
  const ROW = { Name: string, State: oneOf("up", "down") };
  const BODY = { Name: string, Mode: oneOf("a", "b") };

  function route({
    path = "/things/{id}",
    query = [{ name: "all", schema: string }],
    body = object(BODY, ["Name"]),
    status = 200,
    row = object(ROW),
  } = {}) {
    const answer = { type: "array", items: { $ref: "#/components/schemas/Row" } };
    const post = {
      parameters: query.map((parameter) => ({ in: "query", ...parameter })),
      requestBody: { required: true, ...content(body) },
      responses: { [status]: content(answer), default: content(string) },
    };
    return routesOf({ paths: { [path]: { post } }, components: { schemas: { Row: row } } });
  }

  test.for([
    [{ path: "/items/{id}" }, "POST /things/{} is gone"],
    [{ row: object({ Title: string, State: ROW.State }) }, "answer[].Name is gone"],
    [{ row: object({ ...ROW, Name: number }) }, "answer[].Name was string, and is number"],
    [
      { row: object({ ...ROW, Name: { anyOf: [string, { type: "null" }] } }) },
      "and is null | string",
    ],
    [{ row: object(ROW, ["State"]) }, "answer[].Name was string, and is optional string"],
    [{ row: { anyOf: [object(ROW), object({ State: ROW.State })] } }, "is optional string"],
    [{ row: object({ ...ROW, State: oneOf("up", "off") }) }, 'State was "down" | "up"'],
    [{ status: 201 }, "status was 200, and is 201"],
    [{ query: [] }, "query all is gone"],
    [{ query: [{ name: "all", schema: string, required: true }] }, "was optional string"],
    [{ body: object({ Name: string }) }, "body.Mode is gone"],
    [{ body: object(BODY) }, 'body.Mode was optional "a" | "b", and is "a" | "b"'],
    [{ body: object({ ...BODY, Mode: oneOf("a") }, ["Name"]) }, 'and is optional "a"'],
    [{ body: object({ ...BODY, Key: string }, ["Name", "Key"]) }, "body.Key is new, and required"],
  ])("breaks with %j", ([change, text]) => {
    expect(breaksOf(route(), route(change))).toEqual([expect.stringContaining(text)]);
  });

  test.for([
    { path: "/things/{name}" },
    { query: [{ name: "all", schema: { type: "array", items: string } }] },
    { row: object({ ...ROW, Size: number }) },
    { row: object({ ...ROW, State: oneOf("up", "down", "lost") }) },
    { row: object({ ...ROW, Parent: { $ref: "#/components/schemas/Row" } }) },
    { body: object({ ...BODY, Mode: string }, []) },
    { body: object({ ...BODY, Login: object({ User: string }) }, ["Name"]) },
  ])("holds with %j", (change) => {
    expect(breaksOf(route(), route(change))).toEqual([]);
  });

  test("reports an object that is gone once, without its fields", () => {
    const before = route({ row: object({ ...ROW, Home: object({ Node: string }) }) });
    expect(breaksOf(before, route())).toEqual(["POST /things/{}: answer[].Home is gone"]);
  });
});

describe("a command", () => {
  const QUIET = "-q, --quiet";

  function command({ names = ["ls", "list"], operands = "[name...]", flags = [QUIET] } = {}) {
    const root = new Command("skep");
    const [name, ...aliases] = names;
    const below = root.command(name, { hidden: true }).aliases(aliases).arguments(operands);
    for (const flag of flags) below.addOption(new Option(flag).hideHelp());
    return commandsOf(root);
  }

  test.for([
    [{ names: ["ls"] }, "skep list is gone"],
    [{ flags: [] }, "skep ls: --quiet is gone"],
    [{ flags: ["--quiet"] }, "skep list: -q is gone"],
    [
      { flags: [`${QUIET} [how]`] },
      "skep ls: -q was optional switch, and is optional none | string",
    ],
    [{ operands: "[name]" }, "skep ls: more arguments is gone"],
    [{ operands: "<name...>" }, "skep ls: argument 1 was optional string, and is string"],
  ])("breaks with %j", ([change, text]) => {
    expect(breaksOf(command(), command(change))).toContain(text);
  });

  test("holds with a new name and a new flag", () => {
    const now = command({ names: ["show", "ls", "list"], flags: [QUIET, "--all"] });
    expect(breaksOf(command(), now)).toEqual([]);
  });
});

test.for([
  ['# TYPE up counter\nup{node="a"} 1\n', 'metric up: type was "gauge", and is "counter"'],
  ['# TYPE up gauge\nup{host="a"} 1\n', "metric up: label node is gone"],
  ['# TYPE ok gauge\nok{node="a"} 1\n', "metric up is gone"],
])("a metric breaks with %j", ([now, text]) => {
  const before = servedMetrics('# TYPE up gauge\nup{node="a"} 1\n');
  expect(breaksOf(before, servedMetrics(now))).toEqual([text]);
});
