/** The Prometheus and Grafana files in deploy/ match Skep's metrics. */

import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { exposition } from "../../lib/exposition.ts";
import { unavailable } from "../../lib/machine.ts";
import { tempFolder } from "../../lib/temp-folder.ts";

const deploy = (path: string): string =>
  fileURLToPath(new URL(`../../../deploy/${path}`, import.meta.url));

test("skep serves every metric that the dashboard and the rules use", async () => {
  const served = new Set([...(await exposition()).matchAll(/^([a-z_]+)/gm)].map(([name]) => name));
  const used = [
    readFileSync(deploy("grafana/dashboards/skep.json"), "utf8"),
    readFileSync(deploy("prometheus/rules/skep.yml"), "utf8"),
  ].flatMap((text) => [...text.matchAll(/\b(?:skep|swarm|container|process)_[a-z_]+/g)]);
  const names = new Set(used.map(([name]) => name));
  expect(names.size).toBeGreaterThan(20);
  expect([...names].filter((name) => !served.has(name)).sort()).toEqual([]);
});

test.skipIf(unavailable("promtool"))("promtool accepts the dashboard's queries", () => {
  const { panels } = JSON.parse(readFileSync(deploy("grafana/dashboards/skep.json"), "utf8"));
  const rules = panels
    .flatMap(({ targets = [] }) => targets)
    .map(({ expr }, at) => ({ record: `q${at}`, expr: expr.replaceAll("$__rate_interval", "1m") }));
  const file = join(tempFolder(), "queries.yml");
  writeFileSync(file, JSON.stringify({ groups: [{ name: "dashboard", rules }] }));
  expect(execFileSync("promtool", ["check", "rules", file]).toString()).toContain("SUCCESS");
});

test.skipIf(unavailable("promtool"))("promtool accepts the metrics, each series once", async () => {
  const text = await exposition();
  const series = text.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
  const keys = series.map((line) => line.replace(/ \S+$/, ""));
  expect(new Set(keys).size).toBe(keys.length);
  // 3 means naming advice only, which some Swarm and prom-client metrics ignore.
  let status = 0;
  let output = "";
  try {
    execFileSync("promtool", ["check", "metrics"], { input: text, stdio: "pipe" });
  } catch (error) {
    const failed = error as { status: number; stderr: Buffer };
    status = failed.status;
    output = failed.stderr.toString();
  }
  expect([0, 3], output).toContain(status);
});

test.skipIf(unavailable("promtool"))("promtool accepts the configurations and the rules", () => {
  const promtool = (...args: readonly string[]): string =>
    execFileSync("promtool", args, { cwd: deploy("prometheus"), encoding: "utf8" });
  for (const config of ["prometheus.yml", "prometheus-dockerswarm.yml"]) {
    expect(promtool("check", "config", config)).toContain("SUCCESS");
  }
  const tests = readdirSync(deploy("prometheus/tests")).map((name) => `tests/${name}`);
  expect(promtool("test", "rules", ...tests)).toContain("SUCCESS");
});
