import { expect, test } from "vitest";
import { CliError, EXIT } from "../../../base/exit.ts";
import { readStackVolumes } from "./volumes-driver.ts";

test("a cluster that can't list a stack's volumes refuses only their deletion", async () => {
  const refusal = new CliError(EXIT.notFound, "page not found", { kind: "no-route" });
  const api = () => ({ call: () => Promise.reject(refusal) });
  const context = { api, now: () => 0, signal: new AbortController().signal };
  const read = (deletes) => readStackVolumes(context, "shop", { project: undefined, deletes });
  expect(await read(false)).toEqual({ IsDone: false, Volumes: [], Unlisted: [] });
  await expect(read(true)).rejects.toBe(refusal);
});
