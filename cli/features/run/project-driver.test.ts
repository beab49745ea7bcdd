import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { fakeCompose } from "../../../test/lib/fake-compose.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { runFromFile, startDependencies } from "./project-driver.ts";

const started = { condition: "service_started" };
const services = {
  app: { image: "app", depends_on: { db: started, cache: started } },
  db: { image: "db" },
  cache: { image: "cache" },
};
const project = { name: "shop", services };
const REFUSAL = new CliError(EXIT.failed, "refused");

/** The cluster has a stopped `db`, and refuses the first write. */
function open() {
  const file = join(fakeCompose(project), "compose.yaml");
  writeFileSync(file, JSON.stringify(project));
  const db = { ID: "db", SkepStoppedAt: "then", Spec: { Name: "shop_db" } };
  const writes = [];
  const call = async (path, { method, query, body } = {}) => {
    if (body?.Check) return { Refusals: [], Warnings: [], Services: [] };
    if (method !== "POST") return path === "/services" ? [db] : [];
    writes.push([path, query?.guard]);
    throw REFUSAL;
  };
  const { signal } = new AbortController();
  const context = { api: () => ({ call, find: call }), signal, note() {}, now: Date.now };
  return { context, writes, choice: { file: [file], yes: true, config: undefined } };
}

test("the deploy of a dependency answers its guards, and comes before the start of others", async () => {
  const { context, writes, choice } = open();
  await expect(startDependencies(context, project, { key: "app" }, choice)).rejects.toBe(REFUSAL);
  expect(writes).toEqual([["/skep/v1/stacks/shop/deploy", "accept"]]);
});

test("a run from the file answers its guards", async () => {
  const { context, writes, choice } = open();
  await expect(runFromFile(context, project, "cache", {}, choice)).rejects.toBe(REFUSAL);
  expect(writes).toEqual([["/skep/v1/stacks/shop/run", "accept"]]);
});
