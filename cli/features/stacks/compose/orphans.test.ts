import { expect, test, vi } from "vitest";
import { CliError, EXIT } from "../../../exit.ts";
import { planPruning } from "./orphans-driver.ts";

const stepOf = (owner: string) => ({
  Name: `${owner}-pre-start-1`,
  TaskTemplate: { ContainerSpec: { Labels: { "skep.step-of": owner } } },
});
const [WEB, OPS, OLD] = ["web", "ops", "old"].map((key) => ({ Name: `shop_${key}` }));

/** The file has web, and ops under a profile that is not active. */
async function plan(running, prunes: boolean, level = 5, compose = async () => "ops\nweb\n") {
  const resolved = { project: { name: "shop" }, compose };
  const planned = await planPruning(resolved, { Services: [WEB] }, { running, level }, prunes);
  return { ...planned.pruning, said: planned.remarks.map(({ message }) => message).join() };
}

test("Compose is not asked while the deploy has all services", async () => {
  const compose = vi.fn();
  expect(await plan([WEB], false, 5, compose)).toEqual({ Prune: false, said: "" });
  expect(compose).not.toHaveBeenCalled();
});

test.for([true, false])("an inactive profile's service is no orphan, prune: %s", async (prunes) => {
  expect(await plan([WEB, OPS, stepOf("shop_ops")], prunes, 4)).toEqual({ Prune: false, said: "" });
});

test("only the services that the file lacks are named", async () => {
  expect((await plan([WEB, OPS, OLD], false)).said).toContain("the file lacks shop_old. Such");
});

test("a prune keeps a profile's steps, and no step that an active service has lost", async () => {
  const running = [WEB, OPS, OLD, stepOf("shop_ops"), stepOf("shop_web")];
  const Keep = ["shop_ops", "shop_ops-pre-start-1"];
  expect(await plan(running, true)).toEqual({ Prune: true, Keep, said: "" });
});

test("a manager of 0.4.0 prunes only if no profile's service would go", async () => {
  expect(await plan([WEB, OLD], true, 4)).toMatchObject({ Prune: true });
  const said = expect.stringMatching(/skep service rm shop_old$/);
  expect(await plan([WEB, OPS, OLD], true, 4)).toEqual({ Prune: false, said });
});

test("nothing is pruned if Compose can't read the other profiles", async () => {
  const compose = (_args, { failure }) => Promise.reject(new CliError(EXIT.failed, failure));
  const said = expect.stringContaining("so it may have shop_ops");
  expect(await plan([WEB, OPS], true, 5, compose)).toEqual({ Prune: false, said });
});
