import { expect, test, vi } from "vitest";
import { CliError, EXIT } from "../../../base/exit.ts";
import { planPruning } from "./orphans-driver.ts";

const stepOf = (owner: string) => ({
  Name: `${owner}-pre-start-1`,
  TaskTemplate: { ContainerSpec: { Labels: { "skep.step-of": owner } } },
});
const [WEB, OPS, OLD] = ["web", "ops", "old"].map((key) => ({ Name: `shop_${key}` }));

/** The file has web, and ops under a profile that is not active. */
async function plan(running, prunes: boolean, compose = async () => "ops\nweb\n", files = {}) {
  const resolved = {
    project: { name: "shop" },
    compose,
    sources: [],
    hasAllSources: false,
    ...files,
  };
  const planned = await planPruning(resolved, { Services: [WEB] }, { running }, prunes);
  return {
    ...planned.pruning,
    said: planned.remarks.map(({ message }) => message).join(),
  };
}

test("Compose is not asked while the deploy has all services", async () => {
  const compose = vi.fn();
  expect(await plan([WEB], false, compose)).toEqual({ Prune: false, said: "" });
  expect(compose).not.toHaveBeenCalled();
});

test("an inactive profile's service is no orphan", async () => {
  expect(await plan([WEB, OPS, stepOf("shop_ops")], false)).toEqual({ Prune: false, said: "" });
});

test("a prune that finds no orphan still tells the leader which services may exist", async () => {
  const files = { sources: [{ text: "services: { web: {}, ops: {} }" }], hasAllSources: true };
  const pruning = { Prune: true, Keep: ["shop_ops"], said: "" };
  expect(await plan([WEB], true, vi.fn(), files)).toEqual(pruning);
  expect(await plan([WEB, OPS], true)).toEqual(pruning);
});

test("only the services that the file lacks are named", async () => {
  expect((await plan([WEB, OPS, OLD], false)).said).toContain("the file lacks shop_old. Such");
});

test("a prune keeps a profile's steps, and no step that an active service has lost", async () => {
  const running = [WEB, OPS, OLD, stepOf("shop_ops"), stepOf("shop_web")];
  const Keep = ["shop_ops", "shop_ops-pre-start-1"];
  expect(await plan(running, true)).toEqual({ Prune: true, Keep, said: "" });
});

test("the files' text decides if Compose can't read the other profiles, unless it lacks a part", async () => {
  const compose = (_args, { failure }) =>
    Promise.reject(new CliError(EXIT.failed, failure, { kind: "docker-failed" }));
  const said = expect.stringContaining("so it may have shop_ops");
  const withText = (text: string, hasAllSources = true) =>
    plan([WEB, OPS, OLD], true, compose, { sources: [{ text }], hasAllSources });
  const text =
    "x: &x { ops: !reset {} }\nservices:\n  <<: *x\n  # old: {}\n---\nservices: { web: {} }\n";
  expect(await withText(text)).toEqual({ Prune: true, Keep: ["shop_ops"], said: "" });
  expect(await withText(text, false)).toEqual({ Prune: false, said });
  expect(await withText("include: [ops.yaml]")).toEqual({ Prune: false, said });
});
