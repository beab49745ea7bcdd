import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { fakeCompose } from "../../../../test/lib/fake-compose.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { readStackVolumes, spareForeign } from "./volumes-driver.ts";

test("another repository's stack keeps its volumes, also those without a record", async () => {
  // Compose leaves the probe its name, so the project has its own only from the folder.
  const cwd = fakeCompose({ name: "probe" });
  const git = (...args) => execFileSync("git", args, { cwd, stdio: "pipe" });
  git("init");
  git("remote", "add", "origin", "git@git.example:own");
  git("-c", "user.name=ada", "-c", "user.email=a@example.com", "commit", "--allow-empty", "-m1");
  const [own, other] = ["own", "other"].map((name) => ({
    Commit: "1".repeat(40),
    Remotes: [`git.example/${name}`],
  }));
  const Volumes = [{ Repository: own }, { Repository: other }, {}, { Kept: "it is external" }];
  const reasons = async (choice, Repository) => {
    const address = (line) => line.replace("skep", "skep -H ssh://b");
    const api = () => ({ call: async () => ({ Revision: 0 }) });
    const context = { address, api, signal: new AbortController().signal };
    const listed = await spareForeign(context, "app", choice, { Repository, Volumes });
    return listed.Volumes.map(({ Kept }) => Kept);
  };
  const unnamed = { file: [join(cwd, "compose.yaml")] };
  const spared = expect.stringContaining("another git repository (git.example/other)");
  expect(await reasons(unnamed, other)).toEqual([undefined, spared, spared, "it is external"]);
  expect(await reasons(unnamed, own)).toEqual([undefined, spared, undefined, "it is external"]);
  expect((await reasons(unnamed, own))[1]).toContain("skep -H ssh://b down --volumes -p app");
  expect(await reasons(undefined, other)).not.toContainEqual(spared);
});

test("a cluster that can't list a stack's volumes refuses only their deletion", async () => {
  const refusal = new CliError(EXIT.notFound, "page not found", { kind: "no-route" });
  const api = () => ({ call: () => Promise.reject(refusal) });
  const context = { api, now: () => 0, signal: new AbortController().signal };
  const read = (deletes) => readStackVolumes(context, "shop", { project: undefined, deletes });
  expect(await read(false)).toEqual({ IsDone: false, Volumes: [], Unlisted: [] });
  await expect(read(true)).rejects.toBe(refusal);
});
