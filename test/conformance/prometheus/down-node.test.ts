/** The dashboard in deploy/ shows a service that its node's death took down. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { storeForTest } from "../../../manager/store/testing.ts";
import { ClusterMetrics } from "../../../manager/telemetry/metrics/cluster-metrics.ts";
import { renderFamilies } from "../../../shared/node/metrics/render.ts";
import { HandClock } from "../../lib/hand-clock.ts";
import { unavailable } from "../../lib/machine.ts";
import { node, service, task } from "../../lib/objects.ts";

const deploy = (path: string): string =>
  fileURLToPath(new URL(`../../../deploy/${path}`, import.meta.url));

/** Ten minutes of a manager's metrics, while `db` has its only task on a node that is down. */
async function inputSeries(): Promise<readonly object[]> {
  const { store } = storeForTest({ clock: new HandClock() });
  await store.update((tx) => {
    tx.create("node", node("n1", { state: "down" }));
    tx.create("node", node("n2"));
    tx.create("service", service("db"));
    tx.create("service", service("web"));
    tx.create("task", task("t1", "db", { nodeId: "n1", state: "running" }));
    tx.create("task", task("t2", "web", { nodeId: "n2", state: "running" }));
  });
  const metrics = new ClusterMetrics();
  store.view((tx) => metrics.load(tx));
  const text = await renderFamilies(store.view((tx) => metrics.families(tx, true)));
  return [...text.matchAll(/^([a-z].*) (\d+)$/gm)].map(([, series, value]) => ({
    series,
    values: `${value}x10`,
  }));
}

function queryOfPanel(wanted: string): string {
  const { panels } = JSON.parse(readFileSync(deploy("grafana/dashboards/skep.json"), "utf8"));
  return panels.find(({ title }: { title: string }) => title === wanted).targets[0].expr;
}

test.skipIf(unavailable("promtool"))("a task of a down node counts as missing", async () => {
  const shows = (panel: string, value: number): object => ({
    expr: queryOfPanel(panel),
    eval_time: "9m",
    exp_samples: [{ labels: "{}", value }],
  });
  const tests = [
    {
      interval: "1m",
      input_series: await inputSeries(),
      promql_expr_test: [shows("Replicas missing", 1), shows("Tasks running", 1)],
    },
  ];
  const folder = mkdtempSync(join(tmpdir(), "skep-rules-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "test.yml");
  writeFileSync(file, JSON.stringify({ rule_files: [deploy("prometheus/rules/skep.yml")], tests }));
  const { stdout, stderr } = spawnSync("promtool", ["test", "rules", file], { encoding: "utf8" });
  expect(stdout + stderr).toContain("SUCCESS");
});
