/** Follows the manual: a stock generator makes a client from the OpenAPI document, which then runs. */
import { copyFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { DOCUMENT_PATH } from "../generate/openapi/committed-document.ts";
import { addressFlags, runCommand, TestCluster } from "../lib/cluster.ts";
import { blocksOf, CHECKOUT } from "../lib/manual.ts";
import { tempFolder } from "../lib/temp-folder.ts";
import { eventually } from "../lib/wait.ts";

const [COMMANDS, PROGRAM] = blocksOf("docs/guides/remote-api.md", "A client of your own");

function shopThatRuns(...Args) {
  const web = {
    Name: "shop_web",
    Labels: { "com.docker.stack.namespace": "shop" },
    TaskTemplate: { ContainerSpec: { Image: "host", Args }, RestartPolicy: { Delay: 1e8 } },
  };
  return { Spec: { Networks: [], Secrets: [], Configs: [], Services: [web] } };
}

test("a generated client lists problems and rolls a stack back", async () => {
  const cluster = await TestCluster.start({ managers: 1, workers: 0, apart: true });
  onTestFinished(() => cluster.stop());
  const node = cluster.first;
  const deploy = (body) =>
    node.api("/skep/v1/stacks/shop/deploy?resolveImage=never", { method: "POST", body });
  const running = async () => (await node.api("/tasks")).filter(isRunning);
  await node.skepOk("init", ...addressFlags(node));
  await deploy(shopThatRuns("sleep", "100000"));
  await eventually("the first version runs", 15_000, async () => (await running()).length === 1);
  await deploy(shopThatRuns("false"));

  // The checkout's packages stand in for the manual's `npm install`.
  const folder = tempFolder();
  symlinkSync(join(CHECKOUT, "node_modules"), join(folder, "node_modules"));
  copyFileSync(DOCUMENT_PATH, join(folder, "openapi.json"));
  writeFileSync(join(folder, "undo.mts"), PROGRAM.replace("/run/skep/skep.sock", node.plan.socket));
  const run = async (command) => {
    const result = await runCommand("sh", ["-c", `cd "$0" && ${command}`, folder]);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    return result.stdout;
  };
  await run(COMMANDS.replace(/^npm install .*/, "true &&"));
  const check = "npx tsc --noEmit --strict --skipLibCheck --allowImportingTsExtensions";
  await run(`${check} --module nodenext --types node undo.mts`);

  await eventually("the second version is a problem", 30_000, async () =>
    (await node.api("/skep/v1/problems")).problems.some(({ title }) => title.includes("shop_web")),
  );
  const printed = await run("node undo.mts");
  expect(printed).toMatch(/^(critical|warning): .*shop_web/m);
  expect(printed).toContain("shop returns to version 1\n");
  await eventually("the first version runs again", 30_000, async () =>
    (await running()).some(({ Spec }) => Spec.ContainerSpec.Args[0] === "sleep"),
  );
});

const isRunning = ({ Status }) => Status.State === "running";
