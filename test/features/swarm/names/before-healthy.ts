/** Names that a task needs to become healthy. */
import { expect, test } from "vitest";
import { WEB_IMAGE } from "../../../lib/engine.ts";
import { loadProgramImage } from "../../../lib/hosts/program-image.ts";
import { LONG, longIf } from "../../../lib/later.ts";
import { eventually } from "../../../lib/wait.ts";
import { ON_SWARM, type Site, WAIT_MS } from "../site.ts";

const ETCD_IMAGE = "skep-test/etcd";
/** A member is healthy only with a quorum. Swarm answers no host name before that. */
const QUORUM_CHECK = `
    healthcheck: { test: [CMD, etcdctl, endpoint, health], interval: 1s, start_period: 2m }`;

const ETCD = `
services:
  etcd:
    image: ${ETCD_IMAGE}
    hostname: "etcd{{.Task.Slot}}"
    command: [etcd]
    stop_signal: SIGKILL
    environment:
      ETCD_NAME: "etcd{{.Task.Slot}}"
      ETCD_DATA_DIR: /tmp/etcd
      ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: "http://etcd{{.Task.Slot}}:2380"
      ETCD_ADVERTISE_CLIENT_URLS: "http://etcd{{.Task.Slot}}:2379"
      ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
    deploy:
      replicas: 3
      placement: { max_replicas_per_node: 1 }${ON_SWARM ? "" : QUORUM_CHECK}
`;

const selfChecking = (mode: string, port: number): string => `
services:
  api:
    image: ${WEB_IMAGE}
    command: [httpd, -f, -p, "${port}", -h, /www]
    stop_signal: SIGKILL
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, "http://api:8080/"]
      interval: 1s
      timeout: 2s
      retries: 4
    deploy:
      endpoint_mode: ${mode}
      update_config: { order: start-first }
`;

export function beforeHealthy(site: Site): void {
  test("three members of etcd form their cluster by host names", LONG, async () => {
    const { guarded, manager } = site;
    await loadProgramImage(site.hosts.nodes, ETCD_IMAGE, ["etcd", "etcdctl"]);
    await site.deploy("kv", ETCD);
    await site.running("kv_etcd", 3);
    const member = await site.container(guarded, "kv_etcd");
    const script = [
      "etcdctl --endpoints etcd1:2379 put colour amber",
      ...[2, 3].map((slot) => `etcdctl --endpoints etcd${slot}:2379 get --print-value-only colour`),
    ];
    await eventually("all members have the value", WAIT_MS, async () => {
      const { stdout, stderr } = await site.exec(guarded, member, script.join(" && "));
      expect(stdout, stderr).toBe("OK\namber\namber\n");
      return true;
    });
    await manager.dockerOk("service", "rm", "kv_etcd");
  });

  for (const mode of ["vip", "dnsrr"]) {
    test.skipIf(ON_SWARM)(
      `a task's check reaches it by its service's name: ${mode}`,
      longIf(mode === "dnsrr"),
      async () => {
        await site.deploy(mode, selfChecking(mode, 8080));
        await site.running(`${mode}_api`, 1);
      },
    );

    test.skipIf(ON_SWARM)(
      `an old task does not pass a new one's check: ${mode}`,
      LONG,
      async () => {
        await site.deploy(mode, selfChecking(mode, 8080));
        await site.running(`${mode}_api`, 1);
        await site.deploy(mode, selfChecking(mode, 9090));
        const state = ["service", "inspect", "--format", "{{.UpdateStatus.State}}", `${mode}_api`];
        const ended = await eventually("the update ends", 2 * WAIT_MS, async () => {
          return /paused|completed/.exec(await site.manager.dockerOk(...state))?.[0];
        });
        expect(ended).toBe("paused");
        await site.manager.dockerOk("service", "rm", `${mode}_api`);
      },
    );
  }
}
