/** Both discoveries give a real Prometheus one target for each task, and that one is up. */
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { BUSYBOX_IMAGE } from "../../lib/engine.ts";
import { loadProgramImage } from "../../lib/hosts/program-image.ts";
import type { Hosts } from "../../lib/hosts.ts";
import { blocksOf, CHECKOUT } from "../../lib/manual.ts";
import { eventually } from "../../lib/wait.ts";
import { Person } from "../access/person.ts";

const WAIT_MS = 40_000;
const STACK = "deploy/stacks/monitoring";
const SERVE = "echo visits 1 >/tmp/metrics.txt; exec httpd -f -p 9100 -h /tmp";
const LABELS = {
  "prometheus.scrape": "true",
  "prometheus.port": "9100",
  "prometheus.path": "/metrics.txt",
};

/** The stack's Prometheus reaches only the networks that have a task on its manager. */
function exporter(more: object, labels = {}, deploy = {}): object {
  return {
    image: BUSYBOX_IMAGE,
    command: ["sh", "-c", SERVE],
    deploy: { labels: { ...LABELS, ...labels }, ...deploy },
    ...more,
  };
}

const SERVICES = {
  published: exporter({ ports: ["9090:9100", "8107:80"] }, { "prometheus.probe": "true" }),
  host: exporter({ ports: [{ target: 9100, published: 8108, mode: "host" }] }),
  two: exporter({ networks: ["back", "default"] }),
  named: exporter({ networks: ["back", "default"] }, { "prometheus.network": "default" }),
  global: exporter({}, {}, { mode: "global" }),
};
const UP = ["global", "global", "host", "named", "published", "two"].map((one) => `app_${one} up`);

function healthOf(answer: string, pool: string): readonly string[] {
  return JSON.parse(answer)
    .data.activeTargets.filter(({ scrapePool }) => scrapePool === pool)
    .map(({ labels, health, lastError }) => `${labels.service} ${health}${lastError}`)
    .sort();
}

export function targets(hosts: () => Hosts): void {
  test("Prometheus scrapes each task once, also the stack's beside a published port 9090", async () => {
    const manager = hosts().first;
    const person = new Person(hosts(), "watcher");
    const read = (path: string): string => readFileSync(join(CHECKOUT, path), "utf8");
    const { image } = parse(read(`${STACK}/compose.yaml`)).services.prometheus;
    const changes = ["USER 65534", 'ENTRYPOINT ["prometheus"]'];
    await loadProgramImage([manager], image, ["prometheus"], changes);

    const bySwarm = read("deploy/prometheus/prometheus-dockerswarm.yml");
    person.write(
      "swarm.yml",
      bySwarm.replaceAll("15s", "2s").replaceAll(/^( +)role: .*/gm, "$&\n$1refresh_interval: 2s"),
    );
    const prometheus = {
      image,
      command: ["--config.file=/swarm.yml", "--storage.tsdb.path=/tmp/data"],
      configs: [{ source: "swarm", target: "/swarm.yml" }],
      volumes: ["/var/run/docker.sock:/var/run/docker.sock"],
      ports: ["8109:9090"],
      deploy: {
        labels: { "skep.api": "read" },
        placement: { constraints: ["node.role==manager"] },
      },
    };
    const wrong = exporter({}, { "prometheus.network": "front" }, { replicas: 0 });
    const migrate = { image: BUSYBOX_IMAGE, command: ["true"], restart: "no" };
    person.write("compose.yaml", {
      name: "app",
      services: { ...SERVICES, prometheus, wrong, migrate },
      networks: { back: { internal: true } },
      configs: { swarm: { file: "swarm.yml" } },
    });
    onTestFinished(() => person.sh("skep stack rm app monitoring ||:; skep service rm bare"));
    const deployed = await person.sh("skep up --resolve-image never");
    expect(deployed.output).toContain("expected one of the service's networks: app_default");
    expect(deployed.code, deployed.output).toBe(0);
    const labels = Object.entries(LABELS).flatMap((pair) => ["--label", pair.join("=")]);
    const create = ["service", "create", "-d", "--no-resolve-image", "--name", "bare", ...labels];

    await eventually("Prometheus' own discovery", WAIT_MS, async () => {
      const answer = await manager.curl("http://127.0.0.1:8109/api/v1/targets?state=active");
      expect(healthOf(answer, "tasks")).toEqual(UP);
      expect(healthOf(answer, "services")).toEqual(["app_published up"]);
      return true;
    });

    await manager.dockerOk(...create, "-p", "8106:9100", BUSYBOX_IMAGE, "sh", "-c", SERVE);
    cpSync(join(CHECKOUT, "deploy"), join(person.folder, "deploy"), { recursive: true });
    // These hosts serve their metrics on their own address, and this image can write only to /tmp.
    const text = read(`${STACK}/compose.yaml`)
      .replace("127.0.0.1:9323", manager.plan.metricsAddr)
      .replace("path=/prometheus", "path=/tmp/data");
    const stack = parse(text, { merge: true });
    stack.services = { prometheus: stack.services.prometheus };
    const rule = blocksOf("docs/guides/monitoring.md").find((block) => block.includes("alert:"));
    person.write(`${STACK}/compose.yaml`, stack).write(`${STACK}/rules/shop.yml`, rule);
    person.write(`${STACK}/.env`, "ALERT_RECEIVER=http://127.0.0.1:9/hook");
    const output = await person.ok(`cd ${STACK}; skep up --resolve-image never`);
    expect(output).not.toContain(manager.address);
    await eventually("Skep's discovery", WAIT_MS, async () => {
      const answer = await manager.curl("http://127.0.0.1:9090/api/v1/targets?state=active");
      expect(healthOf(answer, "tasks")).toEqual([...UP, "bare up"]);
      return true;
    });
    expect(await manager.curl("http://127.0.0.1:9090/api/v1/rules")).toContain("ShopMetricsDown");

    const lacking = async (expression: string): Promise<readonly string[]> => {
      const query = new URLSearchParams({ query: `${expression} > 0` });
      const { data } = JSON.parse(
        await manager.curl(`http://127.0.0.1:9090/api/v1/query?${query}`),
      );
      return data.result.map(({ metric }) => metric.service).sort();
    };
    const unplaced = ["--name", "unplaced", "--constraint", "node.labels.none==1", BUSYBOX_IMAGE];
    onTestFinished(() => person.sh("skep service rm unplaced"));
    await manager.dockerOk("service", "create", "-d", "--no-resolve-image", ...unplaced);
    await eventually("an ended migration is not short of a replica", WAIT_MS, async () => {
      const gap = "skep_service_replicas_desired - skep_service_replicas_running";
      expect(await lacking(gap)).toEqual(["app_migrate", "unplaced"]);
      expect(await lacking("skep:service_replicas_missing")).toEqual(["unplaced"]);
      return true;
    });
    const visit = await hosts().client.curl(`http://${manager.address}:9090/metrics.txt`);
    expect(visit).toBe("visits 1");
  });
}
