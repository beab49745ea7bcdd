/** Real Traefik and Prometheus find their targets through /var/run/docker.sock. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeAll, describe, expect, test } from "vitest";
import { WEB_IMAGE } from "../../../lib/engine.ts";
import { condaProgram, lacksConda } from "../../../lib/hosts/conda.ts";
import { loadProgramImage } from "../../../lib/hosts/program-image.ts";
import type { Host } from "../../../lib/hosts.ts";
import { IS_LONG, LONG } from "../../../lib/later.ts";
import { eventually } from "../../../lib/wait.ts";
import { ON_SWARM, type Site, WAIT_MS } from "../../swarm/site.ts";
import { clientIn } from "./client.ts";

const IMAGE = "skep-test/proxies:latest";
const SHIPPED = new URL(
  "../../../../deploy/prometheus/prometheus-dockerswarm.yml",
  import.meta.url,
);
const TEST_MS = 120_000;

/** Swarm's virtual addresses need IPVS, so the services go without them there. */
const stackFile = (host: Host, labels: string, dockerGroup: string): string => `
x-deploy: &deploy
  endpoint_mode: dnsrr
  labels: {${labels}}
  placement: { constraints: [node.hostname == ${host.name}] }
services:
  traefik:
    image: ${IMAGE}
    command:
      - traefik
      - --global.checknewversion=false
      - --global.sendanonymoususage=false
      - --entrypoints.web.address=:80
      - --providers.swarm.exposedbydefault=false
      - --providers.swarm.refreshseconds=1
    ports: [{ target: 80, published: 8000, mode: host }]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]
    stop_signal: SIGKILL
    deploy: *deploy
  prometheus:
    image: ${IMAGE}
    command: [prometheus, --config.file=/prometheus.yml, --storage.tsdb.path=/tmp/data]
    user: "65534:${dockerGroup}"
    configs: [{ source: prometheus, target: /prometheus.yml }]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock"]
    stop_signal: SIGKILL
    deploy: *deploy
  web:
    image: ${WEB_IMAGE}
    hostname: web{{.Task.Slot}}
    stop_signal: SIGKILL
    ports: [${ON_SWARM ? "" : '"8001:8080"'}]
    deploy:
      endpoint_mode: ${ON_SWARM ? "dnsrr" : "vip"}
      replicas: 2
      labels:
        traefik.enable: "true"
        traefik.swarm.network: edge_default
        traefik.http.routers.web.rule: Host(\`web.test\`)
        traefik.http.services.web.loadbalancer.server.port: "8080"
        prometheus.scrape: "true"
        prometheus.probe: "true"
        prometheus.port: "8080"
configs:
  prometheus: { file: prometheus.yml }
`;

interface Target {
  readonly scrapePool: string;
  readonly labels: Readonly<Record<string, string>>;
}

export function programs(site: Site): void {
  async function discovers(host: Host, labels: string, dockerGroup: string): Promise<void> {
    await site.deploy("edge", stackFile(host, labels, dockerGroup));
    const answers = new Set<string>();
    await eventually("Traefik reaches both tasks", WAIT_MS * 2, async () => {
      answers.add(await host.curl("http://127.0.0.1:8000/cgi-bin/whoami", "-H", "Host: web.test"));
      if (!/web1/.test([...answers].join()) || !/web2/.test([...answers].join())) {
        throw new Error([...answers].join());
      }
      return true;
    });
    const prometheus = await clientIn(site, host, "edge_prometheus");
    const wanted = ["skep host-1", "skep host-2", "skep host-3"];
    wanted.push("tasks edge_web.1", "tasks edge_web.2", ...(ON_SWARM ? [] : ["services edge_web"]));
    await eventually("Prometheus finds its targets in all roles", WAIT_MS, async () => {
      const text = await prometheus("wget -qO- http://127.0.0.1:9090/api/v1/targets?state=active");
      const targets: readonly Target[] = JSON.parse(text).data.activeTargets;
      const found = targets.map(
        ({ scrapePool, labels: { task, node, service } }) =>
          `${scrapePool} ${task ?? node ?? service}`,
      );
      expect(new Set(found)).toEqual(new Set(wanted));
      return true;
    });
  }

  describe.skipIf(lacksConda("traefik"))("Traefik and Prometheus", () => {
    beforeAll(async () => {
      const hosts = IS_LONG ? [site.manager, site.guarded] : [site.guarded];
      await loadProgramImage(hosts, IMAGE, [condaProgram("traefik"), "prometheus"]);
      const often = readFileSync(SHIPPED, "utf8").replaceAll(
        /^( +)role: .*/gm,
        "$&\n$1refresh_interval: 1s",
      );
      writeFileSync(join(site.hosts.folder, "prometheus.yml"), often);
    }, TEST_MS);
    afterEach(async () => {
      await site.removeServices();
      await eventually("the stack is removed", WAIT_MS, () =>
        site.manager.dockerOk("stack", "rm", "edge").then(() => true),
      );
    }, TEST_MS);

    test("work on the manager", { ...LONG, timeout: TEST_MS }, async () => {
      const group = await site.manager.runOk("stat", "-L", "-c", "%g", "/var/run/docker.sock");
      await discovers(site.manager, "skep.api: monitor", group);
    });

    test.skipIf(ON_SWARM)(
      "work on a worker with skep.api=read",
      { ...LONG, timeout: TEST_MS },
      () => discovers(site.guarded, "skep.api: read", "65534"),
    );
  });
}
