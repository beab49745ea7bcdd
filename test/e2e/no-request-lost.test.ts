/** No request fails while a service is updated, scaled down, or its node drained. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HOSTS_NEED, type Hosts, startHosts } from "../lib/hosts.ts";
import { buildHttpImage, HTTP_HEALTH, HTTP_IMAGE } from "../lib/http-image/image.ts";
import { IS_LONG, LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";
import { type WrkResult, wrk } from "../lib/wrk.ts";

const REPLICAS = IS_LONG ? 10 : 6;
const BOUND_MS = 120_000;
const STEP_S = 2;
const AFTER_MS = 3_000;
/**
 * The load moves on with each step, so that it uses no source port twice for one published port.
 * Docker may delete such a connection's conntrack entry (agent/network/kernel/README.md).
 */
const PORTS = Array.from({ length: 16 }, (_, at) => 8000 + at);

describe.skipIf(unavailable(...HOSTS_NEED, "wrk"))("no request fails while", () => {
  let hosts: Hosts;
  let swarm: (...args: string[]) => Promise<string>;
  let steps = 0;

  beforeAll(async () => {
    hosts = await startHosts({ count: 3 });
    buildHttpImage(hosts.nodes.map(({ engineAddress }) => engineAddress));
    await hosts.init();
    swarm = (...args) => hosts.first.dockerOk(...args);
    const create = ["service", "create", "--quiet", "--no-resolve-image", "--name", "web"];
    const update = ["--update-order", "start-first", "--update-parallelism", "2"];
    const rest = ["--replicas", String(REPLICAS), "--update-monitor", "500ms"];
    const ports = PORTS.flatMap((port) => ["-p", `${port}:8080`]);
    await swarm(...create, ...update, ...rest, ...ports, ...HTTP_HEALTH, HTTP_IMAGE);
  }, 600_000);
  afterAll(() => hosts?.stop());

  /** Continues the load for a while after `change`. */
  async function under(change: () => Promise<unknown>): Promise<void> {
    const loads = hosts.nodes.flatMap(({ address }) => [
      { address, close: false },
      { address, close: true },
    ]);
    const first = steps;
    let over = false;
    const results = loads.map(async ({ address, close }) => {
      const runs: WrkResult[] = [];
      for (let step = first; !over; step++) {
        steps = Math.max(steps, step + 1);
        const url = `http://${address}:${PORTS[step % PORTS.length]}/`;
        runs.push(await wrk(hosts.client, url, { connections: 4, seconds: STEP_S, close }));
      }
      return { load: `${address}, ${close ? "new" : "kept"} connections`, runs };
    });
    const changed = change()
      // Old tasks stop after the update is reported complete.
      .then(() => sleep(AFTER_MS))
      .finally(() => {
        over = true;
      });
    const [, ...seen] = await Promise.all([changed, ...results]);
    for (const { load, runs } of seen) {
      expect(runs.map(({ failures }) => failures).filter(Boolean), load).toEqual([]);
      expect(runs.reduce((sum, { requests }) => sum + requests, 0)).toBeGreaterThan(0);
    }
  }

  const running = (count: number): Promise<boolean> =>
    eventually(`${count} replicas`, BOUND_MS, async () => {
      const tasks = await swarm("service", "ps", "web", "--format", "{{.CurrentState}}");
      const states = tasks.split("\n").map((state) => state.split(" ")[0]);
      return states.filter((state) => state === "Running").length === count;
    });

  test("a start-first update runs", { timeout: 5 * BOUND_MS }, () =>
    under(async () => {
      await swarm("service", "update", "--quiet", "--force", "web");
      await running(REPLICAS);
    }),
  );

  test("a service is scaled down", { timeout: 5 * BOUND_MS }, () =>
    under(async () => {
      await swarm("service", "scale", "web=4");
      await running(4);
    }),
  );

  test("a node is drained", { ...LONG, timeout: 5 * BOUND_MS }, () =>
    under(async () => {
      await swarm("node", "update", "--availability", "drain", "host-3");
      await eventually("no task is left there", BOUND_MS, async () => {
        const filter = ["--filter", "desired-state=running", "--format", "{{.Node}}"];
        return !(await swarm("service", "ps", "web", ...filter)).includes("host-3");
      });
      await running(4);
    }),
  );
});
